import { readFileSync } from 'node:fs';

import { describeHookEvents, type RecordedCall } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { adapter } from '../../src/gemini-cli/index.js';
import { recorded } from './support.js';

// After an intended change, run this file with `-u` and review the diff.

const linesOf = (file: string): string[] =>
  readFileSync(new URL(file, import.meta.url), 'utf8')
    .trim()
    .split('\n');

it('the adapter makes exactly the recorded Events of each hook call, at each capture level', async () => {
  const made = linesOf('calls.jsonl').map((line) => JSON.parse(line) as RecordedCall);
  await expect(describeHookEvents(adapter.create, [...recorded, ...made])).toMatchFileSnapshot(
    'events.txt',
  );
});
