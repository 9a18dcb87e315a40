// Gives the function `observe` of an adapter its sources. They are read synchronously: the files
// are small, and a call through the thread pool would cost several times as much.
import { closeSync, constants, lstatSync, openSync, readSync, type Stats } from 'node:fs';
import { join } from 'node:path';

import { type Observation, type Sources, UNKNOWN } from '@aepkit/adapter-kit';
import { BoundedMap, ignoreErrors } from '@aepkit/utils';

import { agentFolder } from './installed-agent.js';
import { type Agent, AGENTS } from './list.js';
import { findCommands } from './process.js';

const MAX_FILE_BYTES = 262_144;
/** Limits of the files that an observer remembers: their number, and their characters. */
const MAX_FILES = 1000;
const MAX_CHARS = 8 * MAX_FILE_BYTES;

/** What is known of a session before it is observed. */
export interface ObservedSession extends Pick<Sources, 'session' | 'pid' | 'turn'> {
  /** Whether a request is open. Only then are the commands of the agent looked at. */
  readonly isAsking: boolean;
  /** Settings folder of the session's account. Default: that of the environment. */
  readonly account?: string | undefined;
}

/** Says what an agent does in a session. Never throws. */
export type Observer = (session: ObservedSession) => Observation;

/** Creates the {@link Observer} of an agent. It reads a file again only if that has changed. */
export function createObserver({ observe, hookSettings }: Agent): Observer {
  if (observe === undefined) return () => UNKNOWN;
  const ownFolder = agentFolder(hookSettings);
  const files = new BoundedMap<{ readonly version: string; readonly text: string }>(MAX_FILES, {
    maxSize: MAX_CHARS,
  });

  const readFile = (path: string): string | undefined => {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats?.isFile() !== true) return undefined;
    const version = `${stats.ino} ${stats.size} ${stats.ctimeMs}`;
    const known = files.get(path);
    if (known?.version === version) return known.text;

    const text = readEnd(path, stats);
    files.set(path, { version, text }, text.length);
    return text;
  };

  return ({ session, pid, turn, isAsking, account = ownFolder }) => {
    const sources: Sources = {
      session,
      pid,
      turn,
      readFile: (name) => ignoreErrors(() => readFile(join(account, name))),
      findCommands: (variable) =>
        isAsking && pid !== undefined ? findCommands(pid, variable) : undefined,
    };
    const observation = ignoreErrors(() => observe(sources)) ?? UNKNOWN;
    // The clock was set back, or the time has another unit.
    return observation.since > Date.now() ? UNKNOWN : observation;
  };
}

/** Returns the name of a session, if its agent keeps that outside of the transcript. */
export async function readSessionName(
  agent: string,
  session: string,
  account?: string,
): Promise<string | undefined> {
  const found = await AGENTS.get(agent)?.();
  if (found === undefined) return undefined;
  return createObserver(found)({
    session,
    pid: undefined,
    turn: undefined,
    isAsking: false,
    account,
  }).name;
}

/** Returns the end of a file in an agent's settings folder. Undefined if it cannot be read. */
export function readAgentFile(
  settings: Agent['hookSettings'],
  name: string,
  account: string = agentFolder(settings),
): string | undefined {
  const path = join(account, name);
  return ignoreErrors(() => readEnd(path, lstatSync(path)));
}

function readEnd(path: string, { size }: Stats): string {
  // The file may have become a link or a pipe since it was looked at.
  const file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const buffer = Buffer.allocUnsafe(Math.min(size, MAX_FILE_BYTES));
    const bytes = readSync(file, buffer, 0, buffer.length, size - buffer.length);
    return buffer.toString('utf8', 0, bytes);
  } finally {
    closeSync(file);
  }
}
