// How quickly the page opens, scrolls and follows, with a million Events in 500 sessions. Without
// Chromium there are no rows but sizes. Storing the Events takes minutes. With a folder as
// argument, the first run only fills it, and later runs measure with it.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { args, median, openBench, size } from '@aepkit/bench-kit';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { pageAddress } from '@aepkit/monitor-plugins/core';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { hasChromium, launchBrowser } from '@aepkit/testkit/browser';
import { useThrowawayHome } from '@aepkit/testkit/home';

import { consoleFolder } from '../dist/files.js';

const { row, say, done } = openBench('page');
const LONG = size(100_000, 200);
const MESSAGES = size(5000, 100);
const PAST = size(480, 1);
const PAST_EVENTS = size(1875, 100);
const RECENT = size(19, 8);
const ROUNDS = size(5, 1);
const SECONDS = size(30, 1);
const PER_SECOND = size(2000, 20);

const assets = join(consoleFolder(), 'assets');
const named = (pattern) => readdirSync(assets).filter((file) => pattern.test(file));
const kilobytes = (files) =>
  files.reduce(
    (sum, file) => sum + gzipSync(readFileSync(join(assets, file)), { level: 9 }).length,
    0,
  ) / 1000;
row('page: script', kilobytes(['main.mjs']), { unit: 'KB', atMost: 40 });
row('page: styles', kilobytes(named(/^index-.*\.css$/)), { unit: 'KB', atMost: 8 });
row('page: fonts', kilobytes(named(/\.woff2$/)), { unit: 'KB', atMost: 55 });

if (!hasChromium) {
  say('no Chromium: nothing else was measured');
  done();
  process.exit(0);
}

process.once('exit', useThrowawayHome());
const [kept] = args;
const isEmpty = kept === undefined || !existsSync(kept);
const data = kept ?? mkdtempSync(join(tmpdir(), 'aepkit-page-'));
const monitor = await startMonitor(
  { port: 0, data, spool: 'off', 'shutdown-ms': 100 },
  { page: consoleFolder() },
);
const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
const start = Date.now() - 1_600_000;

/** Generates a session's prompts, calls and results. */
function events(session, from, count, time) {
  const lines = [];
  for (let seq = from; seq < from + count; seq += 1) {
    const isPrompt = seq === 0 || (session !== 'long' && seq % 50 === 0);
    const isStart = seq % 2 === 1;
    const data = isPrompt
      ? { prompt: `Step ${seq} of ${session}` }
      : {
          tool: { name: 'Bash', call_id: `c${Math.ceil(seq / 2)}` },
          ...(isStart
            ? { args_redacted: { command: `make part-${seq}` } }
            : { duration_ms: seq % 900, result_redacted: { stdout: 'ok' } }),
        };
    const toolType = isStart ? 'tool.requested' : 'tool.completed';
    lines.push(
      JSON.stringify({
        aep: '0.1',
        id: `${session}-${seq}`,
        type: isPrompt ? 'run.started' : toolType,
        source: `aep://bench/${session}`,
        agent: 'codex',
        session,
        seq,
        run: session === 'long' ? 'r' : `r${Math.floor(seq / 50)}`,
        capture: 'redacted',
        time: new Date(time(seq)).toISOString(),
        data,
      }),
    );
  }
  return lines;
}

const REMARKS = [
  'The route drops the reason, so I store it in `refunds.ts` now. The **queue** needs a fixed one.',
  'Three places write a refund:\n\n| File | Change |\n| - | - |\n| `routes.ts` | store it |\n| `queue.ts` | set it |',
  'Two steps are left:\n\n1. Add the column.\n2. Run the tests.',
  "The migration waits now:\n\n```sql\nSET lock_timeout = '2min';\nALTER TABLE refunds ADD COLUMN reason text;\n```",
];

/** Generates a text-heavy session with 25 messages per turn, each followed by a call. */
function talk(session) {
  const lines = [];
  const add = (turn, type, data) => {
    const seq = lines.length;
    const event = { aep: '0.1', id: `${session}-${seq}`, type, source: `aep://bench/${session}` };
    const time = new Date(start + seq * 50).toISOString();
    const rest = { agent: 'codex', session, seq, run: `r${turn}`, capture: 'redacted', time, data };
    lines.push(JSON.stringify({ ...event, ...rest }));
  };
  for (let number = 0; number < MESSAGES; number += 1) {
    const turn = Math.floor(number / 25);
    const tool = { name: 'Read', call_id: `c${number}` };
    if (number % 25 === 0) add(turn, 'run.started', { prompt: `Part ${turn} of ${session}` });
    add(turn, 'tool.requested', { tool, args_redacted: { file_path: `src/${number}.ts` } });
    add(turn, 'tool.completed', { tool, duration_ms: 20 });
    add(turn, 'x.codex.message.replied', { text: `Message ${number + 1}. ${REMARKS[number % 4]}` });
  }
  return lines;
}

