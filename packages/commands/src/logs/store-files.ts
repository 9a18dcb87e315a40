// The files of `@aepkit/log-jsonl`. An erasure replaces one with a copy that has other bytes, which
// a follower would read from its start. But each line keeps its number.
import { basename, dirname } from 'node:path';

import type { FollowOptions, JsonlPosition, ListSiblings } from '@aepkit/binding-jsonl/follow';
import { tailJsonl } from '@aepkit/binding-jsonl/internal';

import type { Follower } from './log-cursor.js';

const STORE_FILE = /^\d{10}-[\da-f]{8}[-.]/;

export function isStoreFile(path: string): boolean {
  return STORE_FILE.test(basename(path));
}

/** Only that one can grow. `next` is the log that follows it by name. */
export function isNewestStoreFile(path: string, next = ''): boolean {
  return isStoreFile(path) && !(isStoreFile(next) && dirname(next) === dirname(path));
}

/** Unlike a follower that starts at `end`, this counts the lines. */
export async function findEnd(
  path: string,
  listSiblings: ListSiblings,
): Promise<JsonlPosition | undefined> {
  const follower = tailJsonl(path, { live: false, watch: false, listSiblings }, {});
  for await (const _ of follower);
  return follower.position();
}

/** Leaves out the lines that have been read before, in this file or the one that it replaces. */
export function followByLine(follower: Follower, from: FollowOptions['from']): Follower {
  const saved = typeof from === 'object' ? from : undefined;
  let nextLine = saved?.line ?? 1;
  /** Stands in for the follower's position until that has caught up in a replacement. */
  let reached = saved;
  return {
    position() {
      const position = follower.position();
      return (position?.line ?? 0) < nextLine ? reached : position;
    },
    async *[Symbol.asyncIterator]() {
      for await (const item of follower) {
        if (item.type === 'rotated') {
          reached = this.position();
        } else if (item.type === 'lost') {
          // The lines of a finished file aren't counted if it was skipped to its end.
          if (saved?.line === 1 && saved.offset > 0) nextLine = Infinity;
        } else if (!('end' in item)) {
          yield item;
        } else if (item.line >= nextLine) {
          nextLine = item.line;
          if (item.type === 'event') nextLine += 1;
          yield item;
        }
      }
    },
  };
}
