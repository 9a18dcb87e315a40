import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  renameSync,
  statSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

import type { AepEvent } from '@aepkit/envelope';
import { buildSession, buildWire, tempDir, tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it, vi } from 'vitest';

import { type JsonlItem, JsonlReader } from '../src/reader.js';
import { JsonlWriteError, JsonlWriter, type JsonlWriterOptions } from '../src/writer.js';
import { type Faults, faultyFileSystem, ids, others, systemError } from './support.js';

function items(path: string): JsonlItem[] {
  const reader = new JsonlReader();
  const found = reader.push(readFileSync(path));
  const tail = reader.tail();
  return tail === undefined ? found : [...found, tail];
}

async function withWriter(
  options: Partial<JsonlWriterOptions>,
  run: (at: {
    readonly writer: JsonlWriter;
    readonly path: string;
    readonly faults: Faults;
    readonly errors: string[];
  }) => Promise<void>,
): Promise<void> {
  await using dir = await tempDir();
  const faults = faultyFileSystem();
  const errors: string[] = [];
  const path = options.path ?? dir.file('logs', 'a.jsonl');
  const writer = new JsonlWriter({ path, onError: ({ code }) => errors.push(code), ...options });
  await run({ writer, path, faults, errors });
  await writer.close().catch(() => undefined);
  expect(faults.open).toBe(0);
}

const failureOf = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(
    () => undefined,
    (error: unknown) => error,
  );

describe('JsonlWriter', () => {
  it('writer appends complete lines, with one write per call [B-012, B-013]', async () => {
    await withWriter({}, async ({ writer, path, faults }) => {
      const [a, b, c] = buildSession(3);
      await writer.append([a!, b!]);
      await writer.append(c!);
      expect(faults.log).toEqual([`${a!.json}\n${b!.json}\n`, `${c!.json}\n`]);
      expect(readFileSync(path, 'utf8')).toBe(faults.log.join(''));
    });
  });

  it('writer creates its file and folders at the first append, readable only by their owner', async () => {
    needs('file modes');
    await withWriter({}, async ({ writer, path }) => {
      expect(existsSync(path)).toBe(false);
      await writer.append([]);
      expect(existsSync(dirname(path))).toBe(false);
      await writer.append(buildWire());
      expect([statSync(path).mode & 0o777, statSync(dirname(path)).mode & 0o777]).toEqual([
        0o600, 0o700,
      ]);
    });
  });

  it('writer combines calls that arrive during a write, in order and up to 256 KiB [B-013]', async () => {
    const events = buildSession(40, { data: { text: 'x'.repeat(25_000) } });
    await withWriter({}, async ({ writer, path, faults }) => {
      await Promise.all(events.map((event) => writer.append(event)));
      expect(ids(items(path))).toEqual(events.map(({ event }) => event.id));
      expect(faults.log.length).toBeLessThanOrEqual(6);
      for (const text of faults.log) expect(text).toMatch(/^\{[^]*\}\n$/);
      expect(Math.max(...faults.log.map((text) => text.length))).toBeLessThanOrEqual(262_144);
      expect(writer.queuedBytes).toBe(0);
    });
  });

  it('writer rejects calls above maxQueuedBytes, but accepts a large one if nothing is waiting', async () => {
    const events = buildSession(3);
    await withWriter({ maxQueuedBytes: 100 }, async ({ writer, path }) => {
      const first = writer.append(events.slice(0, 2));
      const second = failureOf(writer.append(events[2]!));
      await first;
      expect(await second).toMatchObject({ code: 'queue-full', failed: undefined });
      await writer.append(events[2]!);
      expect(ids(items(path))).toHaveLength(3);
    });
  });

  it('writer writes nothing if one Event of a call is invalid', async () => {
    await withWriter({}, async ({ writer, path }) => {
      const invalid: unknown = { aep: '0.1' };
      const { event, json } = buildWire();
      expect(await failureOf(writer.append([buildWire(), invalid as AepEvent]))).toMatchObject({
        name: 'EnvelopeError',
      });
      expect(
        await failureOf(writer.append([buildWire(), { event, json: `\n${json}` }])),
      ).toMatchObject({ code: 'not-one-line' });
      expect(existsSync(path)).toBe(false);
    });
  });

  it('writer rejects calls after close, and can be closed again', async () => {
    await withWriter({}, async ({ writer, path }) => {
      const last = writer.append(buildWire());
      await Promise.all([writer.close(), writer.close(), last]);
      expect(ids(items(path))).toHaveLength(1);
      for (const call of [writer.append(buildWire()), writer.rotate()]) {
        expect(await failureOf(call)).toMatchObject({ code: 'closed' });
      }
    });
  });
});

