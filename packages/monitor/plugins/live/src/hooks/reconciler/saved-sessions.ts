// The file in which a collector tells its successor where the live sessions can be observed.
// Processes and paths mean nothing on other machines, so they are in no Event.
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';

import { type Ceilings, resolveCeilings } from '@aepkit/adapter-kit';
import { elementsOf, ignoreErrors, isCount, isObject, own, ownString } from '@aepkit/utils';
import { replaceFile } from '@aepkit/utils/files';

const FILE = 'live-sessions.json';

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
  /** Result of `findAgentProcess`. */
  process?: string | undefined;
  /** Whether `process` is the agent, and not a program that lives for one hook call. */
  isAgentProcess: boolean;
}

/** Content of the file. */
export interface SavedSessions {
  /** Milliseconds since 1970. */
  readonly savedAt: number;
  readonly sessions: readonly SavedSession[];
}

/** Writes the file. Rejects with the error of the file system. */
export function saveSessions(data: string, sessions: readonly SavedSession[]): Promise<void> {
  const saved = { host: hostname(), savedAt: Date.now(), sessions };
  return replaceFile(join(data, FILE), JSON.stringify(saved));
}

/** Reads the file. It counts as empty if it is missing, broken, or from another machine. */
export async function loadSessions(data: string): Promise<SavedSessions> {
  const text = await readFile(join(data, FILE), 'utf8').catch(() => '');
  const file = ignoreErrors<unknown>(() => JSON.parse(text));
  const savedAt = own(file, 'savedAt');
  if (own(file, 'host') !== hostname() || !isCount(savedAt)) return { savedAt: 0, sessions: [] };
  return { savedAt, sessions: elementsOf(own(file, 'sessions')).flatMap(parseSession) };
}

function parseSession(value: unknown): SavedSession[] {
  const agent = ownString(value, 'agent');
  const session = ownString(value, 'session');
  const given = own(value, 'levels');
  const levels = isObject(given) ? ignoreErrors(() => resolveCeilings(given)) : undefined;
  if (agent === undefined || session === undefined || levels === undefined) return [];
  return [
    {
      agent,
      session,
      levels,
      run: ownString(value, 'run'),
      transcript: ownString(value, 'transcript'),
      folder: ownString(value, 'folder'),
      process: ownString(value, 'process'),
      isAgentProcess: own(value, 'isAgentProcess') === true,
    },
  ];
}
