// `aep tail --since` against a full scan, on every log.
import { Context, protocolCommands, runProgram } from '@aepkit/commands';
import { startInProcess } from '@aepkit/commands/testing';
import type { AepEvent } from '@aepkit/envelope';
import type { EventLog } from '@aepkit/hub';
import { createServer } from '@aepkit/server';
import { buildWire } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { expect, it } from 'vitest';

import { CLOCK_MARGIN_MS } from '../../../../packages/log-nats/src/reader.js';
import type { LogName } from '../model/history.js';
import { AMPLE } from '../model/scenario.js';
import { LOGS } from '../model/stores.js';

const LIMITS = { depth: AMPLE, room: AMPLE, hours: AMPLE, maxQueuedBytes: Infinity };
const SKEW_MS = 300_000;
const BATCHES = 12;
const PROGRAM = { commands: { 'Commands:': protocolCommands } };
const SEARCHES = [
  { token: 'staff', flags: [] },
  { token: 'staff', flags: ['--type', 'tool.failed'] },
  { token: 'staff', flags: ['--session', 'kim/ahead'] },
  { token: 'ada', flags: [] },
];

/** No two batches share a millisecond. Returns the time before each, and the offset after. */
async function fill(log: EventLog) {
  const batches = [];
  const clocks = {
    'ada/ahead': SKEW_MS,
    'kim/ahead': SKEW_MS,
    'ada/exact': 0,
    'ada/late': -3_600_000,
  };
  for (let seq = 0; seq < BATCHES; seq += 1) {
    await expect.poll(() => Date.now(), { interval: 1 }).toBeGreaterThan(Date.now());
    const time = Date.now();
    const type = seq % 2 === 0 ? 'tool.failed' : 'tool.completed';
    await log.append(
      Object.entries(clocks).map(([session, skew]) =>
        buildWire({ session, seq, type, time: new Date(time + skew).toISOString() }),
      ),
    );
    batches.push({ time, offset: log.offset() });
  }
  return batches;
}

/** The token `staff` reads everything, and any other only the sessions under its name. */
async function serve(events: EventLog) {
  const server = createServer({
    events,
    login(request) {
      const user = request.headers.get('authorization')!.replace('Bearer ', '');
      return { name: user, scopes: ['observe'], sessions: user === 'staff' ? 'all' : [user] };
    },
  });
  const url = await server.listen(0);
  async function tail(token: string, ...flags: string[]): Promise<AepEvent[]> {
    const args = ['tail', '--url', url, '--no-follow', '--json', ...flags];
    const { code, stdout, stderr } = await startInProcess(
      (host) => runProgram(new Context(host), PROGRAM, args),
      { env: { AEP_TOKEN: token } },
    ).exit;
    expect([code, stderr.replace(/^waiting for .*\n/, '')]).toEqual([0, '']);
    return lines(stdout).map((line) => JSON.parse(line) as AepEvent);
  }
  return { tail, [Symbol.asyncDispose]: () => server.close() };
}

it.each(Object.keys(LOGS) as LogName[])(
  '--since matches a full scan of the log in %s, also after a restart and retention',
  { timeout: 120_000 },
  async (name) => {
    await using store = await (await LOGS[name].start())(LIMITS);
    let log = await store.open();
    const batches = await fill(log);
    const periods = [0, batches[3]!.time, ...[1, 6, 11].map((n) => batches[n]!.time + SKEW_MS)];

    /** Returns how many Events are stored. */
    async function compare(): Promise<number> {
      const starts: number[] = [];
      // With its own margin, JetStream would skip nothing in so short a test.
      const shift = name === 'JetStream' ? CLOCK_MARGIN_MS : 0;
      async function findOffset(time: number): Promise<number> {
        starts.push(await log.findOffset!(time + shift));
        return starts.at(-1)!;
      }
      await using server = await serve(log.findOffset ? { ...log, findOffset } : log);
      for (const { token, flags } of SEARCHES) {
        const all = await server.tail(token, ...flags);
        expect(all.some(({ session }) => session === 'kim/ahead')).toBe(token === 'staff');
        for (const since of periods) {
          const found = await server.tail(
            token,
            ...flags,
            '--since',
            new Date(since).toISOString(),
          );
          expect(found).toEqual(all.filter(({ time }) => Date.parse(time) >= since));
        }
      }
      const hasSkipped = starts.some((offset) => offset > batches[3]!.offset);
      expect(hasSkipped).toBe(name !== 'memory' && name !== 'SQLite');
      return (await server.tail('staff')).length;
    }

    async function restart(): Promise<void> {
      await log.close?.();
      log = await store.open();
    }

    try {
      const stored = await compare();
      if (log.durable !== true) return;
      await restart();
      expect(await compare()).toBe(stored);

      await store.expire?.({ session: 'ada/exact', offset: batches[3]!.offset });
      store.setLimits?.({ ...LIMITS, room: 4 });
      await restart();
      expect(await compare()).toBeLessThan(stored);
    } finally {
      await log.close?.();
    }
  },
);
