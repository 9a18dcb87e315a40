import {
  chmod,
  type FileHandle,
  mkdir,
  readdir,
  rm,
  stat,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { openSpool, type Spool } from '../../src/index.js';
import { hasLines } from '../../src/internal.js';
import { drainAll, expendable, lines, replaceFileSystem } from '../support.js';

describe('append and drain', () => {
  it.each([
    { kib: 1, count: 250, batches: [16, 48, 100, 86] },
    { kib: 1, count: 10, batches: [10] },
    { kib: 40, count: 5, batches: [1, 1, 2, 1] },
  ])(
    'each drain starts small and triples: $count lines of $kib KiB',
    async ({ kib, count, batches }) => {
      await using dir = await tempDir();
      const spool = await openSpool({ path: dir.file('spool') });
      const texts = Array.from({ length: count }, (_, n) => String(n).padEnd(kib * 1024 - 1, 'x'));
      for (let drains = 0; drains < 2; drains += 1) {
        await spool.append(lines(...texts));
        const seen: (readonly string[])[] = [];
        await spool.drain(async (batch) => void seen.push(batch), { maxBytes: 100 * 1024 });
        expect(seen.map(({ length }) => length)).toEqual(batches);
        expect(seen.flat()).toEqual(texts);
      }
    },
  );

  it('spool returns lines in their order, also after it was opened again', async () => {
    await using dir = await tempDir();
    const path = dir.file('a/b/spool');
    const first = await openSpool({ path });
    expect(await first.append(lines('1', '2'))).toEqual({ stored: 2, dropped: 0 });
    const second = await openSpool({ path });
    await second.append(lines('3'));
    await first.append([...expendable('4'), ...lines('5')]);
    expect(await second.stats()).toEqual({ lines: 5, bytes: 4 * 4096, dropped: 0 });
    expect(hasLines(path)).toBe(true);
    expect(await drainAll(second)).toEqual(['1', '2', '3', '4', '5']);
    expect([(await first.stats()).lines, hasLines(path), await drainAll(first)]).toEqual([
      0,
      false,
      [],
    ]);
  });

  it('spool counts the waiting lines of each label, and rejects a label that leads out of its folder', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s'), fsync: true });
    for (const label of ['claude-code', 'pi', undefined, 'claude-code']) {
      await spool.append(lines('häß', '2'), label);
    }
    const stop = new AbortController();
    await spool.drain(
      () => {
        stop.abort();
        return Promise.resolve();
      },
      {
        maxLines: 1,
        signal: stop.signal,
      },
    );
    await expect(spool.append(lines('x'), '/../../x')).rejects.toMatchObject({
      code: 'unavailable',
    });
    expect(Object.fromEntries(await spool.linesByLabel())).toEqual({
      'claude-code': 3,
      pi: 2,
      '': 2,
    });
    expect(await drainAll(spool)).toEqual(['2', 'häß', '2', 'häß', '2', 'häß', '2']);
  });

  it('spool writes the lines that it has checked, even if the caller reuses its list meanwhile', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.path });
    const list = [{ text: 'checked' }];
    const appending = spool.append(list);
    list[0]!.text = 'two\nlines';
    list.length = 0;
    await appending;
    expect(await drainAll(spool)).toEqual(['checked']);
  });

  it('spool keeps the order of calls that were not awaited', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s') });
    const texts = Array.from({ length: 30 }, (_, n) => String(n));
    await Promise.all(texts.map((text) => spool.append(lines(text))));
    expect(await drainAll(spool)).toEqual(texts);
  });

  it('spool limits the size of a batch, and delivers parts of an append', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s') });
    await spool.append(lines('1', '2', '3', '4', '5'));
    await spool.append(lines('6', '77777777'));
    const batches: string[][] = [];
    await spool.drain(
      (batch) => {
        batches.push([...batch]);
        return Promise.resolve();
      },
      { maxLines: 2 },
    );
    expect(batches).toEqual([['1', '2'], ['3', '4'], ['5', '6'], ['77777777']]);
    await spool.append(lines('1', '22', '333333333', '4'));
    batches.length = 0;
    await spool.drain(
      (batch) => {
        batches.push([...batch]);
        return Promise.resolve();
      },
      { maxBytes: 5 },
    );
    expect(batches).toEqual([['1', '22'], ['333333333'], ['4']]);
  });

  it('spool keeps a batch at the front if its delivery fails, and rejects with the same error', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s') });
    await spool.append(lines('1', '2', '3'));
    const gone = new Error('gone');
    const got: string[] = [];
    const failing = spool.drain(
      (batch) => {
        got.push(...batch);
        return got.length > 1 ? Promise.reject(gone) : Promise.resolve();
      },
      { maxLines: 1 },
    );
    await expect(failing).rejects.toBe(gone);
    expect([got, await spool.stats()]).toEqual([['1', '2'], expect.objectContaining({ lines: 2 })]);
    expect(await drainAll(spool)).toEqual(['2', '3']);
  });

  it('spool delivers lines that are appended during a drain', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s') });
    await spool.append(lines('1'));
    const got: string[] = [];
    const outcome = await spool.drain(async (batch) => {
      got.push(...batch);
      if (got.length < 4) await spool.append(lines(String(got.length + 1)));
    });
    expect([got, outcome]).toEqual([
      ['1', '2', '3', '4'],
      { delivered: 4, left: false, busy: false },
    ]);
  });

  it('spool ends a drain after the current delivery, by signal and by close', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s') });
    await spool.append(lines('1', '2', '3'));
    const abort = new AbortController();
    const outcome = await spool.drain(
      () => {
        abort.abort();
        return Promise.resolve();
      },
      {
        maxLines: 1,
        signal: abort.signal,
      },
    );
    expect(outcome).toEqual({ delivered: 1, left: true, busy: false });
    const begun = Promise.withResolvers<undefined>();
    const go = Promise.withResolvers<undefined>();
    const running = spool.drain(
      () => {
        begun.resolve(undefined);
        return go.promise;
      },
      { maxLines: 1 },
    );
    await begun.promise;
    const closed = spool[Symbol.asyncDispose]();
    go.resolve(undefined);
    await closed;
    expect(await running).toEqual({ delivered: 1, left: true, busy: false });
    await expect(spool.append(lines('x'))).rejects.toMatchObject({ code: 'closed' });
    await expect(spool.drain(() => Promise.resolve())).rejects.toMatchObject({ code: 'closed' });
    expect(await drainAll(await openSpool({ path: dir.file('s') }))).toEqual(['3']);
  });

  it('spool allows one drain at a time', async () => {
    await using dir = await tempDir();
    const [a, b] = [
      await openSpool({ path: dir.file('s') }),
      await openSpool({ path: dir.file('s') }),
    ];
    await a.append(lines('1'));
    const outcomes: unknown[] = [];
    await a.drain(async () => {
      for (const spool of [a, b]) {
        outcomes.push(await spool.drain(() => Promise.reject(new Error('never'))));
      }
    });
    expect(outcomes).toEqual([
      { delivered: 0, left: true, busy: true },
      { delivered: 0, left: true, busy: true },
    ]);
    expect((await b.drain(() => Promise.resolve())).busy).toBe(false);
  });

  it('spool continues if its folder was removed', async () => {
    await using dir = await tempDir();
    const path = dir.file('s');
    const spool = await openSpool({ path });
    await rm(path, { recursive: true });
    expect(await spool.append(lines('1'))).toEqual({ stored: 1, dropped: 0 });
    expect(await drainAll(spool)).toEqual(['1']);
  });
});

