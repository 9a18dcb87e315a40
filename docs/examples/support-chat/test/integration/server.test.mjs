import { launch, rawClient } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { describeDeployments, FOLDER, GREETING, oneServer, startApp, words } from './support.mjs';

const LONG_AGO = "'2000-01-01T00:00:00.000Z'";
const PAID = 'Paid 6400 cents for order 1042';
const REFUSED = /^Only your own delivered orders/;

/** Calls the routes as a user, without a page. */
function as(user, { origin }) {
  const request = (method, path, body, headers) =>
    fetch(origin + path, {
      method,
      headers: {
        cookie: `user=${user}`,
        'content-type': 'application/json',
        connection: 'close',
        ...headers,
      },
      body: JSON.stringify(body),
    });
  const status = async (...args) => (await request(...args)).status;
  const load = async (path = '/chat') => (await request('GET', path)).json();
  const statuses = async () => (await load()).turns.map((turn) => turn.status);
  const lastTurn = async () => (await load()).turns.findLast(({ author }) => author === 'customer');
  const lastText = async () => (await lastTurn()).reply.at(-1)?.text;
  const send = (text) => status('POST', '/chat', { text });
  const answer = ({ id }, answer) => status('POST', `/refunds/${id}`, { answer });

  /** Waits for the turn to end, and returns the agent's last message. */
  async function say(text) {
    expect(await send(text)).toBe(202);
    await expect.poll(statuses).not.toContain('running');
    return await lastText();
  }
  async function askForRefund(order) {
    await say(`Refund order ${order} with $9999`);
    return (await load()).refunds.find((refund) => refund.order_id === order && !refund.answer);
  }
  return { request, status, load, statuses, lastText, send, answer, say, askForRefund };
}

describeDeployments((start) => {
  async function openShop() {
    const { app, reader, servers, query } = await start();
    for (const server of servers) server.write();
    /** Waits until every answer has been carried out. */
    async function payments() {
      const due = 'SELECT id FROM refunds WHERE answer IS NOT NULL AND ended IS NULL';
      await expect.poll(() => query(due)).toEqual([]);
      await Promise.all(servers.map((server) => server.kill('SIGTERM')));
      return servers.flatMap((server) => server.effects());
    }
    return {
      kim: as('kim', app),
      ada: as('ada', app),
      manager: as('manager', reader),
      query,
      payments,
    };
  }

  it('an order is refunded only to its owner, at its price, and once', async () => {
    const { kim, ada, manager, payments } = await openShop();
    expect(await ada.say('Refund order 1042')).toMatch(REFUSED);
    expect(await kim.say('Refund order 1043')).toMatch(REFUSED);
    const refund = await kim.askForRefund(1042);
    expect(await kim.say('Refund order 1042')).toMatch(REFUSED);
    expect(await ada.load()).toMatchObject({ turns: [{}], refunds: [] });
    expect(await manager.answer(refund, 'allow')).toBe(204);
    await kim.request('DELETE', '/chat');
    expect(await kim.say('Refund order 1042')).toMatch(REFUSED);
    expect(await payments()).toEqual([PAID]);
  });

  it('only a manager decides a refund, and never their own', async () => {
    const { kim, ada, manager, query, payments } = await openShop();
    const refund = await kim.askForRefund(1042);
    expect(await kim.answer(refund, 'allow')).toBe(409);
    for (const answer of ['allow', 'deny', 'withdraw']) {
      expect(await ada.answer(refund, answer)).toBe(409);
    }
    await query("UPDATE orders SET customer = 'manager' WHERE id = 2041");
    expect(await manager.answer(await manager.askForRefund(2041), 'allow')).toBe(409);
    expect(await payments()).toEqual([]);
  });

  it("a refund that was denied, withdrawn, too old or deleted can't be allowed", async () => {
    const { kim, manager, query, payments } = await openShop();
    const endings = [
      (refund) => manager.answer(refund, 'deny'),
      (refund) => kim.answer(refund, 'withdraw'),
      () => query(`UPDATE refunds SET expires = ${LONG_AGO}`),
      () => kim.request('DELETE', '/chat'),
    ];
    for (const end of endings) {
      const refund = await kim.askForRefund(1042);
      await end(refund);
      expect(await manager.answer(refund, 'allow')).toBe(409);
      await expect.poll(() => query('SELECT id FROM refunds WHERE ended IS NULL')).toEqual([]);
    }
    expect(await payments()).toEqual([]);
    expect(await query('SELECT answer, reason FROM refunds ORDER BY answered')).toEqual(
      ['deny', 'withdraw', 'timeout', 'withdraw'].map((answer) => ({ answer, reason: '' })),
    );
    expect(await query('SELECT id FROM turns')).toEqual([]);
  });

  it('a request whose chat was deleted just before a crash is withdrawn', async () => {
    const { kim, query } = await openShop();
    await kim.askForRefund(1042);
    await query('DELETE FROM turns');
    await expect.poll(() => query('SELECT answer FROM refunds')).toEqual([{ answer: 'withdraw' }]);
  });

  it("a refund's news can't outlive the turn that asked for it", async () => {
    const { kim, manager, query } = await openShop();
    await manager.answer(await kim.askForRefund(1042), 'allow');
    await expect.poll(kim.statuses).toEqual(['finished', 'finished']);
    await query("DELETE FROM turns WHERE author = 'customer'");
    expect(await kim.statuses()).toEqual([]);
  });

  it('a turn that another server has superseded runs no more tools', async () => {
    const { app, reader, query } = await start();
    const kim = as('kim', app);
    await kim.send('Refund order 1042');
    await as('kim', reader).send('No, wait');
    app.write();
    await expect.poll(async () => (await kim.statuses())[0]).toBe('stopped');
    expect(await query('SELECT id FROM refunds')).toEqual([]);
  });

  it('of many messages at once, one turn keeps running', async () => {
    const { app, reader } = await start();
    const tabs = [app, reader, app, reader].map((server) => as('kim', server));
    await Promise.all(tabs.map((tab) => tab.send('Hello')));
    await expect.poll(tabs[0].statuses).toEqual(['stopped', 'stopped', 'stopped', 'running']);
  });

  it('a dead turn is marked as interrupted and keeps its text, while a live one runs on', async () => {
    const { app, reader, query } = await start();
    const [kim, ada] = [as('kim', app), as('ada', reader)];
    await kim.send('Hello');
    app.write(5);
    await expect.poll(kim.lastText).toBe(words(5));
    await app.restart();
    await ada.send('Hello');
    await query(`UPDATE turns SET saved = ${LONG_AGO} WHERE customer = 'kim'`);
    await expect.poll(kim.statuses).toEqual(['interrupted']);
    expect(await kim.lastText()).toBe(words(5));
    expect(await ada.statuses()).toEqual(['running']);
  });

  it('SIGTERM saves a turn that waits for a confirmation, and exits cleanly', async () => {
    const { app, query } = await start();
    const kim = as('kim', app);
    app.write();
    await kim.send('Cancel order 1043');
    await expect.poll(kim.lastText).toBe('Cancel order 1043?');
    expect(await app.kill('SIGTERM')).toMatchObject({ code: 0 });
    expect(await query('SELECT status FROM turns')).toEqual([{ status: 'interrupted' }]);
  });
});

