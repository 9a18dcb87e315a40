import type { AepEvent } from '@aepkit/envelope';
import { StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { describe, expect, it } from 'vitest';

import type { HookAdapter } from '../../src/kit/index.js';
import { contentOf, recorded, recordedSessions, testAdapter, types } from './support.js';

function play(adapter: HookAdapter, payloads = recorded): AepEvent[] {
  return payloads.flatMap(({ payload }) => adapter.handle(payload).map(({ event }) => event));
}

describe('every recorded payload', () => {
  it('the recorded payloads give valid Events that form a valid stream', () => {
    for (const session of recordedSessions) {
      const validator = new StreamValidator();
      for (const event of play(testAdapter(), session)) {
        expect(validatePayload(event)).toEqual([]);
        expect(validator.push(event)).toEqual([]);
      }
      expect(validator.end()).toEqual([]);
    }
  });

  it('the recorded payloads give no content at metadata [B-186, B-190, T-185, E-095]', () => {
    for (const { payload } of recorded) {
      const text = JSON.stringify(
        testAdapter()
          .handle(payload)
          .map(({ json }) => json),
      );
      for (const content of contentOf(payload)) expect(text).not.toContain(content);
    }
  });

  it('the four recorded sessions give the expected sequences of Events [T-009, T-019, T-186]', () => {
    expect(recordedSessions.map((session) => types(play(testAdapter(), session)))).toEqual([
      [
        'session.started',
        'run.started',
        'tool.requested',
        'tool.completed',
        'x.claude-code.session.message_display',
        'run.finished',
        'session.ended',
      ],
      [
        'session.started',
        'run.started',
        'tool.requested',
        'tool.failed',
        'x.claude-code.session.message_display',
        'run.finished',
        'session.ended',
      ],
      [
        'session.started',
        'run.started',
        'tool.requested',
        'attention.requested',
        'attention.answered',
        'attention.resolved',
        'tool.completed',
        'run.finished',
        'x.claude-code.session.message_display',
        'session.ended',
      ],
      [
        'session.started',
        'run.started',
        'tool.requested',
        'attention.requested',
        'attention.resolved',
        'x.claude-code.tool.unfinished',
        'run.cancelled',
        'session.ended',
      ],
    ]);
  });

  it('adapter numbers the Events of each recorded session from 0, without gaps', () => {
    for (const session of recordedSessions) {
      expect(play(testAdapter(), session).map(({ seq }) => seq)).toEqual(
        play(testAdapter(), session).map((_, index) => index),
      );
    }
  });
});

describe('restore', () => {
  it.each([
    ['all Events', (events: readonly AepEvent[]): readonly AepEvent[] => events],
    [
      'those that change the state, and the last',
      (events: readonly AepEvent[]) => [
        ...events.filter(({ type }) => testAdapter().stateTypes.includes(type)),
        ...events.slice(-1),
      ],
    ],
  ])(
    'a restored adapter continues at any point as if it had never stopped, given %s [T-234]',
    async (_, given) => {
      for (const session of recordedSessions) {
        const whole = play(testAdapter(), session);
        for (let cut = 0; cut <= session.length; cut += 1) {
          const before = play(testAdapter(), session.slice(0, cut));
          let ids = before.length;
          const second = testAdapter({
            createId: () => `id-${String((ids += 1)).padStart(4, '0')}`,
          });
          await second.restore(session[0]!.payload.session_id, given(before));
          expect([...before, ...play(second, session.slice(cut))]).toEqual(whole);
        }
      }
    },
  );
});

it('the end of a turn whose start was missed closes its request', () => {
  const adapter = testAdapter();
  const call = { session_id: 's', tool_name: 'Bash', tool_input: { command: 'make' } };
  adapter.handle({ ...call, hook_event_name: 'PreToolUse', tool_use_id: 'c' });
  adapter.handle({ ...call, hook_event_name: 'PermissionRequest' });
  expect(adapter.requests('s')).toHaveLength(1);
  adapter.handle({ session_id: 's', hook_event_name: 'Stop' });
  expect(adapter.requests('s')).toEqual([]);
});
