// How quickly the page opens, scrolls and follows, with one very long session. Needs Chromium; without it there are no rows but sizes.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';

import { consoleFolder } from '@aepkit/console';
import { readOwnerToken } from '@aepkit/endpoint/owner-token';
import { chromium } from 'playwright-core';

import { median, openBench, size } from '../../../bench/lib/bench.mjs';
import { findChromium } from '../../../packaging/dist/chromium.js';
import { ownerTokenFile } from '../dist/data-folder.js';
import { startCollector } from '../dist/index.js';
import { pageAddress } from '../dist/page-address.js';

const { row, say, done } = openBench('page');
const LONG = size(100_000, 200);
const OTHERS = size(200, 10);
const SECONDS = size(20, 1);
const PER_SECOND = size(2000, 20);

const assets = join(consoleFolder(), 'assets');
const kilobytes = (files) => files.reduce((sum, file) => sum + gzipSync(readFileSync(join(assets, file)), { level: 9 }).length, 0) / 1024;
row('page: script', kilobytes(['main.mjs']), { unit: 'KB', atMost: 40 });
row('page: styles', kilobytes(['main.css']), { unit: 'KB', atMost: 8 });
row('page: fonts', readdirSync(join(assets, 'fonts')).filter((file) => file.endsWith('.woff2')).reduce((sum, file) => sum + readFileSync(join(assets, 'fonts', file)).length, 0) / 1024, { unit: 'KB', atMost: 36 });

const path = findChromium();
if (path === undefined) {
  say('no Chromium: nothing else was measured');
  done();
  process.exit(0);
}

const data = mkdtempSync(join(tmpdir(), 'aepkit-page-'));
const collector = await startCollector({ port: 0, data, spool: 'off', 'shutdown-ms': 100 });
const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
const start = Date.now() - 1_800_000;

/** Events of a session: prompts, and calls with their ends. */
function events(session, from, count, time) {
  const lines = [];
  for (let seq = from; seq < from + count; seq += 1) {
    const isPrompt = seq === 0 || (session !== 'long' && seq % 50 === 0);
    const isStart = seq % 2 === 1;
    const data = isPrompt ? { prompt: `Step ${seq} of ${session}` } : { tool: { name: 'Bash', call_id: `c${Math.ceil(seq / 2)}` }, ...(isStart ? { args_redacted: { command: `make part-${seq}` } } : { duration_ms: seq % 900, result_redacted: { stdout: 'ok' } }) };
    lines.push(JSON.stringify({ aep: '0.1', id: `${session}-${seq}`, type: isPrompt ? 'run.started' : isStart ? 'tool.requested' : 'tool.completed', source: `aep://bench/${session}`, agent: 'codex', session, seq, run: session === 'long' ? 'r' : `r${Math.floor(seq / 50)}`, capture: 'redacted', time: new Date(time(seq)).toISOString(), data }));
  }
  return lines;
}

async function send(lines) {
  for (let at = 0; at < lines.length; at += 500) {
    const response = await fetch(`${collector.url}/events`, { method: 'POST', headers, body: `${lines.slice(at, at + 500).join('\n')}\n` });
    if (response.status !== 202) throw new Error(await response.text());
  }
}

for (let other = 0; other < OTHERS; other += 1) await send(events(`s${other}`, 0, 100, (seq) => start + other * 1000 + seq * 100));
for (let from = 0; from < LONG; from += 10_000) await send(events('long', from, Math.min(10_000, LONG - from), (seq) => start + seq * 15));

