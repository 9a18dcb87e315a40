import { adapter } from '@aepkit/adapters/claude-code';
import { createRedactor } from '@aepkit/redaction';
import { expect, it } from 'vitest';

import { startLive } from '../../../live/support.js';

const call = (session_id: string, members: object): string =>
  JSON.stringify({
    session_id,
    hook_event_name: 'PreToolUse',
    tool_name: 'T',
    tool_use_id: session_id,
    ...members,
  });
const words =
  'run build --token=ghp_16C7e42F292c6912E7710c838347Ae178B4a in /home/kim/src; '.repeat(1300);

it('a hook call of 10 MB gives the same Events as any other', async () => {
  await using live = await startLive({ capture: 'redacted' });
  const hook = (body: string) => live.post('claude-code', body);
  const large = call('large', {
    tool_input: { texts: Array.from({ length: 100 }, (_, index) => `${index} ${words}`) },
  });
  // The thread survives a call that is not JSON.
  const responses = await Promise.all([hook(`{${words.repeat(3)}`), hook(large)]);
  expect(responses.map(({ status }) => status)).toEqual([400, 202]);

  const events = await live.stored();
  const [expected] = adapter
    .create({ host: 'box', ceiling: 'redacted', redactor: createRedactor() })
    .handle(JSON.parse(large));
  expect(events.find(({ session }) => session === 'large')?.data).toEqual(expected?.event.data);
  expect(JSON.stringify(events)).not.toMatch(/ghp_16C7|kim/);
});

const FLOOD = `[${'{},'.repeat(1_000_000)}{}]`;
const withRaw = (body: string, raw: string): string => body.replace('"RAW"', raw);

it.each([
  ['a million values', FLOOD],
  ['many small lists', `[${'[1,2,3],'.repeat(100_000)}[]]`],
  ['a million levels', '['.repeat(1_000_000) + ']'.repeat(1_000_000)],
  ['300 levels', '['.repeat(300) + ']'.repeat(300)],
])('a hook call with %s is stored without its content', async (_, raw) => {
  await using live = await startLive({ capture: 'full' });
  const members = {
    hook_event_name: 'PostToolUse',
    tool_response: { items: 'RAW' },
    duration_ms: 7,
  };
  const { status } = await live.post('claude-code', withRaw(call('s', members), raw));
  expect(status).toBe(202);
  const stored = (await live.stored()).find(({ type }) => type === 'tool.completed');
  expect(stored?.data).toEqual({ tool: { name: 'T', call_id: 's' }, duration_ms: 7 });
});

it.each([
  ['is oversized', (body: string) => withRaw(body, FLOOD)],
  ['is cut off', (body: string) => body.slice(0, body.indexOf('RAW'))],
])('a permission request that %s can only be answered in the terminal', async (_, damage) => {
  await using live = await startLive({ capture: 'full' });
  const members = { hook_event_name: 'PermissionRequest', tool_input: { path: 'a', rest: 'RAW' } };
  const headers = { 'aep-hold': '60000' };
  const { status } = await live.post('claude-code', damage(call('s', members)), { headers });
  expect(status).toBe(202);
  const request = (await live.stored()).find(({ type }) => type === 'attention.requested');
  expect(request?.data?.respond_via).toEqual(['oob']);
});

it('records with too many values are refused before they are parsed', async () => {
  await using live = await startLive();
  const headers = { 'content-type': 'application/x-ndjson' };
  expect((await live.post('claude-code', FLOOD, { headers })).status).toBe(413);
});
