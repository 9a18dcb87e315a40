import { fakePlatform } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { isWrittenAfter } from '../src/archives.js';
import type { FileEntry } from '../src/file-system.js';

const file = (created: number, modified: number, changed: number) =>
  ({
    stats: { birthtimeNs: BigInt(created), mtimeNs: BigInt(modified), ctimeNs: BigInt(changed) },
  }) as FileEntry;

// The follower's own file was last written at 2. Each archive was made at 5.
it.each([
  ['linux', 'gzip has kept the time of a newer file', file(5, 3, 5), true],
  ['linux', 'gzip has kept the time of an older file', file(5, 1, 5), false],
  ['linux', 'zlib wrote it within one tick, and it was renamed later', file(5, 5, 9), false],
  ['darwin', 'gzip has kept the time of a newer file', file(3, 3, 5), true],
  ['darwin', 'gzip has kept the time of an older file', file(1, 1, 5), false],
  ['darwin', 'zlib wrote it within one tick', file(5, 5, 5), false],
  ['darwin', 'zlib wrote it, and it was renamed later', file(5, 6, 9), false],
] as const)('on %s, does an archive count as newer if %s?', (platform, _how, archive, expected) => {
  fakePlatform(platform);
  expect(isWrittenAfter(archive, file(0, 2, 2))).toBe(expected);
});
