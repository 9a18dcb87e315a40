import { isEvent, parseEvent } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { buildEvent, buildSession, buildWire } from '../src/index.js';

describe('builders', () => {
  it('builders return valid Events with different ids', () => {
    const events = [buildEvent(), buildEvent(), ...buildSession(3).map(({ event }) => event)];
    expect(events.every(isEvent)).toBe(true);
    expect(new Set(events.map(({ id }) => id)).size).toBe(5);
  });

  it('remove a member that is overridden with undefined', () => {
    expect(
      Object.keys(
        buildEvent({ type: 'agent.idle', session: undefined, seq: undefined, data: undefined }),
      ),
    ).toEqual(['aep', 'id', 'type', 'time', 'source', 'agent']);
  });

  it('builders return JSON text that parses to the Event', () => {
    const { event, json } = buildWire({ subject: 'é' });
    expect(parseEvent(json).event).toEqual(event);
  });

  it('builders number the Events of a session from a given position', () => {
    expect(
      buildSession(3, { first: 5, session: 'a b' }).map(({ event }) => [
        event.session,
        event.seq,
        event.source,
      ]),
    ).toEqual([5, 6, 7].map((seq) => ['a b', seq, 'aep://test/agent/a1/session/a%20b']));
  });
});
