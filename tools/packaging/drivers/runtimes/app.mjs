// The app that every runtime serves: an AEP server at /aep, and a client for each other path.
import { observe } from '@aepkit/ai-sdk';
import { connect as connectSocket } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { createLocalEmitter } from '@aepkit/emitter/local';
import { createServer } from '@aepkit/server';
import { streamText } from 'ai';
import { convertArrayToReadableStream, MockLanguageModelV4 } from 'ai/test';

export const createAep = (basePath = '/aep') =>
  createServer({ basePath, token: process.env.AEP_TOKEN });
export const aep = createAep();

const shared = createLocalEmitter({ agent: 'shared' });

const FINISH = {
  type: 'finish',
  usage: { inputTokens: {}, outputTokens: {} },
  finishReason: { unified: 'stop' },
};
const model = new MockLanguageModelV4({
  doStream: () => ({ stream: convertArrayToReadableStream([FINISH]) }),
});

async function readFirst(connect, { url, token, agent }) {
  const client = connect(url, { token, minBackoffMs: 10 });
  try {
    for await (const { type } of client.subscribe({ filter: { agent }, from: 'all' })) return type;
  } finally {
    await client.close();
  }
}

const CLIENTS = {
  async observe(options, waitUntil) {
    const observed = observe(options);
    const result = streamText({ model, prompt: 'Hi', ...observed });
    waitUntil(observed.flush());
    return await result.finishReason;
  },
  async ask(options) {
    const emitter = createLocalEmitter(options);
    try {
      return (await (await emitter.session()).ask('May I?')).option;
    } finally {
      await emitter.close();
    }
  },
  async emit(_options, waitUntil) {
    const session = await shared.session();
    await session.run('Work', () => 'done');
    session.end();
    waitUntil(shared.flush({ timeoutMs: 25_000 }));
    return session.name;
  },
  stream: (options) => readFirst(connectHttp, options),
  socket: (options) => readFirst(connectSocket, options),
};

export async function respond(request, env, context) {
  const { pathname, searchParams } = new URL(request.url);
  const client = CLIENTS[pathname.slice(1)];
  if (client === undefined) return await aep.fetch(request, env);
  const waitUntil = (promise) => context?.waitUntil(promise);
  return new Response(
    await client(Object.fromEntries(searchParams), waitUntil).catch(
      (error) => error.code ?? error.stack,
    ),
  );
}
