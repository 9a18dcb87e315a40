import { writeFile } from 'node:fs/promises';

import { reservePort, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

const POLL = { timeout: 60_000 };
const TOKEN = 'the-token-of-the-link-0123456789abcdef';

it('status and doctor report a refused link until it is accepted or removed', async () => {
  const home = await tempDir();
  onTestFinished(home.remove);
  const aep = aepIn(home.path);
  const port = String(await reservePort());
  const upstream = `http://127.0.0.1:${port}`;
  async function startRelay(token: string) {
    const relay = aep.start(['relay', '--port', port], { AEP_TOKEN: token });
    onTestFinished(async () => void (await relay.stop('SIGKILL')));
    await relay.output(/ready at/);
    return relay;
  }
  async function start(...args: string[]) {
    const { process } = await startMonitor(aep, args);
    onTestFinished(async () => void (await process.stop('SIGKILL')));
    return process;
  }
  const status = async () => (await aep.call(['status'])).stdout;
  const doctor = async () => (await aep.call(['doctor'])).stdout;

  const refusing = await startRelay(`not-${TOKEN}`);
  await writeFile(home.file('token'), TOKEN, { mode: 0o600 });
  const monitor = await start('--upstream', upstream, '--upstream-token-file', home.file('token'));
  await expect.poll(status, POLL).toContain(upstream);
  expect(await status()).not.toContain('All clear');
  expect(await doctor()).toContain(upstream);

  await refusing.stop();
  const accepting = await startRelay(TOKEN);
  await expect.poll(status, POLL).toContain('All clear');
  expect(await doctor()).not.toContain(upstream);

  await accepting.stop();
  await startRelay(`not-${TOKEN}`);
  await expect.poll(doctor, POLL).toContain(upstream);
  await monitor.stop('SIGKILL');
  await start();
  expect((await status()) + (await doctor())).not.toContain(upstream);
}, 180_000);
