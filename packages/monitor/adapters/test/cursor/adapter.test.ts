import { CAPTURES } from '@aepkit/envelope';
import { readRecording } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { adapter } from '../../src/cursor/index.js';
import { transcript } from '../../src/cursor/transcript.js';

const samples = readRecording(new URL('../../recordings/cursor/sessions.jsonl', import.meta.url));

function handle(...calls: readonly (readonly [string, object])[]) {
  const cursor = adapter.create({ host: 'laptop', ceiling: 'full' });
  return calls.flatMap(([hook, members]) => {
    const payload = { conversation_id: 's', generation_id: 't', hook_event_name: hook, ...members };
    return cursor.handle(payload).map(({ event }) => event);
  });
}

it.for(CAPTURES)('no record of Cursor has the e-mail address at the level %s', (ceiling) => {
  const cursor = adapter.create({ host: 'laptop', ceiling });
  for (const { payload } of samples) {
    expect(JSON.stringify(payload)).toContain('dev@example.com');
    for (const hook of [...adapter.hooks, 'newHook']) {
      const call = { tool_name: 'Shell', ...payload, hook_event_name: hook };
      expect(JSON.stringify(cursor.read(call))).not.toContain('example.com');
    }
  }
});

it('a prompt in an old chat starts its session once, with the folder', () => {
  const prompt = { prompt: 'Go on.', workspace_roots: ['/c:/shop'], cwd: '' };
  const events = handle(
    ['beforeSubmitPrompt', prompt],
    ['stop', { status: 'error' }],
    ['beforeSubmitPrompt', { ...prompt, generation_id: 'u' }],
  );
  expect(events).toMatchObject([
    { type: 'session.started', data: { cwd: 'c:/shop' } },
    { type: 'run.started', run: 't' },
    { type: 'run.failed', run: 't' },
    { type: 'run.started', run: 'u' },
  ]);
});

it.for([
  ['{"exitCode":2}', { status: 'error', result: { exitCode: 2 } }],
  ['no JSON', { result: 'no JSON' }],
  ['['.repeat(500) + ']'.repeat(500), { result: expect.any(String) }],
] as const)('a call has a start and an end without preToolUse (%#)', ([output, data]) => {
  const call = { tool_name: 'Shell', tool_use_id: 'c', tool_output: output, duration: 12.5 };
  const [start, end] = handle(['postToolUse', call]);
  expect(end).toMatchObject({ cause: start?.id, data: { ...data, duration_ms: 13 } });
});

it.for([
  [2000, 2000],
  [100, 1600],
])('%i input tokens beside 1500 from the cache count as %i', ([given, input]) => {
  const [usage] = handle(['stop', { input_tokens: given, cache_read_tokens: 1500 }]);
  expect(usage?.data).toMatchObject({ models: [{ input, cache_read: 1500 }] });
});

it.for([
  ['<timestamp>Tuesday, Jul 21, 2026, 1:11 PM (UTC+5:30)</timestamp>', '2026-07-21T07:41:00Z'],
  ['<timestamp>Tuesday, Jul 21, 2026, 12:05 AM (UTC-8)</timestamp>', '2026-07-21T08:05:00Z'],
  ['<timestamp>soon</timestamp>', '2026-01-01T00:00:00Z'],
])('a past session with %s starts at %s', ([tag, time]) => {
  const folder = '{"workspacePath":"/shop"}';
  const reader = transcript.createReader('/a/s.jsonl', folder, Date.UTC(2026, 0));
  const content = [{ type: 'text', text: `${tag}\n<user_query>\nHi.\n</user_query>` }];
  expect(reader.read(JSON.stringify({ role: 'user', message: { content } }))).toMatchObject([
    { time: Date.parse(time!), payload: { session_id: 's', cwd: '/shop' } },
    { payload: { prompt: 'Hi.' } },
  ]);
});