/** Opens the conversation from the list of sessions, and scrolls up by 100 pixels in each frame. */
async function measureConversation(page, session) {
  const opens = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    await page.goto(`${monitor.url}/`);
    await page.getByText(`of ${session}`).waitFor();
    opens.push(
      await page.evaluate(`(async () => {
      const from = performance.now();
      [...document.querySelectorAll('[data-row]')].find((row) => row.textContent.includes('of ${session}')).click();
      const last = () => document.querySelector('[data-item]:last-child');
      const isThere = () => last()?.textContent.includes('Message ${MESSAGES}.') && last().getBoundingClientRect().bottom < innerHeight;
      while (!isThere()) await new Promise(requestAnimationFrame);
      return performance.now() - from;
    })()`),
    );
  }
  row(`page: open ${MESSAGES.toLocaleString('en')} messages at their end`, median(opens), {
    unit: 'ms',
    atMost: 300,
    note: `the first time ${opens[0].toFixed(0)} ms`,
  });

  const cdp = await page.context().newCDPSession(page);
  await cdp.send('Performance.enable', { timeDomain: 'threadTicks' });
  const frames = await page.evaluate(`(async () => {
    const times = [];
    let last = await new Promise(requestAnimationFrame);
    while (times.length < ${size(600, 10)}) {
      document.querySelector('[aria-label=Conversation]').scrollBy(0, -100);
      const now = await new Promise(requestAnimationFrame);
      times.push(now - last);
      last = now;
    }
    return times;
  })()`);
  const { metrics } = await cdp.send('Performance.getMetrics');
  const workMs = 1000 * metrics.find(({ name }) => name === 'TaskDuration').value;
  // At 60 frames a second, the next frame is due after 17 ms.
  row('page: late frames while scrolling them', frames.filter((ms) => ms > 25).length, {
    unit: `of ${frames.length}`,
    atMost: 0,
    note: `${(workMs / frames.length).toFixed(1)} ms of processor time in a frame`,
  });
  await cdp.detach();
}

async function send(lines) {
  for (let at = 0; at < lines.length; at += 500) {
    const response = await fetch(`${monitor.url}/events`, {
      method: 'POST',
      headers,
      body: `${lines.slice(at, at + 500).join('\n')}\n`,
    });
    if (response.status !== 202) throw new Error(await response.text());
  }
}

const owner = await proveOwner(ownerTokenFile(data));
const get = async (route) =>
  (
    await fetch(`${monitor.url}/api/${route}`, {
      headers: { authorization: `Bearer ${owner.token}` },
    })
  ).json();

if (isEmpty) {
  for (let past = PAST; past > 0; past -= 1) {
    await send(
      events(`past${past}`, 0, PAST_EVENTS, (seq) => start - past * 3_600_000 + seq * 100),
    );
  }
  for (let from = 0; from < LONG; from += 10_000) {
    await send(events('long', from, Math.min(10_000, LONG - from), (seq) => start + seq * 15));
  }
  // The search index is the last to catch up.
  while ((await get(`search?text=part-${LONG - 1}`)).results?.[0] === undefined) {
    await pause(size(5000, 50));
  }
  if (kept !== undefined) {
    await monitor.close();
    process.exit(0);
  }
}
let nextSeq = 2 * (await get('sessions?prefix=long')).sessions[0].calls;

async function extendLong(count) {
  await send(events('long', nextSeq, count, () => Date.now()));
  nextSeq += count;
}

/**
 * Streams Events to the long session while the work runs, and returns a note with the actual rate.
 */
async function underLoad(work) {
  let isDone = false;
  const finished = work.finally(() => (isDone = true));
  const from = performance.now();
  let batches = 0;
  while (!isDone) {
    await extendLong(PER_SECOND / 4);
    batches += 1;
    // Pace by elapsed time, so that sending catches up after a slow batch.
    await pause(Math.max(0, from + batches * 250 - performance.now()));
  }
  await finished;
  return `${Math.round((batches * 250 * PER_SECOND) / (performance.now() - from))} Events a second arrived`;
}

await extendLong(2);
for (let other = 0; other < RECENT; other += 1) {
  await send(events(`${other}-${start}`, 0, 100, (seq) => start + other * 1000 + seq * 100));
}

await send(talk(`talk${start}`));

