import {
  appendFileSync,
  copyFileSync,
  promises,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';

import { EventBytes } from '@aepkit/binding/internal/node';
import type { ReplayFrom, ReplayHint } from '@aepkit/hub';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { replaceBuiltins } from '@aepkit/testkit/system';
import { withResolvers } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import type { FileLog } from '../../src/index.js';
import { Space } from '../../src/space.js';
import {
  erased,
  grep,
  IN_LOG_ORDER,
  numbered,
  readTexts,
  SECRET,
  setupFilled,
  textsOf,
} from '../erase-support.js';
import { event, fileMethods, padded, range, read, sender, setup } from '../support.js';

const BY_SESSION = { sessionPrefixes: ['kim', 'kimberly'] };

/** Runs a task once an erasure has written its first copy. */
function beforeRename(task: () => unknown): void {
  const { writeFile } = promises;
  const tasks = [task];
  replaceBuiltins(promises, {
    async writeFile(...args: Parameters<typeof writeFile>) {
      await writeFile(...args);
      if ((args[0] as string).endsWith('erasure.tmp')) await tasks.pop()?.();
    },
  });
}

it('an erasure lowers the Events under a prefix, and leaves no byte of their data', async () => {
  const { log, open, wires, path, errors } = await setupFilled();
  expect(await log.erase('kim', { dryRun: true })).toEqual({ events: 12, sessions: 2 });
  expect(await readTexts(log)).toEqual(wires.map(({ json }) => json));

  expect(await log.erase('kim')).toEqual({ events: 12, sessions: 2 });
  expect(grep(path, SECRET)).toEqual([]);
  expect(await log.erase('kim')).toEqual({ events: 0, sessions: 0 });
  async function check(each: FileLog): Promise<void> {
    for (const hint of [{}, BY_SESSION, { typePrefixes: ['tool.'] }]) {
      expect(await readTexts(each, hint)).toEqual(wires.map(erased));
    }
  }
  await check(log);
  await log.close();
  await check(await open({ onWarning: (warning) => errors.push(warning) }));
  expect(errors).toEqual([]);
});

it('an erasure keeps cursors, bookmarks, owners, losses and times, and counts the new size', async () => {
  const clock = fakeClock();
  const { log, open, size } = await setupFilled();
  await log.setBookmark('link', 'a');
  await log.missed();
  const cursor = log.cursor();
  const describe = (each: FileLog) =>
    Promise.all([
      each.cursor(),
      each.resolveCursor(cursor),
      each.bookmark('link'),
      each.findOwner('kim'),
      each.findLoss(0),
      each.findTime(16),
      each.findOffset(Date.now()),
    ]);
  await clock.advance(60_000);
  const before = await describe(log);
  await log.erase('kim');
  expect([await describe(log), log.bytes()]).toEqual([before, size()]);
  await log.close();
  expect(await describe(await open())).toEqual(before);
});

it('after erasures, every resend is a duplicate, also of a conflict or an Event without a seq', async () => {
  const { log, open, wires, path } = await setupFilled();
  const others = [
    numbered(2, { id: 'conflict' }),
    numbered(21, { seq: undefined, type: 'control.cancel' }),
    event(22, { session: undefined, seq: undefined, type: 'agent.heartbeat' }),
  ];
  await log.append(others, sender('app'));
  await log.erase('kim/chat');
  await log.erase('kim');
  const resend = async (each: FileLog) =>
    new Set(await each.append([...wires, ...others], sender('app')));
  expect(await resend(log)).toEqual(new Set(['duplicate']));
  // Only the recent ids recognize it at another position.
  expect(await log.append([numbered(17, { seq: 99 })], sender('app'))).toEqual(['duplicate']);
  await log.close();
  expect(await resend(await open({ bufferBytes: 1 }))).toEqual(new Set(['duplicate']));
  expect(grep(path, SECRET)).toEqual([]);
});

it.each<[string, ReplayFrom, ReplayHint]>([
  ['in log order', IN_LOG_ORDER, {}],
  ['through the index', IN_LOG_ORDER, BY_SESSION],
  ['of all', { type: 'all' }, {}],
  ['session by session', { type: 'all' }, BY_SESSION],
])('a replay %s carries on after erasures, without the text', async (_, from, hint) => {
  const { log, errors } = await setupFilled();
  await log.erase('kim/chat');
  const start = () => log.replay(from, log.offset(), hint)[Symbol.asyncIterator]();
  const running = start();
  const first = await running.next();
  await log.erase('kim');
  const rest = await Array.fromAsync({ [Symbol.asyncIterator]: () => running });
  const afresh = await Array.fromAsync({ [Symbol.asyncIterator]: start });
  expect([first.done, errors]).toEqual([false, []]);
  expect(rest.map(textsOf)).toEqual(afresh.slice(1).map(textsOf));
});

it('replays that overlap with an erasure get every Event, either whole or lowered', async () => {
  const { log, wires, errors } = await setupFilled(30);
  const state = { isErasing: true };
  const readers = [{}, BY_SESSION, BY_SESSION].map(async (hint) => {
    while (state.isErasing) {
      const texts = await readTexts(log, hint);
      const odd = wires.filter((wire, n) => texts[n] !== wire.json && texts[n] !== erased(wire));
      expect(odd).toEqual([]);
    }
  });
  const erasure = log.erase('kim').finally(() => (state.isErasing = false));
  await Promise.all([erasure, ...readers]);
  expect(errors).toEqual([]);
});

it('a replay that starts while a file is being renamed waits for its new positions', async () => {
  const { log, wires, errors } = await setupFilled(3);
  const { rename } = promises;
  const replayed = withResolvers<string[]>();
  replaceBuiltins(promises, {
    async rename(from: string, to: string) {
      await rename(from, to);
      replayed.resolve(readTexts(log, { typePrefixes: ['tool.'] }));
      await setImmediate();
    },
  });
  await log.erase('kim');
  expect([await replayed.promise, errors]).toEqual([wires.map(erased), []]);
});

it('senders carry on during an erasure', async () => {
  const { log, wires } = await setupFilled(3);
  beforeRename(() => log.append([numbered(4)], sender('app')));
  await log.erase('kim');
  expect(await readTexts(log)).toEqual([...wires, numbered(4)].map(erased));
});

it("an erasure doesn't bring back a file that retention deletes meanwhile", async () => {
  const { log, files, size, errors } = await setupFilled(6, { maxBytes: 20_000 });
  const [oldest] = files();
  beforeRename(async () => {
    for (const seq of range(100, 104)) await log.append([padded(seq, 6000)]);
  });
  await log.erase('kim');
  expect(files()).not.toContain(oldest);
  expect([log.bytes(), errors]).toEqual([size(), []]);
});

it('erasures take turns', async () => {
  const { log, wires } = await setupFilled();
  const results = await Promise.all([log.erase('kim/chat'), log.erase('kim')]);
  expect(results.map(({ events }) => events)).toEqual([6, 6]);
  expect(await readTexts(log)).toEqual(wires.map(erased));
});

it('closing the log stops an erasure after its current file', async () => {
  const { log, files, path } = await setupFilled();
  const closed = withResolvers();
  beforeRename(() => closed.resolve(log.close()));
  const erasure = log.erase('kim').catch((error: unknown) => error);
  await closed.promise;
  expect(grep(path, SECRET)).toHaveLength(files().length - 1);
  expect(await erasure).toMatchObject({ code: 'closed' });
  await expect(log.erase('kim')).rejects.toMatchObject({ code: 'closed' });
});

it('an erasure reads no file that the index rules out', async () => {
  const { log } = await setupFilled();
  using read = vi.spyOn(Space.prototype, 'read');
  expect(await log.erase('ki')).toEqual({ events: 0, sessions: 0 });
  expect(read).not.toHaveBeenCalled();
});

it('an erasure loses nothing if a read stops early', async () => {
  const { log, wires } = await setupFilled(3);
  using read = vi.spyOn(await fileMethods(), 'read');
  read.mockImplementationOnce((buffer) => Promise.resolve({ buffer, bytesRead: 0 } as never));
  await log.erase('kim');
  expect(await readTexts(log)).toEqual(wires.map(erased));
});

it('an erasure parses only the lines under its prefix, also for a dry run and the index', async () => {
  const { log, open } = await setupFilled();
  const heartbeat = event(22, { session: undefined, seq: undefined, type: 'agent.heartbeat' });
  await log.append([numbered(19), heartbeat], sender('app'));
  using parse = vi.spyOn(EventBytes.prototype, 'parse');
  async function countParsed(task: () => Promise<unknown>): Promise<number> {
    parse.mockClear();
    await task();
    return parse.mock.calls.length;
  }
  expect(await countParsed(() => log.erase('kim', { dryRun: true }))).toBe(12);
  expect(await countParsed(() => log.erase('kim/chat'))).toBe(6);
  expect(await countParsed(() => log.erase('kim'))).toBe(12);
  await log.close();
  const reopened = await open();
  expect(await countParsed(() => reopened.erase('kimberly'))).toBe(7);
});

it.each([
  ['a closed file', 0],
  ['the open file', -1],
])('an erasure covers %s that was edited while the log was open', async (_, index) => {
  const { log, files, path } = await setupFilled();
  const file = files().at(index) ?? '';
  writeFileSync(`${file}.new`, readFileSync(file, 'utf8').replace('"kimberly"', '"lee/chat"'));
  utimesSync(`${file}.new`, 1000, 1000);
  renameSync(`${file}.new`, file);
  expect(await log.erase('lee')).toEqual({ events: 1, sessions: 1 });
  const lowered = await readTexts(log, { sessionPrefixes: ['lee'] });
  expect(lowered).toEqual([expect.stringContaining('"capture":"none"')]);
  appendFileSync(files().at(index) ?? '', `${numbered(2).json}\n`);
  await log.erase('kim');
  expect(grep(path, SECRET)).toEqual([]);
});

it.each<[string, (lines: string[]) => string[]]>([
  ['moved', ([a = '', b = '', ...rest]) => [b, a, ...rest]],
  ['been joined', ([a = '', b = '', ...rest]) => [`${a} ${b}`, ...rest]],
])(
  "an erasure finds lines that have %s, though their file's size and time are the same",
  async (_, change) => {
    const { open, edit, files, path } = await setup();
    const first = await open();
    await first.append([numbered(1), numbered(2)]);
    await first.close();
    const [file = ''] = files();
    utimesSync(file, 1000, 1000);
    const log = await open();
    edit(change);
    utimesSync(file, 1000, 1000);
    await log.erase('kim');
    expect(grep(path, SECRET)).toEqual([]);
  },
);

it('an erasure blanks out an unreadable line that no marker counts', async () => {
  const { open, edit, path } = await setup();
  const first = await open();
  await first.append([numbered(2)]);
  await first.close();
  edit((lines) => [` {${SECRET}`, ...lines]);
  await (await open()).erase('kim');
  expect(grep(path, SECRET)).toEqual([]);
});

it('an erasure rebuilds an index file that it loses meanwhile', async () => {
  const { log, wires, path } = await setupFilled();
  beforeRename(() => rmSync(join(path, 'index'), { recursive: true }));
  await log.erase('kim');
  expect(await readTexts(log, BY_SESSION)).toEqual(wires.map(erased));
});

it('an erasure covers a torn batch, whose file keeps its age if it has nothing else', async () => {
  const { open, files, path } = await setup();
  await (await open()).close();
  const [first = ''] = files();
  const second = first.replace('0000000001-', '0000000002-');
  const cut = `{"data":{"text":"${SECRET}"},"session":"ki`;
  for (const file of [first, second]) appendFileSync(file, `${numbered(2).json}\n${cut}`);
  utimesSync(second, 1000, 1000);
  await (await open()).erase('kim');
  expect([grep(path, SECRET), statSync(second).mtimeMs]).toEqual([[], 1_000_000]);
});

it("an erasure blanks out damaged lines unless they're someone else's", async () => {
  const { open, edit, path } = await setup();
  const log = await open();
  await log.append([1, 2, 7].map((n) => numbered(n)));
  await log.append([numbered(10)]);
  await log.close();
  const damage = (line = '') => line.slice(0, -1);
  edit(([a, b, ...rest]) => [damage(a), damage(b), ` {${SECRET}`, ...rest]);
  const reopened = await open();
  await reopened.erase('kim');
  expect(grep(path, SECRET)).toEqual([]);
  expect(grep(path, damage(numbered(1).json))).toHaveLength(1);
  expect(await read(reopened)).toEqual(['gap', 7, 10]);
});

it('an erasure covers a file that the log has failed to delete', async () => {
  const { log, files, path } = await setupFilled(3);
  copyFileSync(files()[0] ?? '', join(path, '0000000000-00000000.jsonl'));
  await log.erase('kim');
  expect(grep(path, SECRET)).toEqual([]);
});

it('a piece that an erasure has made longer can be split again', async () => {
  const { open } = await setup();
  const bare = (seq: number) => event(seq, { session: 'kim', data: undefined });
  const first = await open();
  let pieceBytes = 0;
  for (const start of [0, 100, 200]) {
    await first.append(range(start, start + 99).map(bare));
    await first.append([bare(start + 99)]);
    pieceBytes ||= first.bytes();
  }
  await first.close();
  const second = await open({ pageSizes: { maxFileBytes: pieceBytes } });
  await second.erase('kim');
  await second.close();
  expect(await read(await open({ pageSizes: { maxFileBytes: 2000 } }))).toEqual(range(0, 300));
});
