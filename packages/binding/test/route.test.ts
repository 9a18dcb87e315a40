import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';

import { expect, it } from 'vitest';

import { serveRoute } from '../src/route.js';

it.each([
  ['is still connected', false],
  ['left during an earlier hook', true],
])('a Fastify route can tell that its client %s', async (_, hasLeft) => {
  const raw = Object.assign(new IncomingMessage(new Socket()), { httpVersion: '1.1' });
  if (hasLeft) raw.socket.destroy();

  const response = await serveRoute('route', { raw, method: 'GET', url: '/' }, ({ req }) =>
    Response.json(req.raw.signal.aborted),
  );
  expect(await response.json()).toBe(hasLeft);
});
