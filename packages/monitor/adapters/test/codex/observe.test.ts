import { expect, it } from 'vitest';

import { observe } from '../../src/codex/index.js';

const INDEX = [
  { id: 'original', thread_name: 'Orders' },
  { id: 'fork', thread_name: 'Orders' },
  { id: 'other', thread_name: 'Orders again' },
].map((entry) => `${JSON.stringify(entry)}\n`);

it.for([
  ['fork', true],
  ['other', undefined],
  ['original', undefined],
] as const)('a name is shared only with a loaded namesake, given %s', ([loaded, isShared]) => {
  const files = new Map([
    ['session_index.jsonl', INDEX.join('')],
    [`thread-writer-locks/${loaded}.lock`, ''],
  ]);
  const { isNameShared } = observe({
    session: 'original',
    pid: 1,
    turn: undefined,
    readFile: (path) => files.get(path),
    findCommands: () => undefined,
  });
  expect(isNameShared).toBe(isShared);
});
