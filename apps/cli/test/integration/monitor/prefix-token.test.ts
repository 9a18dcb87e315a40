// What a customer does with a token for its prefix.
import { writeFileSync } from 'node:fs';

import { connect } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { createEmitter, SESSION_COMMANDS } from '@aepkit/emitter';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { createClient } from '@aepkit/model/api/client';
import { type MonitorSettings, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { asOwner, ndjson, post } from '../../monitor/support.js';

const token = 'token-of-customer-7-0123456789';
const PATIENT = { timeout: 20_000 };

async function start(settings: MonitorSettings = {}, tokens?: string) {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  if (tokens !== undefined) writeFileSync(dir.file('tokens'), tokens, { mode: 0o600 });
  const common = { port: 0, data: dir.path, spool: 'off', 'shutdown-ms': 50 };
  const monitor = await startMonitor({ ...common, ...settings });
  onTestFinished(() => monitor.close());
  return { url: monitor.url, owner: await asOwner(monitor) };
}

const startCentral = () => start({}, `seven all ${token} prefix=cust-7\n`);

it("an emitter's heartbeat doesn't hold up its question, or the answer", async () => {
  const { url } = await startCentral();
  const lost: string[] = [];
  await using emitter = createEmitter({
    agent: 'bot',
    accepts: SESSION_COMMANDS,
    transport: webSocketTransport({ url, token }),
    onLoss: ({ reason }) => void lost.push(reason),
  });
  emitter.emitAgent('agent.heartbeat', { data: {} });
  const session = await emitter.session({ prefix: 'cust-7' });
  const asked = session.ask('Go on?');

  await using client = connect(url, { token });
  const filter = { type: 'attention.requested' };
  for await (const request of client.subscribe({ from: 'all', filter })) {
    await client.respond(request, { option: 'allow' });
    break;
  }
  await asked;
  await emitter.close();
  expect(lost).toEqual(['rejected']);
});

it('a write outside the prefix is told the prefix', async () => {
  const { url } = await startCentral();
  await using client = connect(url, { token });
  await expect(client.send(buildWire({ session: 'cust-70/a' }))).rejects.toThrow('such as cust-7/');
});

it('an uplink leaves out the Events without a session, and sends the rest', async () => {
  const central = await startCentral();
  const { url, owner } = await start({ uplink: central.url, 'uplink-token': token });
  const heartbeat = buildWire({ type: 'agent.heartbeat', session: undefined, seq: undefined });
  await post(url, ndjson([heartbeat, buildWire({ session: 'cust-7/a' })]), owner);

  const api = createClient({ url, token: owner.authorization.slice('Bearer '.length) });
  const state = async () => (await api.call('GET /api/uplink')).uplink;
  await expect.poll(state, PATIENT).toMatchObject({ leftOut: 1, waiting: 0, error: null });
  await using client = connectHttp(central.url, { token });
  const stored = await Array.fromAsync(client.subscribe({ from: 'all', live: false }));
  expect(stored).toMatchObject([{ session: 'cust-7/a' }]);
});
