import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

import { launch, reservePort, tempDir } from '@aepkit/testkit';
import { expect, onTestFinished } from 'vitest';

export const FOLDER = join(import.meta.dirname, '../..');

/**
 * Starts the app in a process of its own. Its model is silent until `write` is called.
 *
 * @param program Node's arguments, to run something other than `server.js`
 */
export async function startApp(settings = {}, program = ['server.js']) {
  const dir = await tempDir();
  const port = await reservePort();
  const env = { PORT: String(port), DATA: dir.path, DATABASE_URL: undefined, ...settings };
  const args = ['--import', './test/integration/pace.mjs', ...program];
  const runs = [];
  const app = {
    port,
    origin: `http://127.0.0.1:${port}`,
    async start() {
      runs.push(launch(process.execPath, { args, cwd: FOLDER, env }));
      await runs.at(-1).output(/Open http/);
    },
    kill: () => runs.at(-1).stop('SIGKILL'),
    write: (chunks = Infinity) => void runs.at(-1).child.stdin.write(`${chunks}\n`),
    refunds: () => runs.flatMap((run) => run.stdout().match(/Refunded order \d+/g) ?? []),
  };
  onTestFinished(() => app.kill().then(dir.remove));
  await app.start();
  return app;
}

/** Starts a load balancer. `choose` gets the start of each request, and returns a port. */
export async function startBalancer(choose) {
  const server = createServer((client) => {
    client.on('error', () => undefined);
    client.once('data', (head) => {
      // One request to a connection, so that each is routed by itself.
      const request = head.toString('latin1').replace(/keep-alive/i, 'close');
      const upstream = connect(choose(request), '127.0.0.1');
      upstream.on('error', () => client.destroy()).write(request, 'latin1');
      client.on('close', () => upstream.destroy());
      client.pipe(upstream).pipe(client);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${server.address().port}`;
}

/** Logs a user in, and returns a function that opens a tab of theirs. */
export async function logIn(browser, origin, user) {
  const context = await browser.newContext();
  onTestFinished(() => context.close());
  await context.addCookies([{ name: 'user', value: user, url: origin }]);
  return async () => {
    const page = await context.newPage();
    await page.goto(origin);
    return {
      page,
      button: (name) => page.getByRole('button', { name, exact: true }),
      /** Waits until the elements that match a selector have these texts. */
      shows: (selector, texts) =>
        expect.poll(() => page.locator(selector).allTextContents()).toEqual(texts),
      async send(text) {
        await page.getByRole('textbox').fill(text);
        await page.getByRole('textbox').press('Enter');
      },
    };
  };
}
