// Python's agent frameworks send their traces to the monitor, set up by the lines in our docs.
import { homedir } from 'node:os';

import { startFakeOpenAi, TOKENS } from '@aepkit/testkit/fake-openai';
import { beforeAll, expect, it } from 'vitest';

import { aepIn, startMonitor } from '../../test/support.js';
import { fromDocs, needsPython, read, runPython } from './support.mjs';

needsPython();

const REPLIES = [
  [{ order: 'A7' }, 'It is refunded.'],
  [{ order: 'B9' }, 'I cannot find it.'],
  [{ order: 'A7' }, new Error('the context is too long')],
].flat();

const aep = aepIn(homedir());
let monitor;
beforeAll(async () => {
  monitor = await startMonitor(aep, ['--capture', 'redacted']);
  return () => monitor.process.stop();
});

/** Returns the lines of Python below the comment that starts with `title`. */
const linesFor = (title) => fromDocs(new RegExp(`^# ${title}(:.*)?\n(\\w.*\n)+`, 'm'));

async function readEvents(session, ...types) {
  const filter = ['--session', session, ...types.flatMap((type) => ['--type', type])];
  const { stdout } = await aep.call(['tail', '--json', '--no-follow', ...filter]);
  return (stdout.match(/.+/g) ?? []).map((line) => JSON.parse(line));
}

it.each([
  { title: 'Pydantic AI', chat: 'pydantic' },
  { title: 'Pydantic AI with Logfire', chat: 'pydantic', exporter: '' },
  { title: 'OpenAI Agents', chat: 'openai' },
  { title: 'LangGraph', chat: 'langgraph' },
  { title: 'LangGraph with OpenLLMetry', chat: 'langgraph' },
])('a chat in $title shows its turns, calls, failures and tokens', async (setup) => {
  const { title, chat, exporter = linesFor('The exporter') } = setup;
  const session = crypto.randomUUID();
  await using model = await startFakeOpenAi(REPLIES);
  const program = [exporter, linesFor(title), read('chat.py'), `chat_with_${chat}("${session}")`];
  await runPython(program.join('\n'), [
    ...fromDocs(/^(export OTEL_.*\n)+/m, monitor.url).match(/\w+=\S+/g),
    `OPENAI_BASE_URL=${model.url}`,
    'OPENAI_API_KEY=none',
  ]);

  const refund = (order) => ({ subject: 'refund', data: { args_redacted: { order } } });
  const failure = (pattern) => ({ data: { error: { message: expect.stringMatching(pattern) } } });
  await expect
    .poll(() => readEvents(session, 'run.*', 'tool.*'))
    .toMatchObject([
      { type: 'run.started', agent: 'shop-bot', data: { prompt: 'Refund order A7' } },
      { type: 'tool.requested', ...refund('A7') },
      { type: 'tool.completed', data: { result_redacted: 'refunded' } },
      { type: 'run.finished', data: { summary: 'It is refunded.' } },

      { type: 'run.started', data: { prompt: 'Refund order B9' } },
      { type: 'tool.requested', ...refund('B9') },
      { type: 'tool.failed', ...failure(/there is no order B9/) },
      { type: 'run.finished', data: { summary: 'I cannot find it.' } },

      { type: 'run.started', data: { prompt: 'Try A7 again' } },
      { type: 'tool.requested', ...refund('A7') },
      { type: 'tool.completed', data: { result_redacted: 'refunded' } },
      { type: 'run.failed', ...failure(/the context is too long/) },
    ]);

  const events = await readEvents(session);
  expect(JSON.stringify(events)).not.toContain('You work for a shop');
  const usage = events.flatMap(({ data }) => data?.models ?? []);
  for (const [kind, perReply] of Object.entries(TOKENS)) {
    const total = usage.reduce((sum, each) => sum + (each[kind] ?? 0), 0);
    // The refused request costs nothing.
    expect(total, kind).toBe(perReply * (REPLIES.length - 1));
  }
});
