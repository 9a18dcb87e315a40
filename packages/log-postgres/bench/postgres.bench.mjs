// The log on a real PostgreSQL server: replays among many sessions, commands among many emitters,
// and how long appends wait during retention and after a silent failover.
import { median, openBench, size } from '@aepkit/bench-kit';
import { buildSession, buildWire } from '@aepkit/testkit';
import { failoverProxy, hasPostgres, startPostgres } from '@aepkit/testkit/postgres';

import { openPostgresLog } from '../dist/index.js';

const SESSIONS = size(50_000, 200);
const SESSION_EVENTS = 5;
const EMITTERS = size(5000, 10);

const bench = openBench('log-postgres/postgres');

/** Returns the median time of a task, in milliseconds. */
async function time(rounds, task) {
  const times = [];
  while (times.length < rounds) {
    const start = performance.now();
    await task();
    times.push(performance.now() - start);
  }
  return median(times);
}

async function replays(log) {
  const replay = (hint) => () => Array.fromAsync(log.replay({ type: 'all' }, log.offset(), hint));
  const one = await time(9, replay({ sessions: new Set(['short-0']) }));
  bench.row(`replay one of ${SESSIONS} sessions`, one, { unit: 'ms' });
  const all = await time(1, replay());
  bench.row('replay short sessions, per Event', (all * 1000) / log.offset(), { unit: 'µs' });
  const none = await time(1, replay({ typePrefixes: ['attention.'] }));
  bench.row('replay a type that no session has', none, { unit: 'ms' });
}

async function commands(near, far) {
  const [sending, owning] = [near.shared.createRouter(), far.shared.createRouter()];
  const peers = Array.from({ length: EMITTERS }, (_, index) => ({
    id: `live-${index}`,
    role: 'both',
    principal: { name: 'bench', authenticated: true, scopes: new Set(['control']) },
    capabilities: { control: { accepts: ['control.cancel'] } },
    send: () => true,
  }));
  for (const peer of peers) {
    owning.hello(peer);
    owning.seen(peer, buildWire({ session: peer.id }));
  }
  await far.append([buildWire()]);
  const ms = await time(21, async () => {
    const command = buildWire({ type: 'control.cancel', session: 'live-0', seq: undefined });
    const result = await sending.route(command, peers[1]);
    if (result.type !== 'routed') throw new Error(result.detail);
  });
  bench.row(`a command to another process, among ${EMITTERS} emitters`, ms, {
    unit: 'ms',
    atMost: 40,
  });
}

async function retention(log) {
  const last = { type: 'offset', offset: log.offset() - 1 };
  const hasLast = () => Array.fromAsync(log.replay(last, last.offset + 1)).catch(() => false);
  let longest = 0;
  while (await hasLast()) {
    longest = Math.max(longest, await time(1, () => log.append([buildWire()])));
  }
  bench.row('longest append while all sessions expire', longest, { unit: 'ms', atMost: 1000 });
}

async function silence(log, proxy) {
  const append = () => log.append([buildWire()]).catch(append);
  await append();
  proxy.silence();
  bench.row('stall after a silent failover', (await time(1, append)) / 1000, {
    unit: 's',
    atMost: 10,
  });
}

async function measure({ url, password }) {
  const open = (options) => openPostgresLog({ url, password, ...options });
  const log = await open();
  for (let first = 0; first < SESSIONS; first += 200) {
    const names = Array.from({ length: 200 }, (_, index) => `short-${first + index}`);
    await log.append(names.flatMap((session) => buildSession(SESSION_EVENTS, { session })));
  }
  await replays(log);
  const other = await open();
  await commands(log, other);
  await Promise.all([log.close(), other.close()]);

  const proxy = await failoverProxy(url);
  const expiring = await open({ url: proxy.url, retentionMs: 1000 });
  await retention(expiring);
  await silence(expiring, proxy);
  await expiring.close();
  await proxy[Symbol.asyncDispose]();
}

if (hasPostgres) {
  const server = await startPostgres();
  await measure(server).finally(() => server.remove());
} else {
  bench.row('PostgreSQL servers found', 0, { unit: 'servers', note: 'skipped' });
}
bench.done();
