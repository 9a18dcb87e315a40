import { setImmediate as nextTask } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { expect, it } from 'vitest';

import { type AepEvent, parseEvent, parseStored } from '../src/index.js';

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

async function keepsData(event: AepEvent): Promise<boolean> {
  const data = new WeakRef(event.data ?? {});
  await nextTask();
  collectGarbage();
  return data.deref() !== undefined;
}

it.each<[string, (json: string) => AepEvent]>([
  ['a compact text', (json) => parseEvent(json).event],
  ['a text with white space', (json) => parseEvent(` ${json}`).event],
  ['a stored text', parseStored],
])('an Event from %s keeps dense data in memory only while it is in use', async (_, parse) => {
  const json = toJson(DENSE);
  const event = parse(json);
  expect(await keepsData(event)).toBe(false);
  expect(event.data).toBe(event.data);
  expect(JSON.stringify(event)).toBe(json);

  const ordinary = parse(toJson({ text: 'x'.repeat(10_000), ...DENSE }));
  expect([await keepsData(ordinary), ordinary.data?.list]).toEqual([true, DENSE.list]);
});
