// `npm run test:network`: sends Events by weida over QUIC into a monitor, and reads them with
// `aep tail`. No acknowledged Event may be lost, and each session must keep its order, although the
// uploader, the monitor and the reader each get `kill -9`. The monitor has its own network
// namespace, behind a proxy that drops datagrams, since some kernels lack `netem`. The last line of
// output has the counts for `.ci/run`.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { loadIdentity } from '@aepkit/binding-weida/client';

import { createEvent, EVENTS, SESSIONS } from './events.mjs';
import { canCreateNamespaces, createNetwork } from './namespaces.mjs';

const ADDRESSES = ['10.77.0.1', '10.77.0.2'];
const PORT = '7443';
const LOSS = 0.05;
/** It only ends a run that hangs. A busy machine must not reach it. */
const MAX_SILENCE_MS = 120_000;

const here = (path) => join(import.meta.dirname, path);
const AEP = here('../../apps/cli/bin/aep.js');

const progress = new EventEmitter();
/** Number of Events that the monitor has acknowledged. */
let acknowledged = 0;
/** Number of Events that the reader has printed for each session, without a hole. */
const printed = new Map(SESSIONS.map((session) => [session, 0]));
const countPrinted = () => [...printed.values()].reduce((sum, count) => sum + count);

function finish(counts, code) {
  console.log(`tests: ${counts}`);
  process.exit(code);
}

function fail(error) {
  console.log(
    `FAILED after ${acknowledged} acknowledged and ${countPrinted()} read Events:`,
    error,
  );
  finish('0 passed, 1 failed', 1);
}

async function until(isReached) {
  while (!isReached()) {
    await once(progress, 'step', { signal: AbortSignal.timeout(MAX_SILENCE_MS) });
  }
}

/** Follows the output of a program. It must end only with success or by our signal. */
function follow(name, child, onLine) {
  let errors = '';
  child.stderr.on('data', (text) => {
    errors = `${errors}${text}`.slice(-2000);
  });
  createInterface({ input: child.stdout }).on('line', (line) => {
    onLine(line);
    progress.emit('step');
  });
  const closed = once(child, 'close').then(([code]) => {
    if (code !== 0 && !child.killed) fail(`${name} has ended with ${code}: ${errors}`);
  });
  return {
    stop(signal) {
      child.kill(signal);
      return closed;
    },
  };
}

/** Returns a check for the lines of one run of the reader. A new run may repeat some Events. */
function createReaderCheck() {
  const previous = new Map();
  return (line) => {
    // `kill -9` can tear the last line.
    if (!line.endsWith('}}')) return;
    const { session, seq } = JSON.parse(line);
    const number = seq * SESSIONS.length + SESSIONS.indexOf(session);
    assert.equal(line, JSON.stringify(createEvent(number)));
    assert.ok(seq <= printed.get(session), `${session} lacks the Event before ${seq}`);
    assert.equal(seq, (previous.get(session) ?? seq - 1) + 1, `${session} is out of order`);
    previous.set(session, seq);
    printed.set(session, Math.max(printed.get(session), seq + 1));
  };
}

/** Returns functions that start each program. */
async function prepare(home) {
  const [laptop, server] = await createNetwork(ADDRESSES);
  // Without the variables of this machine, `aep` uses only this home folder.
  const env = { PATH: process.env.PATH, HOME: home };
  const [laptopKey, serverKey, state] = ['laptop.pem', 'server.pem', 'state.json'].map((name) =>
    join(home, name),
  );
  const { fingerprint } = await loadIdentity(laptopKey, { create: true });
  const pin = (await loadIdentity(serverKey, { create: true })).fingerprint;
  const address = `weida://${pin}@127.0.0.1:${PORT}`;
  const grant = [
    'access',
    'create-token',
    'laptop',
    '--scope',
    'emit',
    'observe',
    '--key',
    fingerprint,
  ];
  execFileSync(process.execPath, [AEP, ...grant], { env, stdio: 'pipe' });

  const listen = ['--weida', `weida://${ADDRESSES[1]}:${PORT}`, '--weida-key', serverKey];
  const tail = ['tail', '--json', '--url', address, '--key', laptopKey, '--state', state];
  const filter = ['--filter', JSON.stringify({ session: SESSIONS })];
  return {
    proxy: (onLine) =>
      follow(
        'the proxy',
        laptop.node([here('lossy-proxy.mjs'), ADDRESSES[1], PORT, LOSS], env),
        onLine,
      ),
    monitor: () =>
      follow('the monitor', server.node([AEP, 'monitor', ...listen], env), () => undefined),
    reader: () =>
      follow('the reader', laptop.node([AEP, ...tail, ...filter], env), createReaderCheck()),
    uploader() {
      const child = laptop.node([here('uploader.mjs'), address, laptopKey, acknowledged], env);
      return follow('the uploader', child, (line) => {
        acknowledged = Number(line);
      });
    },
  };
}

async function run(home) {
  const start = await prepare(home);
  let proxyLine;
  const proxy = start.proxy((line) => {
    proxyLine = line;
  });
  await until(() => proxyLine === 'ready');

  const running = {
    monitor: start.monitor(),
    reader: start.reader(),
    uploader: start.uploader(),
  };
  // The uploader never repeats an acknowledged Event, so the reader would miss a lost one.
  const crashes = [
    ['monitor', () => acknowledged >= 0.2 * EVENTS],
    ['uploader', () => acknowledged >= 0.4 * EVENTS],
    ['monitor', () => acknowledged >= 0.6 * EVENTS],
    ['reader', () => countPrinted() >= 0.6 * EVENTS],
  ];
  for (const [name, isDue] of crashes) {
    await until(isDue);
    await running[name].stop('SIGKILL');
    console.log(`killed the ${name} at ${acknowledged} acknowledged, ${countPrinted()} read`);
    running[name] = start[name]();
  }
  await until(() => acknowledged === EVENTS && countPrinted() === EVENTS);

  for (const program of Object.values(running)) await program.stop('SIGKILL');
  await proxy.stop('SIGTERM');
  const { datagrams, dropped } = JSON.parse(proxyLine);
  assert.ok(dropped > (datagrams * LOSS) / 2, 'the proxy has dropped too little');
  console.log(`${EVENTS} Events in order, with ${dropped} of ${datagrams} datagrams dropped`);
}

function findMissing() {
  if (!existsSync(here('../../packages/quic/wasm/quinn.wasm'))) return 'npm run build:quic';
  return canCreateNamespaces() ? undefined : 'Linux with root, unshare, nsenter and ip';
}

const missing = findMissing();
if (missing !== undefined) {
  console.log(`skipped: Events between two network namespaces (needs ${missing})`);
  finish('0 passed, 0 failed, 1 skipped', 0);
}

const home = mkdtempSync(join(tmpdir(), 'aepkit-network-'));
process.once('exit', () => rmSync(home, { recursive: true, force: true, maxRetries: 3 }));
process.once('uncaughtException', fail);
await run(home).catch(fail);
finish('1 passed, 0 failed', 0);