describe('writer and incomplete lines', () => {
  it('writer terminates an incomplete last line, wherever it was cut', async () => {
    const [a, b, c] = buildSession(3, { data: undefined, source: 'a:b' });
    const kept = `${a!.json}\n`;
    const last = `${b!.json}\n`;
    await withWriter({}, async ({ path }) => {
      mkdirSync(dirname(path));
      for (let cut = 0; cut <= last.length; cut += 1) {
        writeFileSync(path, kept + last.slice(0, cut));
        const writer = new JsonlWriter({ path });
        await writer.append(c!);
        await writer.close();
        const whole = cut >= last.length - 1;
        expect([cut, ids(items(path))]).toEqual([
          cut,
          [a!, ...(whole ? [b!] : []), c!].map(({ event }) => event.id),
        ]);
        expect([cut, others(items(path))]).toEqual([cut, cut === 0 || whole ? [] : ['invalid']]);
      }
    });
  });

  it('writer terminates an incomplete line that another process leaves while the file is open', async () => {
    await withWriter({}, async ({ writer, path }) => {
      const [a, b, c] = buildSession(3);
      await writer.append(a!);
      appendFileSync(path, '{"torn":');
      await writer.append(b!);
      appendFileSync(path, `${buildWire().json}\n`);
      await writer.append(c!);
      expect(items(path).map(({ type }) => type)).toEqual([
        'event',
        'invalid',
        'event',
        'event',
        'event',
      ]);
    });
  });
});

describe('writer and a full disk', () => {
  const [a, b, c, d] = buildSession(4);
  const sizes = [a, b, c].map((event) => Buffer.byteLength(event!.json) + 1);

  it('writer rejects a call that fails in the middle of a line, and starts the next one on a new line', async () => {
    await withWriter({}, async ({ writer, path, faults }) => {
      faults.writes.push(sizes[0]! + 20, 'ENOSPC');
      const error = await failureOf(writer.append([a!, b!, c!]));
      expect(error).toBeInstanceOf(JsonlWriteError);
      expect(error).toMatchObject({ code: 'no-space', errno: 'ENOSPC', failed: [1, 2], path });
      await writer.append(d!);
      expect(faults.log.at(-1)).toBe(`\n${d!.json}\n`);
      expect(ids(items(path))).toEqual([a!.event.id, d!.event.id]);
      expect(others(items(path))).toEqual(['invalid']);
    });
  });

  it('writer repeats a whole line if the disk has space again immediately [B-013]', async () => {
    await withWriter({}, async ({ writer, path, faults }) => {
      faults.writes.push(sizes[0]! + 20);
      await writer.append([a!, b!, c!]);
      expect(faults.log[1]).toBe(`\n${b!.json}\n${c!.json}\n`);
      expect(ids(items(path))).toEqual([a, b, c].map((event) => event!.event.id));
      expect(others(items(path))).toEqual(['invalid']);
    });
  });

  it('writer syncs the complete lines of a partial write, with fsync always', async () => {
    await withWriter({ fsync: 'always' }, async ({ writer, faults }) => {
      faults.writes.push(sizes[0]! + 20, 'ENOSPC');
      expect(await failureOf(writer.append([a!, b!]))).toMatchObject({
        code: 'no-space',
        failed: [1],
      });
      expect(faults.syncs).toBe(1);
    });
  });

  it('writer stores confirmed Events exactly once, wherever the disk gets full', async () => {
    const ends = [0, sizes[0]!, sizes[0]! + sizes[1]!, sizes[0]! + sizes[1]! + sizes[2]!];
    const cuts = ends
      .flatMap((end) => [end - 2, end - 1, end, end + 1, end + 50])
      .filter((cut) => cut >= 0 && cut < ends[3]!);
    for (const then of ['ENOSPC', 1, 5, undefined]) {
      for (const cut of cuts) {
        await withWriter({}, async ({ writer, path, faults }) => {
          faults.writes.push(cut, then);
          const error = (await failureOf(writer.append([a!, b!, c!]))) as
            JsonlWriteError | undefined;
          const all = [a!, b!, c!].map(({ event }) => event.id);
          const kept = all.filter((_, index) => error?.failed?.includes(index) !== true);
          await writer.append(d!);
          const found = ids(items(path));
          // A failed Event can be complete in the file only if nothing but its line feed was
          // missing.
          const extra = found.filter((id) => id !== d!.event.id && !kept.includes(id));
          expect([cut, found]).toEqual([cut, [...kept, ...extra, d!.event.id]]);
          expect(extra.length).toBeLessThanOrEqual(error === undefined ? 0 : 1);
          if (then === undefined) {
            expect([cut, error, others(items(path)).length <= 1]).toEqual([cut, undefined, true]);
          }
          // If only the last line feed was missing, the second write has one byte.
          else if (error === undefined) {
            expect([cut, typeof then]).toEqual([ends[3]! - 1, 'number']);
          } else expect(error.code).toMatch(/^(?:no-space|short-write)$/);
        });
      }
    }
  });

  it('writer reports a system that repeatedly writes only a part', async () => {
    await withWriter({}, async ({ writer, faults }) => {
      faults.writes.push(10, 12);
      expect(await failureOf(writer.append(a!))).toMatchObject({
        code: 'short-write',
        errno: undefined,
        failed: [0],
      });
      faults.writes.push(0, 0);
      expect(await failureOf(writer.append(a!))).toMatchObject({
        code: 'short-write',
        failed: [0],
      });
    });
  });

  it('writer continues with the calls after a failed one', async () => {
    // Each of these lines needs a write of its own.
    const [a, b, c, d] = buildSession(4, { data: { text: 'x'.repeat(200_000) } });
    await withWriter({}, async ({ writer, path, faults }) => {
      faults.writes.push(undefined, 'EIO');
      const results = await Promise.allSettled([
        writer.append(a!),
        writer.append([b!, c!]),
        writer.append(d!),
      ]);
      expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
      expect(results[1]).toMatchObject({
        reason: { code: 'io', errno: 'EIO', failed: [0, 1], cause: systemError('EIO') },
      });
      expect(ids(items(path))).toEqual([a!.event.id, d!.event.id]);
    });
  });
});

