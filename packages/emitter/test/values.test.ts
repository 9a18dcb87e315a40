// Whatever a tool takes, returns or throws, reporting it never breaks the tool.
import type { JsonObject } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import type { EmitterIssue, EmitterOptions } from '../src/index.js';
import { collect, emitAny, faults, thrownCode } from './support.js';

const tool = { name: 'A' };
const fail = (): never => {
  throw new Error('no');
};

async function open(options: Partial<EmitterOptions> = {}) {
  const issues: EmitterIssue[] = [];
  const onIssue = (issue: EmitterIssue) => issues.push(issue);
  const { emitter, events } = collect({ ceiling: 'full', onIssue, ...options });
  return { session: await emitter.session(), events, issues };
}

function nest(levels: number, wrap: (inner: unknown) => unknown): unknown {
  let value: unknown = 'x'.repeat(1000);
  for (let level = 0; level < levels; level += 1) value = wrap(value);
  return value;
}

const cycle: Record<string, unknown> = {};
cycle.self = cycle;
const shared = { n: 1 };
const revoked = Proxy.revocable({}, {});
revoked.revoke();

const ORDINARY: Record<string, unknown> = {
  'a Date': new Date(0),
  'an invalid Date': new Date(Number.NaN),
  'a URL': new URL('https://example.com/a'),
  'a Buffer': Buffer.from('ab'),
  'a Map': new Map([[1, 2]]),
  'an Error': Object.assign(new Error('x'), { code: 7 }),
  'boxed values': [Object('a'), Object(1), Object(false)],
  'what JSON lacks': [Number.NaN, Infinity, undefined, fail, Symbol('s'), { fail }],
  'toJSON with its key': { toJSON: (key: string) => ({ key, at: new Date(0) }) },
  'the same object twice': [shared, shared],
};

const UNWRITABLE: [name: string, value: unknown, placeholder: unknown][] = [
  ['a bigint', 2n ** 64n, '18446744073709551616'],
  ['a cycle', cycle, { self: '[Circular]' }],
  [
    'a getter that throws',
    Object.defineProperty({ b: 1 }, 'a', { get: fail, enumerable: true }),
    { a: '[Unreadable]', b: 1 },
  ],
  ['a toJSON that throws', { toJSON: fail }, '[Unreadable]'],
  ['a revoked proxy', revoked.proxy, '[Unreadable]'],
];

const HUGE: Record<string, () => unknown> = {
  'a string above the size of an Event': () => 'x '.repeat(600_000),
  'a string above the size of a payload': () => 'x'.repeat(2 ** 25),
  'a list that only grows too large as text': () => Array<string>(70_000).fill('"'.repeat(4)),
  'a sparse array': () => Array<unknown>(2 ** 32 - 1),
  'a large Buffer': () => Buffer.alloc(2 ** 26),
  'deep nesting': () => nest(100_000, (inner) => [inner]),
  'one value on a trillion paths': () => nest(40, (inner) => [inner, inner]),
};

it.each(Object.keys(ORDINARY))('emit converts %s as JSON.stringify does', async (name) => {
  const { session, events, issues } = await open();
  const result = { value: ORDINARY[name] };
  emitAny(session, 'tool.completed', { data: { tool, result } });
  expect((await events())[0]?.data?.result).toEqual(JSON.parse(JSON.stringify(result)));
  expect(issues).toEqual([]);
});

it.each(UNWRITABLE)('emit replaces %s, and tells onIssue where', async (_, value, placeholder) => {
  const { session, events, issues } = await open();
  emitAny(session, 'tool.completed', { data: { tool, result: { value } } });
  expect((await events())[0]?.data?.result).toEqual({ value: placeholder });
  const path = expect.stringContaining('$.data.result.value') as string;
  expect(issues).toMatchObject([{ type: 'report', error: { path } }]);
});

