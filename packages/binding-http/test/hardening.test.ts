import { gzipSync } from 'node:zlib';

import { buildWire, type RawClient, rawClient, tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { systemTimers } from '@aepkit/utils';
import { describe, expect, it, vi } from 'vitest';

import {
  type Endpoint,
  endpoint,
  head,
  lines,
  parseAnswer,
  post,
  TOKEN,
  WITH_TOKEN,
} from './support.js';

/** Waits for ticks until a condition is true. */
async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await tick();
}

function answers(client: RawClient): (string | undefined)[] {
  return [...client.received().matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, status]) => status);
}

async function stillServes(at: Endpoint): Promise<void> {
  // `fetch` needs real timers.
  vi.useRealTimers();
  const event = buildWire();
  expect((await post(at.url, event.json)).status).toBe(202);
  expect(at.kept.at(-1)).toBe(event.json);
}

describe('malformed HTTP', () => {
  const body = buildWire().json;
  const length = Buffer.byteLength(body);

  it.each<[string, (port: number) => string, number | 'closed']>([
    [
      'a Host with a path',
      (port) => head(port, { host: '127.0.0.1/x', 'content-length': length }) + body,
      400,
    ],
    [
      'a Host with a user',
      (port) => head(port, { host: 'a@127.0.0.1', 'content-length': length }) + body,
      400,
    ],
    [
      'a Host with a space',
      (port) => head(port, { host: '127.0.0.1 evil', 'content-length': length }) + body,
      400,
    ],
    [
      'a Host that is half an address',
      (port) => head(port, { host: '[::1', 'content-length': length }) + body,
      400,
    ],
    [
      'a Host with a port out of range',
      (port) => head(port, { host: '127.0.0.1:99999', 'content-length': length }) + body,
      400,
    ],
    ['an empty Host', (port) => head(port, { host: '', 'content-length': length }) + body, 421],
    [
      'another Host',
      (port) => head(port, { host: 'evil.example', 'content-length': length }) + body,
      421,
    ],
    [
      'a Host that counts in octal',
      (port) => head(port, { host: '0177.0.0.1', 'content-length': length }) + body,
      421,
    ],
    [
      'two Hosts',
      (port) => head(port, { 'content-length': length, Host: 'evil.example' }) + body,
      421,
    ],
    [
      'no Host',
      () => `POST /events HTTP/1.1\r\ncontent-length: ${String(length)}\r\n\r\n${body}`,
      400,
    ],
    [
      'a full URL of another host and our Host',
      (port) =>
        head(port, { 'content-length': length }, 'POST http://evil.example/events HTTP/1.1') + body,
      202,
    ],
    [
      'our URL and another Host',
      (port) =>
        head(
          port,
          { host: 'evil.example', 'content-length': length },
          `POST http://127.0.0.1:${String(port)}/events HTTP/1.1`,
        ) + body,
      421,
    ],
    ['a target that is an asterisk', (port) => head(port, {}, 'OPTIONS * HTTP/1.1'), 400],
    ['a target without a slash', (port) => head(port, {}, 'GET events HTTP/1.1'), 400],
    ['a target with two slashes', (port) => head(port, {}, 'GET //events HTTP/1.1'), 404],
    ['a target with ..', (port) => head(port, {}, 'GET /x/../events HTTP/1.1'), 200],
    ['a target with a backslash', (port) => head(port, {}, 'GET /x\\events HTTP/1.1'), 400],
    ['a target with a broken escape', (port) => head(port, {}, 'GET /events%zz HTTP/1.1'), 404],
    ['a target with U+0000', (port) => head(port, {}, 'GET /events%00 HTTP/1.1'), 404],
    [
      'a target with half a character',
      (port) => head(port, {}, 'GET /%e2%82/events HTTP/1.1'),
      404,
    ],
    ['a target with an escaped letter', (port) => head(port, {}, 'GET /%65vents HTTP/1.1'), 200],
    ['a long target', (port) => head(port, {}, `GET /events?${'x'.repeat(8_000)} HTTP/1.1`), 200],
    [
      'a head that is too long',
      (port) => head(port, { x: 'x'.repeat(20_000) }, 'GET /events HTTP/1.1'),
      431,
    ],
    ['an unknown method', (port) => head(port, {}, 'FOO /events HTTP/1.1'), 400],
    ['a method in lower case', (port) => head(port, {}, 'get /events HTTP/1.1'), 400],
    ['TRACE', (port) => head(port, {}, 'TRACE /events HTTP/1.1'), 405],
    ['PROPFIND', (port) => head(port, {}, 'PROPFIND /events HTTP/1.1'), 405],
    ['CONNECT', (port) => head(port, {}, 'CONNECT 127.0.0.1:1 HTTP/1.1'), 'closed'],
    [
      'HTTP/1.0',
      (port) => `${head(port, { 'content-length': length }, 'POST /events HTTP/1.0')}${body}`,
      202,
    ],
    ['HTTP/9.9', (port) => head(port, {}, 'GET /events HTTP/9.9'), 400],
    ['bytes that are not HTTP', () => '\u0016\u0003\u0001\u0002', 400],
    ['a length that is not a number', (port) => head(port, { 'content-length': '1x' }) + body, 400],
    ['a length below zero', (port) => head(port, { 'content-length': -1 }) + body, 400],
    [
      'two lengths',
      (port) => head(port, { 'content-length': length, 'Content-Length': length + 1 }) + body,
      400,
    ],
    [
      'a length and chunks',
      (port) => head(port, { 'content-length': length, 'transfer-encoding': 'chunked' }) + body,
      400,
    ],
    [
      'an unknown transfer coding',
      (port) => head(port, { 'transfer-encoding': 'gzip' }) + body,
      400,
    ],
    [
      'a chunk size that is not a number',
      (port) => `${head(port, { 'transfer-encoding': 'chunked' })}zz\r\n`,
      400,
    ],
    [
      'two Authorizations',
      (port) =>
        head(port, {
          authorization: `Bearer ${TOKEN}`,
          Authorization: 'Bearer x',
          'content-length': length,
        }) + body,
      202,
    ],
    [
      'two versions',
      (port) =>
        head(port, { 'aep-version': '0.1', 'AEP-Version': '0.1', 'content-length': length }) + body,
      426,
    ],
    [
      'two content types',
      (port) =>
        head(port, {
          'content-type': 'application/json',
          'Content-Type': 'application/json',
          'content-length': length,
        }) + body,
      415,
    ],
    [
      'an Upgrade to WebSocket',
      (port) =>
        head(port, { connection: 'upgrade', upgrade: 'websocket', 'content-length': length }) +
        body,
      202,
    ],
    [
      'an unknown expectation',
      (port) => head(port, { expect: 'the-unexpected', 'content-length': length }) + body,
      417,
    ],
    ['no body', (port) => head(port, {}), 400],
    ['an empty body', (port) => head(port, { 'content-length': 0 }), 400],
  ])('the server answers %s with an ordinary status', async (_name, request, status) => {
    await using at = await endpoint();
    const client = await rawClient(at.port);
    client.write(Buffer.from(request(at.port), 'latin1'));
    if (status === 'closed') expect(await client.closed()).toBe('');
    else {
      expect(parseAnswer((await client.until(/HTTP\/1\.1 \d{3}[^]*\r\n\r\n/)).input).status).toBe(
        status,
      );
    }
    client.destroy();
    await stillServes(at);
  });

  it('the server rejects a request with two Authorization headers if it needs a token', async () => {
    await using at = await endpoint(WITH_TOKEN);
    const client = await rawClient(at.port);
    client.write(
      head(at.port, {
        authorization: `Bearer ${TOKEN}`,
        Authorization: `Bearer ${TOKEN}`,
        'content-length': length,
      }) + body,
    );
    expect(parseAnswer((await client.until(/\}$/)).input)).toMatchObject({ status: 401 });
    expect(at.kept).toEqual([]);
    client.destroy();
  });
});

