import fs from 'node:fs';
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';

import { buildSession, tempDir } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { followJsonl, type FollowOptions, type JsonlPosition } from '../src/follow.js';
import { resolveFollowOptions } from '../src/follow-options.js';
import { LateFiles } from '../src/late-files.js';
import { Tail } from '../src/tail.js';

const events = buildSession(10);

/** A log that's changed by scripts such as `add, move .1, gzip .1`. Events are numbered from 0. */
async function createLog(script: string) {
  needs('removing files in use');
  const dir = await tempDir();
  const path = dir.file('a.jsonl');
  let count = 0;
  let seconds = 1_000;
  // The file system's own clock is too coarse to tell these steps apart.
  const write = (name: string, data: string | Buffer, flag = 'w'): void => {
    seconds += 1;
    fs.writeFileSync(name, data, { flag });
    fs.utimesSync(name, seconds, seconds);
  };
  const pack = (name: string): void => {
    fs.writeFileSync(`${name}.gz`, gzipSync(fs.readFileSync(name)));
    fs.rmSync(name);
  };
  const steps: Record<string, (name: string, to: string) => void> = {
    add: (name) => write(name, `${events[count++]!.json}\n`, 'a'),
    empty: (name) => write(name, ''),
    move: (name) => fs.renameSync(path, name),
    shift: fs.renameSync,
    copy: (name) => write(name, fs.readFileSync(path)),
    replace(name) {
      write(`${name}-new`, `${fs.readFileSync(name, 'utf8')}${events[count++]!.json}\n`);
      fs.renameSync(`${name}-new`, name);
    },
    remove: (name) => fs.rmSync(name),
    // Unlike gzip, a script that uses zlib doesn't keep the modification time.
    zlib: pack,
    gzip(name) {
      const { mtime } = fs.statSync(name);
      pack(name);
      fs.utimesSync(`${name}.gz`, mtime, mtime);
    },
  };
  const run = (text: string): void => {
    for (const step of text.split(', ')) {
      const [verb = '', suffix = '', to = ''] = step.split(' ');
      steps[verb]!(path + suffix, path + to);
    }
  };
  /** Runs each of `changes` once, at the Event or note with its name. */
  const follow = async (options: FollowOptions, changes: Record<string, string> = {}) => {
    const follower = followJsonl(path, { live: false, watch: false, pollMs: 1, ...options });
    const pending = new Map(Object.entries(changes));
    const seen: string[] = [];
    for await (const item of follower) {
      const name = item.type === 'event' ? String(item.event.seq) : item.type;
      if (['event', 'lost', 'truncated'].includes(item.type)) seen.push(name);
      const change = pending.get(name);
      pending.delete(name);
      if (change === 'stop') break;
      if (change !== undefined) run(change);
    }
    const from = JSON.parse(JSON.stringify(follower.position())) as JsonlPosition;
    return { seen: seen.join(' '), from };
  };
  run(script);
  return { path, run, follow, [Symbol.asyncDispose]: () => dir[Symbol.asyncDispose]() };
}

describe('a log that is replaced by a longer copy', () => {
  it.each([
    ['replace', '0 1'],
    ['add, replace', '0 1 2'],
    ['replace, replace, add', '0 1 2 3'],
    ['replace, move .1, add', '0 1 2'],
  ])('after "%s", a follower yields "%s"', async (change, expected) => {
    await using log = await createLog('add');
    expect((await log.follow({}, { 0: change })).seen).toBe(expected);
  });

  it.each(['add', 'replace'])(
    'a position from just after a replacement repeats nothing after "%s"',
    async (change) => {
      await using log = await createLog('add');
      const { from } = await log.follow({}, { 0: 'replace' });
      log.run(change);
      expect((await log.follow({ from })).seen).toBe('2');
    },
  );

  it('a line that the copy completes is not reported as incomplete', async () => {
    await using log = await createLog('add');
    fs.appendFileSync(log.path, events[1]!.json);
    const types: string[] = [];
    for await (const { type } of followJsonl(log.path, { live: false, maxLateFiles: 0 })) {
      if (types.push(type) !== 2) continue;
      fs.writeFileSync(`${log.path}-new`, `${fs.readFileSync(log.path, 'utf8')}\n`);
      fs.renameSync(`${log.path}-new`, log.path);
    }
    expect(types).toEqual(['opened', 'event', 'rotated', 'opened', 'event']);
  });
});

