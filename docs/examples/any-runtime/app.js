// The same app runs on Node, Bun, Deno and Cloudflare: see docs/kit/recipes.md.
import { setTimeout } from 'node:timers/promises';

import { createEmitter } from '@aepkit/emitter';
import { createServer } from '@aepkit/server';
import { Hono } from 'hono';
import { setCookie } from 'hono/cookie';
import { csrf } from 'hono/csrf';

// DEMO ONLY: this believes any cookie. Look up your own session here, and delete /login below.
export async function login(request) {
  const id = /(?:^|; )user=(\w+)/.exec(request.headers.get('cookie') ?? '')?.[1];
  return id && { name: id, scopes: ['observe', 'control'], sessions: [id] };
}

async function answer(emitter, user) {
  const session = await emitter.session({ prefix: user.name });
  try {
    await session.run('I want a refund', async ({ signal }) => {
      // Throws unless the user allows it in time.
      await session.ask({ prompt: 'Refund order 1042?', timeoutMs: 10 * 60_000 });
      await setTimeout(60_000, undefined, { signal }); // works until the user stops it
    });
  } finally {
    session.end();
  }
}

/** Only a Durable Object has a `ctx` to pass. */
export function createApp(ctx) {
  const aep = createServer({ basePath: '/aep', login });
  const { transport } = aep;
  const emitter = createEmitter({ agent: 'support', transport, ceiling: 'redacted' });

  const app = new Hono();
  app.all('/aep/*', (c) => aep.fetch(c, ctx));
  app.post('/turn', csrf(), async (c) => {
    const user = await login(c.req.raw);
    if (!user) return c.body(null, 401);
    answer(emitter, user).catch((error) => console.log(`The turn ended early: ${error}`));
    return c.body(null, 202);
  });
  app.get('/login/:id', (c) => {
    setCookie(c, 'user', c.req.param('id'));
    return c.redirect('/');
  });
  app.get('/', (c) => {
    c.header('content-security-policy', "frame-ancestors 'self'");
    return c.html(`<!doctype html><script type="module" src="/page.js"></script>
      <body style="display: flex; gap: 1em; align-items: baseline">`);
  });
  return { aep, app };
}
