import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';

import { rawClient } from '@aepkit/testkit';
import { RouteError } from '@aepkit/utils/http';
import { getRequestListener } from '@hono/node-server';
import { Hono } from 'hono';
import { describe, expect, it } from 'vitest';

import { bodyReader, type BodyReaderOptions } from '../src/body-reader.js';

const CALLER = 'test';

interface Seen {
  readonly outcomes: (RouteError | string)[];
  readonly port: number;
  readonly url: string;
  next(): Promise<RouteError | string>;
}

async function withReader(
  options: BodyReaderOptions,
  use: (bytes: Uint8Array) => string | Promise<string>,
  test: (seen: Seen) => Promise<void>,
): Promise<void> {
  const reader = bodyReader(options);
  const outcomes: (RouteError | string)[] = [];
  let wake = (): void => undefined;
  const app = new Hono();
  app.post('/', async (c) => {
    const taken = await reader.take(c, CALLER, use).catch((error: unknown) => {
      if (error instanceof RouteError) return error;
      throw error;
    });
    outcomes.push(taken);
    wake();
    return taken instanceof RouteError
      ? c.json({ detail: taken.message }, taken.status as 400, { connection: 'close' })
      : c.text(taken);
  });
  const listener = getRequestListener(app.fetch, { overrideGlobalObjects: false });
  const server = createServer((incoming, outgoing) => void listener(incoming, outgoing));
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  try {
    await test({
      outcomes,
      port,
      url: `http://127.0.0.1:${String(port)}/`,
      next: async () => {
        if (outcomes.length === 0) await new Promise<void>((resolve) => (wake = resolve));
        const outcome = outcomes.shift();
        if (outcome === undefined) throw new Error('there was an outcome');
        return outcome;
      },
    });
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
const head = (length: number): string =>
  `POST / HTTP/1.1\r\nHost: x\r\nContent-Length: ${String(length)}\r\n\r\n`;

describe('bodyReader', () => {
  it('bodyReader returns the bytes of a body, decompressed', async () => {
    await withReader({}, text, async ({ url }) => {
      expect(await (await fetch(url, { method: 'POST', body: 'plain' })).text()).toBe('plain');
      expect(
        await (
          await fetch(url, {
            method: 'POST',
            body: gzipSync('coded'),
            headers: { 'content-encoding': 'gzip' },
          })
        ).text(),
      ).toBe('coded');
      expect(
        (await fetch(url, { method: 'POST', body: 'x', headers: { 'content-encoding': 'zstd' } }))
          .status,
      ).toBe(415);
    });
  });

  it('bodyReader limits a body as sent, as announced, and decompressed', async () => {
    await withReader({ maxBodyBytes: 1000 }, text, async ({ url, port, next }) => {
      const coded = await fetch(url, {
        method: 'POST',
        body: gzipSync(Buffer.alloc(100_000, 'a')),
        headers: { 'content-encoding': 'gzip' },
      });
      expect(coded.status).toBe(413);
      expect(await next()).toMatchObject({ members: { code: 'body-too-large' } });
      const client = await rawClient(port);
      client.write(head(1001));
      await client.until(/^HTTP\/1.1 413/);
      expect(await next()).toMatchObject({ members: { code: 'body-too-large' } });
      client.destroy();
    });
  });

  it('bodyReader rejects with 400 if the client disconnects during the body', async () => {
    await withReader({}, text, async ({ port, next }) => {
      const client = await rawClient(port);
      client.write(`${head(100)}half`);
      client.destroy();
      expect(await next()).toMatchObject({ status: 400, members: { code: 'body-aborted' } });
    });
  });

  it('bodyReader rejects a body that takes too long', async () => {
    await withReader({ bodyTimeoutMs: 1 }, text, async ({ port, next }) => {
      const client = await rawClient(port);
      client.write(`${head(100)}half`);
      expect(await next()).toMatchObject({ status: 408, members: { code: 'body-timeout' } });
      client.destroy();
    });
  });

  it('bodyReader counts a body towards the common limit until it was used', async () => {
    let release = (): void => undefined;
    const held = new Promise<void>((resolve) => (release = resolve));
    let started = (): void => undefined;
    const start = new Promise<void>((resolve) => (started = resolve));
    const use = async (bytes: Uint8Array): Promise<string> => {
      if (bytes.length === 60) {
        started();
        await held;
      }
      return 'used';
    };
    await withReader({ maxBodyBytes: 100, maxPendingBytes: 100 }, use, async ({ url }) => {
      const first = fetch(url, { method: 'POST', body: 'x'.repeat(60) });
      await start;
      expect((await fetch(url, { method: 'POST', body: 'x'.repeat(50) })).status).toBe(503);
      // The rejected body has neither taken nor released any room.
      for (const [size, status] of [
        [41, 503],
        [40, 200],
      ] as const) {
        expect((await fetch(url, { method: 'POST', body: 'x'.repeat(size) })).status).toBe(status);
      }
      release();
      expect((await first).status).toBe(200);
      expect((await fetch(url, { method: 'POST', body: 'x'.repeat(50) })).status).toBe(200);
    });
  });

  it('bodyReader passes errors on, and releases the bytes', async () => {
    let fail = true;
    const reader = bodyReader({ maxBodyBytes: 10, maxPendingBytes: 10 });
    const app = new Hono();
    app.post('/', async (c) => {
      const taken = await reader.take(c, CALLER, () => {
        if (fail) throw new Error('no');
        return 'fine';
      });
      return c.text(taken);
    });
    app.onError((error, c) => c.text(error.message, 500));
    const send = async (): Promise<string> =>
      (await app.request('/', { method: 'POST', body: '0123456789' })).text();
    expect(await send()).toBe('no');
    fail = false;
    expect(await send()).toBe('fine');
  });

  it('bodyReader lets callers take turns at decompressing', async () => {
    const reader = bodyReader();
    const order: string[] = [];
    const app = new Hono().post('/:name', async (c) => {
      const name = c.req.param('name');
      await reader.take(c, name, () => order.push(name));
      return c.body(null);
    });
    const request = {
      method: 'POST',
      body: gzipSync('x'),
      headers: { 'content-encoding': 'gzip' },
    };
    const names = ['flood', 'flood', 'flood', 'other'];
    await Promise.all(names.map(async (name) => await app.request(`/${name}`, request)));
    expect(order).toEqual(['flood', 'other', 'flood', 'flood']);
  });

  it('bodyReader rejects invalid limits', () => {
    expect(() => bodyReader({ maxBodyBytes: 0 })).toThrow(RangeError);
    expect(() => bodyReader({ maxBodyBytes: 20, maxPendingBytes: 10 })).toThrow(RangeError);
  });
});
