// Three collectors on a real PostgreSQL server. FAULT_ROUNDS=20 repeats each fault.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type { SocketClient } from '@aepkit/client';
import { connect } from '@aepkit/client/http';
import { parseEvent } from '@aepkit/envelope';
import {
  buildWire,
  type Launched,
  launchNode,
  reservePort,
  type TempDir,
  tempDir,
  watchLogger,
} from '@aepkit/testkit';
import { type PostgresServer, startPostgres } from '@aepkit/testkit/postgres';
import { needsPostgres } from '@aepkit/testkit/stores';
import { needs } from '@aepkit/testkit/system';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { startCollector } from '../../src/index.js';
import { cancel, connectOperator, testAgent } from './agents.js';

const BIN = join(import.meta.dirname, '../../bin/aep-collector.js');
const ROUNDS = Number(process.env.FAULT_ROUNDS ?? 1);
const PATIENT = { timeout: 120_000 };
const TOKEN = 'token-of-the-team-0123456789abcdefghijklmn';
const [READER, OTHER, LAPTOP] = [`${TOKEN}r`, `${TOKEN}o`, `${TOKEN}l`];
const TOKEN_FILE = `team emit,observe,control ${TOKEN}
reader observe ${READER}
other observe,control ${OTHER} agent=other
laptop emit,observe ${LAPTOP} only=own
`;

interface Replica {
  readonly process: Launched;
  readonly url: string;
  readonly port: number;
}

let dir: TempDir;
let server: PostgresServer;
const replicas: Replica[] = [];

const replica = (index: number): Replica => replicas[index % replicas.length]!;
const numbers = (length: number, from = 0): number[] =>
  Array.from({ length }, (_, index) => from + index);

async function start(index: number): Promise<void> {
  const port = replicas[index]?.port ?? (await reservePort());
  const process = launchNode(BIN, {
    env: {
      AEP_PORT: String(port),
      AEP_DATA: dir.file(`replica-${index}`),
      AEP_STORE: server.url,
      AEP_STORE_PASSWORD_FILE: dir.file('password'),
      AEP_TOKEN_FILE: dir.file('tokens'),
    },
  });
  replicas[index] = { process, port, url: `http://127.0.0.1:${port}` };
  await process.output(/ready at/);
}

/** For a test that injects a fault: the next test gets three collectors that never saw it. */
function restartReplicasAfterwards(): void {
  onTestFinished(async () => {
    await Promise.all(replicas.map(({ process }) => process.stop('SIGKILL')));
    await Promise.all(numbers(3).map(start));
  });
}

/** Starts a collector in this process, until the test ends. */
async function startHere(store: string, options?: Parameters<typeof startCollector>[1]) {
  const files = { data: dir.file('here'), 'store-password-file': dir.file('password') };
  const collector = await startCollector({ port: 0, store, token: TOKEN, ...files }, options);
  onTestFinished(() => collector.close());
  return collector;
}

/** Sends Events of a session, and returns the status. */
async function send(
  { url }: { url: string },
  session: string,
  seqs: readonly number[],
  token = TOKEN,
): Promise<number> {
  const { status } = await fetch(`${url}/events`, {
    method: 'POST',
    headers: {
      'aep-version': '0.1',
      'content-type': 'application/x-ndjson',
      authorization: `Bearer ${token}`,
    },
    body: seqs
      .map((seq) => `${buildWire({ id: `${session}-${seq}`, session, seq }).json}\n`)
      .join(''),
  });
  return status;
}

function stream(
  index: number,
  query: Record<string, string> = {},
  token = TOKEN,
): Promise<Response> {
  return fetch(`${replica(index).url}/stream?${new URLSearchParams(query).toString()}`, {
    headers: { authorization: `Bearer ${token}` },
  });
}

/** Reads a stream's Events until it ends, or until it has had `count`. */
async function read({ body }: Response, count = Infinity) {
  let text = '';
  const lines = (): string[] => text.match(/(?<=^data: ).*(?=\n)/gm) ?? [];
  for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (count < Infinity && lines().length >= count) break;
  }
  return lines().map((json) => parseEvent(json).event);
}

