// A file is read again when it has grown, and when a later version finds more in it.
import { adapter } from '@aepkit/adapters/copilot-cli';
import { transcript } from '@aepkit/adapters/copilot-cli/transcript';
import { withRules } from '@aepkit/adapters/kit';
import type { AepEvent } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { toStepIdempotencyKey } from '../../../src/live/ingest/step-ids.js';
import { StoredSession } from '../../../src/live/transcripts/stored-session.js';
import { copilot } from './transcript-lines.js';

const c = copilot();
const call = (seconds: number) =>
  c.line(seconds, 'tool.execution_start', { toolCallId: `c${seconds}`, toolName: 'bash' });
const answer = (seconds: number, content: string) =>
  c.line(seconds, 'assistant.message', { content, outputTokens: 5 });
const LINES = [
  c.header,
  c.line(1, 'user.message', { content: 'Build.' }),
  answer(2, 'One.'),
  c.line(9, 'user.message', { content: 'Some tools load later.', source: 'system' }),
  call(10),
  c.line(20, 'user.message', { content: '', source: 'system' }),
  answer(21, 'Two.'),
  c.line(21, 'hook.start', { hookType: 'agentStop' }),
  c.line(30, 'system.notification', { content: 'Built.' }),
  call(31),
  c.line(32, 'session.error', { message: 'Overloaded' }),
  answer(33, 'Three.'),
  c.line(60, 'user.message', { content: 'Test.' }),
  answer(61, 'Four.'),
].map((line) => JSON.stringify(line));

/** Adds what is new in some lines of a finished file to the stored Events. */
async function importLines(
  stored: AepEvent[],
  lines: readonly string[],
  { hasRules = true, stepPrefix = '' } = {},
) {
  const plain = transcript.createReader();
  const reader = hasRules ? withRules(plain, adapter) : plain;
  const hooks = adapter.create({ host: 'box', ceiling: 'full', namedRuns: true });
  const steps = [...lines.flatMap((line) => reader.read(line) ?? []), ...reader.end()];
  const events = steps.flatMap(({ id, payload, time, events }) =>
    hooks.handle(payload, {
      idempotencyKey: toStepIdempotencyKey(adapter.agent, stepPrefix + id),
      time,
      events,
    }),
  );
  const history = {
    events: () => stored.map((event, offset) => ({ event, offset })),
    storedIds: () => Promise.resolve(stored.map(({ id }) => id)),
    deletedPosition: () => Promise.resolve(undefined),
  };
  const session = new StoredSession(history as never, adapter.agent, c.id);
  const all = events.map(({ event }) => event);
  await session.refresh();
  stored.push(...((await session.findNew(all, { adopt: false })) ?? []));
}

/** Expects each call, mark, answer and count of tokens once, and each start and end of a turn. */
function expectNothingTwice(stored: readonly AepEvent[]): void {
  const meanings = stored.map(({ type, run, time, cause, data }) => {
    if (/^run\.(?:finished|failed|cancelled)$/.test(type) && !data?.summary) return `end ${run}`;
    return JSON.stringify(data?.summary ?? [type, cause ?? time]);
  });
  expect(meanings).toEqual([...new Set(meanings)]);
  expect(meanings).toEqual(expect.arrayContaining(['"One."', '"Two."', '"Three."', '"Four."']));
}

it('a file that was imported without the rules gains nothing twice with them', async () => {
  const stored: AepEvent[] = [];
  await importLines(stored, LINES, { hasRules: false });
  await importLines(stored, LINES);
  expectNothingTwice(stored);
});

it('calls with numbered ids count once, even if an earlier version gave their steps other ids', async () => {
  const start = (seconds: number, toolCallId: string) =>
    c.line(seconds, 'tool.execution_start', { toolCallId, toolName: 'bash' });
  const end = (seconds: number, toolCallId: string) =>
    c.line(seconds, 'tool.execution_complete', {
      toolCallId,
      success: true,
      result: { content: 'ok' },
    });
  const lines = [
    c.header,
    c.line(1, 'user.message', { content: 'Build.' }),
    start(2, 'call_0'),
    end(3, 'call_0'),
    start(4, 'call_1'),
    end(5, 'call_1'),
  ].map((line) => JSON.stringify(line));
  const stored: AepEvent[] = [];
  await importLines(stored, lines.slice(0, -1), { stepPrefix: 'old' });
  await importLines(stored, lines);

  const starts = stored.filter(({ type }) => type === 'tool.requested');
  const ends = stored.filter(({ type }) => type === 'tool.completed');
  expect(starts).toHaveLength(2);
  expect(ends.map(({ cause }) => cause)).toEqual(starts.map(({ id }) => id));
});

it.each(LINES.map((_, index) => index + 1))(
  'a file that seemed finished after line %i gains the rest once',
  async (count) => {
    const stored: AepEvent[] = [];
    await importLines(stored, LINES.slice(0, count));
    await importLines(stored, LINES);
    expectNothingTwice(stored);
    const { length } = stored;
    await importLines(stored, LINES);
    expect(stored).toHaveLength(length);
  },
);