describe('a body in pieces', () => {
  const events = [buildWire({ data: { text: 'zwölf 漢字 👍 \u2028\u0085' } }), buildWire()];
  const body = Buffer.from(lines(events));
  const chunk = (bytes: Uint8Array): Buffer =>
    Buffer.concat([Buffer.from(`${bytes.length.toString(16)}\r\n`), bytes, Buffer.from('\r\n')]);
  const end = '0\r\n\r\n';

  it('the server reads the same body at every split point, and byte by byte', async () => {
    await using at = await endpoint();
    const client = await rawClient(at.port);
    const headers = head(at.port, {
      'content-type': 'application/x-ndjson',
      'transfer-encoding': 'chunked',
    });
    const cuts = Array.from({ length: body.length - 1 }, (_, index) => [
      body.subarray(0, index + 1),
      body.subarray(index + 1),
    ]);
    const pieces = [...cuts, Array.from(body, (byte) => Buffer.from([byte]))];
    // The requests are pipelined on one connection. So each chunk reaches the reader separately,
    // whatever packets the system sends.
    for (const piece of pieces) {
      client.write(Buffer.concat([Buffer.from(headers), ...piece.map(chunk), Buffer.from(end)]));
    }
    await until(() => answers(client).length === pieces.length);
    expect(new Set(answers(client))).toEqual(new Set(['202']));
    expect(at.kept).toEqual(pieces.flatMap(() => events.map(({ json }) => json)));
    client.destroy();
  });

  it('the server answers 100 to a client that waits for it', async () => {
    await using at = await endpoint();
    const client = await rawClient(at.port);
    client.write(
      head(at.port, {
        'content-type': 'application/x-ndjson',
        'content-length': body.length,
        expect: '100-continue',
      }),
    );
    await client.until(/^HTTP\/1\.1 100 Continue\r\n\r\n/);
    client.write(body);
    await client.until(/202[^]*accepted":2/);
    client.destroy();
  });

  it('the server stores nothing if the client disconnects during the body', async () => {
    await using at = await endpoint();
    for (const form of ['content-length', 'transfer-encoding'] as const) {
      const client = await rawClient(at.port);
      client.write(
        head(at.port, {
          'content-type': 'application/x-ndjson',
          [form]: form === 'content-length' ? body.length : 'chunked',
        }),
      );
      client.write(form === 'content-length' ? body.subarray(0, -1) : chunk(body));
      await tick();
      client.destroy();
      const seen = at.rejections.length;
      await until(() => at.rejections.length > seen);
      expect(at.rejections.at(-1)).toMatchObject({ code: 'body-aborted' });
    }
    expect(at.kept).toEqual([]);
    await stillServes(at);
  });

  it('the server answers 408 and closes the connection if a body takes too long', async () => {
    const clock = fakeClock();
    using timers = vi.spyOn(systemTimers, 'setTimeout');
    await using at = await endpoint({ binding: { bodyTimeoutMs: 1_000 } });
    const client = await rawClient(at.port);
    client.write(head(at.port, { 'content-length': 1_000 }) + '{');
    await until(() => timers.mock.calls.some(([, ms]) => ms === 1_000));
    await clock.advance(1_000);
    await client.until(/408[^]*connection: close[^]*"error":"timeout"[^]*\}/i);
    await until(() => timers.mock.lastCall?.[1] === 3_000);
    await clock.advance(3_000);
    await client.closed();
    await stillServes(at);
  });
});

