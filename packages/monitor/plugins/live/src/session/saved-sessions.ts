// What a collector tells its successor about where the live sessions can be observed. Processes
// and paths mean nothing on other machines, so they are in no Event.
import type { Ceilings } from '@aepkit/adapter-kit';
import { standardSchema } from '@aepkit/api/server';
import { CAPTURES } from '@aepkit/envelope';
import type { StateDefinition } from '@aepkit/plugin';
import * as Type from 'typebox';

/** What the hook calls of a session have said about it. */
export interface SavedSession {
  readonly agent: string;
  readonly session: string;
  /** Capture levels of the latest call. The environment of the agent can lower them. */
  levels: Ceilings;
  /** The latest run that a call has named. */
  run?: string | undefined;
  /** Path of the transcript. It is not checked yet. */
  transcript?: string | undefined;
  /** Working folder of the latest turn. It is not checked yet. */
  folder?: string | undefined;
  /** Where the session was started. Unlike `folder`, no tool call can move it. */
  startFolder?: string | undefined;
  /** Result of `findAgentProcess`. */
  process?: string | undefined;
  /** Whether `process` is the agent, and not a program that lives for one hook call. */
  isAgentProcess: boolean;
  /** Whether we have seen it open again, while its agent has yet to report that. */
  isReopened?: boolean | undefined;
}

export interface SavedSessions {
  /** Name of the machine. */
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
