// Cursor, VS Code and Copilot CLI also run the hooks in the settings of other agents.
import { createId } from '@aepkit/envelope';
import { afterAll, expect, it } from 'vitest';

import { readCalls, startLive } from '../../../live/support.js';

const live = await startLive();
afterAll(() => live.close());

async function post(hooksOf: string, payload: object): Promise<void> {
  expect((await live.post(hooksOf, payload)).status).toBe(202);
}

async function storyOf(session: string): Promise<string[]> {
  const events = (await live.stored()).filter((event) => event.session === session);
  return events.map(({ agent, type }) => `${agent} ${type}`);
}

/** Returns the first calls of a recording, under another session id. */
function recorded(agent: string, session: string): object[] {
  const lines = readCalls(agent).slice(0, 11);
  const id = lines[0]?.payload.session_id as string;
  return lines.map(({ payload }) => JSON.parse(JSON.stringify(payload).replaceAll(id, session)));
}

it.for([['copilot-cli', ['claude-code']]] as const)(
  'a session of %s has the same Events through its own hooks, those of others, or all at once',
  async ([agent, others]) => {
    const ways = { own: [agent], foreign: [others[0]], all: [...others, agent] };
    for (const [way, files] of Object.entries(ways)) {
      for (const payload of recorded(agent, `${agent}-${way}`)) {
        await Promise.all(files.map((hooksOf) => post(hooksOf, payload)));
      }
    }
    const story = await storyOf(`${agent}-own`);
    expect(story).toContain(`${agent} tool.completed`);
    expect(await storyOf(`${agent}-foreign`)).toEqual(story);
    expect(await storyOf(`${agent}-all`)).toEqual(story);
  },
);

it('two equal calls without ids count as two, although each comes through two files', async () => {
  const timestamp = new Date().toISOString();
  const call = { hook_event_name: 'PreToolUse', session_id: 'twice', timestamp, tool_name: 'Bash' };
  for (const hooksOf of ['claude-code', 'claude-code', 'copilot-cli', 'copilot-cli']) {
    await post(hooksOf, call);
  }
  expect(await storyOf('twice')).toEqual(Array(2).fill('copilot-cli tool.requested'));
});

it.for([
  ['gemini-cli', 'BeforeAgent'],
  ['qwen-code', 'UserPromptSubmit'],
] as const)(
  "a prompt of %s counts once through the user's and the project's hooks",
  async ([agent, hook]) => {
    const session = `${agent}-both`;
    for (const timestamp of [Date.now(), Date.now() + 1].map((ms) => new Date(ms).toISOString())) {
      const call = { hook_event_name: hook, session_id: session, timestamp, prompt: 'Go' };
      for (const key of [createId(), createId()]) {
        await live.post(agent, call, { headers: { 'idempotency-key': key } });
      }
    }
    expect((await storyOf(session)).filter((line) => line.endsWith('run.started'))).toHaveLength(2);
  },
);

it('an unknown hook opens no session, but is stored in one that is open', async () => {
  for (const hook of ['NewHook', 'SessionStart', 'NewHook']) {
    await post('codex', { session_id: 'unknown-hook', hook_event_name: hook });
  }
  expect(await storyOf('unknown-hook')).toEqual([
    'codex session.started',
    'codex x.codex.session.new_hook',
  ]);
});

it.for(['', 'word '.repeat(50_000)])(
  'a call of a program without an adapter is neither stored nor rejected (%#)',
  async (prompt) => {
    const transcript = '/home/dev/.factory/sessions/shop/droid.jsonl';
    const call = { session_id: 'droid', hook_event_name: 'UserPromptSubmit', prompt };
    await post('claude-code', { ...call, transcript_path: transcript });
    await post('claude-code', { hookEventName: 'stop', workspaceRoot: '/shop', prompt });
    const vsCode = { timestamp: '2026-12-25T10:00:00Z', hook_event_name: 'UserPromptSubmit' };
    await post('claude-code', { ...call, cursor_version: '3' });
    await post('claude-code', { ...vsCode, ...call });
    expect(await storyOf('droid')).toEqual([]);
  },
);
