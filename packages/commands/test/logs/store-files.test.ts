import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { followLogs, type FollowLogsOptions } from '../../src/logs/index.js';
import type { LogPositions } from '../../src/logs/log-cursor.js';

async function createStore() {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const file = (number: number) => dir.file(`000000000${number}-0123abcd-${'A'.repeat(26)}.jsonl`);
  const notes: string[] = [];
  let saved: LogPositions = {};
  const positions = {
    load: () => saved,
    save: (next: LogPositions) => Promise.resolve(void (saved = next)),
  };
  const follow = (options: FollowLogsOptions = {}) =>
    followLogs(dir.path, {
      live: false,
      positions,
      onNote: (_, { type }) => type === 'opened' || notes.push(type),
      ...options,
    });
  return {
    notes,
    follow,
    read: (options?: FollowLogsOptions) =>
      Array.fromAsync(follow(options), ({ event }) => event.id),
    append(number: number, ...ids: string[]) {
      for (const id of ids) appendFileSync(file(number), `${buildWire({ id }).json}\n`);
    },
    erase(number: number) {
      const text = readFileSync(file(number), 'utf8').replaceAll(/"data":.*/g, '"capture":"none"}');
      writeFileSync(dir.file('copy'), text);
      renameSync(dir.file('copy'), file(number));
    },
  };
}

it("followLogs keeps its place in a store's file that an erasure has replaced", async () => {
  const { append, erase, read, notes } = await createStore();
  append(1, 'a', 'b');
  await read();
  append(1, 'c');
  erase(1);
  expect([await read(), await read(), notes]).toEqual([['c'], [], []]);
});

it('followLogs repeats nothing if an erasure replaces the file that it is reading', async () => {
  const { append, erase, follow, read, notes } = await createStore();
  append(1, 'a', 'b');
  const events = follow();
  await events.next();
  erase(1);
  expect(await Array.fromAsync(events, ({ event }) => event.id)).toEqual(['b']);
  expect([await read(), notes]).toEqual([[], []]);
});

it('followLogs repeats nothing after an erasure if it began at the end', async () => {
  const { append, erase, read, notes } = await createStore();
  append(1, 'a', 'b');
  append(2, 'c', 'd');
  expect(await read({ from: 'end' })).toEqual([]);
  append(2, 'e');
  erase(1);
  erase(2);
  expect([await read(), await read(), notes]).toEqual([['e'], [], []]);
});

it.each([
  [[2, 3, 4], []],
  [[1, 2, 4], ['unreadable']],
])('a store with the files %j gets the notes %j', async (numbers, expected) => {
  const { append, read, notes } = await createStore();
  for (const number of numbers) append(number, `e${number}`);
  expect(await read()).toEqual(numbers.map((number) => `e${number}`));
  expect(notes).toEqual(expected);
});
