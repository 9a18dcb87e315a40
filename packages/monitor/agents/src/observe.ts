// Provides the sources for an adapter's `observe`. Reads are synchronous, because the files are
// small and going through the thread pool would cost several times as much.
import { closeSync, constants, lstatSync, openSync, readSync, type Stats } from 'node:fs';
import { join } from 'node:path';

import { type Observation, type Sources, UNKNOWN } from '@aepkit/adapters/kit';
import { BoundedMap, ignoreErrors } from '@aepkit/utils';

import { agentFolder } from './installed-agent.js';
import { type Agent, AGENTS } from './list.js';
import { findCommands } from './process.js';

const MAX_FILE_BYTES = 262_144;
/** Limits for each observer's file cache. */
const MAX_FILES = 1000;
const MAX_CHARS = 8 * MAX_FILE_BYTES;

export interface ObservedSession extends Pick<Sources, 'session' | 'pid' | 'turn'> {
  /** Whether a request is open. The agent's child processes are only inspected if so. */
  readonly isAsking: boolean;
  /**
   * The settings folder of the session's account.
   *
   * @defaultValue the one that the environment selects
   */
  readonly account?: string | undefined;
}

/** Reports what an agent is doing in a session. Never throws. */
export type Observer = (session: ObservedSession) => Observation;

/** Creates an {@link Observer} that only rereads files when they change. */
export function createObserver({ observe, hookSettings }: Agent): Observer {
  if (observe === undefined) return () => UNKNOWN;
  const defaultAccount = agentFolder(hookSettings);
  const files = new BoundedMap<{ readonly version: string; readonly text: string }>(MAX_FILES, {
    maxSize: MAX_CHARS,
  });

  const readFile = (path: string): string | undefined => {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats?.isFile() !== true) return undefined;
    const version = `${stats.ino} ${stats.size} ${stats.ctimeMs}`;
    const cacheEntry = files.get(path);
    if (cacheEntry?.version === version) return cacheEntry.text;

    const text = readTail(path, stats);
    files.set(path, { version, text }, text.length);
    return text;
  };

  return ({ session, pid, turn, isAsking, account = defaultAccount }) => {
    const sources: Sources = {
      session,
      pid,
      turn,
      readFile: (name) => ignoreErrors(() => readFile(join(account, name))),
      findCommands: (variable) =>
        isAsking && pid !== undefined ? findCommands(pid, variable) : undefined,
    };
    const observation = ignoreErrors(() => observe(sources)) ?? UNKNOWN;
    // A future time means that the clock was set back, or that the unit is wrong.
    return observation.since > Date.now() ? UNKNOWN : observation;
  };
}

/** Returns a session's name, if its agent stores that outside the transcript. */
export async function readSessionName(
  agent: string,
  session: string,
  account?: string,
): Promise<string | undefined> {
  const agentModule = await AGENTS.get(agent)?.();
  if (agentModule === undefined) return undefined;
  const observe = createObserver(agentModule);
  return observe({ session, pid: undefined, turn: undefined, isAsking: false, account }).name;
}

/** Returns the tail of a file in an agent's settings folder, or undefined if it's unreadable. */
export function readAgentFile(
  settings: Agent['hookSettings'],
  name: string,
  account: string = agentFolder(settings),
): string | undefined {
  const path = join(account, name);
  return ignoreErrors(() => readTail(path, lstatSync(path)));
}

function readTail(path: string, { size }: Stats): string {
  // The file may have been replaced by a symlink or a pipe since `lstat`.
  const file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const buffer = Buffer.allocUnsafe(Math.min(size, MAX_FILE_BYTES));
    const bytes = readSync(file, buffer, 0, buffer.length, size - buffer.length);
    return buffer.toString('utf8', 0, bytes);
  } finally {
    closeSync(file);
  }
}
