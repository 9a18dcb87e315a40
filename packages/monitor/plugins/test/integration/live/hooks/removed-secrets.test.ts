// The secrets that a monitor removes from Events that no adapter has redacted.
import { RESPOND } from '@aepkit/client/internal/control';
import type { Caller } from '@aepkit/endpoint/testing';
import { type AepEvent, createId } from '@aepkit/envelope';
import { SHOWN_IN } from '@aepkit/taxonomy/internal';
import { buildEvent, buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { type Live, startLive } from '../../../live/support.js';

const BOT: Caller = { name: 'bot', scopes: ['emit'] };
const TEXT = 'PASSWORD=tiger-42 deploy blue-horse for kim@example.com';
const LISTED = { 'redact-pattern': ['blue-horse'] };

async function send(live: Live, event: AepEvent, as: Caller = BOT): Promise<void> {
  const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
  const options = { as, headers, body: JSON.stringify(event) };
  expect((await live.call('POST /api/import/events', options)).status).toBe(202);
}

const shorten = (value: unknown) => JSON.stringify(value).replaceAll('[REDACTED:secret]', '§');

it.each([
  [{}, 'PASSWORD=§ deploy blue-horse for kim@example.com'],
  [{ capture: 'full' }, TEXT],
  [{ capture: 'full', ...LISTED }, 'PASSWORD=tiger-42 deploy § for kim@example.com'],
  [{ capture: 'full', 'capture-category': ['run=redacted'], ...LISTED }, 'PASSWORD=§ deploy § for'],
])('with %j, a prompt from a program or an import is stored as %s', async (settings, expected) => {
  await using live = await startLive(settings);
  for (const as of [BOT, 'owner'] satisfies Caller[]) {
    const names = { id: createId(), session: createId(), run: 'r' };
    const data = { prompt: TEXT };
    await send(live, buildEvent({ ...names, type: 'run.started', capture: 'full', data }), as);
  }
  const prompts = (await live.stored()).map(({ data }) => shorten(data?.prompt));
  expect(prompts).toEqual([expect.stringContaining(expected), expect.stringContaining(expected)]);
});

it('at full, a hook call is stored without the listed secrets', async () => {
  await using live = await startLive({ capture: 'full', ...LISTED });
  const { hook } = await live.open();
  await hook('PreToolUse', { tool_name: 'Bash', tool_use_id: 't', tool_input: { command: TEXT } });
  const stored = shorten(await live.stored());
  expect(stored).toContain('PASSWORD=tiger-42 deploy §');
  expect(stored).not.toMatch(/blue-horse|args_digest/);
});

it('only those who may decide see and allow an altered question, while it is open', async () => {
  await using live = await startLive(LISTED);
  const [id, session] = [createId(), createId()];
  const options = ['allow', 'deny'].map((option) => ({ id: option, label: option }));
  const request = { kind: 'permission', prompt: TEXT, options };
  const type = 'attention.requested';
  const event = buildEvent({ id, session, seq: 0, type, capture: 'full', data: request });
  await send(live, event);
  // A resend must not replace the text.
  await send(live, { ...event, data: { ...request, prompt: 'PASSWORD=harmless-1' } });

  const read = async (as?: Caller) =>
    (await live.call(`GET /api/preview?session=${session}&event=${id}`, { as })).body;
  expect((await live.stored())[0]?.data?.[SHOWN_IN]).toBe('preview');
  expect(await read()).toEqual({ preview: { blocks: [], request } });
  expect(JSON.stringify(await read({ scopes: ['observe'] }))).not.toContain('blue-horse');

  const allow = (ceiling: 'redacted' | 'full') => {
    const scopes = new Set(['control'] as const);
    const principal = { name: 'kim', scopes, authenticated: true, ceiling };
    const connection = { id: 'c', principal, role: 'consumer', send: () => false } as const;
    const data = { answer: { option: 'allow' } };
    const command = buildWire({ session, seq: undefined, type: RESPOND, subject: id, data });
    return live.host.hub.ingest([command], { principal, via: 'connection', connection });
  };
  await expect(allow('redacted')).rejects.toThrow('can only deny it');
  // It passes the check, and only fails because no agent is connected.
  await expect(allow('full')).rejects.toMatchObject({ refusal: { code: 'no-route' } });

  const end = { id: createId(), session, seq: 1, type: 'attention.timeout', subject: id };
  await send(live, buildEvent(end));
  expect(await read()).toEqual({ preview: null });
});

it("at full, a hook's request with a listed secret is shown whole, and can be allowed", async () => {
  await using live = await startLive({ capture: 'full', ...LISTED });
  const session = await live.open();
  const call = { tool_name: 'Bash', tool_input: { command: 'deploy blue-horse' }, cwd: '/' };
  const asked = session.hook('PermissionRequest', call, { headers: { 'aep-hold': '60000' } });
  const { id, data } = await session.waitFor('attention.requested');
  expect(data?.[SHOWN_IN]).toBe('preview');

  const query = `session=${session.name.session}&event=${id}`;
  await expect
    .poll(async () => (await live.call(`GET /api/preview?${query}`)).body)
    .toMatchObject({ preview: { blocks: [{ text: 'deploy blue-horse' }] } });
  const body = { decision: { option: 'allow' } };
  await live.call(`POST ${session.path}/requests/${id}/decision`, { body });
  expect((await asked).body).toMatchObject({ decision: { behavior: 'allow' } });
  expect(JSON.stringify(await live.stored())).not.toContain('blue-horse');
});
