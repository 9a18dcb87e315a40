// The uplink under faults. It throws if the central monitor differs from the laptops. Arguments:
// kills, and Events of each of the many laptops.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { OWNER } from '@aepkit/access';
import { ownerTokenFile, proveOwner } from '@aepkit/access/internal/owner-token';
import { args, median, openBench, size } from '@aepkit/bench-kit';
import { SILENT_LOGGER } from '@aepkit/endpoint/internal';
import { createId } from '@aepkit/envelope';
import { openData } from '@aepkit/history/storage/maintenance';
import { gate } from '@aepkit/taxonomy';
import { buildWire, launchNode } from '@aepkit/testkit';
import { useThrowawayHome } from '@aepkit/testkit/home';

import { UplinkUploader } from '../../../packages/monitor/plugins/dist/uplink/uploader.js';

const { row, done } = openBench('uplink');
const KILLS = Number(args[0] ?? size(40, 0));
const LAPTOPS = size(1000, 2);
/** More than one request holds. A longer backlog only means more requests, one after the other. */
const BACKLOG = Number(args[1] ?? size(600, 5));
/** Events of one day: three for each of 500 calls. */
const DAY_EVENTS = size(1500, 2);
/** An uplink tries again forever. The benchmark fails after this many milliseconds. */
const RETURN_MS = size(3_600_000, 60_000);
const folder = mkdtempSync(join(tmpdir(), 'aepkit-bench-'));
process.once('exit', useThrowawayHome());

async function start(name, flags = {}) {
  const script = fileURLToPath(new URL('../test/fixtures/run-monitor.mjs', import.meta.url));
  const program = launchNode(script, {
    args: [
      JSON.stringify({
        port: '0',
        data: join(folder, name),
        spool: 'off',
        'local-read': 'metadata',
        ...flags,
      }),
    ],
  });
  const [, url, port] = await program.output(/ready at (http:\/\/[^:]+:(\d+))/);
  return { url, port, stop: () => program.stop('SIGKILL') };
}

const eventOf = (session, seq, more) =>
  buildWire({
    id: `${session}-${seq}`,
    session,
    seq,
    capture: 'redacted',
    data: { tool: { name: 'Bash' }, args_redacted: { command: 'private' } },
    ...more,
  });
/**
 * The many uplinks can block this process for so long that a monitor closes an idle connection
 * unnoticed.
 */
const request = (url, init) =>
  fetch(url, init).catch(() => sleep(100).then(() => fetch(url, init)));
const post = (url, type, body) =>
  request(url, { method: 'POST', body, headers: { 'aep-version': '0.1', 'content-type': type } });

async function read(name, map) {
  const stored = openData(join(folder, name));
  return await Array.fromAsync(stored.events(), map).finally(() => stored.close());
}

let central = await start('central');
let laptop = await start('laptop', { uplink: central.url });

// Either side is killed in a flood.
let [acknowledged, kills] = [0, 0];
const flood = (async () => {
  do {
    const body = Array.from(
      { length: 50 },
      (_, index) => eventOf('flood', acknowledged + index).json,
    ).join('\n');
    const response = await post(`${laptop.url}/events`, 'application/x-ndjson', body).catch(
      () => undefined,
    );
    if (response?.status === 202) acknowledged += 50;
    await sleep(20);
  } while (kills < KILLS);
})();
const waiting = async () => (await (await request(`${laptop.url}/api/uplink`)).json()).uplink;
for (; kills < KILLS; kills += 1) {
  while ((await waiting()).error !== null) await sleep(100);
  await sleep(300 + Math.random() * 500);
  if (kills % 2 === 0) {
    central = await central.stop().then(() => start('central', { port: central.port }));
  } else laptop = await laptop.stop().then(() => start('laptop', { uplink: central.url }));
}
await flood;
while ((await waiting()).waiting > 0) await sleep(100);
const [sent, received] = [
  await read('laptop', (event) => gate(event, 'metadata').json),
  await read('central', ({ json }) => json),
];
if (
  sent.length < acknowledged ||
  sent.join() !== received.join() ||
  received.join().includes('private')
) {
  throw new Error('the central monitor differs from the laptop');
}
row(`equal at laptop and central monitor after ${KILLS} kills`, received.length, {
  unit: 'Events',
});

