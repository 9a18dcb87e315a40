// One user's chat behind `createServer({ login })`: the processor time of a reload and of live
// delivery beside 100,000 other sessions and 1,000 other users, against the same chat alone. Each
// of the others has an open page and a running agent, both idle, so that the work is this chat's.
// The time includes PostgreSQL's, which takes Linux.
//
//   node tools/bench/crowd.bench.mjs [files] [postgres]
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

import { args, median, openBench, size } from '@aepkit/bench-kit';
import { connect } from '@aepkit/client';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';

import { createHome, readCpu, readTreeCpu } from './lib/program.mjs';

const SERVER = join(import.meta.dirname, 'lib/chat-server.mjs');
const OTHER_USERS = size(1000, 4);
/** Each user's chat has this many finished sessions, spread through the whole log. */
const MESSAGES = size(100, 2);
const OWN_SESSION_EVENTS = 10;
const OTHER_SESSION_EVENTS = 2;
const ROUNDS = size(7, 1);
const RELOADS_PER_ROUND = size(10, 1);
const EVENTS_PER_ROUND = size(200, 2);
/** It sorts into the middle of the others. */
const USER = 'user-500a';

const range = (length) => Array.from({ length }, (_, index) => index);
const openPage = (url, user) => connect(url, { headers: { cookie: user } });

/** Starts an app, and gives it the chats of `USER` and of some others. */
async function startApp(kind, others) {
  const postgres = kind === 'postgres' ? await startPostgres() : undefined;
  const child = fork(SERVER, [postgres?.url ?? createHome()], {
    env: { PGPASSWORD: postgres?.password },
  });
  const [url] = await once(child, 'message');
  async function run(task, input) {
    child.send({ task, input });
    await once(child, 'message');
  }

  for (const message of range(MESSAGES)) {
    const name = (user) => `${user}/${String(message).padStart(26, '0')}`;
    const sessions = others.map((user) => [name(user), OTHER_SESSION_EVENTS]);
    await run('fill', [...sessions, [name(USER), OWN_SESSION_EVENTS]]);
  }
  // Otherwise autovacuum would do this during the measurements.
  await postgres?.sql('postgres', 'VACUUM ANALYZE');
  await run('startAgents', [USER, ...others]);
  const pages = [];
  for (const user of others) {
    const page = openPage(url, user);
    const events = page.subscribe({ from: 'all' });
    const reader = events[Symbol.asyncIterator]();
    for (let count = 0; count <= MESSAGES * OTHER_SESSION_EVENTS; count += 1) await reader.next();
    pages.push(page);
  }

  return {
    url,
    run,
    cpu: async () => (await readCpu(child)).cpu + (postgres ? readTreeCpu(postgres.pid) : 0),
    async stop() {
      await Promise.all(pages.map((page) => page.close()));
      child.kill();
      await once(child, 'exit');
      await postgres?.remove();
    },
  };
}

/** Opens the user's page, and waits for the whole chat and the roster. */
async function load({ url }, length) {
  const page = openPage(url, USER);
  const events = page.subscribe({ from: 'all' })[Symbol.asyncIterator]();
  async function read() {
    const { value } = await events.next();
    if (!value.session.startsWith(`${USER}/`)) throw new Error(`got ${value.session}`);
  }
  for (let count = 0; count < length; count += 1) await read();
  const roster = await page.roster();
  if (roster.length !== 1) throw new Error(`the roster has ${roster.length} entries`);
  return { read, close: () => page.close() };
}

/** Returns the processor time of one step, in milliseconds. */
async function time(app, count, step) {
  const before = await app.cpu();
  for (let index = 0; index < count; index += 1) await step();
  return (1000 * ((await app.cpu()) - before)) / count;
}

const CHAT_EVENTS = MESSAGES * OWN_SESSION_EVENTS + 1;

function timeReload(app) {
  return time(app, RELOADS_PER_ROUND, async () => (await load(app, CHAT_EVENTS)).close());
}

/** Without a cursor, a log replays session by session. */
function timePlainReplay(app) {
  return time(app, RELOADS_PER_ROUND, async () => {
    const response = await fetch(`${app.url}/stream?from=all&live=0`, {
      headers: { cookie: USER },
    });
    const count = (await response.text()).match(/^data:/gm)?.length;
    if (count !== CHAT_EVENTS) throw new Error(`the replay has ${count} Events`);
  });
}

/** Times the way from the agent through the log to the page, one Event at a time. */
async function timeDelivery(app, round) {
  const page = await load(app, CHAT_EVENTS + round * EVENTS_PER_ROUND);
  const step = () => Promise.all([app.run('emit', USER), page.read()]);
  return time(app, EVENTS_PER_ROUND, step).finally(page.close);
}

// Each folder and database has an exit listener.
process.setMaxListeners(20);
const bench = openBench('crowd');
const available = ['files', ...(hasPostgres && process.platform === 'linux' ? ['postgres'] : [])];
const chosen = available.filter((kind) => args.includes(kind));
for (const kind of chosen.length > 0 ? chosen : available) {
  const others = range(OTHER_USERS).map((index) => `user-${index}`);
  const apps = [await startApp(kind, others), await startApp(kind, [])];
  for (const [name, measure] of [
    ['a reload', timeReload],
    ['a replay without a cursor', timePlainReplay],
    ['a live Event', timeDelivery],
  ]) {
    const times = apps.map(() => []);
    for (const round of range(2 * ROUNDS)) {
      for (const [at, app] of apps.entries()) times[at].push(await measure(app, round));
    }
    // The first half warms up, or the side that has served the crowd would have a head start.
    const [crowded, alone] = times.map((each) => median(each.slice(ROUNDS)));
    bench.row(`${kind}, ${name}: CPU time in a crowd, against alone`, crowded / alone, {
      atMost: 2,
      note: `${crowded.toFixed(2)} ms and ${alone.toFixed(2)} ms`,
    });
  }
  for (const app of apps) await app.stop();
}
bench.done();
