import { observe } from '@aepkit/ai-sdk';
import { openFileLog } from '@aepkit/log-jsonl';
import { openPostgresLog } from '@aepkit/log-postgres';
import { createServer } from '@aepkit/server';
import { streamText } from 'ai';
import express from 'express';

import { agent, ask, History } from './agent.js';
import { app, findUser } from './app.js';

const { PORT = 3000, DATA = '.data', DATABASE_URL: url } = process.env;

const aep = createServer({
  basePath: '/aep',
  events: await (url ? openPostgresLog({ url }) : openFileLog({ path: DATA })),
  login(request) {
    const user = findUser(request.headers.get('cookie'));
    return user && { name: user, scopes: ['observe', 'control'], sessions: [user] };
  },
});
app.use(aep.handle);

const turns = new Map();

app.post('/chat', express.json({ limit: '1mb' }), (request, response) => {
  const user = findUser(request.headers.cookie);
  const { data: messages } = History.safeParse(request.body);
  if (!user || !messages) return response.sendStatus(user ? 400 : 401);
  turns.get(user)?.abort(); // a new message cancels the open turn
  turns.set(user, new AbortController());
  const observed = observe({
    agent: 'support',
    transport: aep.transport,
    name: user,
    ceiling: 'full',
    ceilings: { tool: 'redacted' },
    stream: true,
    ask,
    abortSignal: turns.get(user).signal,
  });
  streamText({ ...agent, ...observed, messages, abortSignal: observed.signal }).consumeStream();
  response.sendStatus(202);
});

const server = app.listen(PORT, '127.0.0.1').on('upgrade', aep.upgrade);
server.on('listening', () => console.log(`Open http://127.0.0.1:${server.address().port}`));
