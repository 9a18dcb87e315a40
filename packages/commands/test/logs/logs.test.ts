import { rmSync } from 'node:fs';
import { appendFile, mkdir, readdir, utimes, writeFile } from 'node:fs/promises';

import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import {
  followLogs,
  type FollowLogsOptions,
  type LogPositions,
  writeLogs,
} from '../../src/logs/index.js';

const event = (id: string, session: string, second: number) =>
  buildWire({ id, session, time: `2026-01-01T00:00:0${second}Z` });
const EVENTS = [event('a1', 'a', 1), event('b2', 'b', 2), event('a3', 'a', 3)];

const readIds = (root: string, options: FollowLogsOptions = {}) =>
  Array.fromAsync(followLogs(root, { live: false, ...options }), (wire) => wire.event.id);

it('followLogs reads the folder that writeLogs has written, or its last Events by time', async () => {
  await using dir = await tempDir();
  expect(await writeLogs(dir.file('logs'), [EVENTS])).toBe(2);
  expect(await readIds(dir.file('logs'))).toEqual(['a1', 'a3', 'b2']);
  expect(await readIds(dir.file('logs'), { last: 2 })).toEqual(['b2', 'a3']);
  await expect(readIds(dir.file('none'))).rejects.toMatchObject({ code: 'missing' });
});

it("followLogs waits silently for the rest of a folder's unfinished line", async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('a.jsonl'), `${EVENTS[0]!.json}\n${EVENTS[2]!.json}`);
  await writeFile(dir.file('b.jsonl'), `${EVENTS[1]!.json}\n`);
  const seen: string[] = [];
  for await (const { event } of followLogs(dir.path, {
    onNote: (_, { type }) => seen.push(type),
  })) {
    seen.push(event.id);
    if (event.id === 'b2') break;
  }
  expect(seen).toEqual(['opened', 'a1', 'opened', 'b2']);
});

it("followLogs reports each of a rotated file's half-written lines once", async () => {
  await using dir = await tempDir();
  const line = (id: string) => `${event(id, 'a', 1).json}\n`;
  await writeFile(dir.file('a.jsonl.1'), `${line('old')}{"aep"`);
  await writeFile(dir.file('a.jsonl.2'), line('older'));
  await writeFile(dir.file('a.jsonl'), line('a1'));
  // Each Event of this log shows that a pass over the other has ended.
  await writeFile(dir.file('b.jsonl'), line('b1'));
  const lengths: number[] = [];
  for await (const { event } of followLogs(dir.path, {
    from: 'oldest',
    onNote: (_, note) => note.type === 'tail' && lengths.push(note.end - note.start),
  })) {
    if (event.id === 'b1') {
      // A writer that still has a rotated file open dies in the middle of a line.
      await appendFile(dir.file('a.jsonl.2'), '{');
      await appendFile(dir.file('a.jsonl'), line('a2'));
    }
    if (event.id === 'a2') await appendFile(dir.file('b.jsonl'), line('b2'));
    if (event.id === 'b2') break;
  }
  expect(lengths).toEqual([6, 1]);
});

it.each([
  ['a.jsonl', undefined, ['a1', 'a3']],
  ['a.jsonl', 1, ['a3']],
  ['.', undefined, ['a1', 'a3']],
  ['.', 1, ['a3']],
])(
  'followLogs from the oldest file of %s needs no last line feed (last: %s)',
  async (name, last, ids) => {
    await using dir = await tempDir();
    await writeFile(dir.file('a.jsonl.1'), `${EVENTS[0]!.json}\n`);
    await writeFile(dir.file('a.jsonl'), EVENTS[2]!.json);
    expect(await readIds(dir.file(name), { from: 'oldest', last })).toEqual(ids);
  },
);

it("followLogs reads a rotated file's last Event without a line feed", async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('a.jsonl.1'), EVENTS[0]!.json);
  await writeFile(dir.file('a.jsonl'), `${EVENTS[2]!.json}\n`);
  expect(await readIds(dir.file('a.jsonl'), { from: 'oldest' })).toHaveLength(2);
});

