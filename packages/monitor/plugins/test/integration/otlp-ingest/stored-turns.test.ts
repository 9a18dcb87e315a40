import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

import type { AepEvent } from '@aepkit/envelope';
import { HISTORY } from '@aepkit/history/storage';
import { tempDir } from '@aepkit/testkit';
import { own } from '@aepkit/utils';
import { beforeAll, describe, expect, it } from 'vitest';

import { encodeTraces } from '../../../src/otlp/index.js';
import {
  AGENT,
  buildTrace,
  post,
  send,
  startIngest,
  summarize,
  TOOL,
} from '../../otlp-ingest/support.js';

const PASSWORD = 'made-up-Zq81xw';

const LOOKUP = [
  ['run.started', 'Where is order 7?'],
  ['tool.requested', { order: '7' }],
  ['tool.completed', { order: '7', state: 'shipped', password: '[REDACTED:secret]' }],
];
const WHERE = [...LOOKUP, ['run.finished', 'It has shipped.']];
const ADK_CALL = [
  LOOKUP[1],
  ['tool.completed', expect.objectContaining({ response: LOOKUP[2]![1] })],
];
const chat = (error: string) => [
  ...WHERE,
  ['run.started', 'Refund order 9'],
  ['tool.requested', { order: '9' }],
  ['tool.failed', expect.stringMatching(error)],
  ['run.finished', 'I cannot find it.'],
];

/** Each recording, with how many responses the model gave, and what its Events say. */
const RECORDINGS: [string, number, unknown[]][] = [
  ['pydantic-otel-chat', 4, chat('^there is no order 9$')],
  [
    'pydantic-otel-typed',
    1,
    [
      ['run.started', 'Judge order 7'],
      ['run.finished', '{"verdict":"genuine"}'],
    ],
  ],
  ['openai-openinference-chat', 4, chat('^Error running tool')],
  [
    'openai-openinference-refused',
    1,
    [...LOOKUP, ['run.failed', expect.stringContaining('the context is too long')]],
  ],
  ['openai-openinference-thinking', 2, WHERE],
  ['openai-js-chat', 4, chat('^Error running tool')],
  ['langgraph-openinference-chat', 4, chat('^there is no order 9$')],
  ['langgraph-openinference-long', 2, WHERE],
  ['langgraph-openllmetry-chat', 4, chat('^there is no order 9$')],
  // A streamed run with a planning step, whose agent span has the system prompt in its output.
  [
    'smolagents-planned',
    3,
    [
      ...LOOKUP,
      ['tool.requested', { answer: 'It has shipped.' }],
      ['tool.completed', 'It has shipped.'],
      ['run.finished', undefined],
    ],
  ],
  // A failed run has two steps, but no agent span.
  [
    'smolagents-refused',
    1,
    [
      ['run.started', 'New task:\nWhere is order 7?'],
      ...LOOKUP.slice(1),
      ['run.failed', expect.stringContaining('the context is too long')],
    ],
  ],
  ['adk-parallel', 2, [WHERE[0], ...ADK_CALL, ...ADK_CALL, WHERE.at(-1)]],
  // JavaScript drops the last attributes, so only the graph's own input has the prompt.
  [
    'langchain-js-long',
    2,
    [LOOKUP[0], ['tool.requested', undefined], LOOKUP[2], ['run.finished', undefined]],
  ],
];

