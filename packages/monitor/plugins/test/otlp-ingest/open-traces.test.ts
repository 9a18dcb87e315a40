import '@aepkit/testkit/home-guard';

import { setImmediate } from 'node:timers/promises';

import type { Principal } from '@aepkit/access';
import type { Host } from '@aepkit/plugin';
import { expect, it } from 'vitest';

import type { TraceSteps } from '../../src/live/index.js';
import { type AgentSpan, readSpan } from '../../src/otlp/genai.js';
import { OpenTraces } from '../../src/otlp-ingest/open-traces.js';
import { AGENT, buildTrace } from './support.js';

const CALLER = { name: 'ann' } as Principal;
/** A span with this folder is too large for the buffer. */
const LARGE_FOLDER = 'x'.repeat(32 * 1024 ** 2);

/** `onStore` gets the ids of each call's steps, and can make that call fail. */
function open(onStore?: (ids: readonly string[]) => void) {
  const stored = new Set<string>();
  const steps: TraceSteps = {
    has: (_agent, id) => Promise.resolve(stored.has(id)),
    deletedAt: () => Promise.resolve(undefined),
    lower: () => Promise.resolve(undefined),
    async store(session) {
      await setImmediate();
      onStore?.(session.steps.map(({ id }) => id));
      for (const { id } of session.steps) stored.add(id);
      return new Map();
    },
  };
  const ignore = () => undefined;
  const host = { ignored: { add: ignore }, logger: { warn: ignore } } as unknown as Host;
  const skip = () => Promise.resolve();
  const journal = { recover: () => Promise.resolve([]), add: skip, remove: skip };
  return {
    traces: new OpenTraces(steps, host, journal),
    listStored: (hook: string) => [...stored].filter((id) => id.startsWith(`${hook} `)),
  };
}

/** Returns turns of one session, each a trace with one span and three steps. */
function buildTurns(length: number): AgentSpan[] {
  const attributes = { ...AGENT, 'session.id': 's' };
  return Array.from({ length }, () => readSpan(buildTrace('bot', { attributes })[0]!));
}

function stopOf({ traceId, spanId }: AgentSpan): string {
  return `Stop ${traceId} ${spanId}`;
}

it('counts tokens once if two pieces of a trace are evicted at the same time', async () => {
  const { traces, listStored } = open();
  const usage = { 'gen_ai.usage.input_tokens': 300 };
  const spans = buildTrace(
    'bot',
    { attributes: { ...AGENT, ...usage } },
    { attributes: { 'gen_ai.operation.name': 'chat', ...usage } },
  );
  await Promise.all(
    spans.map((span) => traces.add([{ ...readSpan(span), folder: LARGE_FOLDER }], CALLER)),
  );
  await traces.close();
  expect(listStored('Usage')).toHaveLength(1);
});

it('loses only the turn that fails, of several that are stored together', async () => {
  const turns = buildTurns(3);
  const stops = turns.map(stopOf);
  const { traces, listStored } = open((ids) => {
    if (ids.includes(stops[1]!)) throw new Error('the thread for large calls has died');
  });
  await traces.add(turns, CALLER);
  await traces.close();
  expect(listStored('Stop')).toEqual([stops[0], stops[2]]);
  expect(traces.lostSteps).toBe(3);
});

it('stores the backlog of one session in several rounds, in order', async () => {
  const turns = buildTurns(400);
  const sizes: number[] = [];
  const { traces, listStored } = open((ids) => sizes.push(ids.length));
  await traces.add(turns, CALLER);
  await traces.close();
  expect(sizes).toEqual([501, 501, 198]);
  expect(listStored('Stop')).toEqual(turns.map(stopOf));
});

it('waits for evicted traces when it closes with an empty buffer', async () => {
  const { traces, listStored } = open();
  const added = traces.add([{ ...buildTurns(1)[0]!, folder: LARGE_FOLDER }], CALLER);
  await setImmediate();
  await traces.close();
  expect(listStored('Stop')).toHaveLength(1);
  await added;
});
