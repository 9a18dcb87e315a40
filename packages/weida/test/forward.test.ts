import { PassThrough } from 'node:stream';

import { describe, expect, it } from 'vitest';

import { codeOf, pair, textOf, TRANSPORTS } from './support.js';

describe.each(TRANSPORTS)('a request that is returned as its reply, over %s', (transport) => {
  async function echo() {
    const { server, peer } = await pair(transport);
    server.reply('/back', (request) => request);
    return peer;
  }

  it.each([0, 1, 200_000])('comes back with its %i bytes', async (length) => {
    const text = 'x'.repeat(length);
    expect(await textOf((await echo()).request('/back', text))).toBe(text);
  });

  it('starts before its first bytes, and ends only when the request does', async () => {
    const source = new PassThrough();
    const reply = await (await echo()).request('/back', source);
    const chunks = reply[Symbol.asyncIterator]();
    for (const text of ['a', 'b']) {
      source.write(text);
      expect(String((await chunks.next()).value)).toBe(text);
    }
    source.end();
    expect((await chunks.next()).done).toBe(true);
  });

  it('never looks complete if the request is cut short', async () => {
    const source = new PassThrough();
    source.write('half');
    const reply = await (await echo()).request('/back', source);
    source.destroy(new Error('no more'));
    expect(await codeOf(reply.text())).not.toBe('ok');
  });
});
