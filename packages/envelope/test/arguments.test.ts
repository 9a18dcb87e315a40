import { expect, it } from 'vitest';

import {
  isCommand,
  parseEvent,
  positionOf,
  sessionKey,
  sessionView,
  sourceUri,
  wireEvent,
} from '../src/index.js';

const event = {
  aep: '0.1',
  id: 'e1',
  type: 'x.acme.build.finished',
  time: '2026-01-01T00:00:00Z',
  source: 'aep://ci',
  agent: 'ci',
  session: 's1',
  seq: 0,
} as const;
const wire = wireEvent(event) as never;

it.each<[string, () => unknown, string]>([
  ['parseEvent of an object', () => parseEvent({} as never), 'use wireEvent'],
  ['parseEvent of nothing', () => parseEvent(undefined as never), 'a string or a Uint8Array'],
  ['positionOf a wire Event', () => positionOf(wire), 'the Event itself'],
  ['isCommand of a wire Event', () => isCommand(wire), 'the Event itself'],
  ['sessionKey of a wire Event', () => sessionKey(wire), '.event'],
  ['sessionView of wire Events', () => sessionView([wire]), '.event'],
  ['sourceUri without a host', () => sourceUri({ agent: 'a' } as never), 'host must be a string'],
])('%s gets a TypeError that says what to pass', async (_mistake, call, advice) => {
  const result = Promise.resolve().then(call);
  await expect(result).rejects.toThrow(TypeError);
  await expect(result).rejects.toThrow(advice);
});
