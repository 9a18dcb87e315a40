// Several collectors on a real PostgreSQL server. FAULT_ROUNDS=20 repeats each fault.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';

import type { SocketClient } from '@aepkit/client';
import { connect } from '@aepkit/client/http';
import { parseEvent } from '@aepkit/envelope';
import {
  buildWire,
  launch,
  reservePort,
  selfSigned,
  type TempDir,
  tempDir,
  watchLog,
} from '@aepkit/testkit';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { type Monitor, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { cancel, connectOperator, testAgent } from '../../monitor/postgres-agents.js';
import {
  asOwner,
  launchCollector,
  ndjson,
  post,
  readLive,
  readReplay,
  type RunningCollector,
} from '../../monitor/support.js';

const ROUNDS = Number(process.env.FAULT_ROUNDS ?? 1);
const PATIENT = { timeout: 120_000 };
const NGINX = ['nginx', '/usr/sbin/nginx'].find((path) => spawnSync(path, ['-v']).status === 0);
const TOKEN = 'token-of-the-team-0123456789abcdefghijklmn';
const headers = { authorization: `Bearer ${TOKEN}` };

let dir: TempDir;
let server: Awaited<ReturnType<typeof startPostgres>>;
const replicas: RunningCollector[] = [];

const replica = (index: number): RunningCollector => replicas[index % replicas.length]!;
const numbers = (length: number, from = 0): number[] =>
  Array.from({ length }, (_, index) => from + index);
const eventsOf = (session: string, seqs: readonly number[]): string =>
  ndjson(seqs.map((seq) => buildWire({ id: `${session}-${seq}`, session, seq })));
const ask = async ({ url }: { url: string }, path: string): Promise<unknown> =>
  (await fetch(url + path, { headers })).json();

async function start(index: number): Promise<void> {
  const files = {
    data: dir.file(`replica-${index}`),
    'store-password-file': dir.file('password'),
    'token-file': dir.file('tokens'),
  };
  replicas[index] = await launchCollector({
    store: server.url,
    port: String(replicas[index]?.port ?? (await reservePort())),
    ...files,
  });
}

/** For a test that injects a fault: the next test gets three collectors that never saw it. */
function restartReplicasAfterwards(): void {
  onTestFinished(async () => {
    await Promise.all(replicas.map(({ process }) => process.stop('SIGKILL')));
    await Promise.all(numbers(3).map(start));
  });
}

/** Starts two collectors on an empty database, for a test that counts everything in it. */
async function startPairOn(database: string): Promise<[Monitor, Monitor]> {
  await server.sql('postgres', `CREATE DATABASE ${database}`);
  const startOne = async (name: string): Promise<Monitor> => {
    const collector = await startMonitor({
      port: 0,
      data: dir.file(database, name),
      store: new URL(database, server.url).href,
      'store-password-file': dir.file('password'),
      token: TOKEN,
      'shutdown-ms': 0,
    });
    onTestFinished(() => collector.close());
    return collector;
  };
  return [await startOne('writer'), await startOne('reader')];
}

async function storedAt(index: number, session: string): Promise<number[]> {
  const { data } = await readReplay(
    replica(index).url,
    { from: 'all', filter: JSON.stringify({ session }) },
    headers,
  );
  return data.map((json) => (JSON.parse(json) as { seq: number }).seq);
}

async function commandsAt(index: number, session: string): Promise<string[]> {
  const { data } = await readReplay(
    replica(index).url,
    { from: 'all', filter: JSON.stringify({ session, type: 'control.cancel' }) },
    headers,
  );
  return data.map((json) => parseEvent(json).event.id);
}

/** Reads a session until the test ends. Each new connection goes to another collector. */
function consume(session: string): {
  readonly seen: readonly unknown[];
  readonly urls: readonly string[];
} {
  const urls: string[] = [];
  const seen: unknown[] = [];
  const roam = (url: string, init: RequestInit) =>
    fetch(url.replace(replica(0).url, replica(urls.push(url) - 1).url), init);
  const client = connect(replica(0).url, { token: TOKEN, fetch: roam });
  const subscription = client.subscribe({ from: 'all', filter: { session } });
  void Array.fromAsync(subscription, ({ seq }) => seen.push(seq));
  onTestFinished(() => client.close());
  return { seen, urls };
}

async function claimsOf(sender: SocketClient, session: string): Promise<unknown[]> {
  return (await sender.roster()).filter((entry) => entry.session === session);
}

describe(
  'three collectors on PostgreSQL (needs an installed server)',
  { timeout: 180_000 * ROUNDS },
  () => {
    skipUnless(
      hasPostgres || process.env.CI !== undefined,
      'needs PostgreSQL. On Debian: apt-get install postgresql',
    );
    beforeAll(async () => {
      dir = await tempDir();
      server = await startPostgres();
      writeFileSync(dir.file('password'), `${server.password}\n`, { mode: 0o600 });
      writeFileSync(
        dir.file('tokens'),
        `team emit,observe,control ${TOKEN}\nreader observe ${TOKEN}r\nother observe,control ${TOKEN}o agent=other\nlaptop emit,observe ${TOKEN}l only=own\n`,
        { mode: 0o600 },
      );
      await Promise.all(numbers(3).map(start));
    }, 180_000);

    afterAll(async () => {
      await Promise.all(replicas.map(({ process }) => process.stop('SIGKILL')));
      await server.remove();
      await dir.remove();
    }, 60_000);

    it('the API gives the same answers as on SQLite', async () => {
      const sqlite = await startMonitor({
        port: 0,
        data: dir.file('sqlite'),
        spool: 'off',
        token: TOKEN,
        'shutdown-ms': 0,
      });
      onTestFinished(() => sqlite.close());
      const [writer, reader] = await startPairOn('same');
      const tool = { name: 'Bash', call_id: 'c' };
      const steps = [
        { type: 'run.started', data: {} },
        { type: 'tool.requested', data: { tool } },
        { type: 'tool.completed', data: { tool, duration_ms: 600_000 } },
        { type: 'tool.failed', data: { tool: { name: 'Read' } } },
        { type: 'attention.requested', data: { kind: 'input' } },
        { type: 'session.ended', data: {} },
      ];
      const body = ndjson(
        steps.map((step, seq) =>
          buildWire({
            ...step,
            id: `same-${seq}`,
            session: 'same',
            seq,
            run: 'r',
            time: `2020-01-01T00:00:0${seq}Z`,
          }),
        ),
      );
      for (const { url } of [sqlite, writer]) await post(url, body, headers);
      const session = '/api/sessions/1';
      const expected = {
        [`${session}/requests`]: { rows: [{ number: 1 }] },
        [`${session}/calls`]: { rows: [{ number: 1 }, { number: 2 }] },
        [`${session}/conversation?at=same-4`]: { target: expect.any(Number) as unknown },
        '/api/facets?until=1600000000000': { agent: [{ sessions: 1 }] },
      };
      for (const [path, part] of Object.entries(expected)) {
        await expect.poll(() => ask(sqlite, path), PATIENT).toMatchObject(part);
        await expect.poll(() => ask(reader, path), PATIENT).toEqual(await ask(sqlite, path));
      }
    });

    it('a replay is complete right after another collector has answered 202', async () => {
      for (const round of numbers(ROUNDS === 1 ? 15 : 1000)) {
        expect(
          (await post(replica(round).url, eventsOf(`quick-${round}`, [0, 1]), headers)).status,
        ).toBe(202);
        expect(await storedAt(round + 1, `quick-${round}`)).toEqual([0, 1]);
      }
    });

    it('all collectors reject the second sender of a session, and show a limited token only its own', async () => {
      const laptop = { authorization: `Bearer ${TOKEN}l` };
      const live = await fetch(`${replica(2).url}/stream`, { headers: laptop });
      await post(replica(0).url, eventsOf('of-team', [0]), headers);
      expect((await post(replica(1).url, eventsOf('of-team', [1]), laptop)).status).toBe(409);
      await post(replica(1).url, eventsOf('of-laptop', [0]), laptop);

      const own = [expect.stringContaining('of-laptop')];
      expect(await readLive(live, 1)).toEqual(own);
      expect((await readReplay(replica(0).url, { from: 'all' }, laptop)).data).toEqual(own);
      expect(
        await (await fetch(`${replica(0).url}/api/senders`, { headers: laptop })).json(),
      ).toMatchObject({
        senders: [{ sender: 'laptop', sessions: 1, bytes: expect.any(Number) as number }],
      });
    });

    it('each collector answers queries about all sessions, and none takes hooks', async () => {
      const [writer, reader] = await startPairOn('asked');
      await post(
        writer.url,
        buildWire({
          session: 'asked',
          type: 'run.started',
          run: 'r',
          capture: 'redacted',
          data: { prompt: 'Find the zebra' },
        }).json,
        headers,
      );
      await expect
        .poll(() => ask(reader, '/api/search?text=ZEBRA'), PATIENT)
        .toMatchObject({
          results: [{ session: { session: 'asked' }, hits: [{ turn: 1 }] }],
        });
      expect(await ask(reader, '/api/usage?by=agent&since=1600000000000')).toMatchObject({
        total: { turns: 1 },
      });
      expect(await ask(reader, '/api/insights?since=0')).toHaveProperty('failures.rows', []);
      expect(await ask(reader, '/api/agents')).toHaveProperty('agents.0.title');
      expect(await ask(reader, '/hooks/codex')).toMatchObject({ error: 'not-found' });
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
        await expect.poll(() => agent.received, PATIENT).toEqual(commands);
        expect(await claimsOf(sender, session)).toMatchObject([
          { agent: 'a1', control: { accepts: ['control.cancel'] } },
        ]);

        expect(await sender.command(cancel(session, { type: 'control.pause' }))).toMatchObject({
          code: 'unsupported',
        });
        for (const token of [`${TOKEN}r`, `${TOKEN}o`]) {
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
      await expect.poll(() => agent.received, PATIENT).toEqual([command]);
      const { stdout } = await server.sql(
        'postgres',
        "SELECT json FROM aepkit.events WHERE type = 'control.cancel'",
      );
      expect(stdout).toContain(command.event.id);
      expect(stdout).not.toContain(secret);
    });

    it.each(numbers(ROUNDS))(
      'Allow on the page of one collector reaches a laptop that is connected to another (%i)',
      async (round) => {
        const uplink = {
          uplink: replica(round).url,
          'uplink-token': TOKEN,
          'uplink-capture': 'redacted',
          'uplink-answers': true,
        } as const;
        const laptop = await startMonitor({
          port: 0,
          data: dir.file(`asking-${round}`),
          spool: 'off',
          'shutdown-ms': 0,
          ...uplink,
        });
        onTestFinished(() => laptop.close());
        const postJson = (url: string, body: object, more: object) =>
          fetch(url, {
            method: 'POST',
            body: JSON.stringify(body),
            headers: { 'content-type': 'application/json', ...more },
          });
        const call = {
          session_id: `ask-${round}`,
          hook_event_name: 'PermissionRequest',
          cwd: '/',
          tool_name: 'Bash',
          tool_input: { command: 'make' },
        };
        const hook = postJson(`${laptop.url}/hooks/claude-code`, call, {
          'aep-hold': '120000',
          ...(await asOwner(laptop)),
        });
        const findRequest = async () =>
          (
            (await ask(replica(round + 1), '/api/requests')) as {
              requests: { sessionId: number; event: string }[];
            }
          ).requests[0];
        const { sessionId, event } = await vi.waitUntil(findRequest, PATIENT);
        const allow = async () =>
          (
            await postJson(
              `${replica(round + 1).url}/api/sessions/${sessionId}/requests/${event}/decision`,
              { decision: { option: 'allow' } },
              headers,
            )
          ).json();
        await expect.poll(allow, PATIENT).toMatchObject({ outcome: { type: 'accepted' } });
        expect(await (await hook).text()).toContain('"allow"');
        await expect.poll(findRequest, PATIENT).toBeUndefined();
        expect(await allow()).toMatchObject({ error: 'settled', first: { outcome: 'sent' } });
      },
    );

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

    it('after a failover to a standby that lags, streams end and resume, and an uplink sends the lost Events again', async () => {
      restartReplicasAfterwards();
      const laptop = await startMonitor({
        port: 0,
        data: dir.file('laptop'),
        spool: 'off',
        uplink: replica(0).url,
        'uplink-token': TOKEN,
        'shutdown-ms': 0,
      });
      onTestFinished(() => laptop.close());
      const send = async (seq: number): Promise<void> => {
        await post(laptop.url, eventsOf('laptop', [seq]));
        await expect.poll(() => storedAt(1, 'laptop'), PATIENT).toEqual(numbers(seq + 1));
      };
      const { seen } = consume('laptop');
      for (const round of numbers(ROUNDS)) {
        await server.copy(`standby-${round}`);
        await post(replica(2).url, eventsOf('lost', [round]), headers);
        await send(2 * round);
        const stream = await fetch(`${replica(1).url}/stream`, { headers });
        await server.crash(`standby-${round}`);
        expect(await stream.text()).toContain('unavailable');
        await send(2 * round + 1);
        for (const index of numbers(3)) {
          await expect.poll(() => storedAt(index, 'lost'), PATIENT).toEqual([]);
        }
        await expect.poll(() => seen, PATIENT).toEqual(numbers(2 * round + 2));
      }
    });

    it('a collector warns of a standby for which commits do not wait', async () => {
      onTestFinished(server.connectStandby());
      const { log, messages } = watchLog();
      await vi.waitFor(async () => {
        await (
          await startMonitor(
            {
              port: 0,
              data: dir.file('warned'),
              store: server.url,
              'store-password-file': dir.file('password'),
            },
            { log },
          )
        ).close();
        expect(JSON.stringify(messages)).toContain('synchronous_standby_names');
      }, PATIENT);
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
          const body = eventsOf(session, numbers(10, seq));
          await vi.waitUntil(async () => {
            const request = (requests += 1);
            const response =
              request % 3 === frozen
                ? undefined
                : await post(replica(request).url, body, headers).catch(() => undefined);
            // Each seventh answer is lost.
            return response?.status === 202 && request % 7 !== 0;
          }, PATIENT);
        }
      });
      const { seen, urls } = consume('a');

      for (const round of numbers(ROUNDS)) {
        await progress();
        await server.crash();
        await progress();
        frozen = round % 3;
        replica(round).process.child.kill('SIGSTOP');
        await expect
          .poll(
            async () =>
              (await post(replica(round + 1).url, eventsOf('meanwhile', [round]), headers)).status,
            PATIENT,
          )
          .toBe(202);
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
        await expect
          .poll(() => ask(replica(0), `/api/sessions?prefix=${session}`), PATIENT)
          .toHaveProperty(
            'sessions',
            expect.arrayContaining([expect.objectContaining({ session, calls: count })]),
          );
      }
      await expect.poll(() => seen.length, PATIENT).toBe(acknowledged.get('a'));
      expect(seen).toEqual(numbers(seen.length));
      if (ROUNDS > 1) console.log(acknowledged, `${urls.length} connections of the consumer`);
    });

    it('all collectors deliver Events in the same order', async () => {
      const streams = await Promise.all(
        replicas.map(({ url }) => fetch(`${url}/stream`, { headers })),
      );
      await Promise.all(
        numbers(30).map((index) =>
          post(replica(index).url, eventsOf(`order-${index}`, [0, 1]), headers),
        ),
      );
      const [first, ...others] = await Promise.all(streams.map((stream) => readLive(stream, 60)));
      expect(others).toEqual([first, first]);
    });

    it('nginx with the example of docs/reference/postgres.md answers while either of two collectors is down', async () => {
      skipUnless(NGINX !== undefined, 'needs nginx. On Debian: apt-get install nginx');
      restartReplicasAfterwards();
      const file = (path: string): string =>
        readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8');
      const [port, { cert, key }] = [await reservePort(), selfSigned()];
      writeFileSync(dir.file('fullchain.pem'), cert);
      writeFileSync(dir.file('privkey.pem'), key);
      const upstream = /```nginx([^`]+)/
        .exec(file('docs/reference/postgres.md'))?.[1]
        ?.replace(/10\.0\.0\.(\d):8787/g, (_, index) => `127.0.0.1:${replica(Number(index)).port}`);
      const site = file('deploy/nginx.conf')
        .replace('listen 443', `listen 127.0.0.1:${port}`)
        .replace('http://127.0.0.1:8787', 'http://aep')
        .replace(/\/etc\/ssl\/aep|\/var\/log\/nginx/g, dir.path);
      const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
        .map((name) => `${name}_temp_path ${name};`)
        .join('\n');
      writeFileSync(
        dir.file('nginx.conf'),
        `daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {}\nhttp { access_log off; ${folders}${upstream}${site} }`,
      );
      const nginx = launch(NGINX ?? '', { args: ['-p', dir.path, '-c', dir.file('nginx.conf')] });
      onTestFinished(() => void nginx.child.kill('SIGKILL'));
      await nginx.output(/using the "\w+" event method/);
      const status = () =>
        new Promise((resolve, reject) =>
          get(`https://localhost:${port}/api/sessions`, { ca: cert, headers }, (response) =>
            resolve(response.resume().statusCode),
          ).on('error', reject),
        );
      expect((await replica(1).process.stop()).code).toBe(0);
      expect(await status()).toBe(200);
      await start(1);
      await replica(2).process.stop();
      await expect.poll(status, PATIENT).toBe(200);
    });
  },
);
