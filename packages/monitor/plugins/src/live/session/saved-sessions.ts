// What a restarted collector needs to find the live sessions again. Processes and paths are
// meaningless on other machines, so they're kept as plugin state rather than as Events.
import type { Ceilings } from '@aepkit/adapters/kit';
import { CAPTURES } from '@aepkit/envelope';
import { standardSchema } from '@aepkit/model/api/server';
import type { StateDefinition } from '@aepkit/plugin';
import * as Type from 'typebox';

/** What a session's hook calls have revealed about it. */
export interface SavedSession {
  readonly agent: string;
  readonly session: string;
  /** The latest call's capture levels, which the agent's environment can lower. */
  levels: Ceilings;
  /** The latest run that a call has named. */
  run?: string | undefined;
  /** The transcript's path, unvalidated. */
  transcript?: string | undefined;
  /** The latest turn's working folder, unvalidated. */
  folder?: string | undefined;
  /** Where the session was started. Unlike `folder`, no tool call can move it. */
  startFolder?: string | undefined;
  /** As returned by `findAgentProcess`. */
  process?: string | undefined;
  /** Whether `process` is the agent itself, rather than a wrapper around a single hook call. */
  isAgentProcess: boolean;
  /** Whether we've seen the session reopen, although the agent hasn't reported it yet. */
  isReopened?: boolean | undefined;
}

export interface SavedSessions {
  readonly host: string;
  /** Milliseconds since 1970. */
  readonly savedAt: number;
  readonly sessions: readonly SavedSession[];
}

const LEVEL = Type.Enum(CAPTURES);

const SESSION = Type.Object({
  agent: Type.String(),
  session: Type.String(),
  levels: Type.Object({ ceiling: LEVEL, ceilings: Type.Record(Type.String(), LEVEL) }),
  run: Type.Optional(Type.String()),
  transcript: Type.Optional(Type.String()),
  folder: Type.Optional(Type.String()),
  startFolder: Type.Optional(Type.String()),
  process: Type.Optional(Type.String()),
  isAgentProcess: Type.Boolean(),
  isReopened: Type.Optional(Type.Boolean()),
});

export const SAVED_SESSIONS: StateDefinition<SavedSessions> = {
  name: 'live-sessions',
  schema: standardSchema(
    Type.Object({ host: Type.String(), savedAt: Type.Number(), sessions: Type.Array(SESSION) }),
  ),
  ifLost: 'Running sessions are picked up again at their next step.',
};
