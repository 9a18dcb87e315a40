import type { WireEvent } from '@aepkit/envelope';
import { type EventLog, memoryLog, type Replayed, type ReplayFrom } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { ALL, at, command, from, replay, testStore } from '../support.js';

const SESSIONS = ['s1', 's2'] as const;

interface Written {
  readonly session: (typeof SESSIONS)[number];
  readonly source: number;
  readonly epoch: number;
  readonly seq: number;
}

type Step =
  | { readonly type: 'batch'; readonly events: readonly Written[] }
  | { readonly type: 'command'; readonly session: (typeof SESSIONS)[number] }
  | {
      readonly type: 'resume';
      readonly positions: readonly { session: string; epoch: number; seq: number }[];
    };

const place = { epoch: fc.nat(2), seq: fc.nat(9) };
const written = fc.record({ session: fc.constantFrom(...SESSIONS), source: fc.nat(1), ...place });
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constant('batch' as const),
      events: fc.array(written, { minLength: 1, maxLength: 6 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('command' as const),
      session: fc.constantFrom(...SESSIONS),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      type: fc.constant('resume' as const),
      positions: fc.array(fc.record({ session: fc.constantFrom(...SESSIONS, 's3'), ...place }), {
        minLength: 1,
        maxLength: 3,
      }),
    }),
  },
);

function describeStep(step: Replayed): string {
  if (step.type === 'event') return step.wire.event.id;
  if (step.type === 'exhausted') return `! ${step.epoch}:${step.seq}`;
  return JSON.stringify([step.gap, step.after]);
}

/**
 * Steps of a replay, session by session in the order of names, since the order of sessions is
 * nobody's promise.
 */
async function shown(log: EventLog, start: ReplayFrom, upTo?: number): Promise<string[]> {
  const bySession = new Map<string, string[]>();
  for (const each of await replay(log, start, upTo)) {
    const session = each.type === 'event' ? (each.wire.event.session ?? '') : each.session;

    bySession.set(session, [...(bySession.get(session) ?? []), `${session} ${describeStep(each)}`]);
  }
  return [...bySession].sort(([a], [b]) => (a < b ? -1 : 1)).flatMap(([, steps]) => steps);
}

/**
 * The durable log against the one in memory: same Events, same order, same markers, at every depth,
 * across restarts. A position is used once per source and a name that gets commands has one owner,
 * since these two differ where that is left open.
 */
it('the history replays the same Events as the log in memory, also after it was opened again [B-109, B-165, B-213]', async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.integer({ min: 1, max: 5 }),
      fc.boolean(),
      fc.array(step, { maxLength: 25 }),
      async (buffer, shared, steps) => {
        await using store = await testStore({ buffer });
        const memory = memoryLog(new ReplayBuffer({ perSession: buffer }));
        // The depth doesn't limit a replay of everything.
        const unlimited = memoryLog();
        const used = new Set<string>();
        const looks: { start: ReplayFrom; upTo: number; expected: string[] }[] = [];
        // Memory forgets which source an evicted Event had, and so where another takes over.
        const compared = (words: string[]) =>
          words.filter((word) => !shared || !word.includes('!'));
        let commands = 0;
        let durable: EventLog = store.history;
        for (const [index, each] of steps.entries()) {
          if (each.type === 'resume') {
            const start = from(...each.positions);
            for (const look of [start, ALL]) {
              const expected = await shown(look === ALL ? unlimited : memory, look);
              expect(compared(await shown(durable, look))).toEqual(compared(expected));
              looks.push({ start: look, upTo: durable.offset(), expected });
            }
            if (index % 7 === 3) durable = await store.reopen();
            continue;
          }
          const events: WireEvent[] = [];
          if (each.type === 'command') {
            // Memory only keeps as many commands as Events.
            if (!shared && commands++ < buffer) events.push(command(each.session));
          } else {
            for (const { session, source, epoch, seq } of each.events) {
              const owner = shared ? source : 0;
              const key = `${session} ${owner} ${epoch} ${seq}`;
              if (used.has(key)) continue;
              used.add(key);
              events.push(at(seq, { session, source: `aep://test/${session}/${owner}`, epoch }));
            }
          }
          expect(await durable.append(events)).toEqual(await unlimited.append(events));
          await memory.append(events);
        }
        // A replay up to an offset always returns the same Events.
        for (const { start, upTo, expected } of looks) {
          expect(compared(await shown(durable, start, upTo))).toEqual(compared(expected));
        }
      },
    ),
    { numRuns: Number(process.env.MODEL_RUNS ?? 40) },
  );
}, 3_600_000);
