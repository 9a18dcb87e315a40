// Two servers on one PostgreSQL, and an emitter that opens a session for each message: the servers'
// processor time for a message after 8,000 commands, against a pair that has had none.
import { randomUUID } from 'node:crypto';

import { median, openBench, size } from '@aepkit/bench-kit';
import { connect } from '@aepkit/client';
import { createEmitter } from '@aepkit/emitter';
import { openPostgresLog } from '@aepkit/log-postgres';
import { createServer } from '@aepkit/server';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';

const COMMANDS = size(8000, 4);
const COMMANDS_PER_SESSION = size(100, 2);
const ROUNDS = size(15, 1);
const MESSAGES_PER_ROUND = size(40, 1);

const range = (length) => Array.from({ length }, (_, index) => index);

async function startApp(postgres) {
  const { url } = await postgres.createDatabase();
  const [token, prefix] = [randomUUID(), randomUUID()];
  const logs = [];
  for (const _ of range(2)) logs.push(await openPostgresLog({ url, password: postgres.password }));
  const servers = logs.map((events) => createServer({ token, events }));
  const [{ transport }] = servers;
  const emitter = createEmitter({ agent: 'support', transport });
  const page = connect(await servers[0].listen(0), { token });

  /** Starts a session, awaits `use`, and ends it. */
  async function sendMessage(use) {
    const session = await emitter.session({ prefix });
    session.emit('session.started', { data: {} });
    await emitter.flush({ timeoutMs: 60_000 });
    await use?.(session);
    session.end();
    await emitter.flush({ timeoutMs: 60_000 });
  }

  async function close() {
    for (const each of [page, emitter, ...servers, ...logs]) await each.close();
  }
  return { page, sendMessage, close };
}

/** Returns the processor time per message, in milliseconds. */
async function measure({ sendMessage }) {
  const before = process.cpuUsage();
  for (const _ of range(MESSAGES_PER_ROUND)) await sendMessage();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000 / MESSAGES_PER_ROUND;
}

const bench = openBench('commands');
if (hasPostgres) {
  const postgres = await startPostgres();
  const apps = [await startApp(postgres), await startApp(postgres)];
  const [{ page, sendMessage }] = apps;
  const sender = { aep: '0.1', source: 'aep://page/agent/page', agent: 'page' };
  function click({ name: session }) {
    const time = new Date().toISOString();
    return page.send({
      ...sender,
      id: randomUUID(),
      time,
      type: 'control.resume',
      session,
      data: {},
    });
  }
  for (const _ of range(COMMANDS / COMMANDS_PER_SESSION)) {
    await sendMessage((session) =>
      Promise.all(range(COMMANDS_PER_SESSION).map(() => click(session))),
    );
  }

  const times = apps.map(() => []);
  for (const _ of range(ROUNDS)) {
    for (const [at, app] of apps.entries()) times[at].push(await measure(app));
  }
  const [after, fresh] = times.map(median);
  bench.row(
    'PostgreSQL: CPU time for a message after 8,000 commands, against none',
    after / fresh,
    {
      atMost: 1.2,
      note: `${after.toFixed(1)} ms and ${fresh.toFixed(1)} ms`,
    },
  );
  for (const app of apps) await app.close();
  await postgres.remove();
}
bench.done();
