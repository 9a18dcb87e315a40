import type { TestEndpoint } from '@aepkit/endpoint/testing';
import { buildWire } from '@aepkit/testkit';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';

import { ndjson, post, startHistory } from '../support.js';

const START = Date.UTC(2026, 0, 1);

let monitor: TestEndpoint;
let authorization: string;

async function get(
  path: string,
  headers: Record<string, string> = { authorization },
): Promise<Record<string, unknown>> {
  return (await (await fetch(`${monitor.url}/api/${path}`, { headers })).json()) as Record<
    string,
    unknown
  >;
}

async function allPages(path: string, member: string, rest = ''): Promise<unknown[]> {
  const { next, [member]: rows } = await get(path + rest);
  return [
    ...(rows as unknown[]),
    ...(next === undefined ? [] : await allPages(path, member, `&before=${next as string}`)),
  ];
}

function eventsOf(
  session: string,
  steps: readonly (readonly [second: number, type: string, data: object])[],
) {
  return steps.map(([second, type, data], seq) =>
    buildWire({
      id: `${session}-${seq}`,
      session,
      seq,
      type,
      run: 'r',
      data,
      capture: 'redacted',
      time: new Date(START + second * 1000).toISOString(),
    }),
  );
}

beforeAll(async () => {
  monitor = await startHistory();
  authorization = (await monitor.authorize('owner')).authorization!;
  const tool = { name: 'Bash', call_id: 'c' };
  const requests = [4, 4, 5].map(
    (second) => [second, 'attention.requested', { kind: 'input' }] as const,
  );
  const shop = eventsOf('shop', [
    [0, 'run.started', {}],
    [1, 'tool.requested', { tool, args_redacted: { command: 'make' } }],
    [2, 'tool.completed', { tool, result_redacted: 'ab😀cd', duration_ms: 1000 }],
    [3, 'tool.failed', { tool: { name: 'Read' }, error: { message: 'no rule' }, duration_ms: 10 }],
    ...requests,
    [
      6,
      'x.codex.run.usage',
      { models: [{ model: 'gpt-5', requests: 1, input: 100_000, output: 0 }] },
    ],
    [7, 'session.ended', {}],
  ]);
  await post(
    monitor.url,
    ndjson([...shop, ...eventsOf('blog', [[0, 'run.started', { prompt: 'Write' }], ...requests])]),
  );
  await vi.waitFor(
    async () => expect((await get('search?text=Write')).results).toHaveLength(1),
    20_000,
  );
}, 30_000);

afterAll(async () => {
  await monitor.close();
});

it('the output of a call is cut between characters', async () => {
  expect(await get('sessions/1/calls/1?count=3')).toMatchObject({
    input: { command: 'make' },
    output: { text: 'ab', isCut: true },
    missing: [],
  });
  expect((await get('sessions/1/calls/1')).output).toEqual({ text: 'ab😀cd', isCut: false });
  expect(await get('sessions/1/calls/0')).toMatchObject({ error: 'unknown-call' });
});

it('calls, counts and the search for sessions reveal no content without a key', async () => {
  expect(await get('sessions/1/calls/1', {})).toMatchObject({
    call: { text: null },
    input: null,
    output: null,
    missing: ['input', 'output'],
  });
  for (const path of ['sessions/1/calls/2', 'sessions/1/calls']) {
    expect(JSON.stringify(await get(path, {}))).not.toContain('no rule');
  }
  expect(await get('search?text=make', {})).toMatchObject({ error: 'key-needed' });
});

it.each(['open', 'settled'])(
  'pages have each %s request once, also those of the same time',
  async (state) => {
    expect(await allPages(`requests?state=${state}&limit=1`, 'requests')).toHaveLength(3);
  },
);

/** Returns the session ids in the first message of a stream of changes. */
async function changedIds(query: string, headers: Record<string, string> = {}): Promise<number[]> {
  const { body } = await fetch(`${monitor.url}/api/changes?${query}`, { headers });
  let text = '';
  for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (text.includes('"deleted"')) break;
  }
  return Array.from(text.matchAll(/"sessionId":(\d+)/g), (match) => Number(match[1]));
}

it('changes continue after Last-Event-ID, also if the address has an earlier revision', async () => {
  const headers = { 'last-event-id': String((await get('sessions')).revision) };
  await fetch(`${monitor.url}/api/sessions/2/marks`, {
    method: 'PUT',
    body: '{"pinned":true}',
    headers: { authorization },
  });
  expect(await Promise.all([changedIds('', headers), changedIds('after=0', headers)])).toEqual([
    [2],
    [2],
  ]);
});
