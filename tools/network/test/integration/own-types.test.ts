// What a reader without a token gets of an emitter's own type, through a real server.
import { createEmitter } from '@aepkit/emitter';
import { httpTransport } from '@aepkit/emitter/http';
import { createServer } from '@aepkit/server';
import { expect, it, onTestFinished } from 'vitest';

const TYPE = 'x.shop.message.sent';

async function readOwnType(ceiling: 'redacted' | 'full', options?: { anonymousCeiling: 'full' }) {
  const server = createServer({ anonymousCeiling: 'metadata', ...options });
  onTestFinished(() => server.close());
  const url = await server.listen(0);
  const emitter = createEmitter({ agent: 'bot', ceiling, transport: httpTransport({ url }) });
  const data = { message: 'the merger, DB_PASSWORD=tiger-42-x' };
  (await emitter.session()).emit(TYPE, { capture: ceiling, data });
  await emitter.close();
  return await (await fetch(`${url}/stream?from=all&live=0`)).text();
}

it('the text of a vendor type leaves an emitter at redacted without its password', async () => {
  const stream = await readOwnType('redacted', { anonymousCeiling: 'full' });
  expect(stream).toContain('the merger');
  expect(stream).not.toContain('tiger');
});

it('a reader without a token gets a full Event of a vendor type without its text', async () => {
  const stream = await readOwnType('full');
  expect(stream).toContain(TYPE);
  expect(stream).not.toContain('the merger');
});
