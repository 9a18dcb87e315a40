import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';

import { AdapterError } from '@aepkit/adapters/kit';
import type { TestEndpoint } from '@aepkit/endpoint/testing';
import type { JsonObject } from '@aepkit/envelope';
import { HISTORY } from '@aepkit/history/storage';
import { tempDir } from '@aepkit/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { LargeCalls } from '../../../src/live/ingest/large-calls.js';
import {
  CONTENT_TYPES,
  decodeResponse,
  decodeTraces,
  encodeTraces,
} from '../../../src/otlp/index.js';
import {
  AGENT,
  buildTrace,
  connectAsOwner,
  post,
  send,
  startIngest,
  summarize,
  TOOL,
} from '../../otlp-ingest/support.js';

const RECORDINGS = new URL('../../otlp/recordings/', import.meta.url);
const read = (name: string) => readFileSync(new URL(name, RECORDINGS));
const EXPECTED = JSON.parse(read('expected.json').toString()) as Record<string, JsonObject>;

const readStored = (monitor: TestEndpoint) =>
  Array.fromAsync(monitor.service(HISTORY)!.events(), ({ json }) => json);

describe.each(['protobuf', 'json'] as const)('recordings in %s', (encoding) => {
  const extension = encoding === 'json' ? 'json' : 'pb';
  const files = readdirSync(RECORDINGS, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(`traces.${extension}`))
    .sort();
  const bodies = files.map(read);
  const folders = new Set(files.map((file) => dirname(file)));
  const withSession = [...folders]
    .map((name) => EXPECTED[name]!)
    .filter(({ turns }) => turns !== 0);
  const split = bodies
    .flatMap((body) => decodeTraces(body, encoding).spans)
    .map((span) => encodeTraces([span], encoding));

  it.each([
    ['as recorded', bodies, []],
    ['reversed, with one span in each request', split.toReversed(), []],
    ['twice, and in part after a restart', [...bodies, ...split], bodies.slice(0, -1)],
  ])('give the expected sessions if they are sent %s', async (_how, first, afterRestart) => {
    // The clock stands still, so the traces are stored when the monitor stops.
    vi.setSystemTime(Date.now());
    onTestFinished(() => void vi.useRealTimers());
    await using dir = await tempDir();
    for (const requests of [first, afterRestart].filter(({ length }) => length > 0)) {
      const monitor = await startIngest({ data: dir.path });
      for (const body of requests) {
        expect((await post(monitor, body, encoding)).status).toBe(200);
      }
      await monitor.close();
    }

    await using monitor = await startIngest({ data: dir.path });
    const data = await readStored(monitor);
    for (const { neverStored = 'user.id', ...expected } of withSession) {
      expect(await summarize(monitor, expected.agent as string)).toContainEqual(
        expect.objectContaining(expected),
      );
      expect(data.join()).not.toContain(neverStored);
    }
    expect(data.join()).toContain('Which orders are open?');
    expect(data.filter((json) => json.includes('"session.started"'))).toHaveLength(
      withSession.length,
    );
  });
});

it('counts tokens once, in whichever pieces their trace arrives', async () => {
  const usage = { 'gen_ai.usage.input_tokens': 300 };
  const spans = [
    { ...AGENT, ...usage },
    { 'gen_ai.operation.name': 'chat', ...usage },
  ];
  const build = (agent: string) =>
    buildTrace(agent, ...spans.map((attributes) => ({ attributes })));
  const [early, late, again] = [build('sum-first'), build('sum-last'), build('sum-again')];

  await using dir = await tempDir();
  // A stop stores what waits, and the next monitor knows none of those spans.
  for (const piece of [
    [early[0]!, late[1]!, ...again],
    [early[1]!, late[0]!, again[0]!],
  ]) {
    await using monitor = await startIngest({ data: dir.path });
    await send(monitor, piece);
  }
  await using monitor = await startIngest({ data: dir.path });
  for (const agent of ['sum-first', 'sum-last', 'sum-again']) {
    expect(await summarize(monitor, agent)).toMatchObject([{ agent, input: 300 }]);
  }
});

it('a monitor keeps a turn although one of its steps cannot be stored, and says so', async () => {
  await using monitor = await startIngest();
  const { readStep } = LargeCalls.prototype;
  using reading = vi.spyOn(LargeCalls.prototype, 'readStep');
  reading.mockImplementation(function (this: LargeCalls, step, options) {
    return JSON.stringify(step).includes('PostToolUse')
      ? Promise.reject(new AdapterError('invalid-payload', '$', 'is unreadable'))
      : readStep.call(this, step, options);
  });
  await send(monitor, buildTrace('odd', { attributes: AGENT }, { attributes: TOOL }));
  await expect.poll(() => summarize(monitor, 'odd')).toMatchObject([{ turns: 1 }]);
  await expect.poll(() => monitor.host.ignored.list()).toMatchObject([{ unit: 'turn', count: 1 }]);
});