describe('writer and its file', () => {
  it.each([
    ['EACCES', 'unwritable'],
    ['EROFS', 'unwritable'],
    ['EMFILE', 'io'],
    ['ENOSPC', 'no-space'],
    ['EDQUOT', 'no-space'],
  ])(
    'writer reports %s with a code and opens the file again for the next call',
    async (errno, code) => {
      await withWriter({}, async ({ writer, path, faults }) => {
        faults.fail.open = errno;
        expect(await failureOf(writer.append(buildSession(2)))).toMatchObject({
          code,
          errno,
          failed: [0, 1],
        });
        delete faults.fail.open;
        await writer.append(buildWire());
        expect(ids(items(path))).toHaveLength(1);
      });
    },
  );

  it('writer rejects anything but a regular file', async () => {
    needs('sh');
    await using dir = await tempDir();
    for (const path of [dir.path, '/dev/null']) {
      await withWriter({ path }, async ({ writer }) => {
        expect(await failureOf(writer.append(buildWire()))).toMatchObject({ code: 'unwritable' });
      });
    }
  });

  it('writer continues in a new file after the old one was renamed or deleted', async () => {
    needs('removing files in use');
    await withWriter({}, async ({ writer, path }) => {
      await writer.append(buildWire({ id: 'a' }));
      renameSync(path, `${path}.1`);
      await writer.append(buildWire({ id: 'b' }));
      unlinkSync(path);
      await writer.append(buildWire({ id: 'c' }));
      writeFileSync(`${path}.new`, '');
      renameSync(`${path}.new`, path);
      await writer.append(buildWire({ id: 'd' }));
      expect([ids(items(`${path}.1`)), ids(items(path))]).toEqual([['a'], ['d']]);
    });
  });

  it('writer continues in a file that was truncated', async () => {
    await withWriter({}, async ({ writer, path }) => {
      await writer.append(buildWire({ id: 'a' }));
      writeFileSync(path, '');
      await writer.append(buildWire({ id: 'b' }));
      expect(ids(items(path))).toEqual(['b']);
    });
  });
});