describe('a spool that is full', () => {
  it('a full spool drops expendable lines first, oldest first, and counts them', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s'), maxBytes: 4 * 4096 });
    await spool.append(lines('1'));
    await spool.append(expendable('2', '3'));
    await spool.append(expendable('4'));
    await spool.append(lines('5'));
    expect(await spool.append(expendable('6'))).toEqual({ stored: 0, dropped: 1 });
    expect(await spool.append(lines('7'))).toEqual({ stored: 1, dropped: 2 });
    expect(await spool.append(lines('8'))).toEqual({ stored: 1, dropped: 1 });
    expect(await spool.append(lines('9'))).toEqual({ stored: 0, dropped: 1 });
    expect(await spool.stats()).toEqual({ lines: 4, bytes: 4 * 4096, dropped: 5 });
    expect(await drainAll(spool)).toEqual(['1', '5', '7', '8']);
    expect([await spool.takeDropped(), await spool.takeDropped()]).toEqual([5, 0]);
  });

  it('a full spool drops nothing for a line that would not fit anyway', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s'), maxBytes: 2 * 4096 });
    await spool.append(expendable('1'));
    expect(await spool.append(lines('x'.repeat(9000)))).toEqual({ stored: 0, dropped: 1 });
    expect(await drainAll(spool)).toEqual(['1']);
  });

  it('a full spool stores the lines of an append that fit', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s'), maxBytes: 4096 });
    expect(await spool.append(lines('a'.repeat(2000), 'b'.repeat(2000), 'c'.repeat(2000)))).toEqual(
      { stored: 2, dropped: 1 },
    );
    expect((await drainAll(spool)).map((text) => text[0])).toEqual(['a', 'b']);
  });

  it('a full spool does not count lines that were delivered meanwhile', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s'), maxBytes: 4096 });
    await spool.append(expendable('1', '2'));
    const got: string[] = [];
    await spool.drain(async (batch) => {
      got.push(...batch);
      if (got.length === 2) {
        expect(await spool.append(lines('3'))).toEqual({ stored: 1, dropped: 2 });
      }
    });
    expect([got, await spool.stats()]).toEqual([
      ['1', '2', '3'],
      { lines: 0, bytes: 0, dropped: 0 },
    ]);
  });
});

