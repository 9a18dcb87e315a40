// No later file shows that the newest ones are missing, but what they've left behind does.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

import type { LogOffset } from '@aepkit/hub';
import { ignoreErrors } from '@aepkit/utils';

import { IndexFile } from './index-file.js';
import type { Segment } from './segment.js';

/** An index, or an archive such as `….jsonl.gz`. A split's temporary files are gone by now. */
const LEFTOVER = /^(\d{10})-([\da-f]{8})[-.].*\b(?:index|jsonl\.\w+)$/;

/** Where the log had got to. */
export interface Reach {
  readonly number: number;
  readonly end: LogOffset;
}

/** Returns undefined unless the log had files with Events after `newest`. */
export function findLostReach(
  folders: readonly string[],
  newest: Segment | undefined,
): Reach | undefined {
  if (newest === undefined) return undefined;
  const ends = new Map<number, LogOffset | undefined>();
  for (const folder of folders) {
    for (const name of ignoreErrors(() => readdirSync(folder)) ?? []) {
      const [, digits, id = ''] = LEFTOVER.exec(name) ?? [];
      const number = Number(digits);
      if (!(number > newest.number && newest.tag.startsWith(id))) continue;
      const end = name.endsWith('.index') ? IndexFile.readEnd(join(folder, name)) : undefined;
      ends.set(number, end ?? ends.get(number));
    }
  }
  // Without its index, a file's size is unknown, but one offset is enough for a gap.
  const end = Math.max(...Array.from(ends.values(), (each) => each ?? newest.end + 1));
  return end > newest.end ? { number: Math.max(...ends.keys()), end } : undefined;
}
