// Runs the framework recipes of docs/kit/own-agent.md as they are, with the versions that they pin.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { connect, type SocketClient } from '@aepkit/client';
import { createDispatcher } from '@aepkit/client/control';
import { createServer, type ServerOptions } from '@aepkit/server';
import { launch } from '@aepkit/testkit';
import { type Reply, startFakeOpenAi, TOKENS } from '@aepkit/testkit/fake-openai';
import { findInstalledNames } from '@aepkit/testkit/markdown';
import { beforeAll, describe, expect, inject, it, onTestFinished, vi } from 'vitest';

import { installedFolder } from '../src/lab-paths.js';
import { download } from '../src/pnpm.js';
import { ROOT } from '../src/workspace.js';

type AepEvent = Parameters<NonNullable<ServerOptions['onEvent']>>[0];

const PAGE = readFileSync(join(ROOT, 'docs/kit/own-agent.md'), 'utf8');
const PATIENT = { timeout: 60_000 };
const token = 'a-token-for-the-frameworks';
const lab = inject('lab');

const FILES: Readonly<Record<string, string>> = {
  'OpenAI Agents SDK': 'openai-agents.mjs',
  LangGraph: 'langgraph.mjs',
};

const readExample = (file: string) =>
  readFileSync(join(ROOT, 'docs/examples/own-agent', file), 'utf8');
const readProgram = (framework: string) => readExample(FILES[framework]!);
/** Returns the item of the page's list that says what to install. */
const readItem = (framework: string) =>
  PAGE.split(/\n(?! )/).find((item) => item.startsWith(`- [${framework}]`))!;

/** Installs a recipe's packages beside our packed ones. */
async function install(framework: string, folder: string): Promise<void> {
  const ours = inject('packages')
    .filter(({ short }) => short === 'emitter' || short === 'server')
    .map((each) => [each.name, `link:${installedFolder(lab, each)}`] as const);
  const pinned = findInstalledNames(readItem(framework)).map(
    (name) => name.split(/(?<=.)@/) as [string, string],
  );
  await download(folder, Object.fromEntries([...pinned, ...ours]));
}

/** Runs a program beside a model that gives these replies. */
async function launchWithModel(file: string, replies: readonly Reply[], env = {}) {
  const model = await startFakeOpenAi(replies);
  const program = launch(process.execPath, {
    args: [file],
    env: {
      ...env,
      OPENAI_BASE_URL: model.url,
      OPENAI_API_KEY: 'none',
      OPENAI_AGENTS_DISABLE_TRACING: '1',
      // LangChain traces if any of these is `true`.
      LANGSMITH_TRACING: undefined,
      LANGSMITH_TRACING_V2: undefined,
      LANGCHAIN_TRACING: undefined,
      LANGCHAIN_TRACING_V2: undefined,
    },
  });
  onTestFinished(async () => {
    await program.stop('SIGKILL');
    await model[Symbol.asyncDispose]();
  });
  return { model, program };
}

/** Starts a server, a model and the recipe, and waits until it asks for approval. */
async function start(folder: string, replies: readonly Reply[]) {
  const events: AepEvent[] = [];
  const server = createServer({ token, onEvent: (event) => void events.push(event) });
  const url = await server.listen(0);
  const client = connect(url, { token });
  const dispatcher = createDispatcher({ source: 'aep://host/agent/kim', agent: 'kim' });
  onTestFinished(async () => {
    dispatcher.close();
    await client.close();
    await server.close();
  });
  const env = { AEP_URL: url, AEP_TOKEN: token };
  const { model, program } = await launchWithModel(join(folder, 'agent.mjs'), replies, env);

  const find = (type: string) =>
    vi.waitUntil(() => events.find((event) => event.type === type), PATIENT);
  const request = await Promise.race([
    find('attention.requested'),
    program.exit.then(({ stderr }) => expect.fail(stderr)),
  ]);
  const send = ({ wire }: ReturnType<typeof dispatcher.command>) =>
    vi.waitUntil(async () => (await client.command(wire)).type === 'sent', PATIENT);
  const { session = '', run = '' } = request;
  const cancel = { session, run, data: { scope: 'run' } };
  return {
    request,
    model,
    answer: (option: string) => send(dispatcher.respond(request, { option })),
    stop: () => send(dispatcher.command('control.cancel', cancel)),
    /** Waits for a clean exit. Returns the output, and the Events whose type has a prefix. */
    async end() {
      const { stdout, ...exit } = await program.exit;
      expect(exit).toMatchObject({ code: 0, stderr: '' });
      await find('session.ended');
      const sent = (prefix: string) => events.filter(({ type }) => type.startsWith(prefix));
      return { stdout, sent };
    },
  };
}