describe('a monitor that gets traces', { concurrent: true }, () => {
  let monitor: TestEndpoint;
  beforeAll(async () => {
    monitor = await startIngest();
  });
  afterAll(() => monitor.close());
  const ignoredOf = (agent: string) =>
    monitor.host.ignored.list().filter(({ origin }) => origin === agent);

  it('adds a span that comes after its turn was stored', async ({ expect }) => {
    const [root, call] = buildTrace('late', { attributes: AGENT }, { attributes: TOOL });
    await send(monitor, [root!]);
    await expect.poll(() => summarize(monitor, 'late')).toMatchObject([{ turns: 1, calls: 0 }]);
    await send(monitor, [call!]);
    await expect
      .poll(() => summarize(monitor, 'late'))
      .toMatchObject([{ state: 'ended', turns: 1, outcomes: ['completed'] }]);
  });

  it.for(['user_reject', 'config'])(
    'stores a call that %s has denied as denied',
    async (source, { expect }) => {
      const denial = {
        name: 'claude_code.tool.blocked_on_user',
        attributes: { decision: 'reject', source },
      };
      await send(monitor, buildTrace(source, { attributes: AGENT }, { attributes: TOOL }, denial));
      await expect
        .poll(() => summarize(monitor, source))
        .toMatchObject([{ outcomes: ['denied'], openRequests: 0 }]);
    },
  );

  it('removes a secret from a result that is large enough for a thread', async ({ expect }) => {
    const result = `password=not-a-real-password\n${'word '.repeat(40_000)}`;
    const attributes = { ...TOOL, 'gen_ai.tool.call.result': result };
    await send(monitor, buildTrace('large', { attributes: AGENT }, { attributes }));
    await expect
      .poll(() => summarize(monitor, 'large'))
      .toMatchObject([{ outcomes: ['completed'] }]);
    const data = await readStored(monitor);
    expect(data.join()).toContain('word word');
    expect(data.join()).not.toContain('not-a-real-password');
  });

  it('skips a session that hooks report, and its own export', async ({ expect }) => {
    const body = { session_id: 'hooked', hook_event_name: 'UserPromptSubmit', prompt: 'Hi' };
    await monitor.call('POST /hooks/claude-code', { body });
    await send(monitor, [
      ...buildTrace('claude-code', { attributes: { ...AGENT, 'session.id': 'hooked' } }),
      ...buildTrace('renamed', { attributes: { ...AGENT, 'session.id': 'hooked' } }),
      ...buildTrace('looped', { attributes: AGENT, scope: 'aepkit' }),
      ...buildTrace('last', { attributes: AGENT }),
    ]);
    await expect.poll(() => summarize(monitor, 'last')).toHaveLength(1);
    expect(await summarize(monitor, 'claude-code')).toMatchObject([{ prompts: ['Hi'] }]);
    expect(await summarize(monitor, 'renamed')).toEqual([]);
    expect(await summarize(monitor, 'looped')).toEqual([]);
    expect(ignoredOf('renamed')).toMatchObject([{ unit: 'turn', count: 1, remedy: undefined }]);
    expect(ignoredOf('looped')).toMatchObject([{ unit: 'span', count: 1, remedy: undefined }]);
  });

  it('names the spans that it does not recognize, without their text', async ({ expect }) => {
    const unknown = ['weather.tool', 'SELECT secret FROM users'].map((name) => ({
      name,
      attributes: {},
    }));
    await send(monitor, buildTrace('shop-bot', { attributes: AGENT }, ...unknown));
    expect(ignoredOf('shop-bot')).toMatchObject([
      { sender: 'anonymous', count: 2, example: 'SELECT' },
    ]);
  });

  it('takes gzip, and names the spans that it rejects', async ({ expect }) => {
    const spans = buildTrace('zipped', { attributes: AGENT }, { attributes: TOOL, endMs: 1 });
    const body = gzipSync(encodeTraces(spans, 'json'));
    const response = await post(monitor, body, 'json', {
      headers: { 'content-encoding': 'gzip' },
    });
    expect(response.body).toMatchObject({ partialSuccess: { rejectedSpans: '1' } });
    await expect.poll(() => summarize(monitor, 'zipped')).toMatchObject([{ turns: 1, calls: 0 }]);
    expect(ignoredOf('OTLP')).toContainEqual(expect.objectContaining({ unit: 'span', count: 1 }));
  });

  it.for(['logs', 'metrics'])('accepts and discards %s', async (signal, { expect }) => {
    const headers = { 'content-type': CONTENT_TYPES.protobuf };
    const body = read('claude-code/02-logs.pb');
    const response = await fetch(`${monitor.url}/v1/${signal}`, {
      method: 'POST',
      body,
      headers,
    });
    expect([response.status, response.headers.get('content-type')]).toEqual([
      200,
      CONTENT_TYPES.protobuf,
    ]);
    expect(ignoredOf('OTLP').map(({ reason }) => reason)).toContainEqual(
      expect.stringContaining(signal),
    );
  });

  const GZIP = { 'content-encoding': 'gzip' };
  it.for([
    ['a broken body', 400, Buffer.from([0x0a, 0x7f]), {}],
    ['broken gzip', 400, Buffer.from('nothing'), GZIP],
    ['too many parts', 413, Buffer.alloc(1_000_000, Buffer.from([0x0a, 0])), {}],
    [
      'a body that inflates beyond the limit',
      413,
      gzipSync(Buffer.alloc(2 ** 24 + 1), { level: 1 }),
      GZIP,
    ],
  ] as const)(
    'answers %s with %i, and says why in protobuf',
    async ([, status, body, headers], { expect }) => {
      const response = await fetch(`${monitor.url}/v1/traces`, {
        method: 'POST',
        body,
        headers: { 'content-type': CONTENT_TYPES.protobuf, ...headers },
      });
      expect(response.status).toBe(status);
      expect(decodeResponse(await response.bytes(), 'protobuf', status).message).toMatch(
        /^the body/,
      );
    },
  );

  it('answers another content type with 415', async ({ expect }) => {
    const response = await post(monitor, Buffer.from('{}'), 'json', {
      headers: { 'content-type': 'text/plain' },
    });
    expect(response.status).toBe(415);
  });
});

