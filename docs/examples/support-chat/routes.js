import { buildSync } from 'esbuild';
import express from 'express';
import { z } from 'zod';

import { aep, prefixOf } from './events.js';
import { findUser, loginRoutes } from './login.js';
import { answerRefund, listInbox, listRefunds, withdrawRefunds } from './refunds.js';
import { deleteTurns, listTurns, startTurn } from './turns.js';

const WRITES_PER_MINUTE = 20;
const LOADS_AT_ONCE = 8;
const root = import.meta.dirname;

// PostgreSQL can't store a NUL character.
const Message = z.object({
  text: z
    .string()
    .trim()
    .regex(/^[^\0]{1,4000}$/),
});
const Answer = z.object({ answer: z.enum(['allow', 'deny', 'withdraw']) });
const TurnId = z.coerce.number().pipe(z.int32()).default(0);

export const app = express().disable('x-powered-by');
app.use(aep.handle, refuseOtherSites, express.static(`${root}/public`));
app.use(loginRoutes((userId) => aep.logout(prefixOf(userId))));

for (const script of ['/customer.js', '/manager.js']) {
  const options = { bundle: true, minify: true, format: 'esm', write: false };
  const [{ text }] = buildSync({
    ...options,
    entryPoints: [`${root}/browser${script}`],
  }).outputFiles;
  app.get(script, (request, response) => response.type('js').send(text));
}

app.use(async (request, response, next) => {
  request.user = await findUser(request.headers.cookie);
  response.set('cache-control', 'no-store');
  next();
});

app.get('/', ({ user }, response) => {
  response.sendFile(user?.isManager ? 'public/manager.html' : 'public/customer.html', { root });
});

app.use(({ user }, response, next) => (user ? next() : response.sendStatus(401)));
app.use(limitCustomers(), express.json({ limit: '32kb' }));

app.get('/chat', async ({ user, query }, response) => {
  const turns = await listTurns(user.id, TurnId.parse(query.from));
  response.json({ customer: user.id, turns, refunds: await listRefunds(user.id) });
});

app.post('/chat', async ({ user, body }, response) => {
  await startTurn(user.id, 'customer', Message.parse(body).text);
  response.status(202).end();
});

app.delete('/chat', async ({ user }, response) => {
  // Turns go first: once a turn's row is gone, it can't file another request.
  await deleteTurns(user.id);
  await withdrawRefunds(user.id);
  response.sendStatus(204);
});

app.get('/refunds', async ({ user }, response) => {
  if (user.isManager) response.json(await listInbox());
  else response.sendStatus(403);
});

app.post('/refunds/:id', async ({ user, params, body }, response) => {
  const isAccepted = await answerRefund(z.uuid().parse(params.id), Answer.parse(body).answer, user);
  response.sendStatus(isAccepted ? 204 : 409);
});

// Express's own handler would send the stack trace.
app.use((error, request, response, _next) => {
  const status = error instanceof z.ZodError ? 400 : (error.status ?? 500);
  if (status >= 500) console.error(error);
  response.sendStatus(status);
});

/** Another site mustn't post with a user's cookie, or frame the page to steal a click on Allow. */
function refuseOtherSites({ method, headers }, response, next) {
  response.set('content-security-policy', "script-src 'self'; frame-ancestors 'none'");
  // Browsers leave out `Sec-Fetch-Site` over plain HTTP, and programs send neither header.
  const { origin, host, 'sec-fetch-site': site } = headers;
  const isOwn = site ? site === 'same-origin' : !origin || URL.parse(origin)?.host === host;
  if (method === 'GET' || isOwn) next();
  else response.sendStatus(403);
}

/** A message costs you a call to the model, and a load holds a whole chat in memory. */
function limitCustomers() {
  const counts = new Map();
  setInterval(() => counts.clear(), 60_000).unref();
  return ({ method, user }, response, next) => {
    if (response.closed) return undefined; // it would never be counted down again
    if (user.isManager) return next();
    const count = counts.get(user.id) ?? { writes: 0, loads: 0 };
    counts.set(user.id, count);
    if (method === 'GET') response.on('close', () => count.loads--);
    const isOver =
      method === 'GET' ? ++count.loads > LOADS_AT_ONCE : ++count.writes > WRITES_PER_MINUTE;
    return isOver ? response.sendStatus(429) : next();
  };
}
