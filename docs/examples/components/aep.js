// Save this as src/lib/server/aep.js in SvelteKit, or server/utils/aep.js in Nuxt. `findUser` is
// your own function, and returns `{ id }` or nothing. Open a durable log in `start`, if you use
// one.
import { setTimeout } from 'node:timers/promises';

import { createEmitter } from '@aepkit/emitter';
import { createServer } from '@aepkit/server';

import { findUser } from './login.js';

async function start() {
  const aep = createServer({
    basePath: '/aep',
    async login(request) {
      const user = await findUser(request.headers.get('cookie'));
      return user && { name: user.id, scopes: ['observe', 'control'], sessions: [user.id] };
    },
  });
  await listen(aep);
  const { transport } = aep;
  return { aep, emitter: createEmitter({ agent: 'support', transport, ceiling: 'redacted' }) };
}

// After a hot reload, Nuxt's old code keeps the port until its last response has ended.
async function listen(aep) {
  try {
    await aep.listen(3001);
  } catch (error) {
    if (error.code !== 'EADDRINUSE') throw error;
    console.warn('Waiting for port 3001');
    await setTimeout(1000);
    await listen(aep);
  }
}

// A hot reload runs this file again, and there must be only one server.
export function getAep() {
  globalThis.aep ??= start();
  return globalThis.aep;
}