const owner = await readOwnerToken(ownerTokenFile(data));
const browser = await chromium.launch({ executablePath: path, args: ['--no-sandbox', '--js-flags=--expose-gc'] });
try {
  // The browser has its key already, as on every day but the first.
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
  const entrance = await context.newPage();
  await entrance.goto(await pageAddress(owner));
  // Empty strips are there from the start. A prompt shows that the key is stored.
  await entrance.getByText('Step 0 of long').waitFor();
  await entrance.close();
  const firsts = [];
  const paints = [];
  const blanks = [];
  for (let round = 0; round < size(5, 1); round += 1) {
    const blank = await browser.newPage();
    await blank.goto(`${collector.url}/assets/icon.svg`);
    blanks.push(await blank.evaluate('performance.getEntriesByType("navigation")[0].loadEventEnd'));
    await blank.close();
    const page = await context.newPage();
    await page.addInitScript(`new MutationObserver(() => { if (globalThis.strips === undefined && document.querySelectorAll('a.strip').length >= 8) strips = performance.now(); }).observe(document, { childList: true, subtree: true })`);
    await page.goto(`${collector.url}/`);
    await page.waitForFunction(() => globalThis.strips !== undefined, undefined, { polling: 20 });
    firsts.push(await page.evaluate('strips'));
    paints.push(await page.evaluate('performance.getEntriesByName("first-contentful-paint")[0]?.startTime ?? strips'));
    await page.close();
  }
  row('page: first paint', median(paints), { unit: 'ms', atMost: 300, note: `${(median(paints) / median(blanks)).toFixed(1)} times a picture of 185 bytes` });
  row('page: first eight strips', median(firsts), { unit: 'ms', atMost: 600, note: `${(median(firsts) / median(blanks)).toFixed(1)} times that picture` });

  const page = await context.newPage();
  await page.goto(`${collector.url}/`);
  const long = page.locator('.strip', { hasText: 'Step 0 of long' });
  await long.waitFor();
  const opened = await page.evaluate(`(async () => {
    const from = performance.now();
    [...document.querySelectorAll('.strip')].find((strip) => strip.textContent.includes('Step 0 of long')).click();
    while (document.querySelectorAll('a.row').length < 5) await new Promise(requestAnimationFrame);
    return performance.now() - from;
  })()`);
  row(`page: open a session of ${LONG.toLocaleString('en')} Events`, opened, { unit: 'ms', atMost: 500 });
  const jumps = await page.evaluate(`(async () => {
    const flow = document.querySelector('.flow');
    const times = [];
    for (let n = 0; n < 20; n += 1) {
      const from = performance.now();
      flow.scrollTop = ((n * 7919) % 1000) / 1000 * (flow.scrollHeight - flow.clientHeight);
      const isThere = () => document.elementFromPoint(700, 500)?.closest('a.row') != null;
      do await new Promise(requestAnimationFrame); while (!isThere() && performance.now() - from < 3000);
      times.push(performance.now() - from);
    }
    return times.sort((a, b) => a - b);
  })()`);
  row('page: jump by the scrollbar, p95', jumps[18], { unit: 'ms', atMost: 150, note: `median ${jumps[10].toFixed(0)} ms` });

  const cdp = await page.context().newCDPSession(page);
  // Time of the processor, also on a busy machine.
  await cdp.send('Performance.enable', { timeDomain: 'threadTicks' });
  const metric = async (name) => (await cdp.send('Performance.getMetrics')).metrics.find((each) => each.name === name).value;
  await cdp.send('HeapProfiler.collectGarbage');
  row('page: memory after scrolling', (await metric('JSHeapUsedSize')) / 1024 ** 2, { unit: 'MB', atMost: 60 });
  row('page: nodes', await page.evaluate('document.querySelectorAll("*").length'), { unit: 'nodes', atMost: 2500 });

  const busy = async (seconds, during) => {
    const [from, before] = [performance.now(), await metric('TaskDuration')];
    await during(seconds);
    return (100 * ((await metric('TaskDuration')) - before)) / ((performance.now() - from) / 1000);
  };
  row('page: idle', await busy(SECONDS, (seconds) => pause(seconds * 1000)), { unit: '% of a core', atMost: 1 });
  let seq = LONG;
  const live = await busy(SECONDS, async (seconds) => {
    const until = performance.now() + seconds * 1000;
    while (performance.now() < until) {
      const next = performance.now() + 250;
      await send(events('long', seq, PER_SECOND / 4, () => Date.now()));
      seq += PER_SECOND / 4;
      await pause(Math.max(0, next - performance.now()));
    }
  });
  row(`page: live at ${PER_SECOND.toLocaleString('en')} Events a second`, live, { unit: '% of a core', atMost: 20 });
  const keys = await page.evaluate(`new Promise((resolve) => {
    const times = [];
    new PerformanceObserver((list) => times.push(...list.getEntries().map(({ duration }) => duration))).observe({ type: 'event', durationThreshold: 16 });
    globalThis.keyTimes = () => times.sort((a, b) => a - b);
    resolve();
  })`).then(async () => {
    for (let press = 0; press < size(200, 5); press += 1) await page.keyboard.press('j');
    return page.evaluate('keyTimes()');
  });
  row('page: key to paint, p95', keys[Math.floor(keys.length * 0.95)] ?? 16, { unit: 'ms', atMost: 100 });
} finally {
  await browser.close();
  await collector.close();
  rmSync(data, { recursive: true });
}
done();