async function replayAt(index: number, filter: object, token = TOKEN) {
  const response = await stream(
    index,
    { from: 'all', live: '0', filter: JSON.stringify(filter) },
    token,
  );
  expect(response.status).toBe(200);
  return await read(response);
}

async function storedAt(index: number, session: string): Promise<unknown[]> {
  return (await replayAt(index, { session })).map(({ seq }) => seq);
}

async function commandsAt(index: number, session: string): Promise<string[]> {
  return (await replayAt(index, { session, type: 'control.cancel' })).map(({ id }) => id);
}

/** Collects a session's `seq` values. Each new connection goes to another collector. */
function consume(session: string): readonly unknown[] {
  let connections = 0;
  const seen: unknown[] = [];
  const roam = (url: string, init: RequestInit) =>
    fetch(url.replace(replica(0).url, replica(connections++).url), init);
  const client = connect(replica(0).url, { token: TOKEN, fetch: roam });
  const subscription = client.subscribe({ from: 'all', filter: { session } });
  void Array.fromAsync(subscription, ({ seq }) => seen.push(seq));
  onTestFinished(() => client.close());
  return seen;
}

async function claimsOf(sender: SocketClient, session: string): Promise<unknown[]> {
  return (await sender.roster()).filter((entry) => entry.session === session);
}

