import type { WireEvent } from '@aepkit/envelope';
import { buildWire, tick } from '@aepkit/testkit';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import type { SubscribeOptions } from '../../src/index.js';
import { collect, scripted, type ScriptedSocket } from './scripted-socket.js';

const SESSIONS = ['s1', 's2', 's3'] as const;

/** An endpoint that stores all Events. Each connection has one subscription. */
class Endpoint {
  readonly log: WireEvent[] = [];
  readonly #connections = new Map<
    ScriptedSocket,
    { sessions: readonly string[]; readonly queue: WireEvent[]; read: number }
  >();

  emit(event: WireEvent): void {
    this.log.push(event);
    for (const { sessions, queue } of this.#connections.values()) {
      if (sessions.includes(event.event.session!)) queue.push(event);
    }
  }

  /** Reads the messages of a client and sends up to `count` Events. */
  run(socket: ScriptedSocket, count: number, pick: (among: number) => number): void {
    const connection = this.#connections.get(socket) ?? { sessions: [], queue: [], read: 0 };
    this.#connections.set(socket, connection);
    // Messages of the client can arrive late.
    const until = count === Infinity ? Infinity : connection.read + pick(3);
    for (; connection.read < Math.min(until, socket.sent.length); connection.read += 1) {
      const frame = socket.sent[connection.read] as {
        type: string;
        id: string;
        filter?: { session: string[] };
        from: 'all' | readonly { session: string; seq: number }[];
      };
      if (frame.type !== 'subscribe') continue;
      socket.say({ type: 'subscribed', id: frame.id });
      connection.sessions = frame.filter?.session ?? SESSIONS;
      for (const session of connection.sessions) {
        const after =
          frame.from === 'all'
            ? -1
            : frame.from.find((position) => position.session === session)?.seq;
        if (after !== undefined) {
          connection.queue.push(
            ...this.log.filter(({ event }) => event.session === session && event.seq! > after),
          );
        }
      }
    }
    for (const event of connection.queue.splice(0, count)) socket.say(event);
  }
}

const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({ do: fc.constant('emit' as const), a: fc.nat(2), b: fc.nat(2) }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      do: fc.constant('deliver' as const),
      a: fc.nat(9),
      b: fc.integer({ min: 1, max: 5 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constant('cut' as const), a: fc.nat(9), b: fc.constant(0) }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constant('wait' as const),
      a: fc.constant(0),
      b: fc.constant(0),
    }),
  },
);

it('subscriptions receive each Event once and in order, whatever breaks', async () => {
  const kinds = [
    { filter: { session: ['s1'] } },
    { filter: { session: ['s2', 's3'] } },
    {},
  ] satisfies SubscribeOptions[];
  await fc.assert(
    fc.asyncProperty(
      fc.array(step, { minLength: 10, maxLength: 60 }),
      fc.infiniteStream(fc.nat(99)),
      async (steps, chance) => {
        const endpoint = new Endpoint();
        const pick = (among: number): number => chance.next().value! % among;
        const { client, sockets, clock } = scripted({ minBackoffMs: 10, maxBackoffMs: 10 });
        const read = kinds.map((each) => collect(client.subscribe({ ...each, from: 'all' })));
        const next = { s1: 0, s2: 0, s3: 0 };
        const alive = (): ScriptedSocket[] => {
          for (const socket of sockets) {
            if (!socket.isOpen && !over.has(socket) && socket.closedWith === undefined) {
              socket.greet();
            }
          }
          return sockets.filter((socket) => socket.isOpen && socket.closedWith === undefined);
        };
        const over = new WeakSet<ScriptedSocket>();
        for (const { do: what, a, b } of steps) {
          const open = alive();
          const socket = open[a % Math.max(1, open.length)];
          if (what === 'emit') {
            const session = SESSIONS[a]!;
            const seq = next[session]++;
            endpoint.emit(
              buildWire({ session, source: `x:${session}`, seq, id: `${session}-${String(seq)}` }),
            );
          } else if (what === 'deliver' && socket !== undefined) endpoint.run(socket, b, pick);
          else if (what === 'cut' && socket !== undefined) {
            over.add(socket);
            socket.end();
          } else await clock.advance(10);
          await tick();
        }
        for (let round = 0; round < 6; round += 1) {
          await clock.advance(10);
          for (const socket of alive()) endpoint.run(socket, Infinity, pick);
          await tick();
        }
        for (const [index, { filter }] of kinds.entries()) {
          const sessions: readonly string[] = filter?.session ?? SESSIONS;
          const ids = read[index]!.ids();
          expect(
            read[index]!.items.filter(({ type }) => type === 'gap' || type === 'rejected'),
          ).toEqual([]);
          for (const session of SESSIONS) {
            const wanted = sessions.includes(session)
              ? Array.from({ length: next[session] }, (_, seq) => `${session}-${String(seq)}`)
              : [];
            expect(ids.filter((id) => id.startsWith(session))).toEqual(wanted);
          }
        }
        await client.close();
      },
    ),
    { numRuns: Number(process.env.AEPKIT_RUNS ?? 25) },
  );
});
