import { expect, it } from 'vitest';

import {
  type AdapterOptions,
  commonSpec,
  defineAdapter,
  SessionCalls,
  thinkingText,
} from '../../src/kit/index.js';

const { create } = defineAdapter(commonSpec('testy'));

/** Returns the Events with text that one turn leaves, as `{type} {text}`. */
function tell(options: Partial<AdapterOptions>, act: (calls: SessionCalls) => void): string[] {
  const adapter = create({ host: 'box', ...options });
  const told: string[] = [];
  const calls = new SessionCalls('s', ({ payload }) => {
    for (const { event } of adapter.handle(payload)) {
      const text = event.data?.text ?? event.data?.summary;
      if (text !== undefined || event.type.includes('message')) {
        told.push(`${event.type.replace('x.testy.', '')} ${text as string}`);
      }
    }
  });
  calls.at(1).startTurn('t', 'Go');
  act(calls);
  calls.endTurn();
  return told;
}

it('a text becomes a message unless it is the answer, and texts of subagents are left out', () => {
  const told = tell({ ceiling: 'redacted' }, (calls) => {
    calls.said('1', 'I look.');
    calls.startCall('c', 'Task', {});
    calls.at(2, 'sub').said('2', 'Me too.');
    calls.at(3).endCall('c', 'completed');
    calls.said('3', 'Done.');
    calls.answered('Done.');
  });
  expect(told).toEqual(['message.replied I look.', 'run.finished Done.']);
});

it('the last text of an interrupted turn is a message', () => {
  const told = tell({ ceiling: 'redacted' }, (calls) => calls.said('1', 'Once upon'));
  expect(told).toEqual(['message.replied Once upon']);
});

it('a message is redacted, and is not stored if answers or messages have no text', () => {
  const think = (calls: SessionCalls): void =>
    calls.message({ id: '1', kind: 'reasoning', text: `Use ghp_${'a1B2'.repeat(9)}` });
  expect(tell({ ceiling: 'redacted' }, think)).toEqual([expect.stringMatching(/Use \[REDACTED/)]);
  expect(tell({}, think)).toEqual([]);
  expect(tell({ ceiling: 'full', ceilings: { run: 'metadata' } }, think)).toEqual([]);
  expect(tell({ ceiling: 'full', ceilings: { message: 'none' } }, think)).toEqual([]);
});

it('a message is cut as an answer is', () => {
  const [told = ''] = tell({ ceiling: 'redacted', maxContentBytes: 1000 }, (calls) =>
    calls.said('1', 'word '.repeat(1000)),
  );
  expect(told).toMatch(/^message.replied word/);
  expect(told.length).toBeLessThan(1100);
});

it('thinkingText leaves out signatures and encrypted reasoning', () => {
  const parts = [
    { type: 'thinking', thinking: 'a', signature: 's' },
    { type: 'redacted_thinking', data: 'x' },
    { type: 'thinking', thinking: 'x', redacted: true },
    { text: 'b', thought: true },
    { type: 'text', text: 'c' },
  ];
  expect(thinkingText(parts)).toBe('a\n\nb');
});
