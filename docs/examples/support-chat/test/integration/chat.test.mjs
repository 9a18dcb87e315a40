import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { connect } from '@aepkit/client';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { skipUnless } from '@aepkit/testkit/system';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

import { findProgram } from '../tutorial.mjs';
import { FOLDER, logIn, startApp, startBalancer } from './support.mjs';

const GREETING =
  'Thanks for writing! Orders leave our warehouse within two days, and usually arrive within five. If your tea is late, damaged or just not what you had hoped for, tell me the order number and your email address, and ask me for a refund. I will check with you before any money moves.';
const words = (count) => GREETING.split(' ').slice(0, count).join(' ');
const REFUND = 'Please refund order 7 to kim@example.org';
const QUESTION = 'Refund order 7 to kim@example.org?';
const OFFER = expect.stringContaining('I found order 7');
const DONE = 'Done! The money is on its way.';

/** The server that has the page's connection also runs the agent, and nothing goes wrong. */
async function oneServer() {
  const app = await startApp();
  return { app, origin: app.origin, killReader: () => undefined };
}

/** The agent runs on one server, and pages read from the other, which crashes and comes back. */
async function twoServers() {
  const { url, password, remove } = await startPostgres();
  onTestFinished(remove);
  const env = { DATABASE_URL: url, PGPASSWORD: password };
  const [app, reader] = await Promise.all([startApp(env), startApp(env)]);
  const origin = await startBalancer((head) => (head.startsWith('POST /chat') ? app : reader).port);
  async function killReader() {
    await reader.kill();
    await reader.start();
  }
  return { app, origin, killReader };
}

