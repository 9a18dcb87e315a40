import { globSync, readFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { writeReference } from '../src/reference.mjs';

it('the reference has a page for each export, with its comment and links to other packages', async () => {
  await using folder = await tempDir();
  expect(await writeReference(folder.path, ['@aepkit/envelope', '@aepkit/replay-buffer'])).toBe(
    true,
  );
  const read = (pattern) => readFileSync(globSync(folder.file(pattern))[0], 'utf8');
  expect(read('functions/*envelope.parseEvent.html')).toContain('tsd-comment');
  expect(read('classes/*ReplayBuffer.html')).toMatch(/href="[^"]*envelope\.WireEvent\.html"/);
});