it('traces obey the tokens, the owner of a session, and the capture level', async () => {
  await using monitor = await startIngest({ capture: 'metadata' });
  const owner = await connectAsOwner(monitor);
  const as = (name: string) => ({ as: { name, scopes: ['emit' as const] } });
  const turn = (session: string) =>
    buildTrace('bot', { attributes: { ...AGENT, 'session.id': session, user_prompt: 'private' } });
  const list = async () => {
    const { sessions } = await owner.call('GET /api/sessions');
    return sessions
      .map((each) => [each.session, each.sender, each.turns, each.turn?.prompt])
      .sort();
  };

  expect((await send(monitor, turn('one'), { as: { scopes: ['observe'] } })).status).toBe(403);
  expect((await send(monitor, turn('one'))).status).toBe(401);
  await send(monitor, turn('one'), as('ann-laptop'));
  await expect.poll(list).toHaveLength(1);
  await send(monitor, [...turn('one'), ...turn('two')], as('bob-laptop'));
  await expect.poll(list).toEqual([
    ['one', 'ann-laptop', 1, null],
    ['two', 'bob-laptop', 1, null],
  ]);
});

it.each([
  ['redacted', ['git.example/acme/shop fix', '~/shop fix']],
  ['metadata', ['null null', 'null null']],
])('at the level %s, the resource of a trace gives the places %s', async (capture, expected) => {
  await using monitor = await startIngest({ capture });
  const resource = {
    'service.name': 'bot',
    'vcs.ref.head.name': 'fix',
    'vcs.repository.url.full': 'https://kim:hunter2@git.example/acme/shop.git',
  };
  const inFolder = { ...resource, 'process.working_directory': '/home/kim/shop/.worktrees/fix' };
  await send(monitor, buildTrace('bot', { attributes: AGENT, resource: inFolder }));
  await send(monitor, buildTrace('bot', { attributes: AGENT, resource }));

  const list = async () =>
    (await summarize(monitor, 'bot')).map(({ project, branch }) => `${project} ${branch}`).sort();
  await expect.poll(list).toEqual(expected);
  expect((await readStored(monitor)).join()).not.toMatch(
    capture === 'metadata' ? /shop|fix/ : /hunter2/,
  );
});

it("a token for a prefix sends its turns with their unnamed spans, and nobody else's", async () => {
  await using dir = await tempDir();
  const monitor = await startIngest({ data: dir.path });
  const as = { scopes: ['emit'], only: { sessionPrefixes: ['cust-7'] } } as const;
  for (const session of ['cust-7/a', 'cust-8/a', undefined]) {
    const attributes =
      session === undefined ? AGENT : { ...AGENT, 'gen_ai.conversation.id': session };
    await send(monitor, buildTrace('bot', { attributes }, { attributes: TOOL }), { as });
  }
  await monitor.close();

  await using restarted = await startIngest({ data: dir.path });
  const events = await Array.fromAsync(restarted.service(HISTORY)!.events(), ({ event }) => event);
  expect(new Set(events.map(({ session }) => session))).toEqual(new Set(['cust-7/a']));
  expect(events.map(({ type }) => type)).toContain('tool.completed');
});
