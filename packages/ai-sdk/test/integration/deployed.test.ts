// `observe` as it's deployed: against a server without a socket, in a process that ends soon.
import { once } from 'node:events';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';

import { createServer } from '@aepkit/server';
import { launch } from '@aepkit/testkit';
import { streamText, tool } from 'ai';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';

import { observe } from '../../src/index.js';
import { call, ENTRIES, mockModel, text } from '../support.js';

const token = 'a-token-for-these-tests-only';

async function listen(handle: RequestListener): Promise<string> {
  const server = createHttpServer(handle);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function serve() {
  const types: string[] = [];
  const aep = createServer({ token, onEvent: ({ type }) => types.push(type) });
  onTestFinished(aep.close);
  return { types, url: await listen(aep.handle) };
}

/** Runs a program that makes one call, followed by `ending`. */
function runProgram(env: Record<string, string>, ending = '', model = '{ doGenerate }') {
  const input = `
    import { observe } from '@aepkit/ai-sdk';
    import { generateText } from 'ai';
    import { MockLanguageModelV4 } from 'ai/test';
    const usage = { inputTokens: {}, outputTokens: {} };
    const doGenerate = { content: [], warnings: [], usage, finishReason: { unified: 'stop' } };
    const observed = observe({ agent: 'job' });
    await generateText({ model: new MockLanguageModelV4(${model}), prompt: 'Hi', ...observed });
    ${ending}`;
  const options = { args: ['--input-type=module'], cwd: import.meta.dirname, input };
  return launch(process.execPath, { ...options, env: { AEP_TOKEN: token, ...env } }).exit;
}

describe.each(Object.entries(ENTRIES))('%s', (_, generate) => {
  it('flush waits for a call that has only just begun, and for its Events', async () => {
    const { url, types } = await serve();
    const observed = observe({ agent: 'job', url, token });
    void generate({ model: mockModel([text('Done')]), ...observed });
    await observed.flush();
    expect(types.slice(-2)).toEqual(['run.finished', 'session.ended']);
  });

  it('without a socket, a call that needs approval is denied with the reason', async () => {
    const { url } = await serve();
    const [execute, onIssue] = [vi.fn(), vi.fn()];
    const observed = observe({ agent: 'job', url, token, ask: true, onIssue });
    const tools = { refund: tool({ inputSchema: z.object({}), execute }) };
    await generate({ model: mockModel([call('refund')], [text('Sorry')]), tools, ...observed });
    await observed.flush();
    expect(execute).not.toHaveBeenCalled();
    expect(onIssue.mock.calls).toMatchObject([
      [{ error: { message: expect.stringContaining('offers no WebSocket') } }],
    ]);
  });
});

it('a program that flushes before it exits delivers everything, and prints nothing', async () => {
  const { url, types } = await serve();
  const exit = await runProgram({ AEP_URL: url }, 'await observed.flush(); process.exit();');
  expect([exit.code, exit.stderr, types.at(-1)]).toEqual([0, '', 'session.ended']);
});

it("a model's uncaught error ends the program only after run.failed has arrived", async () => {
  const { url, types } = await serve();
  const model = "{ doGenerate() { throw new Error('no'); } }";
  expect(await runProgram({ AEP_URL: url }, '', model)).toMatchObject({ code: 1 });
  await expect.poll(() => types).toContain('run.failed');
});

it.each([
  ['exits at once', {}, 'process.exit();', /Await flush/],
  [
    'has a wrong token',
    { AEP_TOKEN: 'not-the-token-of-this-server' },
    'await observed.flush();',
    /401/,
  ],
  ['has a malformed URL', { AEP_URL: 'nonsense' }, '', /full URL/],
])('a program that %s succeeds, with one warning', async (_, env, ending, warning) => {
  const { code, stderr } = await runProgram({ AEP_URL: (await serve()).url, ...env }, ending);
  expect([code, stderr.trim().split('\n')]).toEqual([0, [expect.stringMatching(warning)]]);
});

it('an endpoint that never answers does not keep a program running', async () => {
  const { code, stderr } = await runProgram({ AEP_URL: await listen(() => undefined) });
  expect([code, stderr]).toEqual([0, expect.stringMatching(/^aepkit: job: Events were lost.*\n$/)]);
});

it('flush gives up on a stream that nobody reads, and sees the end of one that is consumed', async () => {
  const { url, types } = await serve();
  const observed = observe({ agent: 'job', url, token, onIssue: vi.fn() });
  const start = () => streamText({ model: mockModel([text('Done')]), prompt: 'Hi', ...observed });
  const unread = start();
  onTestFinished(async () => unread.consumeStream());
  await observed.flush({ timeoutMs: 1 });

  const result = start();
  void result.consumeStream();
  void result.textStream.cancel();
  await observed.flush();
  expect(types).toContain('session.ended');
});

it('an app with an approval waiting ends its turn on SIGTERM, and exits by itself', async () => {
  const input = `
    import { observe } from '@aepkit/ai-sdk';
    import { createServer } from '@aepkit/server';
    import { generateText, jsonSchema } from 'ai';
    import { MockLanguageModelV4 } from 'ai/test';
    const aep = createServer({ onEvent: ({ type }) => console.log(type) });
    await aep.listen(0);
    process.once('SIGTERM', aep.close);
    const usage = { inputTokens: {}, outputTokens: {} };
    const content = [${JSON.stringify(call('refund'))}];
    const doGenerate = { content, warnings: [], usage, finishReason: { unified: 'tool-calls' } };
    await generateText({
      model: new MockLanguageModelV4({ doGenerate }),
      tools: { refund: { inputSchema: jsonSchema({}), execute: () => process.exit(1) } },
      prompt: 'Hi',
      ...observe({ agent: 'support', transport: aep.transport, ceiling: 'full', ask: true }),
    }).catch(() => undefined);`;
  const app = launch(process.execPath, {
    args: ['--input-type=module'],
    cwd: import.meta.dirname,
    input,
  });
  await app.output(/attention\.requested/);
  app.child.kill('SIGTERM');
  const stdout = expect.stringMatching(/run\.cancelled\nsession\.ended\n$/);
  expect(await app.exit).toMatchObject({ code: 0, stdout, stderr: '' });
});
