import { adapter } from '@aepkit/adapters/claude-code';
import type { AepEvent } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { launchCollector, readReplay } from './support.js';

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

it('collector makes the same Events of a hook call of 10 MB as of any other', async () => {
  await using dir = await tempDir();
  const collector = await launchCollector({
    data: dir.file('data'),
    capture: 'redacted',
    'local-read': 'full',
  });
  const hook = (body: string): Promise<Response> =>
    fetch(`${collector.url}/hooks/claude-code`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
  const large = call('large', {
    tool_input: { texts: Array.from({ length: 100 }, (_, index) => `${index} ${words}`) },
  });
  // The thread survives a call that is not JSON.
  const responses = await Promise.all([hook(`{${words.repeat(3)}`), hook(large)]);
  expect(responses.map(({ status }) => status)).toEqual([400, 202]);

  const events = (await readReplay(collector.url)).data.map((text) => JSON.parse(text) as AepEvent);
  const [expected] = adapter
    .create({ host: 'box', ceiling: 'redacted', redactor: createRedactor() })
    .handle(JSON.parse(large));
  expect(events.find(({ session }) => session === 'large')?.data).toEqual(expected?.event.data);
  expect(JSON.stringify(events)).not.toMatch(/ghp_16C7|kim/);
  await collector.process.stop();
});
