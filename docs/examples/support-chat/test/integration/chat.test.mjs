import { connect } from '@aepkit/client';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

import {
  describeDeployments,
  FOLDER,
  GREETING,
  logIn,
  oneServer,
  startApp,
  words,
} from './support.mjs';

const CANCEL = 'Please cancel order 1043';
const QUESTION = 'Cancel order 1043?';
const OFFER = expect.stringContaining('I can cancel order');
const DONE = expect.stringContaining('is cancelled');
const REFUND = 'Refund order 1042 <img src=x>';
const CARD = '$64.00 refund for order 1042';

/** Clicks Allow in both tabs, and expects one of them to be told that it came too late. */
async function allowTogether(tabs) {
  // Holding on to the buttons lets the slower tab click its own, even if it's gone by then.
  const buttons = await Promise.all(tabs.map((tab) => tab.button('Allow').elementHandle()));
  await Promise.all(buttons.map((button) => button.evaluate((each) => each.click())));
  const notices = () => Promise.all(tabs.map((tab) => tab.page.getByRole('alert').textContent()));
  await expect
    .poll(async () => (await notices()).sort())
    .toEqual(['', expect.stringMatching(/already/)]);
}

/** Holds back the responses to a page's loads, once the server has sent them. */
async function holdLoads(page) {
  const [held, released] = [Promise.withResolvers(), Promise.withResolvers()];
  await page.route('**/chat?*', async (route) => {
    const response = await route.fetch();
    held.resolve();
    await released.promise;
    await route.fulfill({ response });
  });
  onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }));
  return { held: held.promise, release: released.resolve };
}

/** Changes the cookie first, so that the tab can't reconnect with the old one. */
async function switchUser({ page }, { origin }, user) {
  await page.context().addCookies([{ name: 'user', value: user, url: origin }]);
  await fetch(`${origin}/login/${user}`, { method: 'POST', headers: { cookie: 'user=kim' } });
}

