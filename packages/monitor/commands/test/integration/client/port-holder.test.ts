// While the monitor is down, any user of the machine can listen on its port.
import { once } from 'node:events';
import { createServer } from 'node:http';

import { tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { afterAll, beforeEach, expect, it } from 'vitest';

import { aepIn, postEvents, SETTINGS, startMonitor } from '../../support.js';

const home = await tempDir();
const aep = aepIn(home.path, { AEP_TOKEN: 'a-token-with-control' });
const monitor = await startMonitor(aepIn(home.path));
await postEvents(monitor, [{ type: 'run.started', session: 'stored' }]);
await monitor.close();
await writeFiles(home, { [SETTINGS]: `port = ${monitor.port}` });

let requests = 0;
const stranger = createServer((_request, response) => response.writeHead(500).end('{}'));
stranger.on('connection', () => (requests += 1));
await once(stranger.listen(Number(monitor.port), '127.0.0.1'), 'listening');
beforeEach(() => {
  requests = 0;
});
afterAll(async () => {
  stranger.close().closeAllConnections();
  await home.remove();
});

it.each([
  'search word',
  'status',
  'inbox',
  'tail',
  'roster',
  'emit --type run.started --session s',
  'reply stored hello',
  'pause stored',
  'access pair',
  'agents list',
  'history export -',
  'history prune',
])("aep %s doesn't talk to whoever holds the monitor's port", async (line) => {
  await aep.run(line.split(' '));
  await aep.run(line.split(' '), { env: { AEP_PORT: monitor.port } });
  expect(requests).toBe(0);
});

it('without a monitor or a token, aep sessions reads the data folder', async () => {
  expect((await aep.run(['sessions'])).stderr).toContain('unset AEP_TOKEN');
  expect((await aepIn(home.path).run(['sessions', '--json'])).stdout).toContain('"stored"');
  expect(requests).toBe(0);
});

it('a URL that the person names is used', async () => {
  await aep.run(['sessions', '--url', monitor.url]);
  expect(requests).toBeGreaterThan(0);
});

it("a Kubernetes Service's AEP_PORT doesn't hide a monitor on another port", async () => {
  await using other = await tempDir();
  await using _running = await startMonitor(aepIn(other.path));
  const inPod = aepIn(other.path, { AEP_PORT: 'tcp://10.96.0.7:8787' });
  const args = ['emit', '--type', 'run.started', '--session', 's'];
  expect(await inPod.run(args)).toMatchObject({ code: 0 });
});

it('aep inbox --watch ends with the monitor instead of reconnecting to its port', async () => {
  await using other = await tempDir();
  await using running = await startMonitor(aepIn(other.path));
  await postEvents(running, [{ type: 'run.started' }]);
  const command = aepIn(other.path).start(['inbox', '--interactive', '--watch']);
  await command.output(/No open requests/);
  await running.close();
  expect(await command.exit).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('the server has stopped'),
  });
});
