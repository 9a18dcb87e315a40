// The pictures in docs/images. `npm run pictures` renews them. Without the variable `PICTURES`,
// these scenarios only check that their steps still work.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { fakeTailscale } from '@aepkit/testkit/phone';

import { startFilm } from '../lib/film.mjs';
import { latch } from '../lib/model.mjs';
import { click, follow, openWindow } from '../lib/page.mjs';
import * as steps from '../lib/steps.mjs';

const WIDE = { width: 1400, height: 900 };
const SHORT = { width: 1400, height: 640 };
const PHONE = { width: 390, height: 844 };
/** Time for highlighting, fonts and buttons that fade in. Only the pictures depend on it. */
const SETTLE_MS = 1500;
const TRACES = new URL(
  '../../../packages/monitor/plugins/test/otlp/recordings/ai-sdk/',
  import.meta.url,
);

const fileFor = (t, name) => join(process.env.PICTURES ?? t.home, name);

/** Saves the page once it shows `text`. */
async function take(t, page, name, text, size = WIDE) {
  await page.setViewportSize(size);
  await page.getByText(text).first().waitFor({ state: 'attached' });
  await page.mouse.move(0, 0);
  await page.waitForTimeout(SETTLE_MS);
  await page.screenshot({ path: fileFor(t, `${name}.png`) });
}

async function takeDemo(t) {
  // In this time zone it's always early afternoon.
  const offset = new Date(Date.now() - 14 * 3_600_000).toISOString().slice(11, 13);
  const page = await openWindow({ viewport: WIDE, timezoneId: `GMT-${offset}:00` });
  t.onClose(() => page.close());
  const open = (path) => page.goto(`${t.aep.url}/demo/#/${path}`);
  const openSession = async (name) => {
    await open('');
    await page.getByRole('link', { name }).click();
  };

  await open('');
  const bar = page.getByRole('status').filter({ hasText: 'Exit demo' });
  await bar.evaluate((element) => element.style.setProperty('display', 'none'));
  await take(t, page, 'now', 'Math.min');
  await page.emulateMedia({ colorScheme: 'dark' });
  await take(t, page, 'now-dark', 'Math.min');
  await page.emulateMedia({ colorScheme: 'light' });
  await openSession('Add fixed-amount coupons');
  await take(t, page, 'session', 'Allow this edit?');
  await take(t, page, 'phone', 'Allow this edit?', PHONE);
  await openSession('Fix cart totals');
  await page.getByRole('link', { name: /^Changes/ }).click();
  await take(t, page, 'changes', 'Rounds an amount');
  await open('sessions?q=checkout');
  await take(t, page, 'search', 'matches in');
  await open('insights');
  await take(t, page, 'insights', 'Recurring failures');
}

async function takeMonitor(t) {
  for (const name of ['01-traces.pb', '02-traces.pb']) {
    const body = readFileSync(new URL(name, TRACES));
    const headers = { 'content-type': 'application/x-protobuf' };
    const { status } = await fetch(`${t.aep.url}/v1/traces`, { method: 'POST', headers, body });
    t.expectNow(name, status, 200);
  }
  const page = await t.openPage();
  await follow(t, 'Settings');
  await follow(t, 'Devices');
  await click(t, 'Pair a phone');
  await page.getByRole('img', { name: 'QR code' }).waitFor();
  await take(t, page, 'pairing', 'Pair a phone', SHORT);
  await page.goto(`${t.aep.url}/s/${(await t.aep.sessions())[0].sessionId}`);
  await take(t, page, 'otlp-ingest', 'Which orders are open?', SHORT);
}

/** Plays a handwritten agent with some typical mistakes. */
async function takeEvents(t) {
  const socket = new WebSocket(`${t.aep.url.replace('http', 'ws')}/socket`);
  t.onClose(() => socket.close());
  await once(socket, 'open');
  const send = (message) => socket.send(JSON.stringify(message));
  const agent = 'invoice-bot';
  const capabilities = { control: { accepts: ['control.attention.respond'] } };
  send({ type: 'hello', versions: ['0.1'], role: 'emitter', identity: { agent }, capabilities });
  const time = new Date().toISOString();
  const common = {
    aep: '0.1',
    source: `aep://worker/agent/${agent}`,
    agent,
    session: 'march',
    time,
  };
  for (const event of [
    { seq: 0, type: 'session.started' },
    { seq: 1, type: 'run.started', run: 'r1', data: { trigger: 'user' } },
    { seq: 2, type: 'tool.requested', run: 'r1', data: { tool: 'lookup_order' } },
    { seq: 3, type: 'progress.status', time: time.slice(0, -1) },
    { seq: 4, type: 'progress.status', invoiceId: 4711 },
    { seq: 5, type: 'run.finished', run: 'r1' },
  ]) {
    send({ ...common, id: crypto.randomUUID(), ...event });
  }
  const page = await t.openPage();
  await follow(t, 'Events');
  await take(t, page, 'events', 'invoiceId', { width: 1100, height: 700 });
}

