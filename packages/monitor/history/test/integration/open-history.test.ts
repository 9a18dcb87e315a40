import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { fileURLToPath } from 'node:url';

import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { launchNode, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { type HistoryOptions, openHistory } from '../../src/index.js';
import { ALL, at, command, query, replay, testStore, told } from '../support.js';

const HEAD =
  '"aep":"0.1","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"aep://h/agent/a","agent":"a","session":"s"';

/** JSON texts that would change if they were parsed and written again. */
const ODD_TEXTS: readonly string[] = [
  `{"id":"big","seq":0,${HEAD},"acmeid":9007199254740993,"data":{"id":2512292042121000001,"e":1E400,"f":1.0,"z":-0}}`,
  `{"seq":1,"id":"order",  ${HEAD}, "data" : { "b":1,"a":2 ,"__proto__":{"x":1}}}`,
  String.raw`{"id":"escapes","seq":2,${HEAD},"data":{"\u0061":"\u0000\/\ud83d\ude00\u00e9\ud83d","n":"\n"}}`,
  `{"id":"wide","seq":3,${HEAD},"data":{"x":"é😀\u2028\u007f漢"}}`,
];

describe.each<Partial<HistoryOptions>>([{}, { synchronous: 'FULL' }])(
  'a store with %o',
  (options) => {
    it('the history returns every Event byte for byte, also after it was opened again', async () => {
      await using store = await testStore(options);
      const wires = ODD_TEXTS.map((text) => parseEvent(text));
      expect(await store.history.append(wires)).toEqual(wires.map(() => 'admitted'));
      for (const open of [() => store.history, () => store.reopen()]) {
        const history = await open();
        const replayed = (await replay(history, ALL)).flatMap((step) =>
          step.type === 'event' ? [step.wire] : [],
        );
        expect(replayed.map(({ json }) => json)).toEqual(ODD_TEXTS);
        expect(replayed.map(({ event }) => event)).toEqual(wires.map(({ event }) => event));
        expect((await query(history, { session: 's' })).map(({ json }) => json)).toEqual(ODD_TEXTS);
      }
    });

    it('the history announces commits in order, and its replays agree with them', async () => {
      await using store = await testStore(options);
      const { history } = store;
      const announced: WireEvent[] = [];
      const offsets: number[] = [];
      history.onCommit(({ events, admissions, offset }) => {
        expect(admissions).toHaveLength(events.length);
        expect(history.offset()).toBe(offset);
        announced.push(...events);
        offsets.push(offset);
      });
      const batches = Array.from({ length: 40 }, (_, index) => [at(2 * index), at(2 * index + 1)]);
      await Promise.all(batches.map((batch) => history.append(batch)));
      expect(announced).toEqual(batches.flat());
      expect(offsets).toEqual([...offsets].sort((a, b) => a - b));
      expect(offsets.at(-1)).toBe(80);
      expect(await told(history, ALL)).toEqual([
        ...batches.flat().map(({ event }) => `s1 0:${event.seq ?? ''}`),
        '/s1',
      ]);
    });

    it('a duplicate of an Event in flight gets the same result', async () => {
      await using store = await testStore(options);
      const batch = [at(0), at(1)];
      const [first, second, third] = await Promise.all([
        store.history.append(batch),
        store.history.append(batch),
        store.history.append([at(2), ...batch]),
      ]);
      expect(first).toEqual(['admitted', 'admitted']);
      expect(second).toEqual(['duplicate', 'duplicate']);
      expect(third).toEqual(['admitted', 'duplicate', 'duplicate']);
      expect(await query(store.history)).toHaveLength(3);
    });
  },
);

describe('close', () => {
  it('close commits what was appended, leaves one file behind, and answers later calls with closed', async () => {
    await using store = await testStore();
    const { history } = store;
    const appended = [history.append([at(0)]), history.append([at(1)])];
    const running = history.replay(ALL, history.offset())[Symbol.asyncIterator]();
    await Promise.all([history.close(), history.close()]);
    expect(await Promise.all(appended)).toEqual([['admitted'], ['admitted']]);
    expect(existsSync(`${store.path}-wal`)).toBe(false);
    const closed = { code: 'closed' };
    await expect(history.append([at(2)])).rejects.toMatchObject(closed);
    await expect(history.sessions()).rejects.toMatchObject(closed);
    await expect(history.stats()).rejects.toMatchObject(closed);
    await expect(query(history)).rejects.toMatchObject(closed);
    await expect(replay(history, ALL)).rejects.toMatchObject(closed);
    await expect(replay(history, { type: 'offset', offset: 0 })).rejects.toMatchObject(closed);
    await expect(running.next()).rejects.toMatchObject(closed);
    expect(await query(await store.reopen())).toHaveLength(2);
  });

  it('close ends a running replay with the error closed', async () => {
    await using store = await testStore();
    const { history } = store;
    await history.append(Array.from({ length: 1000 }, (_, seq) => at(seq)));
    const running = history.replay(ALL, history.offset())[Symbol.asyncIterator]();
    await running.next();
    await history.close();
    await expect(running.next()).rejects.toMatchObject({ code: 'closed' });
  });
});

it('a reopened history continues its offsets, and recognises duplicates', async () => {
  await using store = await testStore();
  const first = at(0);
  await store.history.append([first, command()]);
  const offset = store.history.offset();
  const again = await store.reopen();
  expect(again.offset()).toBe(offset);
  expect(await again.append([first])).toEqual(['duplicate']);
  expect(again.offset()).toBe(offset);
  await again.append([at(1)]);
  expect(again.offset()).toBeGreaterThan(offset);
});

it('openHistory releases the lock if it fails', async () => {
  await using store = await testStore();
  await store.history.close();
  const refused = openHistory({ path: store.path, maxBytes: NaN });
  await expect(refused).rejects.toThrow(RangeError);
  const db = new DatabaseSync(store.path);
  db.exec('DROP TABLE state');
  db.close();
  for (let round = 0; round < 2; round += 1) {
    await expect(openHistory({ path: store.path })).rejects.toMatchObject({ code: 'unavailable' });
  }
});

it('an idle history does not keep the process alive', async () => {
  await using folder = await tempDir();
  const exit = await launchNode(
    fileURLToPath(new URL('../programs/append-twice.mjs', import.meta.url)),
    { args: [folder.file('h.db')] },
  ).exit;
  expect(exit).toMatchObject({ code: 0, stdout: "[ 'unbuffered' ] [ 'duplicate' ]\n" });
});

// In a process of its own: what does not return here would not let a test time out.
it('openHistory fails immediately if it cannot create the folder', () => {
  needs('/proc');
  const program = `import { openHistory } from '@aepkit/history'; await openHistory({ path: '/proc/aepkit/deep/h.sqlite', buffer: 10 }).catch(({ code }) => console.log(code))`;
  const child = spawnSync(process.execPath, ['--input-type=module', '-e', program], {
    cwd: fileURLToPath(new URL('.', import.meta.url)),
    encoding: 'utf8',
    timeout: 20_000,
  });
  expect(child.stdout.trim()).toBe('unavailable');
});