describe('a follower that resumes', () => {
  it.each([
    ['empty', 'add, move .1, add, gzip .1', 'lost 1'],
    ['empty', 'add, move .1, gzip .1, add', 'lost 1'],
    ['empty', 'add, move .1, add, zlib .1', 'lost 1'],
    ['empty', 'add, move .1, add, remove .1', 'lost 1'],
    ['empty', 'add, copy .1, empty, add', '0 1'],
    ['empty', 'add, copy .1, empty, gzip .1, add', 'lost 1'],
    ['empty', 'move .1, add, gzip .1', '0'],
    ['add', 'move .1, add, gzip .1', '1'],
    ['add', 'add, move .1, add, move .2, add, gzip .1', 'lost 2 3'],
    ['add', 'move .1, add, move .2, add, gzip .1, gzip .2', 'lost 2'],
    ['add', 'move .1, add, move .2, add, gzip .2', 'lost 2'],
    // Only gzip archives are opened, so these two just need the right name.
    ['add', 'move .1, add, move .2, add, shift .2 .2.xz', 'lost 2'],
    ['add', 'move .1, add, move .2, add, shift .2 .2.zst', 'lost 2'],
    ['add, move .1, empty', 'gzip .1, add', '1'],
    ['add, move .1, empty, zlib .1', 'add', '1'],
    ['add, move .1, add', 'move .2, add, zlib .1', '2'],
  ])('after "%s" and then "%s" yields "%s", and only once', async (before, after, expected) => {
    await using log = await createLog(before);
    const { from } = await log.follow({});
    log.run(after);
    const resumed = await log.follow({ from });
    expect(resumed.seen).toBe(expected);
    expect((await log.follow({ from: resumed.from })).seen).toBe('');
  });

  it.each([
    ['add .1, gzip .1', 'lost'],
    ['gzip .1', ''],
    ['zlib .1', ''],
    ['remove .1', ''],
    ['add .1, add, remove', 'lost 2'],
  ])('with a late file, after "%s" yields "%s"', async (change, expected) => {
    await using log = await createLog('add, move .1, add');
    const { from } = await log.follow({ from: 'oldest' });
    log.run(change);
    expect((await log.follow({ from })).seen).toBe(expected);
  });

  it('reports an empty file that was replaced, even if its inode is reused', async ({ skip }) => {
    await using log = await createLog('empty');
    const created = (): number => fs.statSync(log.path).birthtimeMs;
    const before = created();
    skip(before === 0 || process.platform === 'win32', 'needs reliable creation times');
    const { from } = await log.follow({});
    while (created() === before) log.run('remove, empty');
    expect((await log.follow({ from })).seen).toBe('lost');
  });

  it('advances through the copy of a file that was empty', async () => {
    await using log = await createLog('empty');
    const first = await log.follow({});
    log.run('add, add, copy .1, empty, add');
    const { from } = await log.follow({ from: first.from }, { 0: 'stop' });
    expect((await log.follow({ from })).seen).toBe('1 2');
  });

  it('reports no loss if it had finished a rotated file while the path was missing', async () => {
    await using log = await createLog('add, move .1');
    const { from } = await log.follow({ from: 'oldest' });
    log.run('gzip .1, add');
    expect((await log.follow({ from })).seen).toBe('1');
  });

  it('reports no loss for an empty file that followed another', async () => {
    await using log = await createLog('empty, move .1, empty');
    const { from } = await log.follow({ from: 'oldest' });
    log.run('move .2, add, gzip .1, gzip .2');
    expect((await log.follow({ from })).seen).toBe('0');
  });

  it('keeps its position if it is aborted before the first item', async () => {
    await using log = await createLog('add');
    const { from } = await log.follow({});
    expect((await log.follow({ from, signal: AbortSignal.abort() })).from).toEqual(from);
  });
});

describe('a running follower', () => {
  it.each([
    ['add', { 0: 'move .1, add, move .2, add, gzip .1, gzip .2' }, '0 lost 2'],
    ['add', { 0: 'move .1, add, move .2, add, zlib .2' }, '0 lost 2'],
    ['add', { 0: 'move .1, empty, move .2, add, gzip .2' }, '0 1'],
    ['add', { 0: 'move .1, add', 1: 'zlib .1, move .2, add, zlib .2' }, '0 1 2'],
    [
      'add',
      { 0: 'move .2, add, move .1, add', rotated: 'shift .2 .3, shift .1 .2, move .1, add' },
      '0 1 2 3',
    ],
    ['add', { 0: 'add, copy .1, empty, add, copy .2, empty, add' }, '0 truncated 1 2 3'],
    ['add', { 0: 'add, copy .1, empty, gzip .1, add' }, '0 truncated lost 2'],
    ['add', { 0: 'copy .1, empty, gzip .1, add' }, '0 truncated 1'],
    ['add', { 0: 'move .1, add', 1: 'add .1, empty .1', lost: 'add' }, '0 1 lost 3'],
    ['add', { 0: 'copy .2, empty, copy .1, gzip .2, gzip .1, add' }, '0 truncated 1'],
    ['add', { 0: 'move .2, empty, move .1, add', rotated: 'gzip .1' }, '0 1'],
    ['add', { 0: 'move .3, empty, move .1, gzip .1, add', rotated: 'shift .1.gz .2.gz' }, '0 1'],
    ['empty', { opened: 'add, copy .1, empty' }, '0'],
    ['empty', { opened: 'add, copy .1, empty', 0: 'add, copy .2, empty, add' }, '0 1 2'],
    [
      'add, empty, add',
      { 1: 'copy .1, empty, add, copy .2, empty, gzip .2, add' },
      '1 truncated lost 3',
    ],
    ['empty', { opened: 'add, empty .1', 0: 'add, copy .1, empty, add' }, '0 truncated 1 2'],
    ['empty', { opened: 'add, copy .1, empty, add' }, '0 1'],
  ])('after "%s" and then %j yields "%s"', async (before, changes, expected) => {
    await using log = await createLog(before);
    const { seen } = await log.follow(
      { live: true, lateMs: Infinity },
      { ...changes, [expected.slice(-1)]: 'stop' },
    );
    expect(seen).toBe(expected);
  });

  it('recognizes a copy that is compressed during a scan', async () => {
    await using log = await createLog('add');
    const listSiblings = (path: string) => {
      const names = fs.readdirSync(dirname(path));
      if (names.includes('a.jsonl.1')) log.run('gzip .1');
      return Promise.resolve(names);
    };
    const { seen } = await log.follow({ listSiblings }, { 0: 'copy .1, empty' });
    expect(seen).toBe('0 truncated');
  });

  it('keeps a rotated file open for as long as it grows', async () => {
    await using log = await createLog('add');
    const clock = fakeClock();
    const late = new LateFiles(1_000);
    late.add((await Tail.open(log.path, 'start', resolveFollowOptions({})))!);
    for (const open of [1, 0]) {
      await clock.advance(1_000);
      await Array.fromAsync(late.read(), (items) => [...items]);
      expect(late.tails).toHaveLength(open);
    }
  });
});
