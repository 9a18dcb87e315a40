import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import { endOfBurst } from '../src/transport/pacing.js';

it('a burst ends after 100 ms although new peers keep arriving', async () => {
  // Other test files share the module, and may have left a real timer.
  await endOfBurst();
  const clock = fakeClock();
  const ended = vi.fn();
  for (let ms = 0; ms < 100; ms += 4) {
    expect(ended).not.toHaveBeenCalled();
    void endOfBurst().then(ended);
    await clock.advance(4);
  }
  expect(ended).toHaveBeenCalledTimes(25);
});
