import type { WireEvent } from '@aepkit/envelope';
import {
  type EventLog,
  memoryLog,
  type Replayed,
  type ReplayFrom,
  type ReplayHint,
} from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildSession, buildWire } from '@aepkit/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { db, open, openThrough, useDatabase } from './support.js';

const ALL = { type: 'all' } as const;
const START = { type: 'offset', offset: 0 } as const;
const SECOND = { source: 'aep://test/second' };

const at = (session: string, seq: number, more = {}) =>
  buildWire({ id: `${session}${seq}`, session, seq, ...more });
const command = (session: string, id: string) =>
  at(session, 0, { id, type: 'control.cancel', seq: undefined });
const after = (session: string, seq: number, epoch = 0): ReplayFrom => ({
  type: 'positions',
  positions: [{ session, epoch, seq }],
});

async function read(log: EventLog, from: ReplayFrom, upTo = log.offset(), hint?: ReplayHint) {
  return (await Array.fromAsync(log.replay(from, upTo, hint))).flat();
}

/** A replay in short: `a4` is an Event, `!3` a gap marker, and `/a` the end of a session. */
async function told(...args: Parameters<typeof read>): Promise<string> {
  const steps = (await read(...args)).map((step) => {
    if (step.type === 'event') return step.wire.event.id;
    return step.type === 'exhausted' ? `!${step.seq}` : `/${step.session}`;
  });
  return steps.join(' ');
}

/** The steps of a replay by session, since a log may choose the order of sessions. */
async function bySession(...args: Parameters<typeof read>) {
  const sessionOf = (step: Replayed) =>
    step.type === 'event' ? (step.wire.event.session ?? '') : step.session;
  const steps = (await read(...args)).toSorted((a, b) => sessionOf(a).localeCompare(sessionOf(b)));
  return steps.map((step) => (step.type === 'event' ? step.wire.event.id : step));
}

const place = { epoch: fc.nat(2), seq: fc.nat(9) };
const session = fc.constantFrom('a', 'b');
/** Some Events, perhaps a command, and then a resume. */
const round = fc.record({
  events: fc.array(fc.record({ session, source: fc.nat(1), ...place }), { maxLength: 8 }),
  commanded: fc.option(session, { freq: 2 }),
  positions: fc.array(fc.record({ session: fc.constantFrom('a', 'b', 'unknown'), ...place }), {
    minLength: 1,
    maxLength: 3,
  }),
});