/** Renames the service after the recording, to tell their Events apart. */
function readRecording(name: string): Buffer {
  const file = new URL(`../../otlp/recordings/shop/${name}.json.gz`, import.meta.url);
  const json = gunzipSync(readFileSync(file)).toString();
  return Buffer.from(json.replaceAll(/(?<="service.name","value":\{"stringValue":")[^"]+/g, name));
}

/** Has the password in each place that we unwrap. */
function buildLogin(): Uint8Array {
  const secret = JSON.stringify({ password: PASSWORD });
  const call = 'llm.output_messages.0.message.tool_calls.0.tool_call.function';
  const failure = { kwargs: { tool_call_id: '1', status: 'error', content: secret } };
  const spans = buildTrace(
    'login',
    { attributes: { ...AGENT, final_result: JSON.stringify({ args: secret }) } },
    { name: 'chat', attributes: { [`${call}.name`]: 'shell', [`${call}.arguments`]: secret } },
    { attributes: { ...TOOL, 'input.value': PASSWORD, 'output.value': JSON.stringify(failure) } },
    { attributes: { ...TOOL, 'input.value': `{"input_str":"","inputs":${secret}}` } },
    { attributes: { ...TOOL, 'input.value': PASSWORD, 'gen_ai.tool.name': 'unannounced' } },
  );
  return encodeTraces(spans, 'json');
}

async function storeAll(capture: string) {
  await using dir = await tempDir();
  const receiver = await startIngest({ data: dir.path, capture });
  for (const [name] of RECORDINGS) await post(receiver, readRecording(name), 'json');
  await post(receiver, buildLogin(), 'json');
  // Stopping stores the traces without waiting for more spans.
  await receiver.close();

  await using monitor = await startIngest({ data: dir.path, capture });
  return await Array.fromAsync(
    monitor.service(HISTORY)!.events(),
    ({ json }) => JSON.parse(json) as AepEvent,
  );
}

function listSteps(events: AepEvent[]) {
  return events
    .filter(({ type }) => /^(run|tool)\./.test(type))
    .map(({ type, data = {} }) => [
      type,
      data.prompt ??
        data.summary ??
        data.args_redacted ??
        own(data.error, 'message') ??
        data.result_redacted,
    ]);
}

describe('at the level redacted', () => {
  let events: AepEvent[];
  beforeAll(async () => {
    events = await storeAll('redacted');
  });
  // Sessions are stored concurrently, so their Events can be in any order or interleaved.
  const eventsOf = (name: string) =>
    [...Map.groupBy(events, ({ session }) => session).values()]
      .sort(([a], [b]) => a!.time.localeCompare(b!.time))
      .flat()
      .filter(({ agent }) => agent === name);

  it.each(RECORDINGS)('stores the turns, calls and tokens of %s', (name, responses, steps) => {
    expect(listSteps(eventsOf(name))).toEqual(steps);
    const usages = eventsOf(name).flatMap(({ data }) => data?.models ?? []);
    // smolagents doesn't report cached tokens.
    const cached = name.startsWith('smolagents') ? 0 : 400;
    expect(usages.filter((usage) => own(usage, 'input') !== 0)).toMatchObject(
      Array.from({ length: responses }, () => ({ input: 1000, output: 50, cache_read: cached })),
    );
  });

  it('redacts whatever it unwraps, and stores no system prompt', () => {
    const steps = listSteps(eventsOf('login')).map((step) => JSON.stringify(step));
    expect(steps.filter((step) => step.includes('password'))).toHaveLength(4);
    expect(JSON.stringify(events)).not.toMatch(new RegExp(`${PASSWORD}|SYSTEM-PROMPT`));
  });
});

it('stores the outcomes but no text at the level metadata', async () => {
  const json = JSON.stringify(await storeAll('metadata'));
  expect(json).toContain('"run.failed"');
  expect(json).not.toMatch(/order|shipped|genuine|too long|password/);
});

it('ends a turn once, whichever batch has its failed request', async () => {
  await using monitor = await startIngest();
  const build = (name: string) =>
    buildTrace(
      name,
      { attributes: { ...AGENT, 'session.id': name } },
      { name: 'chat', attributes: { 'gen_ai.usage.input_tokens': 5 }, error: 'broke' },
    );
  const [early, late] = [build('early'), build('late')];
  await send(monitor, [early[1]!, late[0]!]);
  await expect.poll(() => summarize(monitor, 'late')).toMatchObject([{ turns: 1 }]);
  await send(monitor, [late[1]!, early[0]!]);
  await expect.poll(() => summarize(monitor, 'late')).toMatchObject([{ input: 5 }]);

  const listRuns = async () => {
    const events = await Array.fromAsync(
      monitor.service(HISTORY)!.events(),
      ({ json }) => JSON.parse(json) as AepEvent,
    );
    return events
      .filter(({ type }) => type.startsWith('run.'))
      .map(({ agent, type }) => `${agent} ${type}`);
  };
  await expect
    .poll(listRuns)
    .toEqual(['late run.started', 'late run.finished', 'early run.started', 'early run.failed']);
});

it('counts a running turn that it has to evict, but no other traffic', async () => {
  await using monitor = await startIngest();
  const [, call] = buildTrace('busy', { attributes: AGENT }, { attributes: TOOL });
  const queries = Array.from({ length: 10_000 }, (_, index) => ({
    ...call!,
    spanId: String(index).padStart(16, 'a'),
    attributes: {},
  }));
  await send(monitor, [...buildTrace('done', { attributes: AGENT }), call!, ...queries]);

  expect(await summarize(monitor, 'busy')).toMatchObject([{ turns: 1, calls: 1 }]);
  expect(monitor.host.ignored.list().filter(({ unit }) => unit === 'turn')).toMatchObject([
    { origin: 'busy', count: 1, remedy: expect.any(String) },
  ]);
});
