// The emitter does no work for text that it won't send.
import { digest } from '@aepkit/envelope';
import { expect, it, vi } from 'vitest';

import type { EmitterOptions } from '../src/index.js';
import { collect, emitAny, redactorOf } from './support.js';

const tool = { name: 'Write' };
const LONG = { text: 'a'.repeat(2000) };

async function emitOne(type: string, data: object, options: Partial<EmitterOptions> = {}) {
  const onIssue = vi.fn();
  const { emitter, events } = collect({ onIssue, ...options });
  emitAny(await emitter.session(), type, { data });
  expect(onIssue).not.toHaveBeenCalled();
  return (await events())[0]?.data;
}

it.each([
  ['tool.requested', 'args'],
  ['tool.completed', 'result'],
])('at metadata, %s neither reads to the end of long %s nor redacts it', async (type, name) => {
  const toJSON = vi.fn();
  const redact = vi.fn((text: string) => text);
  const data = { tool, [name]: { ...LONG, last: { toJSON } }, after: 1 };
  const redactor = redactorOf(redact);
  expect(await emitOne(type, data, { redactor })).toEqual({ tool, after: 1 });
  expect([toJSON.mock.calls, redact.mock.calls]).toEqual([[], []]);
});

it('arguments that are short, or are sent, have a digest', async () => {
  const args = { path: 'a.txt' };
  expect(await emitOne('tool.requested', { tool, args })).toEqual({
    tool,
    args_digest: digest(args),
  });
  for (const ceiling of ['redacted', 'full'] as const) {
    const data = await emitOne('tool.requested', { tool, args: LONG }, { ceiling });
    expect(data?.args_digest).toBe(digest(LONG));
  }
});

it('the limit on unsent arguments applies to no other member', async () => {
  const data = { tool, args: LONG, extra: { args: LONG } };
  expect(await emitOne('tool.requested', data)).toEqual({ tool, extra: { args: LONG } });
});

it.each(['metadata', 'redacted', 'full'] as const)(
  "under the ceiling %s, a caller's digest of a result stays unless the result has a secret",
  async (ceiling) => {
    const emitResult = (result: string) =>
      emitOne('tool.completed', { tool, result, result_digest: digest(result) }, { ceiling });
    expect(await emitResult('done')).toHaveProperty('result_digest', digest('done'));
    expect(await emitResult('password=tiger-42')).not.toHaveProperty('result_digest');
  },
);

it.each([
  ['metadata', 'tool.completed', { result: 'DB_PASSWORD=tiger-42x' }],
  ['redacted', 'tool.completed', { result: 'DB_PASSWORD=tiger-42x' }],
  ['full', 'tool.completed', { result: 'DB_PASSWORD=tiger-42x' }],
  ['metadata', 'tool.requested', { args: { ...LONG, env: 'DB_PASSWORD=tiger-42x' } }],
] as const)(
  "at %s, a secret from an earlier %s can't be guessed from a digest",
  async (ceiling, type, content) => {
    const { emitter, events } = collect({ ceiling });
    const session = await emitter.session();
    emitAny(session, type, { data: { tool, ...content } });
    session.emit('tool.requested', { data: { tool, args: { command: './login kim tiger-42x' } } });
    session.emit('tool.requested', { data: { tool, args: { command: 'ls' } } });
    const digests = (await events()).slice(1).map(({ data }) => data?.args_digest);
    const harmless = ceiling === 'redacted' ? digest({ command: 'ls' }) : undefined;
    expect(digests).toEqual([undefined, harmless]);
  },
);

it("a secret in a call's arguments is removed from its unlisted members", async () => {
  const data = { tool, args: { password: 'tiger-42x' }, note: 'used tiger-42x' };
  expect(await emitOne('tool.requested', data)).toEqual({ tool, note: 'used [REDACTED:secret]' });
});