describe(
  'three collectors on PostgreSQL (needs an installed server)',
  { timeout: 180_000 * ROUNDS },
  () => {
    needsPostgres();
    beforeAll(async () => {
      dir = await tempDir();
      server = await startPostgres();
      writeFileSync(dir.file('password'), `${server.password}\n`, { mode: 0o600 });
      writeFileSync(dir.file('tokens'), TOKEN_FILE, { mode: 0o600 });
      await Promise.all(numbers(3).map(start));
    }, 180_000);

    afterAll(async () => {
      await Promise.all(replicas.map(({ process }) => process.stop('SIGKILL')));
      await server.remove();
      await dir.remove();
    }, 60_000);

    it('a replay is complete right after another collector has answered 202', async () => {
      for (const round of numbers(ROUNDS === 1 ? 15 : 1000)) {
        expect(await send(replica(round), `quick-${round}`, [0, 1])).toBe(202);
        expect(await storedAt(round + 1, `quick-${round}`)).toEqual([0, 1]);
      }
    });

    it('all collectors deliver Events in the same order', async () => {
      const streams = await Promise.all(numbers(3).map((index) => stream(index)));
      await Promise.all(numbers(30).map((index) => send(replica(index), `order-${index}`, [0, 1])));
      const [first, ...others] = await Promise.all(streams.map((each) => read(each, 60)));
      expect(first).toHaveLength(60);
      expect(others).toEqual([first, first]);
    });

    it("every collector checks a token's scopes, and refuses an unknown token", async () => {
      for (const each of replicas) {
        const statuses = [TOKEN, READER, `${TOKEN}x`].map((token) =>
          send(each, 'scopes', [0], token),
        );
        expect(await Promise.all(statuses)).toEqual([202, 403, 401]);
      }
    });

    it('all collectors reject the second sender of a session, and show a limited token only its own', async () => {
      const live = await stream(2, {}, LAPTOP);
      expect(await send(replica(0), 'of-team', [0])).toBe(202);
      expect(await send(replica(1), 'of-team', [1], LAPTOP)).toBe(409);
      expect(await send(replica(1), 'of-laptop', [0], LAPTOP)).toBe(202);

      const own = [{ session: 'of-laptop' }];
      expect(await read(live, 1)).toMatchObject(own);
      expect(await replayAt(0, {}, LAPTOP)).toMatchObject(own);
    });

    it.each(numbers(ROUNDS))(
      'commands follow the same rules if their target is at another collector (%i)',
      async (round) => {
        const session = `rules-${round}`;
        const { url } = replica(round + 1);
        const [agent, sender] = [testAgent(session, TOKEN), connectOperator(url, TOKEN)];
        expect(await sender.command(cancel(session))).toMatchObject({ code: 'no-route' });
        await agent.connect(replica(round).url);
        const commands = numbers(3).map(() => cancel(session));
        expect(await Promise.all(commands.map((command) => sender.command(command)))).toEqual(
          commands.map(() => ({ type: 'sent' })),
        );
        await expect.poll(() => agent.received, PATIENT).toMatchObject(commands);
        expect(await claimsOf(sender, session)).toMatchObject([
          { agent: 'a1', control: { accepts: ['control.cancel'] } },
        ]);

        expect(await sender.command(cancel(session, { type: 'control.pause' }))).toMatchObject({
          code: 'unsupported',
        });
        for (const token of [READER, OTHER]) {
          expect(await connectOperator(url, token).command(cancel(session))).toMatchObject({
            code: 'unauthorized',
          });
        }
        const twin = await testAgent(session, TOKEN).connect(replica(round + 2).url);
        expect(await sender.command(cancel(session))).toMatchObject({ code: 'ambiguous' });
        await twin.close();
        await agent.end();
        await expect.poll(() => claimsOf(sender, session), PATIENT).toEqual([]);
        expect(await sender.command(cancel(session))).toMatchObject({ code: 'no-route' });
        // A retry after the end, at a collector that has not seen the first copy.
        expect(await connectOperator(replica(round + 2).url, TOKEN).command(commands[0]!)).toEqual({
          type: 'sent',
        });
        await expect.poll(() => agent.received, PATIENT).toHaveLength(4);
        expect(agent.executed).toEqual(commands.map(({ event }) => event.id));
        expect(await commandsAt(round, session)).toEqual(agent.executed);
        expect((await fetch(`${url}/readyz`)).status).toBe(200);
      },
    );

    it('a secret in a command reaches its target at another collector, but is not stored', async () => {
      const secret = `ghp_${'aB3x'.repeat(9)}`;
      const agent = testAgent('typed', TOKEN);
      await agent.connect(replica(0).url);
      const command = cancel('typed', { capture: 'full', data: { reason: `use ${secret}` } });
      await connectOperator(replica(1).url, TOKEN).command(command);
      await expect.poll(() => agent.received, PATIENT).toMatchObject([command]);
      const { stdout } = await server.sql(
        'postgres',
        "SELECT json FROM aepkit.events WHERE type = 'control.cancel'",
      );
      expect(stdout).toContain(command.event.id);
      expect(stdout).not.toContain(secret);
    });

    it.each(numbers(ROUNDS))(
      'a command is executed once and stored, although its collector is killed and another has a half-open claim (%i)',
      async (round) => {
        const session = `killed-${round}`;
        const [agent, sender] = [
          testAgent(session, TOKEN),
          connectOperator(replica(round + 1).url, TOKEN),
        ];
        const killed = Promise.withResolvers<unknown>();
        await agent.connect(replica(round).url, () =>
          killed.resolve(replica(round).process.stop('SIGKILL')),
        );
        const command = cancel(session);
        const receipt = sender.command(command);
        await killed.promise;
        expect(await commandsAt(round + 2, session)).toEqual([command.event.id]);
        await agent.connectHalfOpen(replica(round + 1).port);
        await agent.connect(replica(round + 2).url);
        await start(round % 3);
        expect(await receipt).toEqual({ type: 'sent' });
        // Without a probe, the half-open connection would stay for longer than this.
        await expect
          .poll(() => sender.command(command), { timeout: 60_000, interval: 250 })
          .toEqual({ type: 'sent' });
        await expect.poll(() => agent.received, PATIENT).toHaveLength(2);
        expect(agent.executed).toEqual([command.event.id]);
        expect(await commandsAt(round, session)).toEqual(agent.executed);
      },
    );

    it.each(numbers(ROUNDS))(
      'claims are written again after a crash of the server (%i)',
      async (round) => {
        restartReplicasAfterwards();
        const session = `crash-${round}`;
        const [agent, sender] = [
          testAgent(session, TOKEN),
          connectOperator(replica(round + 1).url, TOKEN),
        ];
        await agent.connect(replica(round).url);
        await server.crash();
        const command = cancel(session);
        await expect
          .poll(() => sender.command(command).then(() => agent.executed), PATIENT)
          .toEqual([command.event.id]);
      },
    );

    it('after a failover to a standby that lags, streams end, and consumers get the Events that are sent again once', async () => {
      restartReplicasAfterwards();
      const seen = consume('resent');
      for (const round of numbers(ROUNDS)) {
        await server.copy(`standby-${round}`);
        expect(await send(replica(2), 'lost', [round])).toBe(202);
        expect(await send(replica(0), 'resent', [2 * round])).toBe(202);
        await expect.poll(() => seen, PATIENT).toEqual(numbers(2 * round + 1));
        const live = await stream(1);
        await server.crash(`standby-${round}`);
        expect(await live.text()).toContain('unavailable');

        await expect
          .poll(() => send(replica(0), 'resent', numbers(2, 2 * round)), PATIENT)
          .toBe(202);
        for (const index of numbers(3)) {
          await expect.poll(() => storedAt(index, 'lost'), PATIENT).toEqual([]);
          expect(await storedAt(index, 'resent')).toEqual(numbers(2 * round + 2));
        }
        await expect.poll(() => seen, PATIENT).toEqual(numbers(2 * round + 2));
      }
    });

    it("a collector warns of a standby for which commits don't wait", async () => {
      onTestFinished(server.connectStandby());
      const standbys = () => server.sql('postgres', 'SELECT count(*) FROM pg_stat_replication');
      await expect.poll(standbys, PATIENT).toMatchObject({ stdout: '1\n' });
      const { logger, messages } = watchLogger();
      await startHere(server.url, { logger });
      expect(JSON.stringify(messages)).toContain('synchronous_standby_names');
    });

    it('a collector says that its database is a standby, and writes again once that is promoted', async () => {
      const own = await startPostgres();
      onTestFinished(() => own.remove());
      const collector = await startHere(own.url);
      await own.becomeStandby();
      const readiness = async (): Promise<string> => {
        expect(await send(collector, 'standby', [0])).toBe(503);
        return await (await fetch(`${collector.url}/readyz`)).text();
      };
      await expect.poll(readiness, PATIENT).toContain('Use the address of the primary');
      await expect(startHere(own.url)).rejects.toThrow('Use the address of the primary');

      await own.sql('postgres', 'SELECT pg_promote()');
      await expect.poll(() => send(collector, 'standby', [0]), PATIENT).toBe(202);
    });

    it('no acknowledged Event is lost or stored twice if the server or a collector is killed or frozen, or an answer is lost', async () => {
      needs('signals');
      restartReplicasAfterwards();
      const acknowledged = new Map(['a', 'b', 'c'].map((session) => [session, 0]));
      const progress = (before = new Map(acknowledged)) =>
        vi.waitUntil(
          () => [...acknowledged].every(([session, count]) => count > before.get(session)!),
          PATIENT,
        );
      const sending = new AbortController();
      onTestFinished(() => sending.abort());
      let [requests, frozen] = [0, -1];
      const senders = [...acknowledged.keys()].map(async (session) => {
        for (let seq = 0; !sending.signal.aborted; acknowledged.set(session, (seq += 10))) {
          await vi.waitUntil(async () => {
            const request = (requests += 1);
            if (request % 3 === frozen) return false;
            const status = await send(replica(request), session, numbers(10, seq)).catch(() => 0);
            // Every seventh answer is lost.
            return status === 202 && request % 7 !== 0;
          }, PATIENT);
        }
      });
      const seen = consume('a');

      for (const round of numbers(ROUNDS)) {
        await progress();
        await server.crash();
        await progress();
        frozen = round % 3;
        replica(round).process.child.kill('SIGSTOP');
        await expect.poll(() => send(replica(round + 1), 'meanwhile', [round]), PATIENT).toBe(202);
        replica(round).process.child.kill('SIGCONT');
        frozen = -1;
        await progress();
        await replica(round).process.stop('SIGKILL');
        await start(round % 3);
      }
      sending.abort();
      await Promise.all(senders);

      for (const [session, count] of acknowledged) {
        expect(await storedAt(requests, session)).toEqual(numbers(count));
      }
      await expect.poll(() => seen.length, PATIENT).toBe(acknowledged.get('a'));
      expect(seen).toEqual(numbers(seen.length));
    });
  },
);
