import type { ServerResponse } from 'node:http';

import { wireEvent } from '@aepkit/envelope';
import { encodeFailure, encodeResponse, encodeTraces, type Span } from '@aepkit/otlp';
import { otlpExportPlugin } from '@aepkit/plugin-otlp-export';
import { tempDir, watchLog } from '@aepkit/testkit';
import { systemTimers } from '@aepkit/utils';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type CollectorSettings, startCollector } from '../src/index.js';
import { buildTurn, closing, connectAsOwner, startReceiver } from './otlp-support.js';
import { asOwner, launchCollector, ndjson, post } from './support.js';

const SECRET = 'kumquat';

async function start(settings: CollectorSettings = {}) {
  const dir = await tempDir();
  const receiver = await startReceiver();
  const log = watchLog();
  const all = {
    port: 0,
    data: dir.path,
    spool: 'off',
    'shutdown-ms': 50,
    'otlp-export': receiver.url,
  };
  let collector = await startCollector({ ...all, ...settings }, log);
  onTestFinished(async () => {
    await collector.close();
    receiver[Symbol.dispose]();
    await dir.remove();
  });

  const api = async () => await connectAsOwner(collector);
  const states = async () => (await (await api()).call('GET /api/otlp-export')).signals;
  return {
    receiver,
    log,
    api,
    states,
    url: () => collector.url,
    send: (events: Parameters<typeof ndjson>[0]) => post(collector.url, ndjson(events)),
    caughtUp: () =>
      expect.poll(async () => (await states()).every(({ waiting }) => waiting === 0)).toBe(true),
    async restart(changes: CollectorSettings = {}) {
      await collector.close();
      collector = await startCollector({ ...all, ...settings, ...changes }, log);
    },
    async doctor() {
      const context = {
        collector: { url: collector.url, token: (await asOwner(collector)).authorization.slice(7) },
      };
      return await Array.fromAsync(otlpExportPlugin.doctor!({} as never, context));
    },
  };
}

const sessionsOf = (spans: readonly Span[]) => [
  ...new Set(spans.map(({ attributes }) => attributes['session.id'])),
];
const idsOf = (spans: readonly Span[]) => spans.map(({ spanId }) => spanId);

it('[E-127, G-031, G-032] by default, no text of any hook call leaves, and the tokens add up to the usage', async () => {
  const t = await start({ capture: 'redacted', 'otlp-signals': ['traces', 'logs'] });
  const tool = { tool_name: 'Bash', tool_use_id: 'c1', tool_input: { command: SECRET } };
  for (const [name, members] of [
    ['SessionStart', { cwd: `/${SECRET}`, session_title: SECRET }],
    ['UserPromptSubmit', { prompt: SECRET }],
    ['PreToolUse', tool],
    ['PermissionRequest', tool],
    ['PostToolUse', { ...tool, tool_response: SECRET }],
    ['PostToolUseFailure', { ...tool, tool_use_id: 'c2', error: SECRET }],
    ['Notification', { notification_type: 'idle_prompt', message: SECRET }],
    ['Stop', { last_assistant_message: SECRET }],
    ['UserPromptSubmit', { prompt: `${SECRET} again` }],
    ['StopFailure', { error: 'unknown', error_details: SECRET }],
  ] as const) {
    const body = JSON.stringify({ session_id: 'hooked', hook_event_name: name, ...members });
    const headers = { 'content-type': 'application/json' };
    await fetch(`${t.url()}/hooks/claude-code`, { method: 'POST', body, headers });
  }
  await t.send([...buildTurn('one', { text: SECRET }), ...buildTurn('two', { text: SECRET })]);
  await t.caughtUp();

  const { received, accepted } = t.receiver;
  expect(new Set(received.map(({ request }) => request.url))).toEqual(
    new Set(['/v1/traces', '/v1/logs']),
  );
  expect(Buffer.concat(received.map(({ body }) => body)).includes(SECRET)).toBe(false);
  expect(accepted.map(({ name }) => name)).toEqual(
    expect.arrayContaining([
      'invoke_agent claude-code',
      'execute_tool Bash',
      'wait permission',
      'chat gpt-5',
    ]),
  );
  const sum = (name: string) =>
    accepted.reduce((total, { attributes }) => total + Number(attributes[name] ?? 0), 0);
  const { total } = await (await t.api()).call('GET /api/usage');
  expect([sum('gen_ai.usage.input_tokens'), sum('gen_ai.usage.output_tokens')]).toEqual([
    total.inputTokens,
    total.outputTokens,
  ]);
  expect(total.inputTokens).toBe(200);
});