describe('a replay in PostgreSQL (needs an installed server)', { timeout: 240_000 }, () => {
  useDatabase();

  it('a replay by prefix reads only the sessions under it, unless there are too many', async () => {
    const log = await open({ pageSizes: { scanRows: 4 } });
    const long = 'é'.repeat(700);
    const names = ['k_m/2', 'k_m-1', 'kim/1', 'K_m/1', 'k_m', 'k_m0', `${long}a/1`, `${long}b/1`];
    await log.append(names.map((session, index) => at(session, 0, { id: String(index) })));
    const under = (from: ReplayFrom, ...sessionPrefixes: string[]) =>
      told(log, from, log.offset(), { sessionPrefixes });

    expect(await under(START, 'k_m', 'k%')).toBe('0 4');
    expect(await under(ALL, 'k_m')).toBe('0 /k_m/2 4 /k_m');
    expect(await under(START, `${long}b`)).toBe('7');
    expect(await under(START)).toBe('');
    expect(await under(after('kim/1', -1), 'k_m')).toBe('/kim/1');
    expect(await under(START, 'k_m', 'kim', 'K_m')).toBe('0 1 2 3 4 5 6 7');
  });

  // Logs may differ if a source reuses a position, or a session with two sources gets a command.
  it('a replay has the same Events and markers as the log in memory [B-165, B-213]', async () => {
    const rounds = fc.array(round, { maxLength: 10 });
    const property = fc.asyncProperty(
      fc.integer({ min: 1, max: 5 }),
      fc.boolean(),
      rounds,
      async (buffer, hasTwoSources, steps) => {
        await db.read('DROP SCHEMA IF EXISTS aepkit CASCADE');
        const log = await open({ buffer });
        const memory = memoryLog(new ReplayBuffer({ perSession: buffer }));
        // The buffer doesn't limit a replay of everything.
        const unlimited = memoryLog();
        const used = new Set<string>();
        const replays = [];
        let commands = 0;
        for (const [index, { events, commanded, positions }] of steps.entries()) {
          const batch: WireEvent[] = [];
          for (const event of events) {
            const source = `aep://test/${hasTwoSources ? event.source : 0}`;
            const id = `${event.session} ${source} ${event.epoch}:${event.seq}`;
            if (!used.has(id)) batch.push(buildWire({ ...event, source, id }));
            used.add(id);
          }
          // Memory only keeps as many commands as Events.
          if (commanded !== null && !hasTwoSources && commands++ < buffer) {
            batch.push(command(commanded, `command${index}`));
          }
          expect(await log.append(batch)).toEqual(await unlimited.append(batch));
          await memory.append(batch);

          const from = { type: 'positions', positions } as const;
          const upTo = log.offset();
          replays.push(
            { from, upTo, expected: await bySession(memory, from) },
            { from: ALL, upTo, expected: await bySession(unlimited, ALL) },
          );
        }
        await log.close();

        // Neither later commits nor a restart change a replay up to an offset.
        const reopened = await open({ buffer });
        for (const { from, upTo, expected } of replays) {
          // Memory forgets which source an evicted Event had, and so where another takes over.
          const compared = (steps: typeof expected) =>
            steps.filter((step) => !hasTwoSources || typeof step === 'string');
          expect(compared(await bySession(reopened, from, upTo))).toEqual(compared(expected));
        }
        await reopened.close();
      },
    );
    await fc.assert(property, { numRuns: Number(process.env.MODEL_RUNS ?? 25) });
  });

  it("a resume compares positions whose epoch and seq don't fit into one number", async () => {
    const log = await open();
    const epoch = Number.MAX_SAFE_INTEGER;
    await log.append([at('a', epoch - 1, { epoch }), at('a', epoch, { epoch }), at('a', 5)]);
    expect(await told(log, after('a', epoch - 1, epoch))).toBe(`a${epoch} /a`);
    expect(await told(log, ALL)).toBe(`a5 a${epoch - 1} a${epoch} /a`);
  });

  it("a resent Event is replayed once, and doesn't move the buffer [B-109]", async () => {
    const log = await open({ buffer: 2 });
    const events = [at('a', 0), at('a', 1), at('a', 2)];
    await log.append(events);
    expect(await log.append(events)).toEqual(['duplicate', 'duplicate', 'duplicate']);
    expect(await told(log, after('a', 0))).toBe('a1 a2 /a');
    expect(await told(log, START)).toBe('a0 a1 a2');
  });

  it('two sources of a session can use the same id', async () => {
    const log = await open();
    expect(await log.append([at('a', 0), at('a', 0, SECOND)])).toEqual(['admitted', 'admitted']);
  });

  it('two Events at one position keep their order, and count once for the buffer', async () => {
    const log = await open({ buffer: 2 });
    await log.append([at('a', 0), at('a', 1, { id: 'first' }), at('a', 1, { id: 'second' })]);
    expect(await told(log, after('a', 0))).toBe('first second /a');
    await log.append([at('a', 2)]);
    expect(await told(log, after('a', 0))).toBe('first second a2 /a');
    await log.append([at('a', 3)]);
    expect(await told(log, after('a', 0))).toBe('!2 a2 a3 /a');
  });

  it("gap markers follow each process's own buffer size", async () => {
    await (await open({ buffer: 3 })).append([0, 1, 2, 3, 4].map((seq) => at('a', seq)));
    expect(await told(await open({ buffer: 4 }), after('a', 0))).toBe('a1 a2 a3 a4 /a');
    expect(await told(await open({ buffer: 1 }), after('a', 2))).toBe('!4 a4 /a');
  });

  it("a session's start is known if its lowest Event is session.started, however late that came", async () => {
    const log = await open();
    const started = { type: 'session.started' };
    await log.append([at('a', 5, started), at('b', 6), at('b', 5, started)]);
    expect(await told(log, after('a', 0))).toBe('a5 /a');
    expect(await told(log, after('b', 0))).toBe('b5 b6 /b');
  });

  it("commands don't count for the buffer", async () => {
    const log = await open({ buffer: 2 });
    await log.append([
      at('a', 0),
      at('a', 1),
      ...['w', 'x', 'y', 'z'].map((id) => command('a', id)),
    ]);
    expect(await told(log, after('a', -1))).toBe('a0 a1 w x y z /a');
  });

  it('only a cursor replays a command before its session, and nothing replays an Event without one', async () => {
    const log = await open();
    const idle = buildWire({ type: 'agent.idle', session: undefined, seq: undefined });
    const loose = [idle, command('a', 'early')];
    expect(await log.append(loose)).toEqual(['unbuffered', 'admitted']);
    expect(await log.append([...loose, at('a', 0)])).toEqual([
      'duplicate',
      'duplicate',
      'admitted',
    ]);
    expect([await told(log, ALL), await told(log, START)]).toEqual(['a0 /a', 'early a0']);
  });

  it('a replay of everything has each session once, in the order in which they began [B-105]', async () => {
    const log = await open();
    const names = Array.from({ length: 401 }, (_, index) => `s${index}`);
    await log.append([...names.map((name) => at(name, 0)), at('s1', 1, SECOND)]);
    expect((await told(log, ALL)).match(/(?<=\/)\w+/g)).toEqual(names);
  });

  it('a replay skips the sessions that its hint excludes', async () => {
    const log = await open({ buffer: 1 });
    await log.append([at('a', 0), at('a', 1), at('b', 0), at('b', 1)]);
    const hint = { sessions: new Set(['b']) };
    expect(await told(log, ALL, undefined, hint)).toBe('b0 b1 /b');
    expect(await told(log, START, undefined, hint)).toBe('b0 b1');
    expect(await told(log, after('a', -1), undefined, hint)).toBe('/a');
  });

  it('a replay of large Events comes in small chunks', async () => {
    const log = await open();
    await log.append(buildSession(6, { data: { text: 'x'.repeat(200_000) } }));
    for (const from of [START, ALL]) {
      const chunks = await Array.fromAsync(log.replay(from, log.offset()));
      const sizes = chunks.map((chunk) => chunk.filter(({ type }) => type === 'event').length);
      expect(sizes.filter((size) => size > 0)).toEqual([2, 2, 2]);
    }
  });

  it('the server reads little more than the pages that it returns', async () => {
    const writer = await open();
    let rowsRead = 0;
    const reader = await openThrough(async (sql, ...values) => {
      if (sql.includes('octet_length')) {
        const plan = await db.read(`EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) ${sql}`, ...values);
        const scans = JSON.stringify(plan).matchAll(
          /on events_1 [^(]*\(actual rows=(\S+) loops=(\d+)/g,
        );
        for (const [, rows, loops] of scans) rowsRead += Number(rows) * Number(loops);
      }
      return await db.read(sql, ...values);
    });
    await writer.append(buildSession(600, { data: { text: 'x'.repeat(5000) } }));
    const reads = [reader.shared.sync, () => read(reader, START), () => read(reader, ALL)];
    for (const run of reads) {
      await run();
      expect(rowsRead).toBeGreaterThanOrEqual(600);
      expect(rowsRead).toBeLessThan(700);
      rowsRead = 0;
    }
  });

  it("names that PostgreSQL can't store or index stay apart", async () => {
    const log = await open();
    const long = Array.from({ length: 2000 }, (_, index) => index).join();
    const names = ['a', 'a\0b', 'a\\u0000b', '\'"{,}', 'NULL', long];
    await log.append(names.map((name) => at(name, 0)));
    expect(await told(log, ALL)).toBe(names.map((name) => `${name}0 /${name}`).join(' '));
  });
});
