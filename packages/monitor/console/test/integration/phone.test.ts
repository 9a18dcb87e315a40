// A browser behind a TLS tunnel. Tailscale is a stand-in, since it needs an account and a network.
import { once } from 'node:events';
import { request } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';

import { selfSigned } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { fakeTailscale, TAILNET_HOST } from '@aepkit/testkit/phone';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { ignoreErrors, systemTimers, withResolvers } from '@aepkit/utils';
import { expect, onTestFinished, vi } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import { button, heading } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

/** How long Tailscale's tunnel stays open after it's turned off, so that tabs can be refused. */
const GRACE_MS = 3000;

/** Holds back the end of that time, which a busy machine would miss. Resolves to its callback. */
function holdGrace(): Promise<() => void> {
  const { promise, resolve } = withResolvers<() => void>();
  const spy = vi.spyOn(systemTimers, 'setTimeout');
  spy.mockImplementation((callback, ms) =>
    ms === GRACE_MS ? resolve(callback) : setTimeout(callback, ms),
  );
  onTestFinished(() => spy.mockRestore());
  return promise;
}

/** Opens a browser whose requests go wherever `findTarget` says, or fail without a target. */
async function openPhone(findTarget: () => string | undefined) {
  const tunnel = createServer(selfSigned(TAILNET_HOST), (incoming, response) => {
    // A tab can still poll while Tailscale's state is being written, or after it was removed.
    const target = ignoreErrors(findTarget);
    if (target === undefined) return void response.destroy();
    const headers = { ...incoming.headers, 'x-forwarded-for': '100.64.0.2' };
    const options = { method: incoming.method, headers, agent: false };
    const outgoing = request(`${target}${incoming.url}`, options, (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
      answer.on('error', () => response.destroy()).pipe(response);
    });
    response.on('close', () => outgoing.destroy());
    incoming.pipe(outgoing.on('error', () => response.destroy()));
  });
  await once(tunnel.listen(0, '127.0.0.1'), 'listening');
  const { port } = tunnel.address() as AddressInfo;
  const browser = await launchBrowser([
    `--host-resolver-rules=MAP ${TAILNET_HOST} 127.0.0.1:${port}, MAP * ~NOTFOUND`,
    '--ignore-certificate-errors',
  ]);
  onTestFinished(() => browser.close().then(() => void tunnel.close()));
  return await browser.newContext({ viewport: { width: 390, height: 844 } });
}

it.for(['Tailscale', 'another tunnel'])(
  'turning off %s signs out every tab of a phone, and an outage does not',
  async (kind, { home, monitor, open, page }) => {
    needs('the programs of Linux');
    const tailscale = kind === 'Tailscale' ? fakeTailscale(home.file('bin')) : undefined;
    const phone = await openPhone(() => (tailscale ? tailscale.findTarget() : monitor.url));
    vi.stubEnv('PATH', home.file('bin'));
    const body = { 'public-url': [`https://${TAILNET_HOST}`] };
    if (tailscale) await monitor.api.call('PUT /api/tailscale');
    else await monitor.api.call('PUT /api/settings', { body });
    await monitor.send('first', 'run.started', { prompt: 'Say hello' });

    const [first, second] = [await phone.newPage(), await phone.newPage()];
    await first.goto((await monitor.api.call('POST /api/browser-keys/phone-codes')).address);
    await first.getByText('Say hello').first().waitFor();
    await second.goto(`https://${TAILNET_HOST}/s/1`);
    await expect.poll(() => second.title()).toContain('Say hello');

    await monitor.restart(async () => {
      await second.getByText('Reconnecting').waitFor();
      expect(await second.getByText('Say hello').count()).toBeGreaterThan(0);
    });
    await second.getByText('Reconnecting').waitFor({ state: 'detached' });

    await open('/settings?tab=devices');
    await button(page, 'Turn off…').click();
    const grace = tailscale && holdGrace();
    await button(page, 'Turn off').click();
    for (const tab of [first, second]) {
      await heading(tab, 'Pair this browser').waitFor();
      expect(await tab.content()).not.toContain('Say hello');
    }
    (await grace)?.();
    await page.getByLabel('Your own tunnel').waitFor();
  },
);
