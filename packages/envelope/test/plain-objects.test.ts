import { setImmediate as nextTask } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { expect, it } from 'vitest';

import { type AepEvent, parseEvent } from '../src/index.js';
import { parseStored } from '../src/internal.js';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const DENSE = { list: Array.from({ length: 500 }, () => ({})) };

function toJson(data: object): string {
  return JSON.stringify({
    aep: '0.1',
    id: '01KE6S3M000000000000000000',
    type: 'agent.started',
    time: '2026-01-05T09:00:00Z',
    source: 'aep://laptop/agent/demo',
    agent: 'demo',
    data,
  });
}

it.each<[string, (json: string) => AepEvent]>([
  ['a compact text', (json) => parseEvent(json).event],
  ['a text with white space', (json) => parseEvent(` ${json}`).event],
  ['a stored text', parseStored],
])('a member that is deleted from the Event of %s stays deleted', async (_, parse) => {
  const event = parse(toJson({ password: 'hunter2', ...DENSE }));
  Reflect.deleteProperty(event.data!, 'password');
  await nextTask();
  collectGarbage();
  expect(event.data).toEqual(DENSE);
  expect(Reflect.set(event, 'data', {})).toBe(true);
});
