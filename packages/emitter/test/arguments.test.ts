import { buildSession } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { fileEpochs } from '../src/epoch-file.js';
import { httpTransport } from '../src/http.js';
import { createEmitter, memoryTransport } from '../src/index.js';
import { jsonlTransport } from '../src/jsonl.js';
import { createLocalEmitter } from '../src/local.js';
import { spoolTransport } from '../src/spool.js';
import { webSocketTransport } from '../src/websocket.js';

const create = (options?: object) =>
  createEmitter({ agent: 'a', transport: memoryTransport(), ...options });
const startRun = async () => (await create().session()).startRun();
const text = 'text' as never;
const missing = undefined as never;

it.each<[string, () => unknown, string]>([
  ['a string for createEmitter', () => createEmitter(text), '{ agent, transport }'],
  ['a string for createLocalEmitter', () => createLocalEmitter(text), '{ agent }'],
  ['a string for httpTransport', () => httpTransport(text), '{ url }'],
  ['a string for webSocketTransport', () => webSocketTransport(text), '{ url }'],
  ['a string for jsonlTransport', () => jsonlTransport(text), '{ path }'],
  ['a string for spoolTransport', () => spoolTransport(text), '{ path, transport }'],
  ['a string for fileEpochs', () => fileEpochs(text), '{ path }'],
  ['a string for source', () => create({ source: text }), 'source: () =>'],
  ['a logger for onError', () => create({ onError: console }), 'onError: () =>'],
  ['a string for accepts', () => create({ accepts: text }), 'a list'],
  ['options for a redactor', () => create({ redactor: { pii: false } }), 'createRedactor(options)'],
  ['a bare timeout', () => create().flush(5 as never), '{ timeoutMs'],
  ['a name among the options', () => create().session({ name: 's1' } as never), 'session(name'],
  [
    'wire Events as history',
    () => create({ epochs: 'clock' }).session('s1', { history: buildSession(2) as never }),
    'the Event itself',
  ],
  [
    'a run without work',
    () =>
      create()
        .session()
        .then((session) => session.run('a', missing)),
    'session.run(prompt',
  ],
  [
    'a tool without a function',
    () => startRun().then((run) => run.tool('a', {}, missing)),
    'run.tool(name',
  ],
  [
    'a subagent without work',
    () => startRun().then((run) => run.subagent('a', 'b', missing)),
    'run.subagent(name',
  ],
  ['enter without work', () => startRun().then((run) => run.enter(missing)), 'run.enter('],
])('%s gets a TypeError that says what to pass', async (_mistake, call, advice) => {
  const result = Promise.resolve().then(call);
  await expect(result).rejects.toThrow(TypeError);
  await expect(result).rejects.toThrow(advice);
});
