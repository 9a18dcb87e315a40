// How far `aep tail --state` has read a folder of JSONL logs.
import { appendFile, mkdir } from 'node:fs/promises';

import { EARLY_LINES, LATE_LINES } from '../events.ts';
import type { Filled } from '../frozen-files.ts';
import { aep, type Home } from '../home.ts';

export interface FrozenJsonl {
  readonly unread: readonly string[];
}

export function tailLogs(home: Home): Promise<string[]> {
  return aep(home, ['tail', 'logs', '--state', 'tail.json', '--no-follow', '--json']);
}

export async function fillJsonl(home: Home): Promise<Filled<FrozenJsonl>> {
  const append = (lines: readonly string[]) =>
    appendFile(home.file('logs/archivist.jsonl'), `${lines.join('\n')}\n`);
  await mkdir(home.file('logs'));
  await append(EARLY_LINES);
  await tailLogs(home);
  await append(LATE_LINES);
  return { paths: ['logs', 'tail.json'], expected: { unread: LATE_LINES } };
}
