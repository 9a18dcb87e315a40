// The speed of the export to OpenTelemetry, and the memory that hostile traces cost.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { openBench, size } from '@aepkit/bench-kit';
import { buildWire, launchNode } from '@aepkit/testkit';
import { useThrowawayHome } from '@aepkit/testkit/home';

const { row, done } = openBench('otlp');
const SESSIONS = 20;
/** Each request has one turn of 100 Events. */
const TURNS = size(1000, 2);
const folder = mkdtempSync(join(tmpdir(), 'aepkit-bench-'));
process.once('exit', useThrowawayHome());

async function start(name, flags) {
  const script = fileURLToPath(new URL('../test/fixtures/run-monitor.mjs', import.meta.url));
  const all = {
    port: '0',
    data: join(folder, name),
    spool: 'off',
    'local-read': 'metadata',
    ...flags,
  };
  const program = launchNode(script, { args: [JSON.stringify(all)] });
  const [, url] = await program.output(/ready at (http:\/\/[^:]+:\d+)/);
  return { url, stop: () => program.stop() };
}

const post = (url, type, body) =>
  fetch(url, { method: 'POST', body, headers: { 'aep-version': '0.1', 'content-type': type } });

function buildTurn(number) {
  const session = `s${number % SESSIONS}`;
  const time = new Date().toISOString();
  const lines = Array.from({ length: 100 }, (_, index) => {
    const tool = { name: 'Bash', call_id: `c${number}-${Math.ceil(index / 2)}` };
    const call = index % 2 === 1 ? 'tool.requested' : 'tool.completed';
    const type = { 0: 'run.started', 99: 'run.finished' }[index] ?? call;
    const data = type === call ? { tool, args_redacted: { command: 'make test' } } : {};
    const seq = Math.floor(number / SESSIONS) * 100 + index;
    return buildWire({ session, seq, time, type, run: `r${number}`, capture: 'redacted', data })
      .json;
  });
  return lines.join('\n');
}

async function measureExport() {
  const receiver = createServer((request, response) =>
    request.resume().on('end', () => response.end()),
  );
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const { url, stop } = await start('export', {
    'otlp-export': `http://127.0.0.1:${receiver.address().port}`,
  });
  const readState = async () => (await (await fetch(`${url}/api/otlp-export`)).json()).signals[0];
  const bodies = Array.from({ length: TURNS }, (_, number) => buildTurn(number));

  const begin = performance.now();
  for (const body of bodies) await post(`${url}/events`, 'application/x-ndjson', body);
  const storedMs = performance.now() - begin;
  while ((await readState()).waiting > 0) await sleep(20);
  const exportedMs = performance.now() - begin;

  const { sent } = await readState();
  if (sent !== TURNS * 50) throw new Error(`${sent} spans were exported`);
  row('time until all is exported, against the time until all is stored', exportedMs / storedMs);
  row('export', (TURNS * 100_000) / exportedMs, { unit: 'Events/s' });
  await stop();
  receiver.close();
}

async function measureHostile(name, type, body) {
  const { url, stop } = await start(name);
  const readMemory = async () => {
    const metrics = await (await fetch(`${url}/metrics`)).text();
    return Number(/^process_resident_memory_bytes (\d+)/m.exec(metrics)[1]);
  };
  await post(`${url}/v1/traces`, 'application/json', '{}');
  const before = await readMemory();
  const { status } = await post(`${url}/v1/traces`, type, body);
  row(`memory for ${name} (${status})`, ((await readMemory()) - before) / 1e6, { unit: 'MB' });
  await stop();
}

/** Returns a request with empty spans in protobuf. Its lengths take four bytes each. */
function buildEmptySpans(count) {
  const wrap = (tag, bytes) => {
    const length = [0, 7, 14, 21].map(
      (bits) => ((bytes.length >> bits) & 0x7f) | (bits < 21 ? 0x80 : 0),
    );
    return Buffer.concat([Buffer.from([tag, ...length]), bytes]);
  };
  return wrap(0x0a, wrap(0x12, Buffer.alloc(2 * count, Buffer.from([0x12, 0]))));
}

await measureExport();
const PROTOBUF = 'application/x-protobuf';
await measureHostile(
  'as many empty spans as are allowed',
  PROTOBUF,
  buildEmptySpans(size(199_000, 10)),
);
// Each needs a monitor of its own, which a quick run spares.
if (size(true, false)) {
  const json = (count) =>
    `{"resourceSpans":[{"scopeSpans":[{"spans":[${'{},'.repeat(count)}{}]}]}]}`;
  await measureHostile('the same in JSON', 'application/json', json(199_000));
  await measureHostile('4 MiB of empty spans', PROTOBUF, buildEmptySpans(2 ** 21));
}
rmSync(folder, { recursive: true });
done();
