import { adapter } from '@aepkit/adapters/claude-code';
import { createRedactor } from '@aepkit/redaction';
import { expect, it } from 'vitest';

import { startLive } from '../support.js';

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
