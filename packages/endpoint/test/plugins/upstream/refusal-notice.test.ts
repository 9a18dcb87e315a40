import '@aepkit/testkit/home-guard';

import { expect, it, onTestFinished, vi } from 'vitest';

import { SILENT_LOGGER } from '../../../src/internal.js';
import { clearRefusals, RefusalNotice } from '../../../src/plugins/upstream/refusal-notice.js';
import { EndpointState } from '../../../src/state-store.js';

it('a dismissed refusal stays away for a day, and a lasting one never expires', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const { notices } = new EndpointState(undefined, SILENT_LOGGER);
  const refusal = new RefusalNotice(notices, 'https://a.example/', 0);
  refusal.show('no');
  await notices.remove(notices.list()[0]!.id);
  refusal.show('no');
  expect(notices.list()).toEqual([]);
  for (let day = 0; day < 10; day += 1) {
    vi.setSystemTime(Date.now() + 86_400_000);
    refusal.show('no');
    expect(notices.list()).toHaveLength(1);
  }
});

it('clearing refusals leaves the other links and notices alone', async () => {
  const { notices } = new EndpointState(undefined, SILENT_LOGGER);
  await notices.add({ id: 'other', text: 'Other.', remedy: 'Wait.' });
  const refusals = [0, 1].map(
    (index) => new RefusalNotice(notices, `https://${index}.example/`, index),
  );
  for (const refusal of refusals) refusal.show('no');
  refusals[0]!.clear();
  expect(notices.list().map(({ text }) => text)).toEqual([
    'Other.',
    expect.stringContaining('1.example'),
  ]);
  await clearRefusals(notices);
  expect(notices.list()).toMatchObject([{ id: 'other' }]);
});
