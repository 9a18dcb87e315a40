// Runs the framework recipes of docs/kit/own-agent.md as printed, with the versions that they pin.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { connect } from '@aepkit/client';
import { createDispatcher } from '@aepkit/client/control';
import { createServer, type ServerOptions } from '@aepkit/server';
import { launch } from '@aepkit/testkit';
import { beforeAll, describe, expect, inject, it, onTestFinished, vi } from 'vitest';

import { installedFolder } from '../src/lab-paths.js';
import { download } from '../src/pnpm.js';
import { findInstalledNames } from '../src/readme.js';
import { ROOT } from '../src/workspace.js';
import { type Reply, startFakeOpenAi, TOKENS } from './fake-openai.js';

type AepEvent = Parameters<NonNullable<ServerOptions['onEvent']>>[0];

const PAGE = readFileSync(join(ROOT, 'docs/kit/own-agent.md'), 'utf8');
const PATIENT = { timeout: 60_000 };
const token = 'a-token-for-the-frameworks';
const lab = inject('lab');

/** Installs a recipe's packages beside the packed emitter, and writes its program. */
async function install(heading: string, folder: string): Promise<void> {
  const section = PAGE.split(/^#+ /m).find((each) => each.startsWith(`${heading}\n`)) ?? '';
  const emitter = inject('packages').find(({ short }) => short === 'emitter')!;
  const pinned = findInstalledNames(section).map(
    (name) => name.split(/(?<=.)@/) as [string, string],
  );
  await download(folder, {
    ...Object.fromEntries(pinned),
    [emitter.name]: `link:${installedFolder(lab, emitter)}`,
  });
  writeFileSync(join(folder, 'agent.mjs'), /^```js\n([^]*?)^```$/m.exec(section)?.[1] ?? '');
}

/** Starts a server, a model and the recipe, and waits until it asks for approval. */
async function start(folder: string, replies: readonly Reply[]) {
  const events: AepEvent[] = [];
  const server = createServer({ token, onEvent: (event) => void events.push(event) });
  const url = await server.listen(0);
  const model = await startFakeOpenAi(replies);
  const client = connect(url, { token });
  const dispatcher = createDispatcher({ source: 'aep://host/agent/kim', agent: 'kim' });
  const program = launch(process.execPath, {
    args: [join(folder, 'agent.mjs')],
    env: {
      AEP_URL: url,
      AEP_TOKEN: token,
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
    dispatcher.close();
    await Promise.all([program.stop('SIGKILL'), client.close()]);
    await Promise.all([model[Symbol.asyncDispose](), server.close()]);
  });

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

describe.each(['OpenAI Agents SDK', 'LangGraph'])('the recipe for %s', (heading) => {
  const folder = join(lab, heading.replaceAll(' ', '-'));
  const usage = { data: { models: [{ model: 'gpt-5.4', ...TOKENS }] } };
  beforeAll(() => install(heading, folder), 600_000);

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
      { data: { summary: 'Done', 'gen_ai.usage.input_tokens': 2 * TOKENS.input } },
    ]);
  });

  it.each([
    ['a denied tool, which does not run', 7, 'deny', 'the user denied refund'],
    ['a tool that fails', 8, 'allow', 'there is no order 8'],
  ])('tells the server and the model about %s', async (_, order, option, message) => {
    const { model, answer, end } = await start(folder, [{ order }, 'Sorry']);
    await answer(option);

    const { stdout, sent } = await end();
    expect(stdout).toBe('Sorry\n');
    expect(model.requests[1]).toContain(message);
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
