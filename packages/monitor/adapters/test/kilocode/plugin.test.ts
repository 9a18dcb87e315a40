import { readRecording, testHost } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { createPlugin } from '../../src/kilocode/plugin.js';
import { SessionCalls } from '../../src/kit/index.js';

it('the plugin turns what Kilo gave it into the recorded hook calls', async () => {
  const host = testHost(SessionCalls);
  const client = { _client: { post: () => undefined } };
  const hooks = await createPlugin(host).server({ directory: '/home/dev/project', client });
  const recorded = readRecording(
    new URL('../../recordings/kilocode/plugin.jsonl', import.meta.url),
  );

  const text = await host.play(recorded, ({ hook, payload }) =>
    hooks[hook]?.(hook === 'event' ? { event: payload } : payload.input, payload.output),
  );

  await expect(text).toMatchFileSnapshot('../../recordings/kilocode/sessions.jsonl');
});

it('a text part stays before its call if the clock moves while the plugin works', async () => {
  let time = 1000;
  const host = { ...testHost(SessionCalls), now: () => (time += 5) };
  const client = { _client: { post: () => undefined } };
  const hooks = await createPlugin(host).server({ directory: '/home/dev/project', client });
  const sessionID = 'shop';
  const part = {
    id: 'remark',
    sessionID,
    messageID: 'answer',
    type: 'text',
    text: 'I build it first.',
    time: { start: 2000, end: 2001 },
  };

  await hooks['chat.message']?.({}, { message: { id: 'prompt', sessionID }, parts: [] });
  await hooks['tool.execute.before']?.({ sessionID, tool: 'bash', callID: 'build' }, { args: {} });
  await hooks.event?.({ event: { type: 'message.part.updated', properties: { part } } });

  const [call, text] = host.sent.slice(-2);
  expect([call?.hook, JSON.stringify(text)]).toEqual([
    'PreToolUse',
    expect.stringContaining(part.text),
  ]);
  expect(Number(text?.payload.time)).toBeLessThan(Number(call?.payload.time));
});