it('[G-036] sends texts up to its ceiling with its headers, and filters only log records', async () => {
  const t = await start({
    'otlp-capture': 'redacted',
    'otlp-signals': ['logs', 'traces'],
    'otlp-filter': '{"type":"tool.failed"}',
    'otlp-headers': 'Authorization=Basic%20a2V5==, x-team = shop',
  });
  const full = buildTurn('full', { text: SECRET }).map(({ event }) =>
    wireEvent({ ...event, capture: 'full' }),
  );
  await t.send([...buildTurn('one'), ...full]);
  await t.caughtUp();

  expect(await t.states()).toMatchObject([
    { signal: 'traces', sent: 5 },
    { signal: 'logs', sent: 2 },
  ]);
  for (const { request, body } of t.receiver.received) {
    expect(request.headers).toMatchObject({ authorization: 'Basic a2V5==', 'x-team': 'shop' });
    expect([body.includes('some text'), body.includes(SECRET)]).toEqual([true, false]);
  }
  await t.log.until(/stored in full are exported without their text/);
});

it('starts at the end of the log, and skips the past and what came as a trace', async () => {
  const t = await start({ 'otlp-export': undefined });
  const open = buildTurn('open');
  await t.send([...buildTurn('before'), ...open.slice(0, 4)]);
  await t.restart({ 'otlp-export': `${t.receiver.url}/v1/traces` });

  const past = buildTurn('past').map(({ event }) =>
    wireEvent({ ...event, time: '2020-01-01T00:00:00Z' }),
  );
  await t.send([...past, buildTurn('open')[4]!]);
  await t.caughtUp();
  const [turn] = t.receiver.accepted;
  expect(t.receiver.accepted).toMatchObject([
    { name: 'invoke_agent a1', startMs: Date.parse(open[0]!.event.time) },
  ]);

  const body = encodeTraces(
    [{ ...turn!, scope: 'other', attributes: { 'gen_ai.operation.name': 'invoke_agent' } }],
    'json',
  );
  await fetch(`${t.url()}/v1/traces`, {
    method: 'POST',
    body,
    headers: { 'content-type': 'application/json' },
  });
  await t.restart({ 'otlp-export': t.receiver.url });
  await t.caughtUp();
  expect((await (await t.api()).call('GET /api/sessions')).sessions).toHaveLength(4);
  expect(t.receiver.accepted).toHaveLength(1);
});

it('sends the span of an Event that comes out of order, and no other span again', async () => {
  const t = await start();
  const events = buildTurn('one');
  await t.send(events.toSpliced(3, 1));
  await t.caughtUp();
  await t.send([events[3]!]);
  await t.caughtUp();
  expect(t.receiver.accepted.map(({ name }) => name)).toEqual([
    'execute_tool Bash',
    'invoke_agent a1',
    'chat gpt-5',
  ]);
});

it.each([400, 413])(
  'drops only the span that gets %i, and counts a partial success',
  async (status) => {
    const t = await start();
    t.receiver.respond = (response, spans) => {
      if (spans.some(({ name }) => name.endsWith('Bad'))) return response.writeHead(status).end();
      const isOld = spans.some(({ name }) => name.endsWith('Old'));
      return response.end(
        encodeResponse('protobuf', isOld ? { rejected: 1, message: 'too old' } : undefined),
      );
    };
    await t.send([...buildTurn('one', { tool: 'Bad' }), ...buildTurn('two', { tool: 'Old' })]);
    await t.caughtUp();

    expect(new Set(idsOf(t.receiver.accepted)).size).toBe(5);
    expect(await t.states()).toMatchObject([{ sent: 4, rejected: 2, error: null }]);
    expect(await t.doctor()).toMatchObject([{ level: 'warning' }, { level: 'ok' }]);
    expect(await (await fetch(`${t.url()}/metrics`)).text()).toContain(
      'aep_otlp_export_rejected_total{signal="traces"} 2',
    );
  },
);

