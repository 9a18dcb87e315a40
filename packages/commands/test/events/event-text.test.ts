import type { AepEvent } from '@aepkit/envelope';
import { registry } from '@aepkit/taxonomy';
import { buildEvent } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { eventLine, issueText } from '../../src/events/event-text.js';

const line = (overrides: Record<string, unknown>): string => eventLine(buildEvent(overrides));

describe('eventLine', () => {
  it('eventLine shows type, session, subject and payload of every mandatory type [T-002]', () => {
    const mandatory = registry.filter(({ status }) => status === 'mandatory');
    expect(mandatory).toHaveLength(14);
    for (const { type } of mandatory) {
      const text = line({
        type,
        session: 'session-1',
        subject: 'Bash',
        data: { reason: 'error', tool: { name: 'Bash' }, n: 3, list: [1] },
      });
      expect(text).toContain(` session-1 ${type} Bash reason=error tool.name=Bash n=3`);
    }
  });

  it('eventLine shows unknown types, and Events without session or payload', () => {
    expect(line({ type: 'x.acme.deploy.done', data: undefined })).toMatch(
      / s1 x\.acme\.deploy\.done$/,
    );
    expect(
      line({ type: 'agent.idle', session: undefined, seq: undefined, data: undefined }),
    ).toMatch(/ a1 agent\.idle$/);
  });

  it('eventLine shows an Event in one line, even if its strings have line breaks', () => {
    const text = line({
      subject: 'a\nb\u2028c',
      session: '\u001b[31m',
      data: { '\r': '\u0000'.repeat(1000) },
    });

    expect(text).not.toMatch(/[\u0000-\u001f\u2028]/);
    expect(text.length).toBeLessThan(400);
  });

  it('eventLine shows the tokens of a usage Event, for each model', () => {
    const models = [
      { model: 'large', input: 1200, output: 80 },
      null,
      { model: 'small', input: 5 },
    ];
    expect(line({ type: 'x.aepkit.run.usage', data: { models, cost: { amount: 1 } } })).toMatch(
      / model=large input=1200 output=80 model=small input=5 cost\.amount=1$/,
    );
  });

  it('eventLine shows the whole session id, and the date unless it is today', () => {
    using _clock = vi.spyOn(Date, 'now').mockReturnValue(new Date(2026, 0, 31, 12).getTime());
    const session = 'd17bc757-7a1c-4c5e-9d0b-3f6a8e21c4b7';
    const on = (day: number) => line({ session, time: new Date(2026, 0, day, 8).toISOString() });
    expect(on(31).split(' ', 2)).toEqual(['08:00:00', session]);
    expect(on(30).split(' ', 3)).toEqual(['2026-01-30', '08:00:00', session]);
  });

  it('eventLine shows an unreadable time unchanged', () => {
    expect(
      eventLine({ ...(buildEvent() as object), time: '2016-12-31T23:59:60Z' } as AepEvent),
    ).toContain('2016-12-31T23:59:60Z');
  });
});

describe('issueText', () => {
  it('issueText has the path once, even if the message starts with it', () => {
    expect(issueText({ code: 'c', path: '$.a', message: '$.a: is wrong' })).toBe(
      'c at $.a: is wrong',
    );
    expect(issueText({ code: 'c', path: '$.a', message: 'is wrong' })).toBe('c at $.a: is wrong');
    expect(issueText({ code: 'c', path: '$', message: '$.a: is wrong' })).toBe(
      'c at $: $.a: is wrong',
    );
  });
});