describe('writer and rotation', () => {
  it('writer rotates before a write that would exceed rotateBytes, to a unique name', async () => {
    const events = buildSession(10);
    const size = Buffer.byteLength(events[0]!.json) + 1;
    fakeClock();
    vi.setSystemTime(Date.UTC(2026, 0, 1));
    await withWriter({ rotateBytes: size * 3 + 5 }, async ({ writer, path }) => {
      const rotated = new Set<string>();
      for (const event of events) {
        await writer.append(event);
        for (const file of readdirSync(dirname(path))) rotated.add(join(dirname(path), file));
      }
      rotated.delete(path);
      expect(rotated.size).toBe(3);
      for (const to of rotated) expect(to).toMatch(/a\.jsonl\.20260101T000000000Z-[0-9a-f]{12}$/);
      expect([...rotated, path].map((file) => ids(items(file)).length)).toEqual([3, 3, 3, 1]);
      expect([...rotated, path].flatMap((file) => ids(items(file)))).toEqual(
        events.map(({ event }) => event.id),
      );
    });
  });

  it('writer rotates on request, unless the file is empty or missing', async () => {
    await withWriter({}, async ({ writer, path }) => {
      expect(await writer.rotate()).toBeUndefined();
      await writer.append(buildWire({ id: 'a' }));
      const to = await writer.rotate();
      expect([existsSync(path), ids(items(to!))]).toEqual([false, ['a']]);
      await writer.append(buildWire({ id: 'b' }));
      expect(ids(items(path))).toEqual(['b']);
      writeFileSync(path, '');
      expect(await writer.rotate()).toBeUndefined();
    });
  });

  it('writer rotates the target of a symbolic link, and keeps writing through the link', async () => {
    needs('symbolic links');
    await using dir = await tempDir();
    const [link, volume] = [dir.file('link.jsonl'), dir.file('volume')];
    mkdirSync(volume);
    symlinkSync('volume/a.jsonl', link);
    await withWriter({ path: link, rotateBytes: 10, fsync: 'always' }, async (at) => {
      for (const id of ['a', 'b', 'c']) await at.writer.append(buildWire({ id }));
      expect(at.errors).toEqual([]);
      expect(at.faults.log.filter((entry) => entry === `dir ${realpathSync(volume)}`)).toHaveLength(
        3,
      );
    });
    expect([readdirSync(dir.path).length, readlinkSync(link)]).toEqual([2, 'volume/a.jsonl']);
    expect(ids(items(link))).toEqual(['c']);
    const stored = readdirSync(volume).map((name) => ids(items(join(volume, name))).join());
    expect(stored.sort()).toEqual(['a', 'b', 'c']);
  });

  it('writer refuses to rotate a folder', async () => {
    await withWriter({}, async ({ writer, path }) => {
      mkdirSync(`${path}/other`, { recursive: true });
      expect(await failureOf(writer.rotate())).toMatchObject({ code: 'rotate-failed' });
      expect(readdirSync(path)).toEqual(['other']);
    });
  });

  it('writer reports a failed rotation, continues, and tries again after another rotateBytes', async () => {
    const events = buildSession(8);
    const size = Buffer.byteLength(events[0]!.json) + 1;
    await withWriter({ rotateBytes: size * 2 + 5 }, async ({ writer, path, faults, errors }) => {
      faults.fail.rename = 'EBUSY';
      for (const event of events.slice(0, 4)) await writer.append(event);
      expect([errors, ids(items(path)).length]).toEqual([['rotate-failed'], 4]);
      expect(await failureOf(writer.rotate())).toMatchObject({
        code: 'rotate-failed',
        errno: 'EBUSY',
      });
      delete faults.fail.rename;
      for (const event of events.slice(4)) await writer.append(event);
      expect(readdirSync(dirname(path)).length).toBeGreaterThan(1);
      expect(
        readdirSync(dirname(path))
          .flatMap((name) => ids(items(`${dirname(path)}/${name}`)))
          .toSorted(),
      ).toEqual(events.map(({ event }) => event.id));
    });
  });

  it("writer applies rotateBytes again once a file that it couldn't rotate is gone", async () => {
    const events = buildSession(6);
    const size = Buffer.byteLength(events[0]!.json) + 1;
    await withWriter({ rotateBytes: size * 2 + 5 }, async ({ writer, path, faults }) => {
      faults.fail.rename = 'EBUSY';
      for (const event of events.slice(0, 3)) await writer.append(event);
      delete faults.fail.rename;
      renameSync(path, `${path}.1`);
      for (const event of events.slice(3)) await writer.append(event);
      expect(ids(items(path))).toHaveLength(1);
    });
  });

  it('writer rotates between the calls before and after, even if none is awaited', async () => {
    await withWriter({}, async ({ writer, path }) => {
      const [, rotated] = await Promise.all([
        writer.append(buildWire({ id: 'a' })),
        writer.rotate(),
        writer.append(buildWire({ id: 'b' })),
      ]);
      expect(ids(items(rotated!))).toEqual(['a']);
      expect(ids(items(path))).toEqual(['b']);
    });
  });

  it('writer accepts that another process rotates at the same moment', async () => {
    await withWriter({ rotateBytes: 10 }, async ({ writer, path, faults, errors }) => {
      await writer.append(buildWire({ id: 'a' }));
      faults.fail.rename = 'ENOENT';
      expect(await writer.rotate()).toBeUndefined();
      const next = writer.append(buildWire({ id: 'b' }));
      await tick();
      renameSync(path, `${path}.1`);
      delete faults.fail.rename;
      await next;
      expect(errors).toEqual([]);
    });
  });
});