describe('a body that is too large', () => {
  it('the server rejects a body that is too large before it is sent, and completes the response [B-028]', async () => {
    fakeClock();
    await using at = await endpoint({ binding: { maxEventBytes: 1_000 } });
    const client = await rawClient(at.port);
    client.write(head(at.port, { 'content-length': 100_000_000 }));
    const { input } = await client.until(/413[^]*\}/);
    expect(parseAnswer(input).headers).toContain('connection: close');
    expect(JSON.parse(parseAnswer(input).body)).toMatchObject({
      error: 'too-large',
      code: 'body-too-large',
    });
    // The rest of the body is read, up to a limit.
    client.write(Buffer.alloc(1_000_000, 0x20));
    await tick();
    expect(client.socket.destroyed).toBe(false);
    client.write(Buffer.alloc(67_000_000, 0x20));
    expect(await client.closed()).toBe(input);
    await stillServes(at);
  });

  it('the 413 reaches a client that sends its whole body before it reads [B-028]', async () => {
    fakeClock();
    await using at = await endpoint({ binding: { maxEventBytes: 1_000 } });
    const client = await rawClient(at.port);
    client.stall();
    const size = 8 * 1024 * 1024;
    client.write(head(at.port, { 'content-length': size }));
    await new Promise((resolve) => client.socket.write(Buffer.alloc(size, 0x20), resolve));
    client.resume();
    expect(parseAnswer(await client.closed()).status).toBe(413);
    await stillServes(at);
  });

  it('the server closes the connection if a rejected body never ends', async () => {
    const clock = fakeClock();
    using timers = vi.spyOn(systemTimers, 'setTimeout');
    await using at = await endpoint({ binding: { maxEventBytes: 10 } });
    const client = await rawClient(at.port);
    client.write(head(at.port, { 'content-length': 1_000 }));
    await client.until(/413[^]*\}/);
    await until(() => timers.mock.lastCall?.[1] === 3_000);
    await clock.advance(2_999);
    expect(client.socket.readableEnded).toBe(false);
    await clock.advance(1);
    await client.closed();
  });

  it('the server limits a body without a stated length', async () => {
    await using at = await endpoint({ binding: { maxBodyBytes: 1_000 } });
    const client = await rawClient(at.port);
    client.write(
      head(at.port, { 'content-type': 'application/x-ndjson', 'transfer-encoding': 'chunked' }),
    );
    client.write(`3e8\r\n${' '.repeat(1_000)}\r\n1\r\n \r\n`);
    await client.until(/413[^]*"code":"body-too-large"/);
    client.destroy();
    await stillServes(at);
  });

  it('the server measures Events, bodies and lines exactly', async () => {
    const event = buildWire();
    const size = event.json.length;
    const status = async (binding: object, events: number): Promise<number> => {
      await using at = await endpoint({ binding });
      return (
        await post(
          at.url,
          Array.from({ length: events }, () => event),
        )
      ).status;
    };
    for (const [name, limit, events] of [
      ['maxEventBytes', size, 2],
      ['maxBodyBytes', (size + 1) * 3, 3],
      ['maxBatchEvents', 4, 4],
    ] as const) {
      expect([name, await status({ [name]: limit + 1 }, events)]).toEqual([name, 202]);
      expect([name, await status({ [name]: limit }, events)]).toEqual([name, 202]);
      expect([name, await status({ [name]: limit - 1 }, events)]).toEqual([name, 413]);
    }
  });
});

