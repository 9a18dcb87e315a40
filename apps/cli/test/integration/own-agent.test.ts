// Runs the programs of docs/kit/own-agent.md as they are.
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';

import { parseEvent } from '@aepkit/envelope';
import { launch, type Launched, tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { skipUnless } from '@aepkit/testkit/system';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

const PATIENT = { timeout: 60_000, interval: 200 };
const PYTHON = process.env.AEPKIT_PYTHON ?? 'python3';
const hasPython = spawnSync('python3', ['--version']).status === 0;

const read = (path: string) =>
  readFile(new URL(`../../../../docs/${path}`, import.meta.url), 'utf8');
// `tools/packaging` runs the recipes for other frameworks, and `interop/python` the page's Python.
const [asking = ''] = /(?<=^```js\n)[^]*?(?=^```$)/m.exec(await read('kit/own-agent.md')) ?? [];
const working = await read('examples/own-agent/backups.mjs');
const python = await read('examples/own-agent/agent.py');
const askingPython = await read('examples/own-agent/ask.py');

const home = await tempDir();
const aep = aepIn(home.path);
const monitor = await startMonitor(aep);
afterAll(async () => {
  await monitor.process.stop();
  await home.remove();
});

function run(program: string, folder = home.path): Launched {
  return launch(process.execPath, {
    args: ['--input-type=module', '-e', program],
    cwd: import.meta.dirname,
    env: cleanEnv(folder),
  });
}

/** Waits for an Event of a type. */
function waitFor(type: string, agent = 'night-shift'): Promise<{ id: string; session: string }> {
  return vi.waitFor(async () => {
    const filter = encodeURIComponent(JSON.stringify({ type, agent }));
    const response = await fetch(`${monitor.url}/stream?from=all&live=0&filter=${filter}`);
    const json = /^data: (.*)/m.exec(await response.text())?.[1] ?? '';
    return JSON.parse(json) as { id: string; session: string };
  }, PATIENT);
}

it.each([
  ['allow', 'Deleting them.\n'],
  ['deny', 'Keeping them.\n'],
])(
  'the program that asks gets the %s of a person, without a token or an address',
  async (option, stdout) => {
    const program = run(asking.replace('night-shift', option));
    const { id } = await waitFor('attention.requested', option);
    expect(await aep.call(['inbox', 'answer', id, '--option', option])).toMatchObject({ code: 0 });
    expect(await program.exit).toMatchObject({ code: 0, stdout, stderr: '' });
  },
);

it('the program that works ends its turn and its session after aep stop', async () => {
  // It must not finish first on a busy machine.
  const program = run(working.replace('setTimeout(1000', 'setTimeout(100_000'));
  const { session } = await waitFor('tool.requested');
  expect(await aep.run(['stop', session, '--wait', '60'])).toMatchObject({ code: 0 });
  expect(await program.exit).toMatchObject({ code: 0, stderr: '' });
  expect(await waitFor('run.cancelled')).toMatchObject({ session });
});

/** A model and its tools. The stream never ends. */
const MOCKS = `
  import { jsonSchema, tool } from 'ai';
  import { MockLanguageModelV4 } from 'ai/test';
  const usage = { inputTokens: { total: 50000 }, outputTokens: { total: 1000 } };
  const respond = (unified, part) => ({ content: [part], finishReason: { unified }, usage });
  const model = new MockLanguageModelV4({
    modelId: 'claude-sonnet-4-5',
    doGenerate: [
      respond('tool-calls', { type: 'tool-call', toolCallId: 'a', toolName: 'refund', input: '{}' }),
      respond('stop', { type: 'text', text: 'Done' }),
    ],
    doStream: {
      stream: new ReadableStream({
        start(stream) {
          stream.enqueue({ type: 'text-start', id: 't' });
          stream.enqueue({ type: 'text-delta', id: 't', delta: 'Hi' });
        },
      }),
    },
  });
  const tools = { refund: tool({ inputSchema: jsonSchema({}), execute: () => console.log('Paid') }) };
`;

it('an AI SDK program waits for approval, shows its cost, and exits by itself', async () => {
  const program = run(`${MOCKS}
    import { observe } from '@aepkit/ai-sdk';
    import { generateText, isStepCount } from 'ai';
    const observed = observe({ agent: 'support', ceiling: 'redacted', ask: ['refund'] });
    const settings = { model, tools, prompt: 'Refund order 7', stopWhen: isStepCount(10) };
    console.log((await generateText({ ...settings, ...observed })).text);`);
  const { id } = await waitFor('attention.requested', 'support');
  expect(await aep.call(['inbox', 'answer', id, '--option', 'allow'])).toMatchObject({ code: 0 });
  expect(await program.exit).toMatchObject({ code: 0, stdout: 'Paid\nDone\n', stderr: '' });

  const { stdout } = await aep.call(['usage', '--by', 'agent', '--json']);
  const { rows } = JSON.parse(stdout) as { rows: { key: string }[] };
  expect(rows.find(({ key }) => key === 'support')).toMatchObject({
    inputTokens: 100_000,
    cost: { usd: expect.closeTo(0.33) as number },
  });
});

it('an AI SDK program exits after it abandons a stream, with or without a monitor', async () => {
  const program = `${MOCKS}
    import { observe } from '@aepkit/ai-sdk';
    import { streamText } from 'ai';
    const onIssue = ({ error }) => console.log(error.message);
    const result = streamText({ model, prompt: 'Go', ...observe({ agent: 'reader', onIssue }) });
    for await (const _ of result.textStream) break;`;
  expect(await run(program).exit).toMatchObject({ code: 0, stdout: '', stderr: '' });
  await waitFor('run.cancelled', 'reader');

  const alone = await run(program, home.file('nobody')).exit;
  expect(alone).toMatchObject({ code: 0, stdout: expect.stringContaining('no monitor') });
});

it('aep stop cuts off the answer of an AI SDK program, in a session named after its chat', async () => {
  const program = run(`${MOCKS}
    import { observe } from '@aepkit/ai-sdk';
    import { streamText } from 'ai';
    const alive = setInterval(() => {}, 1000);
    const onError = ({ error }) => console.log(error.name);
    const observed = observe({ agent: 'chat', name: 'kim/chat-7' });
    console.log(await streamText({ model, prompt: 'Go', onError, ...observed }).text);
    clearInterval(alive);`);
  const { session } = await waitFor('run.started', 'chat');
  expect(session).toMatch(/^kim\/chat-7\//);
  expect(await aep.run(['stop', session, '--wait', '60'])).toMatchObject({ code: 0 });
  expect(await program.exit).toMatchObject({ code: 0, stdout: 'AbortError\nHi\n', stderr: '' });
});

it('the Python program prints valid Events (needs python3)', async () => {
  skipUnless(hasPython, 'needs python3');
  const { stdout: input } = await launch('python3', { args: ['-c', python] }).exit;
  expect(await aep.call(['emit', '--strict', '-'], { input })).toMatchObject({ code: 0 });
  expect(await waitFor('run.finished')).toMatchObject({ agent: 'night-shift' });
});

/** Starts `ask.py` with a monitor of its own, and waits for its question. */
async function askFromPython() {
  skipUnless(
    spawnSync(PYTHON, ['-c', 'import websockets.sync.client']).status === 0,
    'needs websockets 11 or later. Install it, and set AEPKIT_PYTHON to its Python',
  );
  // Once a monitor has a token, the other tests could no longer read it without one.
  const ownHome = await tempDir();
  const aep = aepIn(ownHome.path);
  const { url, process: ownMonitor } = await startMonitor(aep);
  onTestFinished(async () => {
    await ownMonitor.stop();
    await ownHome.remove();
  });
  const token = await aep.run(['access', 'create-token', 'cleanup', '--scope', 'emit']);
  const env = cleanEnv(ownHome.path, { AEP_URL: url, AEP_TOKEN: token.stdout.trim() });
  const program = launch(PYTHON, { args: ['-c', askingPython], env });
  const first = async (type: string) =>
    (await aep.run(['tail', '--json', '--count', '1', '--type', type])).stdout;
  const { id, session = '' } = parseEvent(await first('attention.requested')).event;
  return { aep, ownMonitor, program, first, id, session };
}

it('the Python program that asks says that the connection closed if the monitor stops', async () => {
  const { ownMonitor, program } = await askFromPython();
  await ownMonitor.stop();
  const stderr = expect.stringContaining('ConnectionClosed') as string;
  expect(await program.exit).toMatchObject({ code: 1, stdout: '', stderr });
});

it('the Python program that asks gets its answer (needs websockets)', async () => {
  const { aep, program, first, id, session } = await askFromPython();

  // The answer to another request must not count.
  const stray = ['--subject', 'another', '--data', '{"answer":{"option":"deny"}}'];
  const type = ['--type', 'control.attention.respond', '--session', session];
  expect(await aep.run(['emit', ...type, ...stray])).toMatchObject({ code: 3 });
  expect(await aep.run(['inbox', 'allow', id, '--wait', '60'])).toMatchObject({ code: 0 });
  expect(await program.exit).toMatchObject({ code: 0, stdout: 'Deleting them.\n', stderr: '' });

  await first('session.ended');
  const events = await aep.run(['tail', '--json', '--no-follow', '--session', session]);
  expect(await aep.run(['validate', '-'], { input: events.stdout })).toMatchObject({ code: 0 });
});
