import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer, type Socket } from 'node:net';

import { expect, it } from 'vitest';

import { clientFrame, httpRequest, recordResponses, upgradeRequest } from '../src/index.js';

/** Records the answer of a server that sends these bytes. */
async function recordOf(
  answer: string | Uint8Array,
  request = httpRequest('GET /'),
): Promise<string> {
  const server = createServer(
    (socket: Socket) => void socket.once('data', () => socket.end(answer)),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const record = await recordResponses((server.address() as AddressInfo).port, { it: request });
  server.close();
  return record;
}

it('recordResponses shows every byte of an answer, and no date', async () => {
  const answer =
    'HTTP/1.1 200 OK\r\nDate: Thu, 01 Jan 2026 00:00:00 GMT\r\nConnection: close\r\n\r\na\nb\r\n\u00ff';
  const record = await recordOf(Buffer.from(answer, 'latin1'));
  expect(record).toBe(
    '## it\nHTTP/1.1 200 OK\nDate: <date>\nConnection: close\n\na\\n\nb\n\\xff\n(closed)\n\n',
  );
  for (let at = 0; at < answer.length; at++) {
    if (at >= 23 && at < 52) continue;
    const changed = Buffer.from(answer, 'latin1');
    changed[at] = (changed[at] ?? 0) ^ 1;
    expect(await recordOf(changed), `byte ${at}`).not.toBe(record);
  }
});

it('recordResponses joins the chunks of a body', async () => {
  const head = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n';
  expect(await recordOf(`${head}2\r\nab\r\n1\r\nc\r\n0\r\n\r\n`)).toBe(
    await recordOf(`${head}3\r\nabc\r\n0\r\n\r\n`),
  );
  expect(await recordOf(`${head}3\r\nabc\r\n`)).not.toBe(
    await recordOf(`${head}3\r\nabc\r\n0\r\n\r\n`),
  );
});

it('recordResponses shows WebSocket frames with their headers and close codes', async () => {
  const frames = [
    clientFrame('hi', { mask: false }),
    clientFrame('x'.repeat(126), { mask: false }),
    clientFrame(Buffer.from([0x03, 0xe8, 0x62, 0x79, 0x65]), { opcode: 8, mask: false }),
  ];
  const record = await recordOf(
    Buffer.concat([Buffer.from('HTTP/1.1 101 Switching Protocols\r\n\r\n'), ...frames]),
    upgradeRequest(),
  );
  expect(record).toContain(`\n\n8102 hi\n817e007e ${'x'.repeat(126)}\n8805 1000 bye\n(closed)\n`);
});
