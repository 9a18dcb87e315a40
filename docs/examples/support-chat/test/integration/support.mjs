import { once } from 'node:events';
import { createRequire } from 'node:module';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';

import { launch, reservePort, tempDir } from '@aepkit/testkit';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { skipUnless } from '@aepkit/testkit/system';
import { build } from 'esbuild';
import pg from 'pg';
import { afterAll, describe, expect, onTestFinished } from 'vitest';

export const FOLDER = join(import.meta.dirname, '../..');

export const GREETING =
  'Thanks for writing! Orders leave our warehouse within two days, and usually arrive within five. I can list your orders, cancel one that is still being packed, or ask a manager to refund one that was not what you had hoped for. Just tell me the order number.';
export const words = (count) => GREETING.split(' ').slice(0, count).join(' ');

/** Every test starts the app, and that costs half as much from one file as from its modules. */
async function bundleApp() {
  const outfile = (await tempDir()).file('server.mjs');
  // The app uses esbuild too, which only works from its own folder.
  const esbuild = pathToFileURL(createRequire(import.meta.url).resolve('esbuild')).href;
  await build({
    entryPoints: [join(FOLDER, 'server.js')],
    inject: [join(import.meta.dirname, 'pace.mjs')],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    alias: { esbuild },
    external: [esbuild],
    define: { 'import.meta.dirname': JSON.stringify(FOLDER) },
    banner: {
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
    },
  });
  return outfile;
}

let bundle;

/** Starts the app in a process of its own. Its model is silent until `write` is called. */
export async function startApp(settings = {}) {
  const dir = await tempDir();
  const port = await reservePort();
  const env = {
    PORT: String(port),
    HOST: undefined,
    DATA: dir.path,
    DATABASE_URL: undefined,
    MODEL_URL: undefined,
    MODEL_NAME: undefined,
    MODEL_API_KEY: undefined,
    ...settings,
  };
  const args = [await (bundle ??= bundleApp())];
  const runs = [];
  const app = {
    port,
    folder: dir.path,
    origin: `http://127.0.0.1:${port}`,
    async start() {
      runs.push(launch(process.execPath, { args, cwd: FOLDER, env }));
      await runs.at(-1).output(/Open http/);
    },
    kill: (signal = 'SIGKILL') => runs.at(-1).stop(signal),
    restart: () => app.kill().then(app.start),
    write: (chunks = Infinity) => void runs.at(-1).child.stdin.write(`${chunks}\n`),
    printed: (pattern) => runs.flatMap((run) => run.stdout().match(pattern) ?? []),
    errors: () => runs.at(-1).stderr(),
    /** What the tools have done to the shop. */
    effects: () => app.printed(/^(Paid|Cancelled) .*/gm),
  };
  onTestFinished(() => app.kill().then(dir.remove));
  await app.start();
  return app;
}

/** The server that has the page's connection also runs the agent. */
export async function oneServer() {
  const app = await startApp();
  const db = new DatabaseSync(join(app.folder, 'shop.db'), { timeout: 10_000 });
  onTestFinished(() => db.close());
  const query = (text) => db.prepare(text).all();
  return {
    app,
    reader: app,
    servers: [app],
    origin: app.origin,
    query,
    killReader: () => undefined,
  };
}

/** Messages go to `app`, and everything else to `reader`. */
async function twoServers(postgres) {
  const { url } = await postgres.createDatabase();
  const env = { DATABASE_URL: url, PGPASSWORD: postgres.password };
  const servers = await Promise.all([startApp(env), startApp(env)]);
  const [app, reader] = servers;
  const origin = await startBalancer((head) => (head.startsWith('POST /chat') ? app : reader).port);
  const password = encodeURIComponent(postgres.password);
  const db = new pg.Client(Object.assign(new URL(url), { password }).href);
  await db.connect();
  // This misses the app's tables if they end up in the log's schema.
  await db.query('SET search_path = public');
  onTestFinished(() => db.end());
  const query = async (text) => (await db.query(text)).rows;
  return { app, reader, servers, origin, query, killReader: reader.restart };
}

/** Calls `defineTests` for each way to deploy the app, with a function that starts it. */
export function describeDeployments(defineTests) {
  describe('on one server with SQLite', () => defineTests(oneServer));
  describe('on two servers with PostgreSQL', () => {
    skipUnless(hasPostgres, 'needs PostgreSQL');
    let postgres;
    afterAll(() => postgres?.remove());
    defineTests(async () => twoServers((postgres ??= await startPostgres())));
  });
}

/** Starts a load balancer. `choose` gets the start of each request, and returns a port. */
async function startBalancer(choose) {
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
    page.on('dialog', (dialog) => dialog.accept());
    await page.goto(origin);
    return {
      page,
      button: (name) => page.getByRole('button', { name, exact: true }),
      /** Waits until the elements that match a selector have these texts. */
      shows: (selector, texts) =>
        expect.poll(() => page.locator(selector).allTextContents()).toEqual(texts),
      async send(text) {
        await page.locator('[name=Send]:enabled').waitFor();
        await page.getByRole('textbox').fill(text);
        await page.getByRole('textbox').press('Enter');
      },
    };
  };
}
