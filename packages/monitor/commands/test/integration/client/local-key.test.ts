import { once } from 'node:events';
import { cp } from 'node:fs/promises';
import { createServer } from 'node:http';
import { homedir } from 'node:os';

import { startCollector } from '@aepkit/collector';
import { stateFolder } from '@aepkit/config/internal/folders';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { type RelaySettings, startRelay } from '@aepkit/relay';
import { tempDir } from '@aepkit/testkit';
import { afterAll, expect, it, onTestFinished } from 'vitest';

import { aepIn, postEvents } from '../../support.js';

const AGENT = { CODEX_THREAD_ID: 't' };
const SETTINGS = { port: 0, 'shutdown-ms': 0 };
const aep = aepIn(homedir());
const dir = await tempDir();
afterAll(dir.remove);

const store = (server: { readonly url: string }, prompt: string) =>
  postEvents(server, [{ type: 'run.started', session: 's1', data: { prompt } }]);
const tail = (url: string, env = {}) =>
  aep.run(['tail', '--url', url, '--no-follow', '--json'], { env });

async function startOwnRelay(settings: RelaySettings = {}) {
  const relay = await startRelay({ ...SETTINGS, ...settings });
  onTestFinished(() => relay.close());
  await store(relay, 'quince');
  return relay;
}

it("aep tail reads each of its user's servers, whatever their data folder", async () => {
  await using relay = await startRelay(SETTINGS);
  await using collector = await startCollector({ ...SETTINGS, data: dir.file('collector') });
  await using monitor = await startMonitor({ ...SETTINGS, data: dir.file('monitor') });
  for (const [name, server] of Object.entries({ relay, collector, monitor })) {
    await store(server, `for the ${name}`);
    const { stdout } = await tail(server.url.replace('127.0.0.1', 'localhost'));
    expect(stdout).toContain(`for the ${name}`);
  }
  expect((await aep.run(['sessions', '--url', monitor.url, '--json'])).stdout).toContain('"s1"');
});

it.each(['tail', 'tail --delivery best_effort', 'roster'])(
  'aep %s works for the user, and shows another the refusal',
  async (line) => {
    const { url } = await startOwnRelay({ subscriptions: true });
    const args = [...line.split(' '), '--url', url];
    expect((await aep.run(line === 'roster' ? args : [...args, '--no-follow'])).code).toBe(0);
    expect(await aepIn(dir.file('other')).run(args)).toMatchObject({
      code: line === 'roster' ? 3 : 1,
      stdout: '',
      stderr: expect.stringMatching(/--local-read .* closes anonymous sending/) as string,
    });
  },
);

it("whoever takes a crashed server's port doesn't get its key", async () => {
  const { url, port, close } = await startOwnRelay();
  const AEP_STATE = dir.file('crashed');
  await cp(stateFolder(), AEP_STATE, { recursive: true });
  await close();
  const requests: string[] = [];
  const stranger = createServer(({ url: path, headers }, response) => {
    requests.push(JSON.stringify([path, headers]));
    response.writeHead(path?.includes('proof') === true ? 200 : 403).end('{"proof":"00"}');
  });
  await once(stranger.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => stranger.close().closeAllConnections());

  await tail(url, { AEP_STATE });
  expect(requests.join()).toMatch(/\/local-key\/proof.*\/stream/);
  expect(requests.join()).not.toMatch(/aepk_|authorization/);
});

it('aep tail follows its relay through a restart, which changes the key', async () => {
  const { url, port, close } = await startOwnRelay();
  const run = aep.start(['tail', '--url', url, '--json', '--count', '2']);
  await run.output(/quince/);
  await close();
  await using relay = await startRelay({ ...SETTINGS, port });
  await postEvents(relay, [{ id: 'later', type: 'run.started', session: 's2' }]);
  expect((await run.exit).stdout).toContain('"s2"');
});

it('aep emit continues a session that was begun without a key', async () => {
  await using collector = await startCollector({ ...SETTINGS, data: dir.file('emit') });
  await store(collector, 'quince');
  const args = ['emit', '--type', 'session.ended', '--session', 's1', '--url', collector.url];
  expect(await aep.run(args)).toMatchObject({ code: 0 });
});

it('a token that the user has set is used instead of the key', async () => {
  await using relay = await startRelay({ ...SETTINGS, token: 'a-token-of-the-tests' });
  expect((await tail(relay.url, { AEP_TOKEN: 'a-token-that-is-wrong' })).code).toBe(1);
});

it('an agent gets no text through the key, but whatever local-read shows', async () => {
  const closed = await tail((await startOwnRelay()).url, AGENT);
  expect(closed.stdout).toMatch(/^(?!.*quince).*run\.started/);
  const open = await tail((await startOwnRelay({ 'local-read': 'full' })).url, AGENT);
  expect(open.stdout).toContain('quince');
});

it.each(['tail --no-follow --url', 'conformance'])(
  'aep %s says that fetch refuses a port',
  async (line) => {
    const { stderr } = await aep.run([...line.split(' '), 'http://127.0.0.1:10080']);
    expect(stderr).toMatch(/fetch refuses this port.* another one\n$/);
  },
);
