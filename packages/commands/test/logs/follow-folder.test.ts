import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname } from 'node:path';

import { buildWire, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { systemTimers } from '@aepkit/utils';
import { expect, it, onTestFinished, vi } from 'vitest';

import { followLogs } from '../../src/logs/index.js';

async function createFolder() {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  return {
    file: dir.file,
    append(path: string, id: string) {
      fs.mkdirSync(dirname(dir.file(path)), { recursive: true });
      fs.appendFileSync(dir.file(path), `${buildWire({ id }).json}\n`);
    },
    link(path: string, target: string) {
      fs.mkdirSync(dirname(dir.file(path)), { recursive: true });
      fs.symlinkSync(dir.file(target), dir.file('next'));
      fs.renameSync(dir.file('next'), dir.file(path));
    },
  };
}

/** Follows a folder until the test ends. `take` waits for the next ids. */
function follow(root: string) {
  // Poll again right away, instead of after half a second.
  const timers = vi.spyOn(systemTimers, 'setTimeout').mockImplementation((run) => setTimeout(run));
  onTestFinished(() => timers.mockRestore());
  const notes: string[][] = [];
  const events = followLogs(root, {
    from: 'oldest',
    onNote: (path, { type }) => type === 'opened' || notes.push([type, path]),
  });
  onTestFinished(async () => void (await events.return(undefined)));
  async function take(count: number): Promise<string[]> {
    const ids: string[] = [];
    while (ids.length < count) {
      const next = await events.next();
      if (!next.done) ids.push(next.value.event.id);
    }
    return ids.sort();
  }
  return { notes, take };
}

it('followLogs reads each log once, however many links and cycles lead to it', async () => {
  needs('symbolic links');
  const { file, append, link } = await createFolder();
  append('logs/v1/a.jsonl', 'inside');
  append('service/b.jsonl', 'outside');
  append('pods/0.log', 'file');
  append('private/c.jsonl', 'never');
  link('logs/current', 'logs/v1');
  link('logs/a.jsonl', 'logs/v1/a.jsonl');
  link('logs/one', 'service');
  link('logs/two', 'service');
  link('logs/b.jsonl', 'service/b.jsonl');
  link('logs/pod.jsonl', 'pods/0.log');
  link('service/back', 'logs');
  link('logs/up', '.');
  link('logs/broken', 'nothing');

  const { take, notes } = follow(file('logs'));
  expect(await take(3)).toEqual(['file', 'inside', 'outside']);
  append('logs/new.jsonl', 'last');
  expect(await take(1)).toEqual(['last']);
  expect(notes).toEqual([
    ['left-out', file('logs', 'broken')],
    ['left-out', file('logs', 'up')],
  ]);
});

it.each([
  ['the followed folder', 'logs', ''],
  ['a folder below it', 'logs/current', ''],
  ['a file', 'logs/app.jsonl', '/app.jsonl'],
])(
  'followLogs loses and repeats nothing if %s is a link that moves on and back',
  async (_what, path, end) => {
    needs('symbolic links');
    const { file, append, link } = await createFolder();
    append('v1/app.jsonl', 'first');
    link(path, `v1${end}`);
    const { take, notes } = follow(file('logs'));
    expect(await take(1)).toEqual(['first']);

    append('v2/app.jsonl.1', 'rotated');
    append('v2/app.jsonl', 'second');
    link(path, `v2${end}`);
    expect(await take(2)).toEqual(['rotated', 'second']);
    append('v1/app.jsonl', 'late');
    expect(await take(1)).toEqual(['late']);

    link(path, `v1${end}`);
    append('v1/app.jsonl', 'rollback');
    expect(await take(1)).toEqual(['rollback']);
    expect(notes.filter(([type]) => type !== 'rotated')).toEqual([]);
  },
);

it('followLogs finds the rest of a log that is rotated while it reads another', async () => {
  const { file, append } = await createFolder();
  for (const name of ['a', 'b', 'c']) append(`logs/${name}.jsonl`, `${name}1`);
  const { take } = follow(file('logs'));
  await take(3);
  for (const name of ['a', 'b']) append(`logs/${name}.jsonl`, `${name}2`);
  expect(await take(1)).toEqual(['a2']);

  fs.renameSync(file('logs', 'b.jsonl'), file('logs', 'b.jsonl.1'));
  append('logs/b.jsonl', 'b3');
  expect(await take(1)).toEqual(['b2']);
});

it('followLogs tells logs apart that start alike, also if one is written again', async () => {
  const { file, append } = await createFolder();
  const header = `${buildWire({ id: 'header' }).json}\n`;
  const rewrite = (...ids: string[]) => {
    const lines = ids.map((id) => `${buildWire({ id }).json}\n`);
    fs.writeFileSync(file('logs', 'a.jsonl'), header + lines.join(''));
  };
  for (const id of ['header', 'b1']) append('logs/b.jsonl', id);
  rewrite('a1');
  const { take } = follow(file('logs'));
  expect(await take(4)).toEqual(['a1', 'b1', 'header', 'header']);
  rewrite('c1', 'c2');
  expect(await take(3)).toEqual(['c1', 'c2', 'header']);
  // The size stays the same.
  rewrite('d1', 'd2');
  fs.utimesSync(file('logs', 'a.jsonl'), 1000, 1000);
  expect(await take(3)).toEqual(['d1', 'd2', 'header']);
});

it('followLogs lists a folder twice for any number of logs, even if all were rotated', async () => {
  const { file, append } = await createFolder();
  const names = Array.from({ length: 30 }, (_, index) => `logs/${index}.jsonl`);
  for (const name of names) append(name, 'old');
  const readdir = vi.spyOn(fs.promises, 'readdir');
  syncBuiltinESMExports();
  onTestFinished(() => {
    readdir.mockRestore();
    syncBuiltinESMExports();
  });
  // Tests share a process, so the spy also sees whatever an earlier one has left running.
  const paths = [file('logs'), fs.realpathSync(file('logs'))];
  const listings = () => readdir.mock.calls.filter(([path]) => paths.includes(String(path)));

  const { take } = follow(file('logs'));
  await take(30);
  expect(listings()).toHaveLength(2);
  for (const name of names) {
    fs.renameSync(file(name), file(`${name}.1`));
    append(name, 'new');
  }
  await take(30);
  // One more, for the log that was open during its rotation.
  expect(listings().length).toBeLessThanOrEqual(5);
});