const browser = await launchBrowser(['--js-flags=--expose-gc']);
try {
  // Pair the browser up front, since that only happens on first use.
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
  const entrance = await context.newPage();
  await entrance.goto(await pageAddress(owner));
  // A prompt shows that the key is stored.
  await entrance.getByText('Step 0 of long').waitFor();
  // Keep the window open, since starting a new one would compete with the page for CPU.
  await entrance.goto('about:blank');
  const firsts = [];
  const paints = [];
  const blanks = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const blank = await context.newPage();
    await blank.goto(`${monitor.url}/assets/icon.svg`);
    blanks.push(await blank.evaluate('performance.getEntriesByType("navigation")[0].loadEventEnd'));
    await blank.close();
    const page = await context.newPage();
    await page.addInitScript(
      `new MutationObserver(() => { if (globalThis.firstRows === undefined && document.querySelectorAll('[data-row]').length >= 8) firstRows = performance.now(); }).observe(document, { childList: true, subtree: true })`,
    );
    await page.goto(`${monitor.url}/`);
    await page.waitForFunction(() => globalThis.firstRows !== undefined, undefined, {
      polling: 20,
    });
    firsts.push(await page.evaluate('firstRows'));
    paints.push(
      await page.evaluate(
        'performance.getEntriesByName("first-contentful-paint")[0]?.startTime ?? firstRows',
      ),
    );
    await page.close();
  }
  row('page: first paint', median(paints), {
    unit: 'ms',
    atMost: 300,
    note: `${(median(paints) / median(blanks)).toFixed(1)} times a picture of 185 bytes`,
  });
  row('page: first eight rows', median(firsts), {
    unit: 'ms',
    atMost: 600,
    note: `${(median(firsts) / median(blanks)).toFixed(1)} times that picture`,
  });

  const page = await context.newPage();
  await measureConversation(page, `talk${start}`);
  const opens = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    await page.goto(`${monitor.url}/`);
    await page.getByText('Step 0 of long').waitFor();
    opens.push(
      await page.evaluate(`(async () => {
      const from = performance.now();
      const link = [...document.querySelectorAll('[data-row]')].find((row) => row.textContent.includes('Step 0 of long'));
      link.click();
      while (document.querySelector('[data-item]') === null) await new Promise(requestAnimationFrame);
      return performance.now() - from;
    })()`),
    );
  }
  row(`page: open a session of ${LONG.toLocaleString('en')} Events`, median(opens), {
    unit: 'ms',
    atMost: 500,
    note: `the first time ${opens[0].toFixed(0)} ms`,
  });
  const cdp = await page.context().newCDPSession(page);
  // CPU time stays meaningful on a busy machine.
  await cdp.send('Performance.enable', { timeDomain: 'threadTicks' });
  const metric = async (name) =>
    (await cdp.send('Performance.getMetrics')).metrics.find((each) => each.name === name).value;
  await cdp.send('HeapProfiler.collectGarbage');
  row('page: memory with that session open', (await metric('JSHeapUsedSize')) / 1024 ** 2, {
    unit: 'MB',
    atMost: 60,
  });
  row('page: nodes', await page.evaluate('document.querySelectorAll("*").length'), {
    unit: 'nodes',
    atMost: 2500,
  });

  const busy = async (work) => {
    const [from, before] = [performance.now(), await metric('TaskDuration')];
    await work;
    return (100 * ((await metric('TaskDuration')) - before)) / ((performance.now() - from) / 1000);
  };
  row('page: idle', await busy(pause(SECONDS * 1000)), { unit: '% of a core', atMost: 1 });
  const live = underLoad(pause(SECONDS * 1000));
  row(`page: live at ${PER_SECOND.toLocaleString('en')} Events a second`, await busy(live), {
    unit: '% of a core',
    atMost: 20,
    note: await live,
  });

  // The browser only reports key presses that take at least 16 ms.
  await page.evaluate(`globalThis.slowKeys = []; new PerformanceObserver((list) => {
    slowKeys.push(...list.getEntriesByName('keydown').map(({ duration }) => duration));
  }).observe({ type: 'event', durationThreshold: 16 })`);
  const presses = size(200, 5);
  const keyRate = await underLoad(page.keyboard.type('j'.repeat(presses), { delay: 30 }));
  const slowKeys = await page.evaluate('slowKeys.sort((a, b) => b - a)');
  row('page: key to paint under that load, p95', slowKeys[Math.floor(presses * 0.05)] ?? 16, {
    unit: 'ms',
    atMost: 100,
    note: keyRate,
  });
} finally {
  await browser.close();
  await monitor.close();
  if (kept === undefined) rmSync(data, { recursive: true });
}
done();
