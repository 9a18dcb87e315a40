import { Access } from '@aepkit/access';
import { createBackend, createHub } from '@aepkit/hub';
import { expect, it } from 'vitest';

import { httpBinding } from '../src/hono.js';

const access = new Access({ host: '127.0.0.1' });
const backend = { ...createBackend({ hub: createHub(), access }), checkDiscovery: () => undefined };

it.each([['events'], ['//h/events'], ['ftp://h/events'], ['javascript:x'], [''], ['http://']])(
  'httpBinding rejects %j as an endpoint, because clients may resolve it differently',
  (reference) => {
    expect(() => httpBinding(backend, { endpoints: { stream: reference } })).toThrow(TypeError);
  },
);

it.each([['/p/events'], ['https://h/events'], ['wss://h/socket'], ['/events?x=1']])(
  'httpBinding lists %j as an endpoint, beside its own',
  async (socket) => {
    const response = await httpBinding(backend, { endpoints: { socket } }).request('/events');
    expect(await response.json()).toHaveProperty('endpoints', { events: '/events', socket });
  },
);
