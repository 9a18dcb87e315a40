import '@aepkit/testkit/home-guard';

import { openSpool } from '@aepkit/spool';
import { expect, it, onTestFinished, vi } from 'vitest';

import { httpTransport } from '../src/http.js';
import { createEmitter, memoryTransport, SESSION_COMMANDS } from '../src/index.js';
import { jsonlTransport } from '../src/jsonl.js';
import { createLocalEmitter } from '../src/local.js';
import { spoolTransport } from '../src/spool.js';
import { webSocketTransport } from '../src/websocket.js';

const url = 'http://127.0.0.1:1';
const path = '/dev/null/events';
const refund = () => expect.unreachable('the refund ran');

async function open() {
  const onIssue = vi.fn();
  const transport = { ...memoryTransport(), attach() {} };
  const emitter = createEmitter({
    agent: 'shop',
    transport,
    accepts: SESSION_COMMANDS,
    ceiling: 'full',
    onIssue,
  });
  onTestFinished(async () => void (await emitter.close()));
  const session = await emitter.session();
  return { emitter, session, run: session.startRun(), onIssue };
}

it.each<[string, string, (options: object) => unknown]>([
  [
    'createEmitter',
    'secretValues',
    (options) => createEmitter({ agent: 'shop', transport: memoryTransport(), ...options }),
  ],
  [
    'createLocalEmitter',
    'transport',
    (options) => createLocalEmitter({ agent: 'shop', ...options }),
  ],
  ['httpTransport', 'redactor', (options) => httpTransport({ url, ...options })],
  ['webSocketTransport', 'ceiling', (options) => webSocketTransport({ url, ...options })],
  ['jsonlTransport', 'ceiling', (options) => jsonlTransport({ path, ...options })],
  [
    'spoolTransport',
    'maxSize',
    (options) => spoolTransport({ path, transport: memoryTransport(), ...options }),
  ],
  ['openSpool', 'maxSize', (options) => openSpool({ path, ...options })],
  [
    'emitter.session',
    'ceiling',
    (options) => open().then(({ emitter }) => emitter.session(options)),
  ],
  [
    'emit',
    'order',
    (options) => open().then(({ session }) => session.emit('x.shop.order.placed', options)),
  ],
  ['session.run', 'ask', (options) => open().then(({ session }) => session.run(options, refund))],
  [
    'session.ask',
    'choices',
    (options) => open().then(({ session }) => session.ask({ prompt: 'Refund?', ...options })),
  ],
  [
    'run.tool',
    'needsApproval',
    (options) => open().then(({ run }) => run.tool('refund', {}, refund, options)),
  ],
  [
    'call.ask',
    'options',
    (options) => open().then(({ run }) => run.startTool('refund', {}).ask(options)),
  ],
])('%s refuses the unknown option %s', async (_, name, call) => {
  await expect(async () => await call({ [name]: true })).rejects.toThrow(
    `unknown option "${name}"`,
  );
});

it('an approval in the wrong place is refused', async () => {
  const { run } = await open();
  expect(() => run.startTool('refund', {}, { ask: true } as never)).toThrow('await call.ask()');
  await expect(run.tool('refund', {}, refund, true as never)).rejects.toThrow('as an object');
});

it.each([
  [{ input_tokens: 9, output_tokens: 1 }, 1],
  [{ inputTokens: 9, completionTokens: 1 }, 1],
  [{ inputTokens: 9, outputTokens: 1, totalTokens: 10 }, 0],
  [{ costUsd: 1 }, 0],
])('run.usage of %j warns %i times', async (usage, count) => {
  const { run, onIssue } = await open();
  run.usage({ model: 'm', ...usage });
  run.usage({ model: 'm', ...usage });
  expect(onIssue).toHaveBeenCalledTimes(count);
});
