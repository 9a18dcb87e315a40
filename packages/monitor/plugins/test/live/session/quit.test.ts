import { loadAgent } from '@aepkit/agents';
import { expect, it, vi } from 'vitest';

import { markSeenIfQuit } from '../../../src/live/session/quit.js';

const TURN_END = 1_000_000;

it.each([
  ['claude-code', 'prompt_input_exit', 0, true],
  ['claude-code', 'other', 60_000, false],
  ['codex', 'other', 4999, false],
  ['codex', 'other', 5000, true],
  ['gemini-cli', 'exit', 100, false],
  ['gemini-cli', 'exit', 60_000, true],
])(
  '%s ends for the reason %s, %d ms after its turn. Seen: %s',
  async (name, reason, idleMs, isSeen) => {
    const agent = await loadAgent(name);
    const time = TURN_END + idleMs;
    const record = agent.adapter
      .create({ host: 'box' })
      .read({ session_id: 's', hook_event_name: 'SessionEnd', reason }, { time });
    const activity = { recentTurns: [{ endedAt: TURN_END }] };
    const summary = { sessionId: 1, agent: name, marks: { seenAt: 0 }, activity };
    const history = { sessions: vi.fn().mockResolvedValue([summary]), mark: vi.fn() };

    await markSeenIfQuit(history, record, agent, undefined);
    expect(history.mark.mock.calls).toEqual(isSeen ? [[1, { seenAt: time }]] : []);
  },
);
