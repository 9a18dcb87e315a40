// A phone-sized Chromium behind TLS. Tailscale and the push service are stand-ins.
import { once } from 'node:events';
import { request } from 'node:http';
import { createServer } from 'node:https';

import { selfSigned } from '@aepkit/testkit';
import { TAILNET_HOST } from '@aepkit/testkit/phone';
import jsQR from 'jsqr';

import { AGENT_PATIENCE_MS, SkippedScenario, until } from './wait.mjs';

const ORIGIN = `https://${TAILNET_HOST}`;
const ANDROID =
  'Mozilla/5.0 (Linux; Android 15) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36';

/** Starts the proxy of `tailscale serve`. It leads nowhere until aepkit has run that command. */
async function startTunnel(tailscale) {
  const server = createServer(selfSigned(TAILNET_HOST), (incoming, response) => {
    const target = tailscale.findTarget();
    if (target === undefined) return void response.writeHead(502).end();
    const headers = { ...incoming.headers, 'x-forwarded-for': '100.64.0.2' };
    const outgoing = request(
      target + incoming.url,
      { method: incoming.method, headers, agent: false },
      (answer) => {
        response.writeHead(answer.statusCode, answer.headers).flushHeaders();
        answer.on('error', () => response.destroy()).pipe(response);
      },
    );
    outgoing.on('error', () => response.destroy());
    // The page leaves requests open when it goes to another address.
    response.on('close', () => outgoing.destroy());
    incoming.pipe(outgoing);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

/**
 * Chromium can subscribe only at Google. So this gives the page the subscription of the stand-in,
 * and notes the key of the monitor. It runs in the page.
 */
function replaceSubscribe(subscription) {
  globalThis.PushManager.prototype.subscribe = ({ applicationServerKey }) => {
    globalThis.subscribedWith = applicationServerKey;
    return Promise.resolve({ toJSON: () => subscription });
  };
}

/** Decodes a PNG file. Both are in base64. It runs in the page. */
async function readPixels(file) {
  const { createImageBitmap, OffscreenCanvas } = globalThis;
  const image = await createImageBitmap(
    new Blob([Uint8Array.from(atob(file), (each) => each.charCodeAt(0))]),
  );
  const { width, height } = image;
  const canvas = new OffscreenCanvas(width, height).getContext('2d');
  canvas.drawImage(image, 0, 0);
  const bytes = Array.from(canvas.getImageData(0, 0, width, height).data, (byte) =>
    String.fromCharCode(byte),
  );
  return { pixels: btoa(bytes.join('')), width, height };
}

/** Opens a phone. `close` ends it. Skips the case if there is no Chromium. */
export async function openPhone(tailscale, pushService) {
  const { hasChromium, launchBrowser } = await import('@aepkit/testkit/browser');
  if (!hasChromium) throw new SkippedScenario('it needs Chromium');
  const tunnel = await startTunnel(tailscale);
  const browser = await launchBrowser([
    `--host-resolver-rules=MAP ${TAILNET_HOST} 127.0.0.1:${tunnel.address().port}, MAP * ~NOTFOUND`,
    '--ignore-certificate-errors',
  ]);
  const context = await browser.newContext({
    viewport: { width: 390, height: 844 },
    userAgent: ANDROID,
    isMobile: true,
    hasTouch: true,
    permissions: ['notifications'],
  });
  context.setDefaultTimeout(AGENT_PATIENCE_MS);
  await context.addInitScript(replaceSubscribe, pushService.subscription);
  const page = await context.newPage();

  const devTools = await context.newCDPSession(page);
  let registrationId;
  devTools.on('ServiceWorker.workerRegistrationUpdated', ({ registrations }) => {
    registrationId = registrations[0]?.registrationId ?? registrationId;
  });
  await devTools.send('ServiceWorker.enable');

  return {
    page,
    devTools,

    /** Reads a QR code from a picture of an element, and opens its address. */
    async scan(element) {
      const picture = await element.screenshot();
      const { pixels, width, height } = await page.evaluate(readPixels, picture.toString('base64'));
      const code = jsQR(new Uint8ClampedArray(Buffer.from(pixels, 'base64')), width, height);
      if (code === null) throw new Error('expected a QR code that can be read');
      await page.goto(code.data);
    },

    /** Passes a decrypted push to the service worker, as the browser would. */
    async deliver({ text }) {
      await until('the phone has a service worker', () => registrationId !== undefined);
      await devTools.send('ServiceWorker.deliverPushMessage', {
        origin: ORIGIN,
        registrationId,
        data: text,
      });
    },

    /** Returns the notifications that the phone shows. */
    notifications: () =>
      page.evaluate(`navigator.serviceWorker.ready
        .then((worker) => worker.getNotifications())
        .then((all) => all.map(({ title, body, data }) => ({ title, body, url: data })))`),

    async close() {
      await browser.close();
      tunnel.close().closeAllConnections();
    },
  };
}
