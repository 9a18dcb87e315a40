import { OWNER } from '@aepkit/access';
import { adapter as claude } from '@aepkit/adapters/claude-code';
import { transcriptStep, unannouncedPromptEvent } from '@aepkit/adapters/kit';
import { SILENT_LOGGER } from '@aepkit/endpoint/internal';
import { expect, it, vi } from 'vitest';

import { Moves } from '../../../src/live/handoff/moves.js';
import { fakeLiveSessions, fakeSessions, type FakeSummary } from '../fakes.js';

const OLD = { agent: 'claude-code', session: 'old' };
const NEW = { agent: 'claude-code', session: 'new' };
const TURN = transcriptStep(
  { session_id: 'new', hook_event_name: 'Move', prompt_id: 'p1' },
  { id: 'move', time: 1, event: unannouncedPromptEvent('Migrate') },
);
const MOVE = { session: 'new', turn: TURN };
const LINK = ['x.claude-code.session.handoff', 'x.claude-code.session.named'];

type Activity = FakeSummary['activity'];

function createStage(activities: { old?: Activity; new?: Activity } = {}) {
  const adapter = claude.create({ host: 'box', ceiling: 'redacted' });
  const stored: string[] = [];
  const sessions = fakeLiveSessions({
    hookIngest: {
      async add(_name, create) {
        const events = await create(adapter);
        stored.push(...events.map(({ event }) => event.type));
        return events;
      },
    },
  });
  const cutShort = { label: 'Orders', endedAt: 5, recentTurns: [{ endedAt: 5 }] };
  const common = { sender: OWNER, marks: { name: null, seenAt: 0 } };
  const summaries = [
    { ...OLD, ...common, activity: { ...cutShort, ...activities.old } },
    { ...NEW, ...common, activity: { turns: 0, startedAt: Date.now(), ...activities.new } },
  ];
  const history = { sessions: fakeSessions(() => summaries), mark: vi.fn() };
  const start = () => Object.assign(sessions.set(NEW).tracker!, { saved: { levels: {} } });
  return { adapter, stored, start, moves: new Moves({ sessions, history, logger: SILENT_LOGGER }) };
}

it('a move waits for the new session, and is recorded once', async () => {
  const { moves, start, stored } = createStage();
  await moves.add(OLD, MOVE);
  expect(stored).toEqual([]);
  start();
  await Promise.all([moves.follow(NEW), moves.follow(NEW), moves.add(OLD, MOVE)]);
  expect(stored).toEqual([...LINK, 'run.started']);
});

it.for([
  ['a turn that was cancelled earlier stays behind', { old: { endedAt: 9 } }, LINK],
  ['a session with turns of its own is left alone', { new: { turns: 1 } }, []],
  ['a session that is already linked is left alone', { new: { continues: 'old' } }, []],
] as const)('%s', async ([, activities, expected]) => {
  const { moves, start, stored } = createStage(activities);
  start();
  await moves.add(OLD, MOVE);
  expect(stored).toEqual(expected);
});

it("a move that's noticed late doesn't dismiss a request", async () => {
  const { adapter, moves, start } = createStage();
  start();
  for (const hook of ['PreToolUse', 'PermissionRequest']) {
    adapter.handle({ session_id: 'new', hook_event_name: hook, tool_name: 'Bash' });
  }
  await moves.add(OLD, MOVE);
  expect(adapter.requests('new')).toHaveLength(1);
});
