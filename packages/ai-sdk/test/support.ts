import { createEmitter, memoryTransport, type TransportPeer } from '@aepkit/emitter';
import type { AepEvent } from '@aepkit/envelope';
import { StreamValidator } from '@aepkit/taxonomy';
import { buildWire } from '@aepkit/testkit';
import {
  generateText,
  isStepCount,
  simulateReadableStream,
  streamText,
  ToolLoopAgent,
  type ToolSet,
} from 'ai';
import { MockLanguageModelV4 } from 'ai/test';
import { expect, vi } from 'vitest';

import type { ObserveSettings } from '../src/index.js';

type Generated = Awaited<ReturnType<MockLanguageModelV4['doGenerate']>>;
type Streamed = Awaited<ReturnType<MockLanguageModelV4['doStream']>>;
type StreamPart = Streamed['stream'] extends ReadableStream<infer Part> ? Part : never;
type Part = Extract<Generated['content'][number], { type: 'text' | 'tool-call' | 'tool-result' }>;

const usage = {
  inputTokens: { total: 100, noCache: 30, cacheRead: 60, cacheWrite: 10 },
  outputTokens: { total: 20, text: 15, reasoning: 5 },
};

export const text = (text: string): Part => ({ type: 'text', text });

export function call(toolName: string, input: object = {}, more: object = {}): Part {
  const toolCallId = `id-${toolName}`;
  return { type: 'tool-call', toolCallId, toolName, input: JSON.stringify(input), ...more };
}

function toStreamParts(part: Part): StreamPart[] {
  if (part.type !== 'text') return [part];
  return [
    { type: 'text-start', id: 't' },
    { type: 'text-delta', id: 't', delta: part.text },
    { type: 'text-end', id: 't' },
  ];
}

/** A model that gives the response whose index is the number of its own earlier messages. */
export function mockModel(...responses: (Part[] | Error)[]): MockLanguageModelV4 {
  const respond = ({ prompt }: { prompt: readonly { role: string }[] }) => {
    const content = responses[prompt.filter(({ role }) => role === 'assistant').length] ?? [];
    if (content instanceof Error) throw content;
    const unified = content.some(({ type }) => type === 'tool-call') ? 'tool-calls' : 'stop';
    return { content, usage, finishReason: { unified, raw: undefined } } as const;
  };
  return new MockLanguageModelV4({
    modelId: 'claude-sonnet-4-5',
    doGenerate: (options) => Promise.resolve({ ...respond(options), warnings: [] }),
    doStream: (options) => {
      const { content, ...end } = respond(options);
      const chunks: StreamPart[] = [...content.flatMap(toStreamParts), { type: 'finish', ...end }];
      return Promise.resolve({ stream: simulateReadableStream({ chunks }) });
    },
  });
}

type Settings = Partial<ObserveSettings> & {
  readonly model: MockLanguageModelV4;
  readonly tools?: ToolSet;
  readonly abortSignal?: AbortSignal;
};

const prompt = 'Refund order 7';
const stopWhen = isStepCount(5);

async function read(stream: AsyncIterable<{ type: string }>): Promise<string> {
  let text = '';
  for await (const part of stream as ReturnType<typeof streamText>['stream']) {
    if (part.type === 'error') throw part.error;
    if (part.type === 'abort') throw new Error('aborted');
    if (part.type === 'text-delta') text += part.text;
  }
  return text;
}

const onError = () => undefined;

/** Each way to call the SDK, as a function that returns the model's text. */
export const ENTRIES: Record<string, (settings: Settings) => Promise<string>> = {
  generateText: async (settings) => (await generateText({ prompt, stopWhen, ...settings })).text,
  streamText: (settings) => read(streamText({ prompt, stopWhen, onError, ...settings }).stream),
  'agent.generate': async ({ abortSignal, ...settings }) => {
    const options = abortSignal === undefined ? { prompt } : { prompt, abortSignal };
    return (await new ToolLoopAgent(settings).generate(options)).text;
  },
  'agent.stream': async ({ abortSignal, ...settings }) => {
    const options = abortSignal === undefined ? { prompt } : { prompt, abortSignal };
    return read((await new ToolLoopAgent({ onError, ...settings }).stream(options)).stream);
  },
};

/** A session whose Events stay in memory, and the means to answer and steer it. */
export async function openSession() {
  const memory = memoryTransport();
  let peer: TransportPeer | undefined;
  const emitter = createEmitter({
    agent: 'support',
    ceiling: 'full',
    accepts: ['control.attention.respond', 'control.cancel', 'control.pause', 'control.resume'],
    transport: { send: memory.send.bind(memory), attach: (given) => void (peer = given) },
  });
  const session = await emitter.session();
  let commands = 0;

  async function command(type: string, more: object = {}): Promise<void> {
    commands += 1;
    const id = `c${commands}`;
    const from = { agent: 'kim', source: 'x:kim', session: session.name, seq: undefined };
    const attributes = { id, type: `control.${type}`, capture: 'full', data: undefined };
    peer?.onCommand?.(buildWire({ ...from, ...attributes, ...more }));
    await vi.waitUntil(async () => (await events('control.')).length === commands, { interval: 1 });
  }

  async function events(prefix = ''): Promise<AepEvent[]> {
    await emitter.flush();
    const all = memory.events.map(({ event }) => event);
    const validator = new StreamValidator();
    const issues = all.flatMap((event) => validator.push(event));
    expect(issues.filter(({ severity }) => severity === 'error')).toEqual([]);
    return all.filter(({ type }) => type.startsWith(prefix));
  }

  const asked = (count = 1) =>
    vi.waitUntil(() => session.openRequests.length === count, { interval: 1, timeout: 10_000 });

  async function answer(answer: object): Promise<void> {
    await asked();
    await command('attention.respond', { subject: session.openRequests[0], data: { answer } });
  }

  const types = async (prefix?: string) => (await events(prefix)).map(({ type }) => type);
  return { session, command, events, types, asked, answer };
}