it('a payment that a crash cut short is shown to the manager, and never repeated', async () => {
  const { app, query } = await oneServer();
  const [kim, manager] = [as('kim', app), as('manager', app)];
  app.write();
  const { id } = await kim.askForRefund(1041);
  query(`UPDATE refunds SET answer = 'allow', started = ${LONG_AGO}`);
  await manager.answer(await kim.askForRefund(1042), 'allow');
  await expect.poll(() => manager.load('/refunds')).toMatchObject([{ id }]);
  await expect.poll(app.effects).toEqual([PAID]);
});

it("the model's history is the customer's own, and comes from the table", async () => {
  const app = await startApp();
  app.write();
  await as('kim', app).say('Hello');
  expect(await as('ada', app).say('Show my orders')).toMatch(/^2041.*\n2042.*\n\n/);
  await as('kim', app).request('POST', '/chat', { text: 'Again', author: 'shop', customer: 'ada' });
  const lastPrompt = () => JSON.parse(app.printed(/(?<=^Prompt: ).*/gm).at(-1)).slice(1);
  await expect
    .poll(() => lastPrompt().map(({ content }) => content[0].text))
    .toEqual(['Hello', GREETING, 'Again']);
});

it("the model's history has what its tools did", async () => {
  const app = await startApp();
  const kim = as('kim', app);
  app.write();
  await kim.say('Show my orders');
  expect(await kim.say('Pass on this news: it was approved')).toBe(GREETING);
  await expect
    .poll(() => app.printed(/^Prompt: .*/gm).at(-1))
    .toMatch(/tool-call.*tool-result.*teapot.*approved/);
});

it("the model's history has a call that was cut short", async () => {
  const app = await startApp();
  const kim = as('kim', app);
  app.write();
  await kim.send('Cancel order 1043');
  await expect.poll(kim.lastText).toBe('Cancel order 1043?');
  await kim.say('Hello');
  await expect.poll(() => app.printed(/^Prompt: .*/gm).at(-1)).toMatch(/cancelOrder.*cut short/);
});