describe('the folder', () => {
  it('only the owner can read the folder and its files', async () => {
    needs('file modes');
    await using dir = await tempDir();
    const path = dir.file('s');
    await mkdir(path);
    await chmod(path, 0o755);
    const spool = await openSpool({ path });
    await spool.append(lines('1'));
    expect((await stat(path)).mode & 0o777).toBe(0o700);
    for (const name of await readdir(path)) {
      expect((await stat(join(path, name))).mode & 0o777).toBe(0o600);
    }
  });

  it.each([
    ['a file', (path: string) => writeFile(path, '')],
    [
      'a folder of something else',
      async (path: string) => {
        await mkdir(path);
        await writeFile(join(path, 'notes.txt'), '');
      },
    ],
  ])('spool rejects a folder if it is %s', async (_, make) => {
    await using dir = await tempDir();
    await make(dir.file('s'));
    await expect(openSpool({ path: dir.file('s') })).rejects.toMatchObject({
      name: 'SpoolError',
      code: 'not-a-spool',
    });
  });
});

describe('faults', () => {
  it('spool reports a full disk and leaves no part of the line', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s') });
    using _full = replaceFileSystem(async (name, args, real) => {
      const writeFile = () =>
        Promise.reject(Object.assign(new Error('ENOSPC: no space'), { code: 'ENOSPC' }));
      return name === 'open'
        ? Object.assign((await real(...args)) as object, { writeFile })
        : await real(...args);
    });
    await expect(spool.append(lines('1'))).rejects.toMatchObject({ code: 'no-space' });
    expect((await readdir(dir.file('s'))).filter((name) => name.includes('.lines'))).toEqual([]);
  });

  it('a drain removes a draft that is a day old, and leaves a new one', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.path });
    for (const name of ['old', 'new']) await writeFile(dir.file(`1.lines.${name}.tmp`), 'half');
    await utimes(dir.file('1.lines.old.tmp'), 1, 1);
    expect([
      await drainAll(spool),
      (await readdir(dir.path)).filter((name) => name.endsWith('.tmp')),
    ]).toEqual([[], ['1.lines.new.tmp']]);
  });

  it("spool counts a line that isn't UTF-8 as lost, and returns the others", async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s') });
    await spool.append(lines('one', 'two', 'café'));
    const name = (await readdir(dir.file('s'))).find((file) => file.endsWith('.lines')) ?? '';
    await writeFile(dir.file(`s/${name}`), 'one\nt\xffo\ncaf\xc3\xa9\n', 'latin1');
    expect([await drainAll(spool), (await spool.stats()).dropped]).toEqual([['one', 'café'], 1]);
  });

  it('spool returns the complete lines of a damaged file, and counts the others', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('s') });
    await spool.append(lines('one', 'two', 'three'));
    const name = (await readdir(dir.file('s'))).find((file) => file.endsWith('.lines')) ?? '';
    await writeFile(dir.file(`s/${name}`), 'one\ntw');
    expect([await drainAll(spool), (await spool.stats()).dropped]).toEqual([['one'], 2]);
    await spool.append(lines('one', 'two'));
    const next = (await readdir(dir.file('s'))).find((file) => file.endsWith('.lines')) ?? '';
    await writeFile(dir.file(`s/${next}`), 'one\n\0\0\0\0');
    expect([await drainAll(spool), (await spool.stats()).dropped]).toEqual([['one'], 3]);
  });

  it.each([false, true])(
    'spool loses no stored line and repeats at most one batch if a process dies at any step (done: %s)',
    async (done) => {
      for (let at = 1; ; at += 1) {
        await using dir = await tempDir();
        const path = dir.file('s');
        let steps = 0;
        const acknowledged: string[] = [];
        const delivered: string[] = [];
        let inDelivery: readonly string[] = [];
        const mortal = async (): Promise<void> => {
          using _dying = replaceFileSystem(async (name, args, real) => {
            if ((steps += 1) < at) return await real(...args);
            const result = steps === at && done ? await real(...args) : undefined;
            // A process that dies closes its files.
            if (name === 'open') await (result as FileHandle | undefined)?.close();
            throw new Error('dead');
          });
          const spool = await openSpool({ path });
          for (const texts of [['1', '2', '3'], ['4'], ['5', '6']]) {
            await spool.append(lines(...texts));
            acknowledged.push(...texts);
          }
          const deliver = (batch: readonly string[]): Promise<void> => {
            // The previous delivery has ended.
            delivered.push(...inDelivery);
            inDelivery = batch;
            return Promise.resolve();
          };
          await spool.drain(deliver, { maxLines: 2 });
          delivered.push(...inDelivery);
          inDelivery = [];
        };
        await mortal().catch(() => undefined);
        const spool = await openSpool({ path });
        // This process has the lock and is alive. Tests with real processes check the case of a
        // dead one.
        for (const name of await readdir(path)) {
          if (name.startsWith('lock-')) await rm(join(path, name));
        }
        const rest = await drainAll(spool);
        const all = ['1', '2', '3', '4', '5', '6'];
        const from = rest.length === 0 ? all.length : all.indexOf(rest[0] ?? '');
        // The remaining lines are the end of the appended ones. They start at the latest with the
        // batch that was being delivered.
        expect(rest).toEqual(all.slice(from, from + rest.length));
        expect(
          [...acknowledged].every(
            (text) => rest.includes(text) || delivered.includes(text) || inDelivery.includes(text),
          ),
        ).toBe(true);
        expect(rest.filter((text) => delivered.includes(text))).toEqual([]);
        if (steps >= at) continue;
        expect(steps).toBeGreaterThan(20);
        return;
      }
    },
  );
});