describe('a rejection', () => {
  it('the server keeps the connection after an error if the body has arrived', async () => {
    await using at = await endpoint();
    const client = await rawClient(at.port);
    const event = buildWire();
    const requests = [
      head(at.port, { 'aep-version': '9.9', 'content-length': event.json.length }) + event.json,
      head(at.port, { 'content-length': 2 }) + '{}',
      head(at.port, { 'content-type': 'text/plain', 'content-length': event.json.length }) +
        event.json,
      head(at.port, { 'content-length': event.json.length }) + event.json,
    ];
    for (const [index, request] of requests.entries()) {
      client.write(request);
      await until(() => answers(client).length === index + 1 && client.received().endsWith('}'));
    }
    expect(answers(client)).toEqual(['426', '400', '415', '202']);
    expect(client.received()).not.toMatch(/connection: close/i);
    expect(at.kept).toEqual([event.json]);
    client.destroy();
  });

  it('the server answers immediately although the body is still arriving', async () => {
    await using at = await endpoint(WITH_TOKEN);
    const client = await rawClient(at.port);
    client.write(head(at.port, { 'content-length': 100 }) + '{');
    await client.until(/401[^]*"code":"missing-token"/);
    client.write(' '.repeat(99));
    expect(parseAnswer(await client.closed()).headers).toContain('connection: close');
  });
});

