import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { connect, discover } from '@aepkit/client/http';
import { sealStored } from '@aepkit/envelope/internal';
import { buildSession, buildWire, reservePort } from '@aepkit/testkit';
import { systemTimers } from '@aepkit/utils';
import { describe, expect, it, vi } from 'vitest';

import {
  type Endpoint,
  endpoint,
  failing,
  TOKEN,
  WITH_TOKEN,
} from '../../binding-http/test/support.js';

/** A proxy that drops a number of responses after the Events were stored. */
async function lossyProxy(
  at: Endpoint,
  losses: number,
): Promise<AsyncDisposable & { readonly url: string }> {
  let left = losses;
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const headers = {
        'content-type': request.headers['content-type'] ?? '',
        'aep-version': String(request.headers['aep-version']),
      };
      void fetch(`${at.url}/events`, { method: 'POST', headers, body: Buffer.concat(chunks) }).then(
        async (answer) => {
          left -= 1;
          if (left >= 0) request.socket.destroy();
          else response.writeHead(answer.status).end(await answer.text());
        },
      );
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${String((server.address() as AddressInfo).port)}/events`,
    async [Symbol.asyncDispose]() {
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
    },
  };
}

describe('client and server', () => {
  it('client and server find each other by discovery and transmit Events byte for byte', async () => {
    await using at = await endpoint({
      ...WITH_TOKEN,
      binding: { endpoints: { stream: '/stream', socket: '/socket' } },
    });
    const { endpoints, versions, capabilities } = await discover(`${at.url}/.well-known/aep`);
    expect(versions).toEqual(['0.1']);
    expect(endpoints).toEqual({
      events: `${at.url}/events`,
      stream: `${at.url}/stream`,
      socket: `${at.url.replace('http', 'ws')}/socket`,
    });
    expect(capabilities).toMatchObject({ replay: { buffer: 100 } });
    const emitter = connect(endpoints.events!, { token: TOKEN, maxBatchEvents: 7 });
    const events = buildSession(50, { data: { text: 'zwölf 漢字 👍 \u2028' } });
    expect(await emitter.send(events)).toEqual({ accepted: 50, requests: 8 });
    expect(await emitter.send(events[0]!)).toEqual({ accepted: 1, requests: 1 });
    expect(at.kept).toEqual([...events, events[0]!].map(({ json }) => json));
  });

  it('client and server lose no Event if responses are lost, and store duplicates once [B-030, B-031]', async () => {
    await using at = await endpoint();
    await using proxy = await lossyProxy(at, 2);
    const emitter = connect(proxy.url, { minBackoffMs: 1 });
    const events = buildSession(3);
    expect(await emitter.send(events)).toEqual({ accepted: 3, requests: 3 });
    const texts = events.map(({ json }) => json);
    expect(at.kept).toEqual([...texts, ...texts, ...texts]);
    expect(at.hub.stats()).toMatchObject({ admitted: 3, duplicates: 6 });
  });

  it('client and server keep order and ids while the endpoint cannot store [B-030, B-227]', async () => {
    const state = { failing: true };
    await using at = await endpoint({ log: (log) => failing(log, state) });
    let attempts = 0;
    // The endpoint asks for a delay of one second.
    using _timers = vi
      .spyOn(systemTimers, 'setTimeout')
      .mockImplementation((run, ms) => setTimeout(run, ms > 2_000 ? ms : 1));
    const emitter = connect(at.url, {
      minBackoffMs: 1,
      maxBatchEvents: 2,
      onRetry: ({ status }) => {
        expect(status).toBe(503);
        attempts += 1;
        state.failing = attempts < 3;
      },
    });
    const events = buildSession(5);
    const sent = [emitter.send(events.slice(0, 3)), emitter.send(events.slice(3))];
    expect(await Promise.all(sent)).toEqual([
      { accepted: 3, requests: 5 },
      { accepted: 2, requests: 1 },
    ]);
    expect(at.kept).toEqual(events.map(({ json }) => json));
  });

  it('client and server agree on the meaning of every error', async () => {
    await using at = await endpoint({
      ...WITH_TOKEN,
      binding: { maxEventBytes: 1_000, maxBatchEvents: 4 },
    });
    const url = `${at.url}/events`;
    const emitter = connect(url, { token: TOKEN });
    const small = buildWire();
    const large = buildWire({ data: { text: 'x'.repeat(1_000) } });
    const command = buildWire({ type: 'control.pause', seq: undefined });
    await expect(connect(url).send(small)).rejects.toMatchObject({
      code: 'unauthorized',
      status: 401,
    });
    // Only a log's item gets past the client's own check.
    const invalid = sealStored('{}');
    await expect(emitter.send(invalid)).rejects.toMatchObject({
      code: 'invalid-event',
      index: 0,
    });
    await expect(emitter.send([small, command])).rejects.toMatchObject({
      code: 'forbidden',
      reason: 'command-refused',
      index: 1,
      accepted: 0,
    });
    await expect(emitter.send([small, small, large])).rejects.toMatchObject({
      code: 'too-large',
      status: 413,
      index: 2,
      accepted: 2,
    });
    await expect(connect(`${at.url}/nowhere`, { token: TOKEN }).send(small)).rejects.toMatchObject({
      code: 'not-found',
      status: 404,
    });
    // There are more lines than allowed, so the batch is split until it fits.
    expect(await emitter.send(buildSession(10))).toEqual({ accepted: 10, requests: 7 });
  });

  it('client reports a network error if there is no server', async () => {
    const url = `http://127.0.0.1:${String(await reservePort())}`;
    await expect(
      connect(url, { maxAttempts: 2, minBackoffMs: 1 }).send(buildWire()),
    ).rejects.toMatchObject({ code: 'network', attempts: 2 });
    await expect(discover(`${url}/events`)).rejects.toMatchObject({ code: 'network' });
  });
});
