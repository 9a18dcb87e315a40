import '@aepkit/testkit/home-guard';

import { setImmediate } from 'node:timers/promises';

import type { Principal } from '@aepkit/access';
import type { Host } from '@aepkit/plugin';
import { expect, it } from 'vitest';

import type { TraceSteps } from '../../src/live/index.js';
import { readSpan } from '../../src/otlp/genai.js';
import { OpenTraces } from '../../src/otlp-ingest/open-traces.js';
import { AGENT, buildTrace } from './support.js';

it('counts tokens once if two pieces of a trace are evicted at the same time', async () => {
  const stored = new Set<string>();
  const steps: TraceSteps = {
    has: (_agent, id) => Promise.resolve(stored.has(id)),
    async store(session) {
      await setImmediate();
      for (const { id } of session.steps) stored.add(id);
      return new Map();
    },
  };
  const host = { ignored: { add: () => undefined } } as unknown as Host;
  const traces = new OpenTraces(steps, host);
  const usage = { 'gen_ai.usage.input_tokens': 300 };
  const spans = buildTrace(
    'bot',
    { attributes: { ...AGENT, ...usage } },
    { attributes: { 'gen_ai.operation.name': 'chat', ...usage } },
  );
  // Each piece is too large for the buffer.
  const folder = 'x'.repeat(32 * 1024 ** 2);
  const caller = { name: 'ann' } as Principal;
  await Promise.all(spans.map((span) => traces.add([{ ...readSpan(span), folder }], caller)));
  await traces.close();
  expect([...stored].filter((id) => id.startsWith('Usage'))).toHaveLength(1);
});
