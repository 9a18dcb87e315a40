import '@aepkit/testkit/home-guard';

import { createEmitter, memoryTransport } from '@aepkit/emitter';
import { expect, it } from 'vitest';

import { observe } from '../src/index.js';

const transport = { send: () => Promise.resolve() };
const emitter = createEmitter({ agent: 'shop', transport: memoryTransport() });

it.each<[string, string, (options: object) => unknown]>([
  ['observe for the monitor', 'needsApproval', (options) => observe({ agent: 'shop', ...options })],
  [
    'observe with a transport',
    'secretValues',
    (options) => observe({ agent: 'shop', transport, ...options }),
  ],
  ['observe with an emitter', 'ceiling', (options) => observe({ emitter, ...options })],
  [
    'observe with a session',
    'redactor',
    (options) => emitter.session().then((session) => observe({ session, ...options })),
  ],
])('%s refuses the unknown option %s', async (_, name, call) => {
  await expect(async () => await call({ [name]: true })).rejects.toThrow(
    `unknown option "${name}"`,
  );
});
