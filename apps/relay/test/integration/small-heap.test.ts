import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';

import { buildSession, launchNode } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

const BIN = join(import.meta.dirname, '../../bin/aep-relay.js');
const HEAP_MB = 64;
const HEADERS = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };

async function launchRelay(): Promise<string> {
  const env = { NODE_OPTIONS: `--max-old-space-size=${HEAP_MB}` };
  const relay = launchNode(BIN, { args: ['--port', '0'], env });
  onTestFinished(async () => void (await relay.stop('SIGKILL')));
  const [, url = ''] = await relay.output(/ready at (http:[^,\s]+)/);
  return url;
}

/** Sends a megabyte of Events to each of `count` new sessions, and returns the statuses. */
async function send(url: string, count: number): Promise<number[]> {
  const statuses = new Set<number>();
  for (let index = 0; index < count; index++) {
    const data = { text: 'x'.repeat(100_000) };
    const events = buildSession(10, { session: `s${index}`, data });
    const body = events.map(({ json }) => json).join('\n');
    const response = await fetch(`${url}/events`, { method: 'POST', headers: HEADERS, body });
    await response.text();
    statuses.add(response.status);
  }
  return [...statuses];
}

it('a relay with default settings accepts more Events than its heap could hold', async () => {
  expect(await send(await launchRelay(), 1.5 * HEAP_MB)).toEqual([202]);
});

it('a relay survives a body that arrives one byte at a time', async () => {
  const { hostname, port, host } = new URL(await launchRelay());
  const socket = connect(Number(port), hostname);
  onTestFinished(() => void socket.destroy());
  const headers = Object.entries({ ...HEADERS, host, 'transfer-encoding': 'chunked' });
  const head = ['POST /events HTTP/1.1', ...headers.map((pair) => pair.join(': ')), '', ''];
  const chunks = Array.from(buildSession(1)[0]!.json.padEnd(500_000), (char) => `1\r\n${char}\r\n`);
  socket.write(`${head.join('\r\n')}${chunks.join('')}0\r\n\r\n`);
  const [response] = await Promise.race([once(socket, 'data'), once(socket, 'close')]);
  expect(String(response)).toMatch(/^HTTP\/1.1 202/);
});
