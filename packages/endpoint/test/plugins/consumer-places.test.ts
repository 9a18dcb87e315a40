import { memoryLog } from '@aepkit/hub';
import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { measureLag } from '../../src/plugins/consumers/places.js';

it('an expired place is only a gap once an Event follows it', async () => {
  const log = memoryLog();
  await log.append([buildWire({ session: 's1', seq: 0 })]);
  const cursor = log.cursor();
  vi.spyOn(log, 'resolveCursor').mockResolvedValue({ offset: log.offset(), hasGap: true });
  expect(await measureLag(log, cursor)).toMatchObject({ hasGap: false });
  await log.append([buildWire({ session: 's1', seq: 1 })]);
  expect(await measureLag(log, cursor)).toMatchObject({ hasGap: true });
});

it("an upstream's loss is a gap, and so is a place in another log", async () => {
  const log = memoryLog();
  const cursor = log.cursor();
  expect(await measureLag(log, cursor)).toMatchObject({ hasGap: false });
  await log.missed();
  expect(await measureLag(log, cursor)).toMatchObject({ hasGap: true });
  expect(await measureLag(log, 'elsewhere')).toMatchObject({ hasGap: true });
});
