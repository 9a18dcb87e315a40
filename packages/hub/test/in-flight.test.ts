import { expect, it } from 'vitest';

import { InFlight } from '../src/in-flight.js';

it('ending a task twice leaves the others in flight', () => {
  const inFlight = new InFlight();
  const [endFirst, endSecond] = [inFlight.add(), inFlight.add()];
  endFirst();
  endFirst();
  expect(inFlight.isIdle).toBe(false);
  endSecond();
  expect(inFlight.isIdle).toBe(true);
});
