import { buildEvent, buildWire, tick } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { type BodyShape, type Limits, RouteError } from '../src/index.js';
import { LIMITS } from '../src/limits.js';
import { readEvents } from '../src/read-events.js';

/** Returns the JSON of the stored Events, or the status and the members of the error response. */
async function read(
  body: string | Uint8Array | readonly Uint8Array[],
  shape: BodyShape,
  limits: Partial<Limits> = {},
): Promise<unknown> {
  const bytes = Buffer.concat([body].flat().map((chunk) => Buffer.from(chunk)));
  let stored: string[] | undefined;
  try {
    await readEvents(bytes, {
      shape,
      limits: { ...LIMITS, ...limits },
      store(events) {
        stored = events.map(({ json }) => json);
        return Promise.resolve();
      },
    });
    return stored;
  } catch (error) {
    if (!(error instanceof RouteError)) throw error;
    expect(stored).toBeUndefined();
    return { status: error.status, error: error.code, detail: error.message, ...error.members };
  }
}

const a = buildWire().json;
const b = buildWire({ data: { text: 'zwölf 漢字 👍 \u2028\u2029\u0085' } }).json;
const c = buildWire().json;

describe('readEvents of one Event', () => {
  it('readEvents returns the text of a single Event unchanged [B-018, B-004]', async () => {
    expect(await read(a, 'single')).toEqual([a]);
    expect(await read(b, 'single')).toEqual([b]);
  });

  it('readEvents returns an Event on several lines as one line', async () => {
    expect(await read(a.replaceAll(',', ',\r\n'), 'single')).toEqual([a]);
  });

  it.each([
    ['nothing', ''],
    ['white space', ' \n'],
    ['an array', `[${a}]`],
    ['two Events', `${a}\n${a}`],
    ['half an Event', a.slice(0, -1)],
    ['a byte-order mark', `\ufeff${a}`],
    ['a frame', '{"type":"ping","t":1}'],
    ['no id', a.replace(/"id":"[^"]*",/, '')],
    ['another version', a.replace('"aep":"0.1"', '"aep":"0.2"')],
  ])('readEvents rejects %s with 400 [B-024]', async (_name, body) => {
    expect(await read(body, 'single')).toMatchObject({
      status: 400,
      error: 'invalid-event',
      index: 0,
      line: 1,
    });
  });

  it('readEvents rejects bytes that are not UTF-8', async () => {
    const bytes = Buffer.from(b.replace('zw', 'z\u0001').replace('\u0001', ''), 'latin1');
    expect(await read(bytes, 'single')).toMatchObject({
      status: 400,
      code: 'invalid-utf8',
      index: 0,
    });
  });

  it('readEvents answers 413 for one byte more than allowed', async () => {
    const size = Buffer.byteLength(b);
    expect(await read(b, 'single', { maxEventBytes: size + 1 })).toEqual([b]);
    expect(await read(b, 'single', { maxEventBytes: size })).toEqual([b]);
    expect(await read(b, 'single', { maxEventBytes: size - 1 })).toMatchObject({
      status: 413,
      error: 'too-large',
      index: 0,
      line: 1,
    });
  });

  it('readEvents accepts larger Events than the default of the envelope, if allowed', async () => {
    const large = JSON.stringify(buildEvent({ data: { text: 'x'.repeat(1_048_576) } }));
    expect(await read(large, 'single', { maxEventBytes: 2_000_000 })).toEqual([large]);
    expect(await read(`${large}\n`, 'batch', { maxEventBytes: 2_000_000 })).toEqual([large]);
  });
});

describe('readEvents of a batch', () => {
  it.each([
    ['with a final newline', `${a}\n${b}\n${c}\n`],
    ['without one', `${a}\n${b}\n${c}`],
    ['with CRLF', `${a}\r\n${b}\r\n${c}\r\n`],
    ['with blank lines', `\n${a}\n\n \t\r\n${b}\r\n\r\n${c}\n\n\n`],
    ['with white space around', ` ${a} \n\t${b}\n${c}  `],
  ])('readEvents keeps order and text of a batch %s [B-019, B-020]', async (_name, body) => {
    expect(await read(body, 'batch')).toEqual([a, b, c]);
  });

  it('readEvents ends lines only at LF, not at U+2028, U+2029 or U+0085', async () => {
    expect(await read(`${b}\n`, 'batch')).toEqual([b]);
  });

  it.each([[''], ['\n'], [' \r\n\t\n\n']])(
    'readEvents rejects a batch without an Event: %j',
    async (body) => {
      expect(await read(body, 'batch')).toMatchObject({
        status: 400,
        error: 'invalid-event',
        code: 'empty-batch',
      });
    },
  );

  it('readEvents names the first invalid line, with its index from 0 and its line from 1 [B-026]', async () => {
    expect(await read(`\n${a}\n\n{"aep":"0.1"}\n[]\n`, 'batch')).toMatchObject({
      status: 400,
      error: 'invalid-event',
      code: 'missing-attribute',
      index: 1,
      line: 4,
    });
  });

  it('readEvents names the first invalid line, also if another one is not UTF-8', async () => {
    const bad = Buffer.from([0x22, 0xff, 0x22]);
    const first = Buffer.concat([Buffer.from(`${a}\n[]\n`), bad, Buffer.from('\n')]);
    expect(await read(first, 'batch')).toMatchObject({
      status: 400,
      code: 'not-an-object',
      index: 1,
      line: 2,
    });
    const second = Buffer.concat([Buffer.from(`${b}\n\n`), bad, Buffer.from('\n[]\n')]);
    expect(await read(second, 'batch')).toMatchObject({
      status: 400,
      code: 'invalid-utf8',
      index: 1,
      line: 3,
    });
  });

  it('readEvents rejects a character that contains a newline', async () => {
    expect(await read(Buffer.concat([Buffer.from([0xc3, 0x0a, 0xa9])]), 'batch')).toMatchObject({
      status: 400,
      code: 'invalid-utf8',
    });
  });

  it('readEvents checks sizes before content', async () => {
    const long = buildWire({ data: { text: 'x'.repeat(2_000) } }).json;
    const bounds = { maxEventBytes: 1_000 };
    expect(await read(`[]\n${long}\n`, 'batch', bounds)).toMatchObject({
      status: 413,
      index: 1,
      line: 2,
    });
    expect(
      await read(Buffer.concat([Buffer.from([0xff, 0x0a]), Buffer.from(long)]), 'batch', bounds),
    ).toMatchObject({ status: 413, index: 1, line: 2 });
    expect(await read('[]\n1\n2\n3', 'batch', { maxBatchEvents: 3 })).toMatchObject({
      status: 413,
      code: 'too-many-lines',
    });
  });

  it('readEvents refuses a batch with too many values, although each Event is small enough', async () => {
    const dense = buildWire({ data: { items: Array.from({ length: 300_000 }, () => ({})) } }).json;
    expect(await read(`${dense}\n`.repeat(4), 'batch')).toHaveLength(4);
    expect(await read(`${dense}\n`.repeat(6), 'batch')).toMatchObject({
      status: 413,
      code: 'too-many-values',
    });
  });

  it("an Event without a session doesn't count as one more session", async () => {
    const { json } = buildWire({
      type: 'agent.registered',
      session: undefined,
      seq: undefined,
      data: undefined,
    });
    expect(await read(`${a}\n${json}`, 'batch', { maxBatchSessions: 1 })).toEqual([a, json]);
  });

  it('readEvents measures a line in bytes', async () => {
    const size = Buffer.byteLength(b);
    expect(b.length).toBeLessThan(size);
    expect(await read(`${a}\n${b}\n`, 'batch', { maxEventBytes: size })).toEqual([a, b]);
    expect(await read(`${a}\n${b}\n`, 'batch', { maxEventBytes: size - 1 })).toMatchObject({
      status: 413,
      index: 1,
      line: 2,
    });
  });

  it('readEvents also measures blank lines', async () => {
    expect(
      await read(`${a}\n${' '.repeat(1_001)}\n`, 'batch', { maxEventBytes: 1_000 }),
    ).toMatchObject({ status: 413, index: 1, line: 2 });
    expect(await read(`${a}\n${' '.repeat(1_000)}\n`, 'batch', { maxEventBytes: 1_000 })).toEqual([
      a,
    ]);
  });

  it('readEvents limits the number of Events, and of blank lines', async () => {
    const bounds = { maxBatchEvents: 2 };
    expect(await read(`${a}\n${b}`, 'batch', { maxBatchEvents: 3 })).toEqual([a, b]);
    expect(await read(`\n${a}\n\n${b}\n`, 'batch', bounds)).toEqual([a, b]);
    expect(await read(`${a}\n${b}\n${c}`, 'batch', bounds)).toMatchObject({
      status: 413,
      error: 'too-large',
      code: 'too-many-lines',
    });
    expect(await read(`\n\n\n${a}\n`, 'batch', bounds)).toMatchObject({
      status: 413,
      code: 'too-many-lines',
    });
  });

  it('readEvents lets other work run during a large batch', async () => {
    const events = Array.from(
      { length: 3_000 },
      () => buildWire({ data: { text: 'x'.repeat(400) } }).json,
    );
    const reading = read(events.join('\n'), 'batch');
    let ticks = 1;
    while ((await Promise.race([reading, tick()])) === undefined) ticks += 1;
    expect(ticks).toBeGreaterThan(2);
    expect(await reading).toEqual(events);
    expect(await read([...events, '[]', a].join('\n'), 'batch')).toMatchObject({
      status: 400,
      index: 3_000,
      line: 3_001,
    });
  });

  it('readEvents reads a small batch within one tick', async () => {
    expect(await Promise.race([tick(), read(`${a}\n`, 'batch')])).toEqual([a]);
  });
});

describe('readEvents of a body in chunks', () => {
  const good = Buffer.from(`\n${a}\n\r\n${b}\n${c}`);
  const bad = Buffer.from(`${a}\n${b}\n\n{"aep":"0.1"}\n${c}\n`);

  it('readEvents returns the same at every split point and byte by byte', async () => {
    for (const body of [good, bad]) {
      const whole = await read(body, 'batch');
      for (let at = 0; at <= body.length; at += 1) {
        expect(await read([body.subarray(0, at), body.subarray(at)], 'batch')).toEqual(whole);
      }
      expect(
        await read(
          Array.from(body, (byte) => Buffer.from([byte])),
          'batch',
        ),
      ).toEqual(whole);
    }
    expect(await read(good, 'batch')).toEqual([a, b, c]);
  });

  it('readEvents rejects an incomplete character, wherever the chunks were cut', async () => {
    const body = Buffer.concat([
      Buffer.from(`${a}\n`),
      Buffer.from(b).subarray(0, Buffer.from(b).indexOf('漢') + 1),
      Buffer.from(`\n${c}`),
    ]);
    const whole = await read(body, 'batch');
    expect(whole).toMatchObject({ status: 400, code: 'invalid-utf8', line: 2 });
    for (let at = 0; at <= body.length; at += 7) {
      expect(await read([body.subarray(0, at), body.subarray(at)], 'batch')).toEqual(whole);
    }
  });
});

describe('readEvents with its store', () => {
  it('readEvents refuses a body above maxBodyBytes, which a transport may not have checked', async () => {
    const body = `${a}\n${c}`;
    expect(await read(body, 'batch', { maxBodyBytes: body.length })).toEqual([a, c]);
    expect(await read(body, 'batch', { maxBodyBytes: body.length - 1 })).toMatchObject({
      status: 413,
      code: 'body-too-large',
    });
  });

  it('readEvents adds the line of the Event that the store blames', async () => {
    const body = new TextEncoder().encode(`${a}\n\n${c}`);
    const error = new RouteError(403, 'forbidden', 'not yours', { members: { index: 1 } });
    await expect(
      readEvents(body, { shape: 'batch', limits: LIMITS, store: () => Promise.reject(error) }),
    ).rejects.toMatchObject({ status: 403, members: { index: 1, line: 3 } });
  });
});

it('large dense bodies are parsed one after the other, and hold up no others', async () => {
  const dense = buildWire({ data: { list: Array.from({ length: 50_000 }, () => ({})) } });
  const plain = buildWire({ data: { text: 'x'.repeat(150_000) } });
  const order: string[] = [];
  async function parse(name: string, line: string, count: number) {
    await readEvents(Buffer.from(`${line}\n`.repeat(count)), {
      shape: 'batch',
      limits: LIMITS,
      store: () => Promise.resolve(),
    });
    order.push(name);
  }
  await Promise.all([
    parse('long', dense.json, 5),
    parse('short', dense.json, 2),
    parse('plain', plain.json, 3),
  ]);
  expect(order).toEqual(['plain', 'long', 'short']);
});

it('a batch that has lost its line breaks is told so, but a single Event may be indented', async () => {
  const body = buildWire().json.repeat(2);
  const advice = { detail: expect.stringContaining('one whole Event on each line') };
  expect(await read(body, 'batch')).toMatchObject(advice);
  expect(await read(body, 'single')).not.toMatchObject(advice);
});
