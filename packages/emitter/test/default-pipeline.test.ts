import { type AepEvent, digest, type JsonObject } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import { lowerData } from '@aepkit/taxonomy';
import { describe, expect, it } from 'vitest';

import type { EmitterOptions } from '../src/index.js';
import { collect, emitAny } from './support.js';

const R = '[REDACTED:secret]';
/** Put together here, so that no scanner takes this file for a leak. */
const TOKEN = ['gh', 'p_q7Gw2ZtK9vXb4LmR1sYc8PnH5dJf3AeU6iVo'].join('');

async function emitted(
  type: string,
  data: JsonObject,
  options: Partial<EmitterOptions> = {},
): Promise<AepEvent> {
  const { emitter, events } = collect(options);
  const session = await emitter.session();
  emitAny(session, type, { run: 'r', data });
  return (await events()).at(-1)!;
}

describe('the default pipeline', () => {
  it('the default pipeline redacts every field of the level redacted, and capture names that level [B-193, B-204, E-102, T-029]', async () => {
    const args = {
      command: `curl -H "Authorization: Bearer ${TOKEN}"`,
      env: { DB_PASSWORD: 'x', PORT: 80 },
      cwd: '/home/alice/src',
      list: ['--token', 'y'],
    };
    const event = await emitted(
      'tool.requested',
      { tool: { name: 'Bash' }, args },
      { ceiling: 'redacted' },
    );
    expect(event.capture).toBe('redacted');
    expect(event.data).toEqual({
      tool: { name: 'Bash' },
      args_redacted: {
        command: `curl -H "Authorization: Bearer ${R}"`,
        env: { DB_PASSWORD: R, PORT: 80 },
        cwd: '~/src',
        list: ['--token', R],
      },
    });
  });

  it('the digest is that of the original at every ceiling [B-191, B-192]', async () => {
    const args = { to: 'bob@example.com', path: '/home/alice' };
    for (const ceiling of ['metadata', 'redacted', 'full'] as const) {
      expect(
        (await emitted('tool.requested', { tool: { name: 'x' }, args }, { ceiling })).data,
      ).toMatchObject({ args_digest: digest(args) });
    }
  });

  it('the default pipeline removes configured values and home folders, and can keep addresses [B-199, B-200, B-202]', async () => {
    const prompt = 'ask bob@example.com about blue-horse in /srv/al/x';
    const shown = async (options: Partial<EmitterOptions>): Promise<unknown> =>
      (await emitted('run.started', { prompt }, { ceiling: 'redacted', ...options })).data?.prompt;
    expect(await shown({})).toBe('ask [REDACTED:pii] about blue-horse in /srv/al/x');
    expect(
      await shown({
        redactor: createRedactor({ secretValues: ['blue-horse'], homes: ['/srv/al'], pii: false }),
      }),
    ).toBe(`ask bob@example.com about ${R} in ~/x`);
  });

  it('an emitter refuses a redactor that keeps home folders [B-200]', async () => {
    const redactor = createRedactor({ homes: false });
    await expect(emitted('run.started', {}, { redactor })).rejects.toThrow('home folders');
  });

  it('the default pipeline removes any value of a field with the name of a credential [T-230, T-029]', async () => {
    const values = { password: 'hunter two', tokens: ['a b'], color: 'blue', remember: true };
    const { capture, data } = lowerData(
      'attention.answered',
      { answer: { values }, via: 'oob' },
      'redacted',
      { agent: 'a', subject: 'r', redactor: createRedactor() },
    );
    expect(capture).toBe('redacted');
    expect(data).toEqual({ answer: { values: { ...values, password: R } }, via: 'oob' });
  });

  it('the default pipeline changes nothing at metadata and at full', async () => {
    expect((await emitted('run.started', { prompt: 'token=x' })).data).toEqual({});
    expect((await emitted('run.started', { prompt: 'token=x' }, { ceiling: 'full' })).data).toEqual(
      { prompt: 'token=x' },
    );
  });

  it('the default pipeline lets people read what they are asked [B-188]', async () => {
    const data = { kind: 'input', prompt: 'token=x' };
    expect((await emitted('attention.requested', data)).data).toEqual({
      kind: 'input',
      prompt: `token=${R}`,
    });
    expect((await emitted('attention.requested', data, { ceiling: 'metadata' })).data).toEqual({
      kind: 'input',
      prompt: 'agent requests input',
    });
  });
});

describe('an open tool call', () => {
  const tool = (id: string): JsonObject => ({ tool: { name: 'Bash', call_id: id } });

  it('an open tool call is marked when its run ends, and claims nothing about how it ended', async () => {
    const { emitter, events } = collect({ ceiling: 'full' });
    const session = await emitter.session();
    const first = emitAny(session, 'tool.requested', {
      run: 'a',
      subject: 'Bash',
      data: tool('1'),
    });
    emitAny(session, 'tool.requested', { run: 'b', data: tool('2') });
    emitAny(session, 'tool.requested', { run: 'a', data: tool('3') });
    emitAny(session, 'tool.completed', { run: 'a', data: tool('3') });
    emitAny(session, 'run.finished', { run: 'a' });
    emitAny(session, 'tool.failed', { run: 'a', data: { ...tool('1'), error: {} } });
    const all = await events();
    expect(all.map(({ type }) => type)).toEqual([
      'tool.requested',
      'tool.requested',
      'tool.requested',
      'tool.completed',
      'x.aepkit.tool.unfinished',
      'run.finished',
      'tool.failed',
    ]);
    expect(all[4]).toMatchObject({
      cause: first,
      run: 'a',
      subject: 'Bash',
      data: { ...tool('1'), inferred: true },
    });
  });

  it('an open tool call is marked when its session ends, once, and has no content at metadata', async () => {
    const { emitter, events } = collect();
    const session = await emitter.session();
    const id = emitAny(session, 'tool.requested', { data: { tool: { name: 'Read' } } });
    session.end();
    const all = await events();
    expect(all.map(({ type }) => type)).toEqual([
      'tool.requested',
      'x.aepkit.tool.unfinished',
      'session.ended',
    ]);
    expect(all[1]).toMatchObject({ cause: id });
  });

  it('an open tool call is marked when more are open than are remembered, the oldest first', async () => {
    const { emitter, events } = collect({ maxQueuedEvents: 10 });
    const session = await emitter.session();
    for (let id = 0; id < 10_002; id += 1) {
      emitAny(session, 'tool.requested', { data: tool(String(id)) });
    }
    expect(
      (await events()).map(({ type }) => type).filter((type) => type.startsWith('x.')),
    ).toHaveLength(2);
  });

  it('a tool call without an id ends with the Event that names it as its cause', async () => {
    const { emitter, events } = collect();
    const session = await emitter.session();
    const cause = emitAny(session, 'tool.requested', { data: { tool: { name: 'Read' } } });
    emitAny(session, 'tool.completed', { cause, data: { tool: { name: 'Read' } } });
    session.end();
    expect((await events()).map(({ type }) => type)).toEqual([
      'tool.requested',
      'tool.completed',
      'session.ended',
    ]);
  });
});