const FILES = {
  'package.json': '{ "type": "module", "scripts": { "test": "node --test" } }\n',
  'coupons.js': `export function total(cart, amount) {
  const off = amount;
  return cart - off;
}
`,
  'coupons.test.js': `import assert from 'node:assert';
import { it } from 'node:test';
import { total } from './coupons.js';

it('takes the coupon off', () => assert.equal(total(50, 20), 30));
it('never goes below zero', () => assert.equal(total(15, 20), 0));
`,
  '.claude/settings.local.json': JSON.stringify({ permissions: { allow: ['Bash(npm test)'] } }),
};

function prepareShop(t) {
  for (const [name, text] of Object.entries(FILES)) t.write(name, text);
}

async function filmAllow(t) {
  const page = await t.openPage();
  const film = await startFilm(t);
  const shoot = async (shown, ms, caption) => {
    await page.getByText(shown).first().waitFor();
    await page.waitForTimeout(SETTLE_MS);
    await film.shoot(ms, caption);
  };
  const file_path = t.path('coupons.js');
  const old_string = FILES['coupons.js'].trim();
  const change = {
    old_string,
    new_string: old_string.replace('= amount', '= Math.min(amount, cart)'),
  };
  const usage = { input: 42_000, cached: 38_000, output: 400 };
  const [read, edit, test, answer] = Array.from({ length: 4 }, () => latch());
  const prompt = 'Make sure a coupon never makes the total negative';
  t.model.setTitle('Cap coupons at the cart total');
  t.model.script(prompt, [
    { usage, hold: read, calls: [{ name: 'Read', input: { file_path } }] },
    {
      usage,
      hold: edit,
      text: "I'll cap the discount at the cart's value.",
      calls: [{ name: 'Edit', input: { file_path, ...change } }],
    },
    { usage, hold: test, calls: [{ name: 'Bash', input: { command: 'npm test' } }] },
    { usage, hold: answer, text: 'Fixed. The total now stops at zero.' },
  ]);

  // Claude Code starts by showing these hints, one after the other.
  for (const hint of ['/effort', 'tmux focus-events']) await t.terminal.waitForNo(hint);
  await shoot('Your turn', 1200, 'Use your agent as you always do');
  await film.type(prompt);
  await t.terminal.press('Enter');
  await steps.reached(read);
  read.open();
  await steps.reached(edit);
  await shoot('Working', 2000);
  edit.open();
  await t.dialog();
  await shoot('Math.min', 3200, 'When it needs you, aepkit shows what it wants to do');
  await film.shoot(600, 'Allow it from the page');
  await film.point(page.getByRole('button', { name: 'Allow', exact: true }));
  await click(t, 'Allow');
  await steps.reached(test);
  await shoot('Working', 2000, 'The agent carries on');
  test.open();
  await steps.reached(answer);
  await shoot('Tests passed', 1400);
  answer.open();
  await t.idle('Fixed.');
  await t.agree('at the end', { state: 'your-turn' });
  await shoot('Fixed.', 1800, 'See how it went, and what it changed');
  const row = page.getByRole('link', { name: /^Cap coupons/ });
  await film.point(row);
  await row.click();
  await shoot('You allowed', 4200);
  await film.save(fileFor(t, 'demo.gif'));
}

export const scenarios = [
  {
    name: 'screenshots',
    agents: ['claude'],
    withoutTerminal: true,
    expects: 'The demo, a recorded trace and pairing show what the docs have pictures of.',
    prepare: (t) => fakeTailscale(join(t.home, 'bin')),
    async run(t) {
      await takeDemo(t);
      await takeMonitor(t);
    },
  },
  {
    name: 'faulty-agent',
    agents: ['claude'],
    withoutTerminal: true,
    expects: 'The Events view shows the mistakes of a handwritten agent.',
    run: takeEvents,
  },
  {
    name: 'animation',
    agents: ['claude'],
    expects: 'The agent asks to edit a file, the page allows it, and the agent carries on.',
    settings: { replies: true },
    prepare: prepareShop,
    run: filmAllow,
  },
];