it('followLogs from the oldest file reports a half-written last line', async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('a.jsonl'), `${EVENTS[0]!.json}\n${EVENTS[2]!.json.slice(0, -5)}`);
  const notes: unknown[] = [];
  const ids = await readIds(dir.path, { from: 'oldest', onNote: (_, note) => notes.push(note) });
  expect([ids, notes.at(-1)]).toMatchObject([['a1'], { type: 'tail', line: 2 }]);
});

it("followLogs doesn't repeat a folder's log that was missing for a poll", async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('a.jsonl'), `${EVENTS[0]!.json}\n`);
  const seen: string[] = [];
  for await (const { event } of followLogs(dir.path)) {
    seen.push(event.id);
    if (seen.length === 1) {
      rmSync(dir.file('a.jsonl'));
      await writeFile(dir.file('b.jsonl'), `${EVENTS[1]!.json}\n`);
    } else if (seen.length === 2) {
      await writeFile(dir.file('a.jsonl'), `${EVENTS[0]!.json}\n${EVENTS[2]!.json}\n`);
    } else {
      break;
    }
  }
  expect(seen).toEqual(['a1', 'b2', 'a3']);
});

it('followLogs continues at the stored positions', async () => {
  await using dir = await tempDir();
  let saved: LogPositions = {};
  const positions = {
    load: async () => saved,
    async save(latest: LogPositions) {
      saved = latest;
    },
  };
  await writeFile(dir.file('a.jsonl'), `${EVENTS[0]!.json}\n`);
  expect(await readIds(dir.path, { positions })).toEqual(['a1']);
  await writeFile(dir.file('a.jsonl'), `${EVENTS[2]!.json}\n`, { flag: 'a' });
  expect(await readIds(dir.path, { positions })).toEqual(['a3']);
});

it('writeLogs replaces logs only on request, and never other files', async () => {
  await using dir = await tempDir();
  const logs = dir.file('logs');
  await writeLogs(logs, [EVENTS]);
  await expect(writeLogs(logs, [])).rejects.toMatchObject({ code: 'not-empty' });
  expect(await writeLogs(logs, [EVENTS.slice(0, 1)], { replace: true })).toBe(1);

  await mkdir(dir.file('logs', 'photos', 'holiday'), { recursive: true });
  await expect(writeLogs(logs, [], { replace: true })).rejects.toMatchObject({
    code: 'not-replaceable',
  });
  expect(await readdir(dir.path)).toEqual(['logs']);
});

it('followLogs reads rotated files first if it starts at the oldest line', async () => {
  await using dir = await tempDir();
  for (const [index, name] of ['a.jsonl.2', 'a.jsonl.1', 'a.jsonl'].entries()) {
    await writeFile(dir.file(name), `${EVENTS[index]!.json}\n`);
    await utimes(dir.file(name), index + 1, index + 1);
  }
  expect(await readIds(dir.path)).toEqual(['a3']);
  expect(await readIds(dir.path, { from: 'oldest' })).toEqual(['a1', 'b2', 'a3']);
});

it('followLogs reports a subfolder that it cannot read, and reads the others', async () => {
  await using dir = await tempDir();
  for (const [index, folder] of ['a', 'b', 'c'].entries()) {
    await mkdir(dir.file(folder));
    await writeFile(dir.file(folder, 's.jsonl'), `${EVENTS[index]!.json}\n`);
  }
  await writeFile(dir.file('a', 'notes.txt'), '');
  const notes: string[] = [];
  const onNote: FollowLogsOptions['onNote'] = (_, { type }) => {
    if (type === 'left-out') rmSync(dir.file('b'), { recursive: true });
    if (type !== 'opened') notes.push(type);
  };
  expect(await readIds(dir.path, { onNote })).toEqual(['a1', 'a3']);
  expect(notes).toEqual(['left-out', 'unreadable']);
});