describe('compressed bodies', () => {
  it('the server decompresses up to the limit, also several gzip members, and never more', async () => {
    await using at = await endpoint({ binding: { maxBodyBytes: 100_000 } });
    const [a, b] = [buildWire(), buildWire()];
    const send = (bytes: Uint8Array): Promise<Response> =>
      post(at.url, new Uint8Array(bytes), {
        'content-type': 'application/x-ndjson',
        'content-encoding': 'gzip',
      });
    expect((await send(gzipSync(lines([a, b])))).status).toBe(202);
    expect(
      (await send(Buffer.concat([gzipSync(`${a.json}\n`), gzipSync(`${b.json}\n`)]))).status,
    ).toBe(202);
    expect(at.kept).toEqual([a.json, b.json, a.json, b.json]);
    const bomb = gzipSync(
      Buffer.concat([Buffer.from(`${a.json}\n`), Buffer.alloc(32 * 1024 * 1024, 0x20)]),
    );
    expect((await send(bomb)).status).toBe(413);
    expect((await send(gzipSync(gzipSync(lines([a]))))).status).toBe(400);
    expect((await send(Buffer.from(lines([a])))).status).toBe(400);
    expect(at.kept).toHaveLength(4);
  });

  it('the server answers other clients while it handles fifty zip bombs', async () => {
    await using at = await endpoint({ binding: { maxBodyBytes: 2 * 1024 * 1024 } });
    const bomb = new Uint8Array(
      gzipSync(
        Buffer.concat([Buffer.from(`${buildWire().json}\n`), Buffer.alloc(32 * 1024 * 1024, 0x20)]),
      ),
    );
    let open = 50;
    const bombs = Array.from({ length: open }, async () => {
      const { status } = await post(at.url, bomb, {
        'content-type': 'application/x-ndjson',
        'content-encoding': 'gzip',
      });
      open -= 1;
      return status;
    });
    const event = buildWire();
    expect((await post(at.url, event.json)).status).toBe(202);
    expect(open).toBeGreaterThan(0);
    expect(new Set(await Promise.all(bombs))).toEqual(new Set([413]));
    expect(at.kept).toEqual([event.json]);
  });

  it('the server answers 503 if all bodies together are too large, and accepts new ones later', async () => {
    await using at = await endpoint({
      binding: { maxBodyBytes: 50_000, maxEventBytes: 50_000, maxPendingBytes: 60_000 },
    });
    const client = await rawClient(at.port);
    client.write(
      head(at.port, { 'content-type': 'application/x-ndjson', 'content-length': 50_000 }) +
        ' '.repeat(49_000),
    );
    const event = buildWire({ data: { text: 'x'.repeat(20_000) } });
    let response = await post(at.url, event.json);
    // The other body may still be arriving.
    for (let left = 1_000; left > 0 && response.status === 202; left -= 1) {
      response = await post(at.url, event.json);
    }
    expect([
      response.status,
      response.headers.get('retry-after'),
      await response.json(),
    ]).toMatchObject([503, '1', { error: 'overloaded' }]);
    client.destroy();
    await until(() => at.rejections.some(({ code }) => code === 'body-aborted'));
    expect((await post(at.url, event.json)).status).toBe(202);
  });
});
