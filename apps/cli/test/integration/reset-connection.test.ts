import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { fileURLToPath } from 'node:url';

import { launchNode, tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { expect, it } from 'vitest';

import { bin, fakeMonitor } from '../support.js';

const COMPATIBILITY = new URL('../../../../docs/reference/compatibility.md', import.meta.url);
const BINS = {
  aep: bin,
  'aep-collector': fileURLToPath(
    new URL('../../../collector/bin/aep-collector.js', import.meta.url),
  ),
  'aep-relay': fileURLToPath(new URL('../../../relay/bin/aep-relay.js', import.meta.url)),
};

/** Makes every socket behave like one on a Mac that the server has just reset. */
const PRELOAD = `import { Socket } from 'node:net';
  Socket.prototype.setTypeOfService = () => { throw new Error('setTypeOfService EINVAL'); };`;
const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(PRELOAD).replaceAll("'", '%27')}`;

async function resettingServer() {
  const server = createServer((socket) => {
    socket.on('error', () => undefined).once('data', () => socket.resetAndDestroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return Object.assign(server, { url });
}

it.each([
  ['aep', 'tail --url'],
  ['aep-collector', '--port 0 --upstream'],
  ['aep-relay', '--port 0 --upstream'],
] as const)('%s connects again after a reset, even on a Mac', async (name, flags) => {
  await using home = await tempDir();
  await using server = await resettingServer();
  const env = cleanEnv(home.path, { NODE_OPTIONS });
  const program = launchNode(BINS[name], { args: [...flags.split(' '), server.url], env });

  const reconnected = once(server, 'connection').then(() => once(server, 'connection'));
  await Promise.race([reconnected, program.exit]);
  expect(await program.stop('SIGKILL')).toMatchObject({ signal: 'SIGKILL' });
});

it("the compatibility page's workaround lets a user's program catch a reset", async () => {
  await using home = await tempDir();
  await using server = await resettingServer();
  const blocks = (await readFile(COMPATIBILITY, 'utf8')).match(/(?<=^```js\r?\n)[^]*?(?=^```)/gm);
  const workaround = blocks!.find((block) => block.includes('setTypeOfService'))!;
  const request = `await fetch('${server.url}').catch(({ cause }) => console.log(cause.code));`;
  await writeFile(home.file('program.mjs'), workaround + request);
  const env = cleanEnv(home.path, { NODE_OPTIONS });
  const { code, stdout } = await launchNode(home.file('program.mjs'), { env }).exit;
  expect([code, stdout]).toEqual([0, 'ECONNRESET\n']);
});

// The hook has no need for the workaround, as long as it doesn't use `fetch`.
it('aep hook survives a reset, even on a Mac', async () => {
  await using home = await tempDir();
  await using monitor = await fakeMonitor(home.path, (socket) => socket.resetAndDestroy());
  const env = cleanEnv(home.path, { NODE_OPTIONS, AEP_URL: monitor.url });
  const input = JSON.stringify({ session_id: 's', hook_event_name: 'SessionStart' });
  const { code } = await launchNode(bin, { args: ['hook', 'claude-code'], env, input }).exit;
  expect([code, monitor.got.join('')]).toEqual([0, expect.stringContaining('POST /hooks/')]);
});
