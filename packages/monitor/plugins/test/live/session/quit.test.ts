import { loadAgent } from '@aepkit/agents';
import { expect, it, vi } from 'vitest';

import { markSeenIfQuit } from '../../../src/live/session/quit.js';

const TURN_END = 1_000_000;

it.each([
  ['claude-code', 'prompt_input_exit', [], 0, true],
  ['claude-code', 'other', [], 60_000, false],
  ['codex', 'other', [], 0, true],
  ['codex', 'other', ['exec'], 60_000, false],
  // The shared server ends a session a minute after its turn if the window was already closed.
  ['codex', 'other', undefined, 60_100, false],
  ['codex', 'other', undefined, 65_000, true],
  ['gemini-cli', 'exit', [], 4999, false],
  ['gemini-cli', 'exit', [], 5000, true],
  ['gemini-cli', 'exit', undefined, 3_600_000, false],
  ['opencode', 'none', undefined, 3_600_000, false],
])(
  '%s ends for the reason %s, in a terminal with the arguments %j, %d ms after its turn. Seen: %s',
  async (...[name, reason, args, idleMs, isSeen]) => {
    const agent = await loadAgent(name);
    const payload = { session_id: 's', hook_event_name: 'SessionEnd', reason };
    const record = agent.adapter.create({ host: 'box' }).read(payload, { time: TURN_END + idleMs });
    const marks = { seenAt: 0 };
    const history = {
      sessions: vi.fn().mockResolvedValue([{ sessionId: 1, agent: name, marks }]),
      mark: vi.fn().mockImplementation((_id, changed: object) => Object.assign(marks, changed)),
    };

    await markSeenIfQuit(history, record, agent, args);
    expect(marks.seenAt >= TURN_END).toBe(isSeen);
  },
);
