import { expect, it } from 'vitest';

import { type AepEvent, EnvelopeError } from '../src/index.js';
import { toWireEvent } from '../src/internal.js';

const event: AepEvent = {
  aep: '0.1',
  id: 'e1',
  type: 'agent.started',
  time: '2026-01-01T00:00:00Z',
  source: 'aep://h/agent/a',
  agent: 'a',
};

it('toWireEvent keeps the text of a WireEvent and of a string', () => {
  const json = JSON.stringify(event).replace('{', '{ ');
  expect(toWireEvent({ event, json }).json).toBe(json);
  expect(toWireEvent(json).json).toBe(json);
});

it('toWireEvent serializes an Event, even if its attributes are named like those of a WireEvent', () => {
  const lookalike = { ...event, json: 'x', event: 'y' };
  expect(JSON.parse(toWireEvent(lookalike).json)).toEqual(lookalike);
});

it.each([{ ...event, id: '' }, '{}'])('toWireEvent rejects %j', (invalid) => {
  expect(() => toWireEvent(invalid)).toThrow(EnvelopeError);
});
