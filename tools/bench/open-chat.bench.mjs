// Opens the support chat in Chromium, with 500 answers of which the last 50 are still in the log.
// The page without aepkit is the same code with a stub for the client: it fetches and draws once.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { median, openBench, size } from '@aepkit/bench-kit';
import { tempDir } from '@aepkit/testkit';
import { hasChromium, launchBrowser } from '@aepkit/testkit/browser';
import { buildSync } from 'esbuild';

const EXAMPLE = new URL('../../docs/examples/support-chat/', import.meta.url);
const ANSWERS = size(500, 4);
const RECENT = size(50, 2);
const PIECES = size(80, 2);
const ROUNDS = size(15, 1);
/** Any faster, and `observe` would merge pieces. */
const PIECE_INTERVAL_MS = 110;
const PROMPT = 'How should I brew this tea?';
const WORDS = 'steep the leaves in fresh water for about three minutes and pour slowly'.split(' ');

const load = (file) => import(new URL(file, EXAMPLE));
const times = (length, create) => Array.from({ length }, create);
const pickWord = () => ` ${WORDS[Math.floor(Math.random() * WORDS.length)]}`;
const createPiece = () => times(9, pickWord).join('').slice(0, 25);

async function* writeAnswer() {
  yield { type: 'text-start', id: 'text' };
  for (const delta of times(PIECES, createPiece)) {
    yield await sleep(PIECE_INTERVAL_MS, { type: 'text-delta', id: 'text', delta });
  }
  yield { type: 'text-end', id: 'text' };
  const usage = { inputTokens: {}, outputTokens: {} };
  yield { type: 'finish', finishReason: { unified: 'stop' }, usage };
}

/** Returns the length of the chat's text. */
async function fillChat() {
  const { sql, now } = await load('db.js');
  const { listTurns, startTurn } = await load('turns.js');
  const { scriptedModel } = await load('scripted-model.js');
  scriptedModel.doStream = async () => ({ stream: ReadableStream.from(writeAnswer()) });
  for (let count = RECENT; count < ANSWERS; count++) {
    const reply = JSON.stringify([{ role: 'agent', text: times(PIECES, createPiece).join('') }]);
    await sql`INSERT INTO turns (customer, author, prompt, reply, status, saved)
      VALUES ('kim', 'customer', ${PROMPT}, ${reply}, 'finished', ${now()})`;
  }
  // Unlike a customer's turns, the shop's can run side by side.
  await Promise.all(times(RECENT, () => startTurn('kim', 'shop', PROMPT)));
  while ((await sql`SELECT id FROM turns WHERE status = 'running'`).length > 0) await sleep(100);
  await sql`UPDATE turns SET author = 'customer'`;
  const turns = await listTurns('kim', 0);
  return turns.reduce((sum, { prompt, reply }) => sum + prompt.length + reply[0].text.length, 0);
}

function bundleWithoutAepkit() {
  return buildSync({
    entryPoints: [fileURLToPath(new URL('browser/customer.js', EXAMPLE))],
    alias: { '@aepkit/client': fileURLToPath(import.meta.resolve('./lib/no-client.mjs')) },
    bundle: true,
    minify: true,
    format: 'esm',
    write: false,
  }).outputFiles[0].text;
}

/** Opens the page with an empty cache. Returns all bytes sent to it, and its process's CPU time. */
async function measure(browser, server) {
  const sockets = [];
  const track = (socket) => sockets.push(socket);
  const countBytes = () => sockets.reduce((sum, socket) => sum + socket.bytesWritten, 0);
  const url = `http://127.0.0.1:${server.on('connection', track).address().port}`;
  const context = await browser.newContext();
  await context.addCookies([{ name: 'user', value: 'kim', url }]);
  const page = await context.newPage();
  // Starting the process isn't the page's work, and would flatter the ratio.
  await page.goto(`${url}/style.css?blank`);
  const devtools = await context.newCDPSession(page);
  await devtools.send('Performance.enable');
  async function readCpuMs() {
    const { metrics } = await devtools.send('Performance.getMetrics');
    return metrics.find(({ name }) => name === 'ProcessTime').value * 1000;
  }
  const before = { bytes: countBytes(), ms: await readCpuMs() };

  await page.goto(url);
  const expression = `document.querySelectorAll('.agent').length === ${ANSWERS}`;
  let bytes;
  let isDrawn = false;
  while (!isDrawn || bytes !== countBytes()) {
    isDrawn = (await devtools.send('Runtime.evaluate', { expression })).result.value;
    bytes = countBytes();
    await sleep(500);
  }
  const ms = await readCpuMs();
  await context.close();
  server.off('connection', track);
  return { bytes: bytes - before.bytes, ms: ms - before.ms };
}

const bench = openBench('open-chat');
if (hasChromium) {
  const dir = await tempDir();
  Object.assign(process.env, { DATA: dir.path, DATABASE_URL: '', NODE_ENV: '' });
  Object.assign(process.env, { MODEL_URL: '', MODEL_NAME: '', MODEL_API_KEY: '' });
  const textBytes = await fillChat();
  const { app } = await load('routes.js');
  const { aep, closeEvents } = await load('events.js');
  const script = bundleWithoutAepkit();
  const servers = [
    createServer(app).on('upgrade', aep.upgrade),
    createServer((request, response) => {
      if (request.url !== '/customer.js') app(request, response);
      else response.setHeader('content-type', 'text/javascript').end(script);
    }),
  ];
  for (const server of servers) await once(server.listen(0, '127.0.0.1'), 'listening');

  const browser = await launchBrowser();
  const samples = servers.map(() => []);
  for (let round = 0; round < ROUNDS; round++) {
    for (const [at, server] of servers.entries()) samples[at].push(await measure(browser, server));
  }
  const medians = (name) => samples.map((side) => median(side.map((sample) => sample[name])));
  const [[bytes, plainBytes], [ms, plainMs]] = [medians('bytes'), medians('ms')];
  const kb = (count) => `${Math.round(count / 1000)} KB`;
  bench.row('Bytes to open a chat of 500 answers, against its text', bytes / textBytes, {
    atMost: 1.5,
    note: `${kb(bytes)} for ${kb(textBytes)}, or ${kb(plainBytes)} without aepkit`,
  });
  bench.row("The page's CPU time for that, against the same page without aepkit", ms / plainMs, {
    atMost: 1.5,
    note: `${ms.toFixed(0)} ms and ${plainMs.toFixed(0)} ms`,
  });

  for (const each of [browser, ...servers]) await each.close();
  await closeEvents();
  await (await load('db.js')).db.close();
  await dir.remove();
}
bench.done();