describe('the support chat in Chromium', () => {
  skipUnless(hasChromium, NO_CHROMIUM);
  let browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  describeDeployments((start) => {
    it('a reload in mid-answer loses and repeats no word', async () => {
      const { app, origin, killReader } = await start();
      const tab = await (await logIn(browser, origin, 'kim'))();
      await tab.send('Hello');
      app.write(6);
      await tab.shows('.agent', [words(6)]);
      await killReader();
      app.write(4);
      await tab.shows('.agent', [words(10)]);
      await tab.page.reload();
      app.write(10);
      await tab.shows('.agent', [words(20)]);
      app.write();
      await tab.shows('li', ['Hello', GREETING]);
      await tab.button('Stop').waitFor({ state: 'hidden' });
      await tab.shows('li', ['Hello', GREETING]);
    });

    it('a turn that ends while tabs are loading loses and repeats no word', async () => {
      const { app, origin } = await start();
      const openTab = await logIn(browser, origin, 'kim');
      const tabs = [await openTab(), await openTab(), await openTab()];
      const [watching, stale, racing] = tabs;
      await watching.send('Hello');
      app.write(6);
      for (const tab of tabs) await tab.shows('.agent', [words(6)]);
      const loads = [await holdLoads(watching.page), await holdLoads(stale.page)];
      await stale.page.reload();
      await loads[1].held;

      app.write();
      await racing.page.reload();
      await watching.button('Stop').waitFor({ state: 'hidden' });
      await watching.shows('li', ['Hello', GREETING]);
      for (const { release } of loads) release();
      for (const tab of tabs) await tab.shows('li', ['Hello', GREETING]);
    });

    it('a refund outlives a crash, and is paid once if two tabs allow it together', async () => {
      const { app, servers, origin } = await start();
      const kim = await (await logIn(browser, origin, 'kim'))();
      app.write();
      await kim.send(REFUND);
      await kim.shows('.refund', [`${CARD}Waiting for a managerWithdraw`]);
      await Promise.all(servers.map((server) => server.restart()));

      const open = async (server) => (await logIn(browser, server.origin, 'manager'))();
      const managers = [await open(servers[0]), await open(servers.at(-1))];
      await managers[0].shows('.refund blockquote', [REFUND]);
      await allowTogether(managers);
      for (const server of servers) server.write(2);
      await kim.shows('li:last-child', ['Good news!']);
      await kim.shows('.refund', [`${CARD}Approved`]);
      for (const tab of managers) await tab.shows('.refund', []);

      for (const server of servers) server.write();
      await kim.send(CANCEL);
      await kim.button('Allow').click();
      await kim.shows('li:last-child', [DONE]);
      await expect
        .poll(() => servers.flatMap((server) => server.effects()).sort())
        .toEqual(['Cancelled order 1043', 'Paid 6400 cents for order 1042']);
    });

    it("the manager sees each customer's turn with its tool, and stops one", async () => {
      const { app, origin } = await start();
      const open = async (user) => (await logIn(browser, origin, user))();
      const [kim, ada] = [await open('kim'), await open('ada')];
      app.write();
      await kim.send(CANCEL);
      await kim.button('Allow').waitFor();
      const manager = await open('manager');
      await manager.shows('.run small', ['Waiting for the customer to confirm cancelOrder']);
      await ada.send('Cancel order 2042');
      await manager.shows('.run p', ['kim', 'ada']);
      await manager.button('Stop').first().click();
      await kim.shows('li', [CANCEL, OFFER, QUESTION, 'Stopped']);
      await manager.shows('.run p', ['ada']);
      await ada.shows('li button', ['Allow', 'Deny']);
    });

    it('a deleted chat is gone in every tab and after a restart, with its turn and refund', async () => {
      const { app, servers, origin } = await start();
      const openTab = await logIn(browser, origin, 'kim');
      const tabs = [await openTab(), await openTab()];
      const manager = await (await logIn(browser, origin, 'manager'))();
      app.write();
      await tabs[0].send(REFUND);
      await manager.button('Allow').waitFor();
      await tabs[0].send(CANCEL);
      await tabs[1].button('Allow').waitFor();
      await manager.shows('.run blockquote', [CANCEL]);

      await tabs[0].button('Delete chat').click();
      for (const tab of [...tabs, manager]) await tab.shows('li', []);
      await Promise.all(servers.map((server) => server.restart()));
      await tabs[1].page.reload();
      await tabs[1].page.getByText('How can we help?').waitFor();
    });

    it('a second tab allows, and if both do so at once, the tool runs once', async () => {
      const { app, origin, killReader } = await start();
      const openTab = await logIn(browser, origin, 'kim');
      const tabs = [await openTab(), await openTab()];
      const [first, second] = tabs;
      app.write();
      await first.send(CANCEL);
      await first.shows('li button', ['Allow', 'Deny']);
      await killReader();
      await second.button('Allow').click();
      await first.shows('li', [CANCEL, OFFER, `${QUESTION}Allowed`, DONE]);
      await expect.poll(app.effects).toEqual(['Cancelled order 1043']);

      await second.send('Cancel order 1044');
      await allowTogether(tabs);
      for (const tab of tabs) await tab.shows('.agent', [OFFER, DONE, OFFER, DONE]);
      await expect.poll(app.effects).toEqual(['Cancelled order 1043', 'Cancelled order 1044']);
    });

    it('Stop works after a reload, and the next message is answered in both tabs', async () => {
      const { app, origin, killReader } = await start();
      const openTab = await logIn(browser, origin, 'kim');
      const tabs = [await openTab(), await openTab()];
      await tabs[0].send('Hello');
      app.write(5);
      await tabs[0].shows('.agent', [words(5)]);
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

  it('a stopped turn says that its refund request is open, until it is withdrawn', async () => {
    const app = await startApp();
    const kim = await (await logIn(browser, app.origin, 'kim'))();
    await kim.send(REFUND);
    app.write(15);
    await kim.shows('.refund', [`${CARD}Waiting for a managerWithdraw`]);
    await kim.button('Stop').click();
    await kim.shows('.note', [expect.stringMatching(/^Stopped.*still open/)]);
    await kim.button('Withdraw').click();
    await kim.shows('.note', ['Stopped']);
  });

  it('a selected word stays selected while its answer grows', async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    await tab.send('Hello');
    app.write(3);
    await tab.shows('.agent', [words(3)]);
    await tab.page.locator('.agent p').dblclick({ position: { x: 5, y: 10 } });
    app.write();
    await tab.shows('.agent', [GREETING]);
    await tab.button('Stop').waitFor({ state: 'hidden' });
    expect(await tab.page.evaluate('getSelection().toString().trim()')).toBe('Thanks');
  });

  it('a message stays in the input if the server is down', async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    await tab.page.getByText('How can we help?').waitFor();
    await app.kill();
    await tab.send('Hello');
    await tab.shows('[role=alert]', ["That didn't work. Please try again."]);
    await app.start();
    await tab.button('Send').click();
    await tab.shows('li', ['Hello']);
    await tab.shows('[role=alert]', ['']);
  });

  it('the page shows that the model is thinking, unless it writes or asks', async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    await tab.send(CANCEL);
    await tab.shows('#thinking:visible', ['Thinking…']);
    app.write(2);
    await tab.shows('.agent, #thinking:visible', ['Of course.']);
    app.write();
    await tab.shows('li button, #thinking:visible', ['Allow', 'Deny']);
  });

  it('an answer that was cut short says so, even after a reload', async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    app.write();
    await tab.send('Overthink');
    await tab.shows('li, #thinking:visible', ['Overthink', 'This answer was cut short']);
    await tab.page.reload();
    await tab.shows('li, #thinking:visible', ['Overthink', 'This answer was cut short']);
  });

  it("a new message cancels the chat's open turn, and Deny cancels nothing", async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    app.write();
    await tab.send(CANCEL);
    await tab.shows('li button', ['Allow', 'Deny']);
    await tab.send('Cancel order 1044 instead');
    await tab.shows('.note', ['Stopped']);
    await tab.shows('li:has(button)', [expect.stringContaining('order 1044')]);
    await tab.button('Deny').click();
    await tab.shows('li:last-child', ["Okay, I've left it as it is."]);
    await tab.page.reload();
    await tab.shows('.question', [QUESTION, 'Cancel order 1044?Denied']);
    expect(app.effects()).toEqual([]);
  });

  it("a customer's Allow can't cancel someone else's order, or a delivered one", async () => {
    const app = await startApp();
    const ada = await (await logIn(browser, app.origin, 'ada'))();
    app.write();
    for (const order of [1043, 2041]) {
      await ada.send(`Cancel order ${order}`);
      await ada.button('Allow').click();
      await ada.shows('li:last-child', [expect.stringContaining('You have no order')]);
    }
    expect(app.effects()).toEqual([]);
  });

  it('after a crash, the chat is still there, and its turn shows as interrupted', async () => {
    const app = await startApp();
    const openTab = await logIn(browser, app.origin, 'kim');
    const waiting = await openTab();
    app.write();
    await waiting.send(CANCEL);
    await waiting.shows('li button', ['Allow', 'Deny']);
    await app.kill();
    await waiting.page.getByRole('status').waitFor();
    await waiting.shows('li button', []);
    await app.start();
    for (const tab of [waiting, await openTab()]) {
      await tab.shows('li', [CANCEL, OFFER, QUESTION, 'Interrupted']);
      expect(await tab.button('Stop').isVisible()).toBe(false);
    }
    app.write();
    await waiting.send('Hello');
    await waiting.shows('li:last-child', [GREETING]);
  });

  it('a running turn without Events shows the text that it has saved', async () => {
    const { origin, query } = await oneServer();
    query(`INSERT INTO turns (customer, author, prompt, reply, saved)
      VALUES ('kim', 'customer', 'Hello', '[{"role":"agent","text":"So far"}]', '9999-01-01')`);
    const tab = await (await logIn(browser, origin, 'kim'))();
    await tab.shows('li', ['Hello', 'So far']);
  });

  it("another user can't see, name or stop any of it", async () => {
    const app = await startApp();
    const kim = await (await logIn(browser, app.origin, 'kim'))();
    const ada = await (await logIn(browser, app.origin, 'ada'))();
    app.write();
    await kim.send(CANCEL);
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

    await kim.shows('li', [CANCEL, OFFER, `${QUESTION}AllowDeny`]);
    expect(app.effects()).toEqual([]);
  });

  it('the React hook allows a call', async () => {
    const app = await startApp();
    const contents = `import { Approvals } from './react.jsx';
      import { StrictMode } from 'react';
      import { createRoot } from 'react-dom/client';
      createRoot(document.body).render(<StrictMode><Approvals /></StrictMode>);`;
    const stdin = { contents, loader: 'jsx', resolveDir: `${FOLDER}/browser` };
    const [bundle] = buildSync({ stdin, bundle: true, jsx: 'automatic', write: false }).outputFiles;
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    await tab.page.route('**/customer.js', (request) =>
      request.fulfill({ contentType: 'text/javascript', body: bundle.text }),
    );
    await tab.page.reload();

    app.write();
    await tab.page.request.post(`${app.origin}/chat`, { data: { text: CANCEL } });
    await tab.shows('p', [`${QUESTION}AllowDeny`]);
    await tab.button('Allow').click();
    await expect.poll(app.effects).toEqual(['Cancelled order 1043']);
    await tab.shows('button', []);
  });

  it('a logout ends an open tab, instead of leaving it to retry', async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    app.write();
    await tab.send('Hello');
    await tab.shows('li', ['Hello', GREETING]);
    await switchUser(tab, app, 'nobody');
    await tab.shows('[role=alert]', ['Log in to start chatting.']);
    await tab.shows('li', []);
  });

  it('a tab starts afresh when someone else logs in', async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'kim'))();
    await tab.send('Hello');
    await tab.shows('li', ['Hello']);
    await switchUser(tab, app, 'ada');
    await tab.page.locator('[data-user=ada] #welcome').waitFor();
  });

  it('a visitor is asked to log in, and can then chat', async () => {
    const app = await startApp();
    const tab = await (await logIn(browser, app.origin, 'nobody'))();
    await tab.shows('[role=alert]', ['Log in to start chatting.']);
    await Promise.all([tab.page.waitForEvent('load'), tab.button('Kim').click()]);
    app.write();
    await tab.send('Hello');
    await tab.shows('li', ['Hello', GREETING]);
  });
});
