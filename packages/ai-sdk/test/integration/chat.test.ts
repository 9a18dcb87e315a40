// Runs the examples of the README and of docs/examples/ai-sdk as they are. One tab has the class
// that `useChat` wraps, and another has a client of a real server.
import { readFile } from 'node:fs/promises';

import { connect } from '@aepkit/client';
import { createDispatcher } from '@aepkit/client/control';
import type { Emitter } from '@aepkit/emitter';
import { createLocalEmitter, type LocalEmitterOptions } from '@aepkit/emitter/local';
import type { AepEvent } from '@aepkit/envelope';
import { createServer } from '@aepkit/server';
import { shownIn } from '@aepkit/taxonomy/internal';
import { createMCPClient } from '@ai-sdk/mcp';
import { InMemoryTransport, McpServer } from '@modelcontextprotocol/server';
import * as ai from 'ai';
import { expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';

import { observe, type ObserveOptions, pruneUnanswered } from '../../src/index.js';
import { call, lastPrompt, mockModel, refunding, text, typingModel, until } from '../support.js';

const token = 'a-token-for-these-tests-only';
const read = (path: string) => readFile(new URL(`../../${path}`, import.meta.url), 'utf8');
const EXAMPLES = '../../docs/examples/ai-sdk';
const route = await read(`${EXAMPLES}/route.mjs`);
const agent = await read(`${EXAMPLES}/shared-agent.mjs`);
const [streaming = '', chatPage = ''] = await readExamples('Stream the answer to every tab');
const [sharedAgent = '', , rules = ''] = await readExamples('Ask before a tool runs');
const [files = '', delegating = ''] = await readExamples('Use an MCP server');

/** Returns the README's examples, from a section onward. */
async function readExamples(heading: string): Promise<string[]> {
  const text = await read('README.md');
  const section = text.slice(text.indexOf(`## ${heading}`));
  return section.match(/(?<=^```js\n)[^]*?(?=^```$)/gm) ?? [];
}

/** Runs an example with these names in scope, and returns the value of an expression. */
function evaluate<Value>(code: string, scope: object, expression: string): Promise<Value> {
  const body = code.replaceAll(/^import [^;]*;$|^export /gm, '');
  const program = `return (async () => { ${body}; return ${expression}; })()`;
  return new Function(...Object.keys(scope), program)(...Object.values(scope)) as Promise<Value>;
}

/** Starts a server, and a tab that can answer and stop. */
async function openPage() {
  const events: AepEvent[] = [];
  const server = createServer({ token, onEvent: (event) => void events.push(event) });
  const url = await server.listen(0);
  const client = connect(url, { token });
  const dispatcher = createDispatcher({ source: 'aep://host/agent/kim', agent: 'kim' });
  const emitters: Emitter[] = [];
  onTestFinished(async () => {
    dispatcher.close();
    await Promise.all([client.close(), ...emitters.map((emitter) => emitter.close())]);
    await server.close();
  });

  const find = (type: string, index = 0) =>
    until(() => events.filter((event) => event.type === type)[index]);
  /** Returns whether the agent has accepted the command. */
  async function send({ wire }: ReturnType<typeof dispatcher.command>) {
    if ((await client.command(wire)).type !== 'sent') return false;
    const ack = await until(() => events.find(({ cause }) => cause === wire.event.id));
    return ack.type === 'control.accepted';
  }
  return {
    server,
    url,
    find,
    observe: (options: object) => observe({ ...options, url, token } as ObserveOptions),
    allow: (request: AepEvent) => send(dispatcher.respond(request, { option: 'allow' })),
    stop: ({ session = '', run = '' }: AepEvent) =>
      send(dispatcher.command('control.cancel', { session, run, data: { scope: 'run' } })),
    createLocalEmitter(options: LocalEmitterOptions) {
      emitters.push(createLocalEmitter({ ...options, url, token }));
      return emitters.at(-1)!;
    },
  };
}

/** Starts a chat whose messages go to two servers in turn. */
async function openChat(model: ai.LanguageModel) {
  const page = await openPage();
  const { spy, settings } = refunding();
  const imported: string[] =
    route.match(/(?<=^import \{)[^}]*(?=\} from 'ai')/m)?.[0].match(/\w+/g) ?? [];
  const scope = {
    ...Object.fromEntries(Object.entries(ai).filter(([name]) => imported.includes(name))),
    ...{
      observe,
      pruneUnanswered,
      createLocalEmitter: page.createLocalEmitter,
      model,
      tools: settings.tools,
    },
  };
  type Route = (request: Request) => Promise<Response>;
  const routes = await Promise.all([0, 1].map(() => evaluate<Route>(route, scope, 'POST')));

  const state: ai.ChatState<ai.UIMessage> = {
    status: 'ready',
    error: undefined,
    messages: [],
    pushMessage: (message) => state.messages.push(structuredClone(message)),
    popMessage: () => state.messages.pop(),
    replaceMessage: (index, message) => (state.messages[index] = structuredClone(message)),
    snapshot: structuredClone,
  };
  // A request stops following its signal once it has been garbage collected.
  const requests: Request[] = [];
  const transport = new ai.DefaultChatTransport({
    api: 'http://127.0.0.1/api/chat',
    fetch: (url, init) => routes[requests.push(new Request(url, init)) % 2]!(requests.at(-1)!),
  });
  const chat = new (class extends ai.AbstractChat<ai.UIMessage> {})({ id: 'c7', state, transport });
  const shows = (words: string) => JSON.stringify(chat.messages).includes(words);
  return { page, chat, shows, spy, route: routes[0]! };
}