// The laptop works for a week without the central monitor, and then starts with a retention of
// one day.
await central.stop();
for (let day = 7; day > 0; day -= 1) {
  const time = new Date(Date.now() - day * 86_400_000).toISOString();
  await post(
    `${laptop.url}/events`,
    'application/x-ndjson',
    Array.from({ length: DAY_EVENTS }, (_, seq) => eventOf(`week-${day}`, seq, { time }).json).join(
      '\n',
    ),
  );
}
laptop = await laptop.stop().then(() => start('laptop', { uplink: central.url, 'keep-days': '1' }));
const { token } = await proveOwner(ownerTokenFile(join(folder, 'laptop')));
if (
  !(
    await fetch(`${laptop.url}/api/prune`, {
      method: 'POST',
      body: '{}',
      headers: { authorization: `Bearer ${token}` },
    })
  ).ok
) {
  throw new Error('the retention did not run');
}
central = await start('central', { port: central.port });

// It returns together with many other laptops. Their uplinks are real, and their histories are made
// up.
const alone = await start('alone');
const uploaders = Array.from({ length: LAPTOPS }, (_, index) => {
  const checkpoints = new Map();
  const history = {
    offset: () => BACKLOG,
    onCommit: () => () => undefined,
    checkpoint: (name) => checkpoints.get(name),
    setCheckpoint: (name, offset) => checkpoints.set(name, offset),
    *events({ after }) {
      for (let seq = after; seq < BACKLOG; seq += 1) {
        yield { ...eventOf(`laptop-${index}`, seq), offset: seq + 1, sender: OWNER };
      }
    },
  };
  return new UplinkUploader({
    settings: { url: `${central.url}/`, capture: 'metadata' },
    id: createId(),
    history,
    logger: SILENT_LOGGER,
  });
});
const hookMs = new Map([
  [laptop, []],
  [alone, []],
]);
let memory = 0;
const deadline = performance.now() + RETURN_MS;
do {
  for (const [{ url }, times] of hookMs) {
    const begin = performance.now();
    await post(
      `${url}/hooks/claude-code`,
      'application/json',
      JSON.stringify({ session_id: 'hooks', hook_event_name: 'PreToolUse', tool_name: 'Read' }),
    );
    times.push(performance.now() - begin);
    await sleep(50);
  }
  const late = performance.now() > deadline && uploaders.find(({ state }) => state.waiting > 0);
  if (late) throw new Error(`an uplink does not finish: ${JSON.stringify(late.state)}`);
  const metrics = await (await request(`${central.url}/metrics`)).text();
  memory = Math.max(memory, Number(/^process_resident_memory_bytes (\d+)/m.exec(metrics)[1]));
} while (uploaders.some(({ state }) => state.waiting > 0));
while ((await waiting()).waiting > 0) await sleep(100);
await Promise.all([
  ...uploaders.map((uploader) => uploader.close()),
  central.stop(),
  laptop.stop(),
  alone.stop(),
]);
const arrived = (
  await read('central', ({ json }) => /"(?:laptop|week)-/.test(json) && !json.includes('private'))
).filter(Boolean).length;
if (arrived !== LAPTOPS * BACKLOG + 7 * DAY_EVENTS) throw new Error(`${arrived} Events arrived`);
row(`memory of the central monitor while ${LAPTOPS} laptops return together`, memory / 1e6, {
  unit: 'MB',
});
row(
  'hook call meanwhile, against a monitor without an uplink',
  median(hookMs.get(laptop)) / median(hookMs.get(alone)),
);
rmSync(folder, { recursive: true });
done();
