import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { type FrozenSpans, sendSpans, startTraced } from '../../src/stores/spans.ts';
import { findFrozen, thawHome } from '../support.ts';

it.each(findFrozen('spans'))('completes a turn with the spans that %s left', async (_, folder) => {
  needs('POSIX paths');
  const [home, { root }] = await thawHome<FrozenSpans>(folder);
  await using monitor = await startTraced(home);
  await sendSpans(monitor, [root]);
  for (const text of ['quince', 'kumquat']) {
    await expect
      .poll(() => monitor.api.call('GET /api/search', { text }))
      .toMatchObject({ results: [{ session: { session: 'jam', inputTokens: 4321 } }] });
  }
});