const refund = [text('One moment'), call('refund', { order: 7 })];
/** The route adds this to the history, where it takes the place of one of the model's responses. */
const PLACEHOLDER = [text('(interrupted)')];

it("the route refuses whatever a page on another origin can post with the user's cookies", async () => {
  const model = mockModel([text('Done')]);
  const { route } = await openChat(model);
  const messages = [{ id: 'm', role: 'user', parts: [{ type: 'text', text: 'Hi' }] }];
  for (const type of ['', 'text/plain; application/json', 'multipart/form-data']) {
    const body = new Blob([JSON.stringify({ id: 'c7', messages })], { type });
    const request = new Request('http://127.0.0.1/api/chat', { method: 'POST', body });
    expect((await route(request)).status).toBe(415);
  }
  expect(model.doStreamCalls).toEqual([]);
});

it('text streams to the chat while another tab allows its refund', async () => {
  const { page, chat, shows, spy } = await openChat(mockModel(refund, [text('Refunded')]));
  const sent = chat.sendMessage({ text: 'Refund order 7' });
  const request = await page.find('attention.requested');
  await until(() => shows('One moment') && shows('input-available'));
  expect([chat.status, request.session]).toEqual(['streaming', expect.stringMatching(/^c7\//)]);

  expect(await page.allow(request)).toBe(true);
  await sent;
  expect([shows('Refunded'), spy.mock.calls.length]).toEqual([true, 1]);
  await page.find('session.ended');
});

it.each(['on the page', 'in the chat'])(
  'after a stop %s, Allow is refused, and the next message can ask on another server',
  async (where) => {
    const model = mockModel(refund, PLACEHOLDER, refund, [text('Refunded')]);
    const { page, chat, shows, spy } = await openChat(model);
    const stopped = chat.sendMessage({ text: 'Refund order 7' });
    const request = await page.find('attention.requested');
    await until(() => shows('input-available'));
    await (where === 'on the page' ? page.stop(request) : chat.stop());
    await Promise.all([stopped, page.find('run.cancelled')]);
    expect([await page.allow(request), chat.error]).toEqual([false, undefined]);
    expect(spy).not.toHaveBeenCalled();

    const sent = chat.sendMessage({ text: 'Please do, after all' });
    await page.allow(await page.find('attention.requested', 1));
    await sent;
    expect([shows('Refunded'), spy.mock.calls.length]).toEqual([true, 1]);
  },
);

it('after a stop while an allowed tool is running, the chat carries on with that call', async () => {
  const model = mockModel(refund, PLACEHOLDER, [text('Still here')]);
  const { page, chat, shows, spy } = await openChat(model);
  spy.mockReturnValue(new Promise(() => undefined));
  const stopped = chat.sendMessage({ text: 'Refund order 7' });
  await page.allow(await page.find('attention.requested'));
  await until(() => shows('approval-responded'));
  await Promise.all([chat.stop(), stopped]);
  await chat.sendMessage({ text: 'Hello?' });
  expect(shows('Still here')).toBe(true);
  expect(lastPrompt(model)).toContain('Outcome unknown.');
});

it('after a message that is too long, the chat carries on without it', async () => {
  const model = mockModel([text('Still here')]);
  vi.spyOn(model, 'doStream').mockRejectedValueOnce(new Error('the request exceeds the context'));
  for (const level of ['error', 'warn'] as const) vi.spyOn(console, level).mockReturnValue();
  const { chat, shows } = await openChat(model);
  await chat.sendMessage({ text: 'Too long. '.repeat(300) });
  expect(chat.status).toBe('error');
  await chat.sendMessage({ text: 'Hello?' });
  expect(shows('Still here')).toBe(true);
  expect(lastPrompt(model)).not.toContain('Too long');
});

it('after an outage, the model still gets the question', async () => {
  const model = mockModel(PLACEHOLDER, [text('On its way')]);
  vi.spyOn(model, 'doStream').mockRejectedValueOnce(new Error('the service is unavailable'));
  for (const level of ['error', 'warn'] as const) vi.spyOn(console, level).mockReturnValue();
  const { chat, shows } = await openChat(model);
  await chat.sendMessage({ text: 'Where is order 4711?' });
  expect(chat.status).toBe('error');
  await chat.sendMessage({ text: 'Please try again' });
  expect(shows('On its way')).toBe(true);
  expect(lastPrompt(model)).toContain('4711');
});

/** Returns the tools that the examples share, and a model that wants to refund these amounts. */
async function refundingEach(...amounts: number[]) {
  const scope = { openai: () => undefined, tool: ai.tool, z };
  const tools = await evaluate<ai.ToolSet>(sharedAgent, scope, 'tools');
  const spy = vi.spyOn(tools.refund!, 'execute');
  const calls = amounts.map((amount) =>
    call('refund', { order: 7, amount }, { toolCallId: `id-${amount}` }),
  );
  const refunded = () => spy.mock.calls.map(([input]) => input.amount);
  return { tools, model: mockModel(calls, [text('Done')]), refunded };
}

it("the README's approval rules deny, approve and ask about the README's tools", async () => {
  const page = await openPage();
  const { tools, model, refunded } = await refundingEach(900, 10, 30);
  const { toolApproval } = await evaluate<{ toolApproval: never }>(
    `const options = ${rules}`,
    { observe: (options: object) => options },
    'options',
  );
  const emitter = page.createLocalEmitter({ agent: 'support', ceiling: 'redacted' });
  const observed = observe({ emitter, toolApproval });
  const turn = ai.generateText({ model, tools, prompt: 'Refund me', ...observed });
  await Promise.all([turn, page.find('attention.requested').then(page.allow)]);
  expect(refunded()).toEqual([10, 30]);
});

it("the examples in files have the README's model and tools", async () => {
  expect(await read(`${EXAMPLES}/agent.mjs`)).toContain(sharedAgent.replace('// agent.mjs', ''));
});

it('an agent asks with the settings that prepareCall gives it, and keeps its own rules', async () => {
  const page = await openPage();
  const { tools, model, refunded } = await refundingEach(900, 10);
  const scope = {
    ...{ ToolLoopAgent: ai.ToolLoopAgent, observe, model, tools },
    emitter: page.createLocalEmitter({ agent: 'support' }),
    id: 'c7',
    request: new Request('http://127.0.0.1/'),
    messages: [{ role: 'user', content: 'Refund order 7' }],
  };
  const answer = evaluate<string>(
    agent,
    scope,
    '(await answer({ emitter, id, messages, request })).text',
  );
  await page.allow(await page.find('attention.requested'));
  expect([await answer, refunded()]).toEqual(['Done', [10]]);
});

/** Starts the README's streaming route, and opens its page in as many tabs as a test wants. */
async function openStreamingChat() {
  const page = await openPage();
  const aep = page.server;
  const spy = vi.fn(() => 'refunded');
  const tools = { refund: ai.tool({ inputSchema: z.object({ to: z.string() }), execute: spy }) };
  const shared = { observe, streamText: ai.streamText, isStepCount: ai.isStepCount, aep, tools };

  function send(content: string, model: ai.LanguageModel) {
    const scope = { ...shared, model, user: { id: 'kim' }, messages: [{ role: 'user', content }] };
    return evaluate(streaming, scope, 'answer(aep, user, messages)');
  }
  function openTab(run: AepEvent) {
    const client = connect(page.url, { token });
    let shown: string[] = [];
    const render = (messages: string[]) => (shown = messages);
    const reading = evaluate(chatPage, { client, run, render }, 'showTurn(client, run, render)');
    onTestFinished(async () => void (await Promise.all([client.close(), reading])));
    return (...lines: string[]) => expect.poll(() => shown, { timeout: 10_000 }).toEqual(lines);
  }
  return { page, spy, send, openTab };
}

it('a tab that opens in mid-answer misses no word, and a stopped answer keeps its text', async () => {
  const { page, send, openTab } = await openStreamingChat();
  const { model, write } = typingModel();
  await send('Hi', model);
  const run = await page.find('run.started');
  const first = openTab(run);
  for (const piece of ['One', ' two']) write(piece);
  await first('One two');

  const second = openTab(run);
  write(' three');
  await second('One two three');
  expect(await page.stop(run)).toBe(true);
  await page.find('session.ended');
  for (const shows of [first, second, openTab(run)]) await shows('One two three');
});

it('a refund to an email address is shown in full and allowed, between two messages', async () => {
  const { page, spy, send, openTab } = await openStreamingChat();
  const asking = [text('One moment'), call('refund', { to: 'kim@shop.com' })];
  await send('Refund me', mockModel(asking, [text('Refunded')]));
  const request = await page.find('attention.requested');
  expect(request.data?.prompt).toContain('kim@shop.com');
  expect(shownIn(request.data)).toBeUndefined();

  expect(await page.allow(request)).toBe(true);
  await page.find('session.ended');
  await openTab(request)('One moment', 'Refunded');
  expect(spy).toHaveBeenCalledOnce();
});

const { generateText, isStepCount, tool, ToolLoopAgent } = ai;

it('an allowed MCP call that its server refuses has failed, and the model reads why', async () => {
  const page = await openPage();
  const server = new McpServer({ name: 'files', version: '1' });
  for (const name of ['write_file', 'edit_file', 'move_file', 'create_directory']) {
    server.registerTool(name, {}, () => Promise.reject(new Error('Access denied')));
  }
  const [clientEnd, serverEnd] = InMemoryTransport.createLinkedPair();
  await server.connect(serverEnd);
  const model = mockModel([call('write_file')], [text('Sorry')]);
  const Experimental_StdioMCPTransport = vi.fn(function () {
    return clientEnd;
  });
  const scope = { createMCPClient, Experimental_StdioMCPTransport, generateText, isStepCount };
  const done = evaluate(files, { ...scope, observe: page.observe, model }, 'undefined');
  await page.allow(await page.find('attention.requested'));
  await done;

  expect(await page.find('tool.failed')).toMatchObject({ subject: 'write_file' });
  expect(lastPrompt(model)).toContain('Access denied');
});

it("a subagent's call waits for approval, and Stop on its parent ends both", async () => {
  const page = await openPage();
  const { spy, settings } = refunding();
  const parent = mockModel([call('billing', { prompt: 'Refund orders 7 and 8' })]);
  const subagent = mockModel([call('refund', { order: 7 })], [call('refund', { order: 8 })]);
  const model = mockModel();
  model.doGenerate = (options) =>
    (options.tools?.[0]?.name === 'billing' ? parent : subagent).doGenerate(options);
  const scope = { generateText, isStepCount, tool, ToolLoopAgent, z, observe: page.observe };
  const done = evaluate(delegating, { ...scope, ...settings, model }, 'undefined');
  const stopped = expect(done).rejects.toMatchObject({ name: 'AbortError' });
  await page.allow(await page.find('attention.requested'));
  await page.find('attention.requested', 1);
  // Each agent has its own connection, so their Events arrive in any order.
  const turns = await Promise.all([0, 1].map((index) => page.find('run.started', index)));
  await page.stop(turns.find(({ agent }) => agent === 'support')!);
  await stopped;

  const ends = await Promise.all([0, 1].map((index) => page.find('run.cancelled', index)));
  expect(ends.map(({ agent }) => agent).sort()).toEqual(['billing', 'support']);
  expect(spy).toHaveBeenCalledExactlyOnceWith({ order: 7 }, expect.anything());
});