describe.each(['metadata', 'redacted', 'full'] as const)('at %s', (ceiling) => {
  const values = [...Object.entries(ORDINARY), ...UNWRITABLE].map(([name, value]) => ({
    name,
    value,
  }));

  it.each(values)('a tool can take, return and throw $name', async ({ value }) => {
    const { session, events } = await open({ ceiling });
    const run = session.startRun();
    const [result] = await run.tool('A', value, (args) => [args]);
    expect(result === value).toBe(true);
    const thrown = await run
      .tool('A', {}, () => Promise.reject(value as Error))
      .catch((error: unknown) => [error]);
    expect(thrown[0] === value).toBe(true);
    run.fail(value);

    const all = await events();
    expect(all.map(({ type }) => type).join(' ')).toBe(
      'run.started tool.requested tool.completed tool.requested tool.failed run.failed',
    );
    expect(faults(all)).toEqual([]);
  });
});

it.each(Object.keys(HUGE))('a call with %s is still reported, with an issue', async (name) => {
  const { session, events, issues } = await open({ ceiling: 'redacted' });
  const value = HUGE[name]!();
  expect((await session.startRun().tool('A', {}, () => value)) === value).toBe(true);
  expect((await events()).at(-1)).toMatchObject({ type: 'tool.completed', data: { tool } });
  expect(issues[0]).toMatchObject({ type: 'report', error: { code: 'too-large' } });
});

it.each([
  [[1, { password: 'hunter2' }], '[1,{"password":"[REDACTED:secret]"}]'],
  [7, '7'],
  [false, 'false'],
  [null, undefined],
])('emit takes %j as the result of a tool', async (result, sent) => {
  const { session, events } = await open({ ceiling: 'redacted' });
  emitAny(session, 'tool.completed', { data: { tool, result } });
  expect((await events())[0]?.data?.result_redacted).toBe(sent);
});

it('a long result keeps its start and its end, without its secrets', async () => {
  const { session, events } = await open({ ceiling: 'redacted', maxEventBytes: 4000 });
  await session.startRun().tool('A', {}, () => `password=hunter2 ${'x '.repeat(4000)}end`);
  expect((await events()).at(-1)?.data?.result_redacted).toMatch(
    /^password=\[REDACTED:secret\] x x .*…\n.+\n….* x end$/,
  );
});

it('an error with a huge message still ends its call', async () => {
  const { session, events } = await open();
  session
    .startRun()
    .startTool('A', {})
    .fail(new Error('x'.repeat(2 ** 25)));
  expect((await events()).at(-1)?.type).toBe('tool.failed');
});

it('redaction sees what toJSON returns', async () => {
  const { session, events } = await open({ ceiling: 'redacted' });
  await session.startRun().tool('A', { url: new URL('https://me:hunter2@h') }, () => undefined);
  expect((await events())[1]?.data?.args_redacted).toEqual({
    url: 'https://me:[REDACTED:secret]@h/',
  });
});

it.each([2 ** 20, 2 ** 24])('a question or state of %i characters is never cut', async (length) => {
  const { session } = await open();
  const text = 'x'.repeat(length);
  const payloads: Record<string, JsonObject> = {
    'attention.requested': { kind: 'permission', prompt: 'May I?', context: { text } },
    'state.snapshot': { state: { text } },
  };
  for (const [type, data] of Object.entries(payloads)) {
    expect(thrownCode(() => emitAny(session, type, { data }))).toBe('too-large');
  }
});

it('a secret is removed from the other members of its Event, and from the rest of its session', async () => {
  const { session, events } = await open({ ceiling: 'redacted' });
  const fields = [{ id: 'a', type: 'string', label: 'PASSWORD=tiger-42' }];
  emitAny(session, 'attention.requested', { data: { kind: 'form', prompt: 'tiger-42?', fields } });
  emitAny(session, 'tool.requested', { data: { tool, args: { user: 'admin tiger-42' } } });
  const sent = JSON.stringify(await events());
  expect(sent).toContain('admin [REDACTED:secret]');
  expect(sent).not.toContain('tiger');
});