it.each<[string, (response: ServerResponse) => unknown, RegExp]>([
  ['rejects everything', (response) => response.writeHead(400).end(), /400.*which headers/],
  [
    'quotes the key',
    (response) => response.writeHead(401).end(encodeFailure('protobuf', `bad key ${SECRET}`)),
    /401 \(bad key \[header\]\)/,
  ],
  [
    'redirects',
    (response) => response.writeHead(307, { location: '/elsewhere' }).end(),
    /307.*new address/,
  ],
  ['breaks the connection', (response) => response.destroy(), /closed/],
])('loses nothing while the receiver %s, and says so', async (_what, respond, reason) => {
  const t = await start({ 'otlp-headers': `authorization=Bearer ${SECRET}`, 'keep-days': 1 });
  t.receiver.respond = respond;
  await t.send(buildTurn('one'));
  await expect.poll(t.states).toMatchObject([{ waiting: 5, error: expect.stringMatching(reason) }]);
  expect(await t.doctor()).toMatchObject([{ level: 'problem' }]);

  vi.setSystemTime(Date.now() + 3 * 86_400_000);
  const pruning = (await t.api()).call('POST /api/prune', { body: {} });
  expect(await pruning.finally(() => vi.useRealTimers())).toMatchObject({ events: 0 });

  t.receiver.respond = (response) => response.end();
  await t.caughtUp();
  expect(t.receiver.accepted).toHaveLength(3);
  expect(t.receiver.received.every(({ request }) => request.url === '/v1/traces')).toBe(true);
  expect(JSON.stringify(t.log.messages)).not.toContain(SECRET);
});

it('goes on after a batch that has only spans which the receiver rejects', async () => {
  const t = await start();
  t.receiver.respond = (response, spans) => response.writeHead(spans.length > 0 ? 400 : 200).end();
  await t.send(buildTurn('one'));
  await t.caughtUp();
  expect(await t.states()).toMatchObject([{ sent: 0, rejected: 3, error: null }]);
});

it('waits as long as the receiver asks', async () => {
  const t = await start();
  using timers = vi.spyOn(systemTimers, 'setTimeout');
  t.receiver.respond = (response) => response.writeHead(429, { 'retry-after': '777' }).end();
  await t.send(buildTurn('one'));
  await expect
    .poll(() => timers.mock.calls.some(([, ms]) => ms > 777_000 && ms < 778_000))
    .toBe(true);
});

it('after kill -9 while a batch is in flight, it sends every span, and repeats only that batch', async () => {
  await using dir = await tempDir();
  using receiver = await startReceiver();
  const flags = { data: dir.path, spool: 'off', 'otlp-export': receiver.url };
  const first = await launchCollector(flags);
  // The second batch gets no response.
  receiver.respond = (response) => receiver.received.length === 2 || response.end();
  for (const part of ['a', 'b', 'c', 'd', 'e']) {
    const turns = Array.from({ length: 100 }, (_, index) => buildTurn(`${part}${index}`));
    expect((await post(first.url, ndjson(turns.flat()))).status).toBe(202);
  }
  await expect.poll(() => receiver.received).toHaveLength(2);
  await first.process.stop('SIGKILL');

  await using _second = closing(await startCollector({ ...flags, port: 0 }));
  await expect.poll(() => sessionsOf(receiver.accepted)).toHaveLength(500);
  expect(new Set(idsOf(receiver.accepted)).size).toBe(1500);
  expect(receiver.accepted).toHaveLength(1500);
  expect(idsOf(receiver.accepted)).toEqual(
    expect.arrayContaining(idsOf(receiver.received[1]!.spans)),
  );
});

it.each<[CollectorSettings, RegExp]>([
  [{ 'otlp-export': 'http://example.com' }, /Use https/],
  [{ 'otlp-export': `https://example.com/?key=${SECRET}` }, /no query/],
  [{ 'otlp-signals': ['traces', 'metrics'] }, /otlp-signals must be/],
  [{ 'otlp-filter': '{}' }, /only for logs/],
  [{ 'otlp-headers': `a=b,${SECRET}` }, /header 2 must be name=value/],
  [{ store: 'postgres://127.0.0.1/aep' }, /share a database/],
])('does not start with %j', async (settings, message) => {
  await using dir = await tempDir();
  const starting = startCollector({
    port: 0,
    data: dir.path,
    'otlp-export': 'http://127.0.0.1:9',
    ...settings,
  });
  await expect(starting).rejects.toThrow(message);
  await expect(starting).rejects.not.toThrow(SECRET);
});