it('spool behaves like a list (model)', async () => {
  type Step = { append: { text: string; expendable: boolean }[] } | { drain: number; fail: number };
  const line = fc.record({
    text: fc.string({ minLength: 1, unit: 'binary-ascii' }).filter((text) => !/[\r\n]/.test(text)),
    expendable: fc.boolean(),
  });
  const step: fc.Arbitrary<Step> = fc.oneof(
    fc.record({ append: fc.array(line, { maxLength: 6 }) }),
    fc.record({ drain: fc.integer({ min: 1, max: 5 }), fail: fc.integer({ min: 0, max: 4 }) }),
  );
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 14 }), async (steps) => {
      await using dir = await tempDir();
      const spools: Spool[] = [
        await openSpool({ path: dir.file('s') }),
        await openSpool({ path: dir.file('s') }),
      ];
      let model: string[] = [];
      for (const [index, current] of steps.entries()) {
        const spool = spools[index % 2]!;
        if ('append' in current) {
          expect(await spool.append(current.append)).toEqual({
            stored: current.append.length,
            dropped: 0,
          });
          model.push(...current.append.map(({ text }) => text));
        } else {
          let calls = 0;
          const outcome = await spool
            .drain(
              (batch) => {
                calls += 1;
                expect(batch).toEqual(model.slice(0, current.drain));
                if (calls === current.fail) return Promise.reject(new Error('refused'));
                model = model.slice(current.drain);
                return Promise.resolve();
              },
              { maxLines: current.drain },
            )
            .catch(() => undefined);
          if (outcome !== undefined) expect([outcome.left, model]).toEqual([false, []]);
        }
        expect((await spool.stats()).lines).toBe(model.length);
      }
    }),
    { numRuns: 40 },
  );
});