describe('writer and fsync', () => {
  it('writer does not sync by default', async () => {
    await withWriter({}, async ({ writer, faults }) => {
      await writer.append(buildWire());
      await writer.close();
      expect([faults.syncs, faults.log.filter((entry) => entry.startsWith('dir'))]).toEqual([
        0,
        [],
      ]);
    });
  });

  it('writer syncs file and new folders before it resolves, with fsync always', async () => {
    await using dir = await tempDir();
    await withWriter(
      { fsync: 'always', path: dir.file('x', 'y', 'a.jsonl') },
      async ({ writer, faults }) => {
        await writer.append(buildWire());
        expect(faults.syncs).toBe(1);
        expect(new Set(faults.log.filter((entry) => entry.startsWith('dir')))).toEqual(
          new Set([dir.path, dir.file('x'), dir.file('x', 'y')].map((path) => `dir ${path}`)),
        );
        faults.fail.sync = 'EIO';
        expect(await failureOf(writer.append(buildWire()))).toMatchObject({
          code: 'sync-failed',
          errno: 'EIO',
          failed: [0],
        });
      },
    );
  });

  it('writer syncs once per interval, and only after writes, with a number as fsync', async () => {
    const clock = fakeClock();
    await withWriter({ fsync: 500 }, async ({ writer, faults, errors }) => {
      await writer.append(buildWire());
      await writer.append(buildWire());
      expect([faults.syncs, clock.pending()]).toEqual([0, 1]);
      await clock.advance(500);
      await writer.sync();
      expect([faults.syncs, clock.pending()]).toEqual([1, 0]);
      faults.fail.sync = 'EIO';
      await writer.append(buildWire());
      await clock.advance(500);
      expect(await failureOf(writer.sync())).toMatchObject({ code: 'sync-failed' });
      expect(errors).toEqual(['sync-failed']);
      delete faults.fail.sync;
      await writer.append(buildWire());
      await writer.close();
      expect([faults.syncs, clock.pending()]).toEqual([2, 0]);
    });
  });

  it('writer does not reject a call because an old file could not be synced', async () => {
    await withWriter({ fsync: 'always' }, async ({ writer, path, faults, errors }) => {
      faults.fail.sync = 'EIO';
      await failureOf(writer.append(buildWire({ id: 'a' })));
      renameSync(path, `${path}.1`);
      const next = failureOf(writer.append(buildWire({ id: 'b' })));
      expect(await next).toMatchObject({ code: 'sync-failed' });
      expect(errors).toEqual(['sync-failed']);
      expect(ids(items(path))).toEqual(['b']);
    });
  });

  /** Each of these takes a write of its own. */
  const large = (id: string) => buildWire({ id, data: { text: 'x'.repeat(200_000) } });

  it('writer syncs once for all calls that were waiting, however large they are', async () => {
    await withWriter({ fsync: 'always' }, async ({ writer, faults }) => {
      await Promise.all(['a', 'b', 'c'].map((id) => writer.append(large(id))));
      expect(faults.syncs).toBe(1);
    });
  });

  it('writer rejects a call whose first lines are in a rotated file that could not be synced', async () => {
    await withWriter(
      { fsync: 'always', rotateBytes: 300_000 },
      async ({ writer, faults, errors }) => {
        // Only the first sync fails.
        Object.defineProperty(faults.fail, 'sync', {
          get: () => (errors.length === 0 ? 'EIO' : undefined),
        });
        expect(await failureOf(writer.append([large('a'), large('b')]))).toMatchObject({
          code: 'sync-failed',
          failed: [0, 1],
        });
        await writer.append(buildWire());
      },
    );
  });
});

it('writer appends without write access to the folder', async () => {
  needs('file modes');
  await withWriter({}, async ({ writer, path }) => {
    await writer.append(buildWire());
    chmodSync(dirname(path), 0o500);
    await writer.append(buildWire());
    chmodSync(dirname(path), 0o700);
    expect(ids(items(path))).toHaveLength(2);
  });
});
