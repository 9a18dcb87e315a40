// The spans that a monitor had acknowledged, but not yet stored, when it was killed.
import { readFile, writeFile } from 'node:fs/promises';

import type { Filled } from '../frozen-files.ts';
import { type Home, type Monitor, startMonitor } from '../home.ts';

const JOURNAL = 'data/spans.jsonl';
const ROOT_ID = '1'.repeat(16);

export interface FrozenSpans {
  /** The span that the others are waiting for. */
  readonly root: object;
}

export function startTraced(home: Home): Promise<Monitor> {
  return startMonitor(home, ['--capture', 'redacted']);
}

export async function sendSpans({ url, ownerToken }: Monitor, spans: object[]): Promise<void> {
  const resource = { attributes: toAttributes({ 'service.name': 'cook' }) };
  const response = await fetch(`${url}/v1/traces`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Bearer ${ownerToken}` },
    body: JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans }] }] }),
  });
  if (!response.ok) throw new Error(`the spans were rejected: ${await response.text()}`);
}

export async function fillSpans(home: Home): Promise<Filled<FrozenSpans>> {
  let journal: Buffer;
  {
    await using monitor = await startTraced(home);
    await sendSpans(monitor, [
      toSpan('2'.repeat(16), 'chat', { 'gen_ai.usage.input_tokens': '4321' }),
      toSpan('3'.repeat(16), 'execute_tool', {
        'gen_ai.tool.name': 'shell',
        'gen_ai.tool.call.arguments': '{"command":"peel quince"}',
        'gen_ai.tool.call.result': 'Found a kumquat',
      }),
    ]);
    // A clean stop stores the spans, and removes the file.
    journal = await readFile(home.file(JOURNAL));
  }
  await writeFile(home.file(JOURNAL), journal);
  const root = toSpan(ROOT_ID, 'invoke_agent', { 'session.id': 'jam' });
  return { paths: [JOURNAL], expected: { root } };
}

function toSpan(spanId: string, operation: string, attributes: Record<string, string>): object {
  const time = `${Date.UTC(2026, 0, 2)}000000`;
  return {
    traceId: '1'.repeat(32),
    spanId,
    parentSpanId: spanId === ROOT_ID ? undefined : ROOT_ID,
    name: operation,
    startTimeUnixNano: time,
    endTimeUnixNano: time,
    attributes: toAttributes({ 'gen_ai.operation.name': operation, ...attributes }),
  };
}

function toAttributes(values: Record<string, string>): object[] {
  return Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));
}
