import { redactPlugin } from '@aepkit/endpoint/plugins';
import { type CallOptions, startPlugins, type TestEndpoint } from '@aepkit/endpoint/testing';
import { historyStore } from '@aepkit/history/storage';
import { createClient } from '@aepkit/model/api/client';

import { apiPlugin, historyApiPlugin } from '../../src/core/index.js';
import { hooksPlugin } from '../../src/live/index.js';
import { CONTENT_TYPES, encodeTraces, type Encoding, type Span } from '../../src/otlp/index.js';
import { otlpIngestPlugin } from '../../src/otlp-ingest/index.js';

export const AGENT = { 'gen_ai.operation.name': 'invoke_agent' };
export const TOOL = { 'gen_ai.operation.name': 'execute_tool', 'gen_ai.tool.name': 'shell' };

/** Starts the plugin with the real pipeline behind it: adapter, redaction and history. */
export function startIngest(settings: object = {}): Promise<TestEndpoint> {
  return startPlugins([apiPlugin, historyApiPlugin, redactPlugin, hooksPlugin, otlpIngestPlugin], {
    store: historyStore,
    settings: { spool: 'off', capture: 'redacted', ...settings },
  });
}

/** Posts a body of traces, by default without a token. */
export function post(
  monitor: TestEndpoint,
  body: Uint8Array,
  encoding: Encoding = 'protobuf',
  { as = 'anonymous', headers }: CallOptions = {},
) {
  const all = { 'content-type': CONTENT_TYPES[encoding], ...headers };
  return monitor.call('POST /v1/traces', { as, body, headers: all });
}

export const send = (monitor: TestEndpoint, spans: Span[], options?: CallOptions) =>
  post(monitor, encodeTraces(spans, 'protobuf'), 'protobuf', options);

export async function connectAsOwner(monitor: TestEndpoint) {
  const { authorization = '' } = await monitor.authorize('owner');
  return createClient({ url: monitor.url, token: authorization.slice('Bearer '.length) });
}

/** Returns what the API says about the sessions of an agent, in the form of `expected.json`. */
export async function summarize(monitor: TestEndpoint, agent: string) {
  const api = await connectAsOwner(monitor);
  const { sessions: all } = await api.call('GET /api/sessions');
  const summaries = all
    .filter((each) => each.agent === agent)
    .map(async (session) => {
      const { sessionId } = session;
      const { rows } = await api.call('GET /api/sessions/{sessionId}/turns', { sessionId });
      const { rows: calls } = await api.call('GET /api/sessions/{sessionId}/calls', { sessionId });
      const turns = rows.toSorted((a, b) => a.startedAt - b.startedAt);
      return {
        ...session,
        helperCalls: calls.filter(({ subagent }) => subagent !== null).length,
        input: session.inputTokens,
        output: session.outputTokens,
        cacheRead: session.cacheReadTokens,
        cacheWrite: session.cacheWriteTokens,
        prompts: turns.map(({ prompt }) => prompt),
        answers: turns.map(({ answer }) => answer),
        outcomes: calls.map(({ outcome }) => outcome),
      };
    });
  return await Promise.all(summaries);
}

let traces = 0;

/** Returns a trace of an agent. The first span is the root, and each other is below the last. */
export function buildTrace(
  agent: string,
  ...spans: (Partial<Span> & Pick<Span, 'attributes'>)[]
): Span[] {
  traces += 1;
  const idOf = (index: number) => `${traces}f${index}`.padStart(16, '0');
  return spans.map((span, index) => ({
    traceId: String(traces).padStart(32, '0'),
    spanId: idOf(index),
    parentSpanId: index === 0 ? undefined : idOf(index - 1),
    name: 'work',
    startMs: Date.now() - 1000 + index,
    endMs: Date.now() - index,
    resource: { 'service.name': agent },
    scope: 'test',
    ...span,
  }));
}