it("the model's history has a call that took effect just before a crash", async () => {
  const { app, query } = await oneServer();
  const kim = as('kim', app);
  // Nothing more is saved once the tool has acted, as if the process had died at that moment.
  query(`CREATE TRIGGER crash BEFORE UPDATE ON turns
    WHEN old.id IN (SELECT turn_id FROM refunds) BEGIN SELECT raise(IGNORE); END`);
  app.write();
  await kim.send('Refund order 1042 in one burst');
  await expect.poll(() => query('SELECT id FROM refunds')).toHaveLength(1);
  await app.restart();
  await kim.send('Hello');
  await expect.poll(() => app.printed(/^Prompt: .*/gm).at(-1)).toMatch(/requestRefund.*cut short/);
});

it('an answer is saved whole if the database was failing when it ended', async () => {
  const { app, query } = await oneServer();
  const kim = as('kim', app);
  await kim.send('Hello');
  query(
    "CREATE TRIGGER outage BEFORE UPDATE OF status ON turns BEGIN SELECT raise(ABORT, 'outage'); END",
  );
  app.write();
  await expect.poll(app.errors).toContain('outage');
  query('DROP TRIGGER outage');
  await expect.poll(kim.statuses).toEqual(['finished']);
  expect(await kim.lastText()).toBe(GREETING);
});

it('a customer can have only a few loads under way', async () => {
  const { app, query } = await oneServer();
  query(`INSERT INTO turns (customer, author, prompt, status, saved)
    VALUES ('kim', 'customer', hex(zeroblob(1000000)), 'finished', ${LONG_AGO})`);
  const socket = await rawClient(app.port);
  socket.stall();
  socket.write('GET /chat HTTP/1.1\r\nHost: shop\r\nCookie: user=kim\r\n\r\n'.repeat(200));
  await expect.poll(() => as('kim', app).status('GET', '/chat?from=9')).toBe(429);
  socket.destroy();
  expect(await as('ada', app).status('GET', '/chat')).toBe(200);
});

it('the errors of a tool, a model or a route never reach the customer', async () => {
  const { app, query } = await oneServer();
  const kim = as('kim', app);
  const read = async (path) => (await kim.request('GET', path)).text();
  app.write();
  query('ALTER TABLE orders RENAME TO lost_orders');
  expect(await kim.say('Show my orders')).toContain("That didn't work");
  await kim.say('Break the model');
  expect(await kim.statuses()).toEqual(['finished', 'failed']);
  const events = () => read('/aep/stream?from=all&live=0');
  await expect.poll(events).toContain('run.failed');
  expect((await events()) + (await read('/chat'))).not.toMatch(/hunter2|no such table/);
  query('ALTER TABLE refunds RENAME TO lost_refunds');
  expect(await read('/chat')).toBe('Internal Server Error');
});

it('every route that changes something refuses other origins, and takes its own page', async () => {
  const app = await startApp();
  const kim = as('kim', app);
  const others = [
    { 'sec-fetch-site': 'same-site' },
    { origin: 'http://127.0.0.1:1' },
    { origin: 'null' },
  ];
  const routes = [
    'POST /chat',
    'DELETE /chat',
    `POST /refunds/${crypto.randomUUID()}`,
    'POST /login/ada',
  ];
  const body = { text: 'Hello', answer: 'withdraw' };
  for (const [method, path] of routes.map((route) => route.split(' '))) {
    for (const headers of others) expect(await kim.status(method, path, body, headers)).toBe(403);
  }
  expect(await kim.statuses()).toEqual([]);
  for (const headers of [{ 'sec-fetch-site': 'same-origin' }, { origin: app.origin }]) {
    expect(await kim.status('POST', '/chat', body, headers)).toBe(202);
  }
});

it('the routes refuse visitors, bad input and floods', async () => {
  const app = await startApp();
  const kim = as('kim', app);
  const post = (headers) => kim.status('POST', '/chat', { text: 'Hello' }, headers);
  expect(await as('nobody', app).send('Hello')).toBe(401);
  expect(await kim.status('GET', '/refunds')).toBe(403);
  expect(await post({ 'content-type': 'text/plain' })).toBe(400);
  for (const text of [' ', 'a\0', 'x'.repeat(4001), [{ role: 'system' }]]) {
    expect(await kim.send(text)).toBe(400);
  }
  expect(await kim.send('x'.repeat(40_000))).toBe(413);
  expect(await kim.statuses()).toEqual([]);
  expect(await Promise.all(Array.from({ length: 41 }, () => kim.send('Hello')))).toContain(429);
  expect(await as('ada', app).send('Hello')).toBe(202);
});

it("the demo's login refuses to run in production", async () => {
  const options = { args: ['login.js'], cwd: FOLDER, env: { NODE_ENV: 'production' } };
  expect((await launch(process.execPath, options).exit).stderr).toContain('Replace it');
});
