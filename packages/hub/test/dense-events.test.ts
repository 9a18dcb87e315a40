// `{},` takes 20 times its size once parsed, so a limit on text alone wouldn't bound the heap.
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { createHub } from '../src/index.js';
import { EVERYTHING, POST, TestSink } from './support.js';

const dense = buildWire({ data: { list: Array.from({ length: 50_000 }, () => ({})) } });
const plain = buildWire({ data: { text: 'x'.repeat(150_000) } });

it.each([
  ['dense', dense, 'rejected'],
  ['plain', plain, 'fulfilled'],
])('%s Events that wait for their commit count by their parsed size', async (_, wire, status) => {
  const hub = createHub({ maxUncommittedBytes: 1_500_000 });
  const results = await Promise.allSettled([hub.ingest([wire], POST), hub.ingest([wire], POST)]);
  expect(results).toMatchObject([{ status: 'fulfilled' }, { status }]);
});

it("a dense Event counts by its parsed size in a slow consumer's queue", async () => {
  const hub = createHub();
  hub.connect({ sink: new TestSink(0), principal: EVERYTHING }).subscribe({ id: 's' });
  await hub.ingest([buildWire()], POST);
  await hub.ingest([dense], POST);
  expect(hub.stats().queuedBytes).toBeGreaterThan(5 * dense.json.length);
});