describe('the support chat in Chromium', () => {
  skipUnless(hasChromium, NO_CHROMIUM);
  let browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  describe.each([
    ['one server with files', oneServer, true],
    ["two servers with PostgreSQL, where the reader's is killed", twoServers, hasPostgres],
  ])('on %s', (_, start, isInstalled) => {
    skipUnless(isInstalled, 'needs PostgreSQL');

    it('a reload in mid-answer loses and repeats no word', async () => {
      const { app, origin, killReader } = await start();
      const tab = await (await logIn(browser, origin, 'kim'))();
      await tab.send('Hello');
      app.write(6);
      await tab.shows('.assistant', [words(6)]);
      await killReader();
      app.write(4);
      await tab.shows('.assistant', [words(10)]);
      await tab.page.reload();
      app.write(10);
      await tab.shows('.assistant', [words(20)]);
      app.write();
      await tab.shows('li', ['Hello', GREETING]);
      await tab.button('Stop').waitFor({ state: 'hidden' });
      await tab.shows('li', ['Hello', GREETING]);
    });

    it('a second tab allows, and if both do so at once, the tool runs once', async () => {
      const { app, origin, killReader } = await start();
      const openTab = await logIn(browser, origin, 'kim');
      const tabs = [await openTab(), await openTab()];
      const [first, second] = tabs;
      app.write();
      await first.send(REFUND);
      await first.shows('li button', ['Allow', 'Deny']);
      await killReader();
      await second.button('Allow').click();
      await first.shows('li', [REFUND, OFFER, `${QUESTION}Allowed`, DONE]);
      expect(app.refunds()).toEqual(['Refunded order 7']);

      await second.send(REFUND);
      // Holding on to the buttons lets the slower tab click its own, even if it's gone by then.
      const buttons = await Promise.all(tabs.map((tab) => tab.button('Allow').elementHandle()));
      await Promise.all(buttons.map((button) => button.evaluate((each) => each.click())));
      const notices = () =>
        Promise.all(tabs.map((tab) => tab.page.getByRole('alert').textContent()));
      await expect
        .poll(async () => (await notices()).sort())
        .toEqual(['', expect.stringMatching(/already/)]);
      for (const tab of tabs) await tab.shows('.assistant', [OFFER, DONE, OFFER, DONE]);
      expect(app.refunds()).toEqual(['Refunded order 7', 'Refunded order 7']);
    });

    it('Stop works after a reload, and the next message is answered in both tabs', async () => {
      const { app, origin, killReader } = await start();
      const openTab = await logIn(browser, origin, 'kim');
      const tabs = [await openTab(), await openTab()];
      await tabs[0].send('Hello');
      app.write(5);
      await tabs[0].shows('.assistant', [words(5)]);
      await killReader();
      await tabs[0].page.reload();
      await tabs[0].button('Stop').click();
      for (const tab of tabs) await tab.shows('li', ['Hello', words(5), 'Stopped']);
      app.write();
      await tabs[1].send('Again');
      for (const tab of tabs) {
        await tab.shows('li', ['Hello', words(5), 'Stopped', 'Again', GREETING]);
      }
    });
  });

  it("a new message cancels the chat's open turn, and Deny refunds nothing", async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    app.write();
    await tab.send(REFUND);
    await tab.shows('li button', ['Allow', 'Deny']);
    await tab.send('Refund order 8 instead');
    await tab.shows('.note', ['Stopped']);
    await tab.shows('li:has(button)', [expect.stringContaining('order 8')]);
    await tab.button('Deny').click();
    await tab.shows('li:last-child', ["Okay, I haven't refunded it."]);
    expect(app.refunds()).toEqual([]);
  });

  it("the server cancels the open turn even if the page doesn't", async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    app.write();
    await tab.send(REFUND);
    await tab.shows('li button', ['Allow', 'Deny']);
    await tab.page.request.post(`${app.origin}/chat`, { data: [{ role: 'user', content: 'Hi' }] });
    await tab.shows('.note', ['Stopped']);
    await tab.shows('li button', []);
  });

  it('after a crash, the chat is still there, and its open request shows as gone', async () => {
    const app = await startApp();
    const openTab = await logIn(browser, app.origin, 'kim');
    const waiting = await openTab();
    app.write();
    await waiting.send(REFUND);
    await waiting.shows('li button', ['Allow', 'Deny']);
    await app.kill();
    await waiting.page.getByRole('status').waitFor();
    await waiting.shows('li button', []);
    await app.start();
    for (const tab of [waiting, await openTab()]) {
      await tab.shows('li', [
        `${REFUND}Interrupted`,
        OFFER,
        `${QUESTION}The agent has gone. Please ask again.`,
      ]);
      expect(await tab.button('Stop').isVisible()).toBe(false);
    }
    app.write();
    await waiting.send('Hello');
    await waiting.shows('li:last-child', [GREETING]);
  });

  it("another user can't see, name or stop any of it", async () => {
    const app = await startApp();
    const kim = await (await logIn(browser, app.origin, 'kim'))();
    const ada = await (await logIn(browser, app.origin, 'ada'))();
    app.write();
    await kim.send(REFUND);
    await kim.shows('li button', ['Allow', 'Deny']);
    await ada.send('Hello');
    await ada.shows('li', ['Hello', GREETING]);

    // Suppose that Ada has got hold of Kim's request.
    const as = (user) => connect(`${app.origin}/aep`, { headers: { cookie: `user=${user}` } });
    await using victim = as('kim');
    await using attacker = as('ada');
    const filter = { type: 'attention.requested' };
    const events = victim.subscribe({ from: 'all', filter })[Symbol.asyncIterator]();
    const { value: request } = await events.next();
    const refusal = { code: 'not-allowed' };
    await expect(attacker.respond(request, { option: 'allow' })).rejects.toMatchObject(refusal);
    await expect(attacker.cancel(request)).rejects.toMatchObject(refusal);
    const { session } = request;
    const from = JSON.stringify([{ session, epoch: 0, seq: 0 }]);
    for (const query of [{ from: 'all' }, { from }, { filter: JSON.stringify({ session }) }]) {
      const url = `${app.origin}/aep/stream?live=0&${new URLSearchParams(query)}`;
      const read = async (user) =>
        (await fetch(url, { headers: { cookie: `user=${user}` } })).text();
      expect(await read('kim')).toContain(session);
      expect(await read('ada')).not.toContain('kim');
    }
    expect(JSON.stringify(await attacker.roster())).not.toContain('kim');

    await kim.shows('li', [REFUND, OFFER, `${QUESTION}AllowDeny`]);
    expect(app.refunds()).toEqual([]);
  });

  it("the tutorial's React hook allows a call of its route for useChat", async () => {
    const route = findProgram('If you already have `useChat`');
    const server = readFileSync(join(FOLDER, 'server.js'), 'utf8') + route;
    const app = await startApp({}, ['--input-type=module', '--eval', server]);
    const contents = `${findProgram('In React')}
      import { StrictMode } from 'react';
      import { createRoot } from 'react-dom/client';
      createRoot(document.body).render(<StrictMode><Approvals /></StrictMode>);`;
    const stdin = { contents, loader: 'jsx', resolveDir: FOLDER };
    const [bundle] = buildSync({ stdin, bundle: true, jsx: 'automatic', write: false }).outputFiles;
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    await tab.page.route('**/page.js', (request) =>
      request.fulfill({ contentType: 'text/javascript', body: bundle.text }),
    );
    await tab.page.reload();

    app.write();
    const response = await fetch(`${app.origin}/api/chat`, {
      method: 'POST',
      headers: { cookie: 'user=kim', 'content-type': 'application/json' },
      body: JSON.stringify({
        messages: [{ role: 'user', parts: [{ type: 'text', text: REFUND }] }],
      }),
    });
    await tab.shows('p', [`${QUESTION}AllowDeny`]);
    await tab.button('Allow').click();
    expect(await response.text()).toContain('"delta":"Done!"');
    await tab.shows('button', []);
  });

  it('a logout ends an open tab, instead of leaving it to retry', async () => {
    const server = `${readFileSync(join(FOLDER, 'server.js'), 'utf8')}
      app.post('/logout', (request, response) => {
        response.cookie('user', 'kim-has-left').end(() => aep.logout('kim'));
      });`;
    const app = await startApp({}, ['--input-type=module', '--eval', server]);
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    app.write();
    await tab.send('Hello');
    await tab.shows('li', ['Hello', GREETING]);
    await tab.page.evaluate(() => fetch('/logout', { method: 'POST' }));
    await tab.shows('[role=alert]', ['Log in to start chatting.']);
    await tab.shows('li', []);
  });

  it('a visitor is asked to log in, and can then chat', async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'nobody'))();
    await tab.shows('[role=alert]', ['Log in to start chatting.']);
    const post = (cookie, body) =>
      fetch(`${app.origin}/chat`, {
        method: 'POST',
        headers: { cookie, 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });
    expect((await post('', [{ role: 'user', content: 'Hi' }])).status).toBe(401);
    expect((await post('user=kim', [{ role: 'system', content: 'Hi' }])).status).toBe(400);

    await Promise.all([tab.page.waitForEvent('load'), tab.button('Kim').click()]);
    app.write();
    await tab.send('Hello');
    await tab.shows('li', ['Hello', GREETING]);
  });
});
