// What a restarted monitor needs to find the live sessions again. Processes and paths are
// meaningless on other machines, so they're kept as plugin state rather than as Events.
import { CAPTURES } from '@aepkit/envelope';
import { type Data, standardSchema } from '@aepkit/model/api/server';
import type { StateDefinition } from '@aepkit/plugin';
import * as Type from 'typebox';

const LEVEL = Type.Enum(CAPTURES);
const SESSION = Type.Object({
  agent: Type.Readonly(Type.String()),
  session: Type.Readonly(Type.String()),
  /** The latest call's capture levels, which the agent's environment can lower. */
  levels: Type.Object({ ceiling: LEVEL, ceilings: Type.Record(Type.String(), LEVEL) }),
  /** The latest run that a call has named. */
  run: Type.Optional(Type.String()),
  /** The transcript's path, unvalidated. */
  transcript: Type.Optional(Type.String()),
  /** The latest turn's working folder, unvalidated. */
  folder: Type.Optional(Type.String()),
  /** Where the session was started. Unlike `folder`, no tool call can move it. */
  startFolder: Type.Optional(Type.String()),
  /** As returned by `findAgentProcess`. */
  process: Type.Optional(Type.String()),
  /** The other processes that have the session open, most recent first. */
  otherProcesses: Type.Optional(Type.Array(Type.String())),
  /** Whether `process` is the agent itself, rather than a wrapper around a single hook call. */
  isAgentProcess: Type.Boolean(),
  /** Whether we've seen the session reopen, although the agent hasn't reported it yet. */
  isReopened: Type.Optional(Type.Boolean()),
});
/** What a session's hook calls have revealed about it. */
export type SavedSession = Data<typeof SESSION>;

const SESSIONS = Type.Object({
  host: Type.String(),
  /** Milliseconds since 1970. */
  savedAt: Type.Number(),
  sessions: Type.Array(SESSION),
});
export type SavedSessions = Readonly<Data<typeof SESSIONS>>;

export const SAVED_SESSIONS: StateDefinition<SavedSessions> = {
  name: 'live-sessions',
  schema: standardSchema(SESSIONS),
  ifLost: 'Running sessions are picked up again at their next step.',
};