describe.each(['OpenAI Agents SDK', 'LangGraph'])('the recipe for %s', (framework) => {
  const folder = join(lab, framework.replaceAll(' ', '-'));
  const usage = { data: { models: [{ model: 'gpt-5.4', ...TOKENS }] } };
  beforeAll(async () => {
    await install(framework, folder);
    writeFileSync(join(folder, 'agent.mjs'), readProgram(framework));
  }, 600_000);

  it('runs an allowed tool, and reports the turn with its tokens', async () => {
    const { request, model, answer, end } = await start(folder, [{ order: 7 }, 'Done']);
    expect(request.data?.prompt).toContain('"order": 7');
    await answer('allow');

    const { stdout, sent } = await end();
    expect(stdout).toBe('Paying back $40\nDone\n');
    expect(model.requests[1]).toContain('refunded');
    expect(sent('tool.')).toMatchObject([
      { type: 'tool.requested', subject: 'refund', data: { args_redacted: { order: 7 } } },
      { type: 'tool.completed', data: { result_redacted: 'refunded' } },
    ]);
    expect(sent('x.aepkit.run.usage')).toMatchObject([usage, usage]);
    expect(sent('run.')).toMatchObject([
      { data: { prompt: 'Refund order 7' } },
      { data: { 'gen_ai.usage.input_tokens': 2 * TOKENS.input } },
    ]);
    expect(sent('').flatMap(({ data }) => data?.summary ?? data?.text ?? [])).toEqual(['Done']);
  });

  it.each([
    ['a denied tool, which does not run', 7, 'deny', 'the user denied refund'],
    ['a tool that fails', 8, 'allow', 'there is no order 8'],
  ])('tells the server and the model about %s', async (_, order, option, message) => {
    const { model, answer, end } = await start(folder, [{ order }, 'Sorry']);
    await answer(option);

    const { stdout, sent } = await end();
    expect(stdout).toBe('Sorry\n');
    expect(model.requests[1]).toContain(option === 'deny' ? message : 'The tool failed.');
    expect(sent('tool.')).toMatchObject([
      { type: 'tool.requested' },
      {
        type: 'tool.failed',
        data: { error: { message: expect.stringContaining(message) as string } },
      },
    ]);
  });

  it('stops while it waits for approval, without running the tool', async () => {
    const { model, stop, end } = await start(folder, [{ order: 7 }, 'Done']);
    await stop();

    const { stdout, sent } = await end();
    expect([stdout, model.requests.length]).toEqual(['', 1]);
    expect(sent('run.').at(-1)).toMatchObject({ type: 'run.cancelled', data: { by: 'control' } });
    expect(sent('x.aepkit.run.usage')).toMatchObject([usage]);
  });

  it('stops during a model request', async () => {
    const { model, answer, stop, end } = await start(folder, [{ order: 7 }]);
    await answer('allow');
    await vi.waitUntil(() => model.requests.length === 2, PATIENT);
    await stop();

    const { sent } = await end();
    expect(sent('run.').at(-1)).toMatchObject({ type: 'run.cancelled', data: { by: 'control' } });
  });
});

