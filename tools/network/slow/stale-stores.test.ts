// Servers that stay up after they've been replaced, and so could give old answers.
import { once } from 'node:events';
import { type AddressInfo, createConnection, createServer } from 'node:net';

import { connect } from '@aepkit/client/http';
import { startCollector } from '@aepkit/collector';
import { buildWire, tempDir } from '@aepkit/testkit';
import { type NatsCluster, type NatsMember, startNats } from '@aepkit/testkit/nats';
import { failoverProxy, hasPooler, startPostgres } from '@aepkit/testkit/postgres';
import { needsNatsCluster, needsPostgres } from '@aepkit/testkit/stores';
import { expect, it, onTestFinished, vi } from 'vitest';

import { NATS_PLUGIN, token } from '../test/integration/cluster.js';

const SLOW = { timeout: 300_000 };
const PATIENT = { timeout: 120_000, interval: 200 };
const headers = {
  authorization: `Bearer ${token}`,
  'aep-version': '0.1',
  'content-type': 'application/json',
};

async function serve(store: string): Promise<string> {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const settings = { store, token, data: dir.path, plugins: [NATS_PLUGIN] };
  const collector = await startCollector({ ...settings, port: 0, 'shutdown-ms': 0 });
  onTestFinished(() => collector.close());
  return collector.url;
}

async function getStatus(url: string, init?: RequestInit): Promise<number> {
  const response = await fetch(url, { headers, ...init });
  await response.body?.cancel();
  return response.status;
}

/** Sends ten Events one by one, each until it's acknowledged, and returns their ids. */
async function send(url: string, session: string): Promise<string[]> {
  const ids = Array.from({ length: 10 }, (_, seq) => `${session}-${seq}`);
  for (const [seq, id] of ids.entries()) {
    const init = { method: 'POST', body: buildWire({ id, session, seq }).json };
    await expect.poll(() => getStatus(`${url}/events`, init), PATIENT).toBe(202);
  }
  return ids;
}

/** Returns a function that catches up from its last cursor, and lists the ids and gaps it got. */
function createConsumer(): (url: string) => Promise<string[]> {
  let cursor: string | undefined;
  const positions = {
    load: () => [],
    save: () => undefined,
    loadCursor: () => cursor,
    saveCursor: (saved: string) => void (cursor = saved),
  };
  return async (url) => {
    await using client = connect(url, { token });
    const got: string[] = [];
    for await (const item of client.subscribe({ from: 'all', live: false, positions }).items()) {
      if (item.type === 'event') got.push(item.event.id);
      if (item.type === 'gap') got.push('gap');
    }
    return got;
  };
}

it.for(['without', 'with'])(
  '%s PgBouncer, a consumer misses nothing if the old primary stays readable',
  SLOW,
  async (mode, { skip }) => {
    needsPostgres();
    skip(mode === 'with' && !hasPooler, 'needs PgBouncer. On Debian: apt-get install pgbouncer');
    const postgres = await startPostgres();
    onTestFinished(postgres.remove);
    await postgres.startStandby(postgres.port);
    const name = await failoverProxy(postgres.url);
    onTestFinished(async () => await name[Symbol.asyncDispose]());
    const store = new URL(name.url);
    store.password = encodeURIComponent(postgres.password);
    if (mode === 'with') {
      const pooler = await postgres.startPooler(
        'ignore_startup_parameters = statement_timeout',
        Number(store.port),
      );
      onTestFinished(async () => await pooler[Symbol.asyncDispose]());
      store.port = String(pooler.port);
    }
    const url = await serve(store.href);
    const resume = createConsumer();
    const before = await send(url, 'before');
    expect(await resume(url)).toEqual(before);

    await postgres.setReadOnly(true);
    const init = { method: 'POST', body: buildWire().json };
    expect(await getStatus(`${url}/events`, init)).toBe(503);
    // This collector starts on the read-only server, and never gets an Event to store.
    const idle = await serve(store.href);
    const resumeAtIdle = createConsumer();
    expect(await resumeAtIdle(idle)).toEqual(before);
    expect(await resume(url)).toEqual([]);

    name.moveTo(await postgres.promoteStandby());
    const after = await send(url, 'after');
    expect(await resume(url)).toEqual(after);
    expect(await createConsumer()(url)).toEqual([...before, ...after]);
    const caughtUp: string[] = [];
    await vi.waitUntil(async () => caughtUp.push(...(await resumeAtIdle(idle))) >= 10, PATIENT);
    expect(caughtUp).toEqual(after);
    await expect.poll(() => getStatus(`${url}/readyz`), PATIENT).toBe(200);
  },
);

/** Proxies the routes between NATS servers, apart from those of the server named `isolated`. */
function createNetwork() {
  const network = { isolated: '', route };
  async function route(port: number): Promise<number> {
    const proxy = createServer({ noDelay: true }, (near) => {
      const far = createConnection({ port, host: '127.0.0.1', noDelay: true });
      const names: (string | undefined)[] = [];
      for (const [side, from] of [near, far].entries()) {
        const to = from === near ? far : near;
        from.on('error', () => undefined).on('close', () => to.destroy());
        from.on('data', (chunk) => {
          // Each end introduces itself first.
          names[side] ??= /"server_name":"(\w+)"/.exec(String(chunk))?.[1];
          if (names.includes(network.isolated)) from.destroy();
          else to.write(chunk);
        });
      }
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void proxy.close());
    return (proxy.address() as AddressInfo).port;
  }
  return network;
}

/** Has the stream's leaders step down until it's this server's turn. */
async function elect(nats: NatsCluster, member: NatsMember): Promise<void> {
  const admin = createConnection(member.port, '127.0.0.1').resume();
  admin.write('CONNECT {}\r\n');
  const isElected = async (): Promise<boolean> => {
    if ((await nats.leader()) === member) return true;
    admin.write('PUB $JS.API.STREAM.LEADER.STEPDOWN.aepkit reply 0\r\n\r\n');
    return false;
  };
  await vi.waitUntil(isElected, { ...PATIENT, interval: 1500 }).finally(() => admin.destroy());
}

it(
  'a consumer misses nothing if a NATS leader is cut off, and later leads again',
  SLOW,
  async () => {
    needsNatsCluster();
    const network = createNetwork();
    const nats = await startNats({ servers: 3, route: network.route });
    onTestFinished(nats.remove);
    const [leader, follower] = nats.members as [NatsMember, NatsMember];
    const [near, far] = [await serve(leader.url), await serve(follower.url)];
    await elect(nats, leader);
    const resume = createConsumer();
    const before = await send(near, 'before');
    expect(await resume(far)).toEqual(before);

    network.isolated = leader.name;
    // The old leader takes these in, but can't commit them.
    const stranded = send(near, 'stranded');
    const meanwhile = await send(far, 'meanwhile');
    network.isolated = '';
    const acknowledged = [...meanwhile, ...(await stranded), ...(await send(far, 'after'))];

    await elect(nats, leader);
    // A new collector has nothing in memory, so it has to read the old leader's copy.
    expect(await resume(await serve(nats.url))).toEqual(acknowledged);
  },
);