it("the OpenAI Agents SDK's recipe asks about an MCP call, and reports its error", async () => {
  const folder = join(lab, 'mcp');
  await install('OpenAI Agents SDK', folder);
  const wrapping = `${readExample('mcp-tools.mjs')}const tools = await wrapTools(server, explain);`;
  const server = `const server = {
    name: 'shop',
    listTools: async () => [{ name: 'refund-order', inputSchema: { type: 'object', properties: {} } }],
    callToolResult: async (name, { order }) =>
      ({ isError: true, content: [{ type: 'text', text: name + ': no order ' + order }] }),
  };`;
  const program = readProgram('OpenAI Agents SDK')
    .replace('const agent', `${server}${wrapping}const agent`)
    .replace('tools: [refundTool]', 'tools');
  writeFileSync(join(folder, 'agent.mjs'), program);
  // The SDK gives the model another spelling of the name, which the server wouldn't know.
  const { model, answer, end } = await start(folder, [{ order: 8, tool: 'refund_order' }, 'Sorry']);
  await answer('allow');

  const { sent } = await end();
  expect(sent('tool.failed')).toMatchObject([
    { data: { error: { message: 'refund-order: no order 8' } } },
  ]);
  expect(model.requests[1]).toContain('no order 8');
}, 600_000);

describe('the recipe for your own app', () => {
  const folder = join(lab, 'own-app');
  beforeAll(async () => {
    await install('OpenAI Agents SDK', folder);
    const [agent] = readProgram('OpenAI Agents SDK').split('const prompt');
    const login = 'const findUser = (cookie) => ({ id: cookie });';
    writeFileSync(join(folder, 'your-app.mjs'), `${agent}${login} export { agent, findUser };`);
    const route = "console.log(await aep.listen(0)); await answer({ id: 'kim' }, 'Refund it');";
    writeFileSync(join(folder, 'app.mjs'), readExample('own-app.mjs') + route);
  }, 600_000);

  /** Follows a turn in the customer's tab, which responds to its request by calling `react`. */
  async function chat(replies: Reply[], react: (tab: SocketClient, request: AepEvent) => unknown) {
    const { model, program } = await launchWithModel(join(folder, 'app.mjs'), replies);
    const [url] = await program.output(/http\S+/);
    const tab = connect(url, { headers: { cookie: 'kim' } });
    onTestFinished(() => tab.close());
    const events: AepEvent[] = [];
    for await (const event of tab.subscribe({ from: 'all' })) {
      if (event.type === 'session.ended') break;
      events.push(event);
      if (event.type === 'attention.requested') await react(tab, event);
    }
    const { stdout, stderr } = await program.stop();
    return { model, events, stdout, stderr };
  }
  const allow = (tab: SocketClient, request: AepEvent) => tab.respond(request, { option: 'allow' });

  it('streams the text before and after an allowed call', async () => {
    const text = `Hi 👋${' tea'.repeat(500)}`;
    const { events, stdout } = await chat([{ text, order: 7 }, 'It is refunded.'], allow);
    const textsOf = (kind: string) =>
      events.filter(({ type }) => type.endsWith(kind)).map(({ data }) => data?.text as string);
    expect(textsOf('message.replied')).toEqual([text, 'It is refunded.']);
    expect(textsOf('message.delta').join('')).toBe(`${text}It is refunded.`);
    expect(stdout).toContain('Paying back');
    expect(events.at(-1)?.type).toBe('run.finished');
  });

  it('shows errors to the developer, but neither to the customer nor to the model', async () => {
    const { events, model, stderr } = await chat([{ order: 8 }, new Error('unpaid bill')], allow);
    expect(events.slice(-2)).toMatchObject([{ type: 'tool.failed' }, { type: 'run.failed' }]);
    expect(JSON.stringify([events, model.requests])).not.toMatch(/no order 8|unpaid bill/);
    expect(stderr).toMatch(/no order 8\n.*unpaid bill/);
  });

  it('stops without running the tool, or logging an error', async () => {
    const { events, model, ...output } = await chat([{ order: 7 }], (tab, to) => tab.cancel(to));
    expect(events.at(-1)).toMatchObject({ type: 'run.cancelled', data: { by: 'control' } });
    expect(output.stdout).not.toContain('Paying back');
    expect([output.stderr, model.requests.length]).toEqual(['', 1]);
  });
});
