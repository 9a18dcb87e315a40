import { afterEach, describe, expect, it, vi } from 'vitest';

import { clockEpochs } from '../src/epoch-store.js';

const START = Date.UTC(2026, 5, 1);

/** Sets the clock of the system, and that of the process, which never goes back. */
function setClocks(system: number, steady: number): void {
  vi.spyOn(Date, 'now').mockReturnValue(system);
  vi.spyOn(performance, 'now').mockReturnValue(steady - performance.timeOrigin + 0.1);
}

afterEach(() => void vi.restoreAllMocks());

describe('epochs from the clock', () => {
  it('epochs from the clock are milliseconds, so that a later start has a higher one [E-074, E-075]', async () => {
    for (const time of [START, START + 1]) {
      setClocks(time, time);
      expect((await clockEpochs().open('s', '')).epoch).toBe(time);
    }
  });

  it('epochs from the clock are never given twice, within a millisecond and when the clock steps back [E-075]', async () => {
    let now = START + 1000;
    const store = clockEpochs();
    const epochs: number[] = [];
    for (const step of [0, 0, 0, -500, -10_000, 3, 20_000]) {
      now += step;
      setClocks(now, START);
      epochs.push((await store.open('s', '')).epoch);
    }
    expect(epochs).toEqual(epochs.toSorted((a, b) => a - b));
    expect(new Set(epochs).size).toBe(epochs.length);
    expect(epochs.at(-1)).toBe(START + 10_503);
  });

  it('epochs follow the clock of the process if the system clock was set back before the first one', async () => {
    setClocks(START, START + 5000.7);
    expect((await clockEpochs().open('s', '')).epoch).toBe(START + 5000);
  });

  it.each([0, 1, Date.UTC(2025, 11, 31)])(
    'epochs from the clock are rejected while the clock says %d',
    async (time) => {
      setClocks(time, 0);
      await expect(clockEpochs().open('s', '')).rejects.toMatchObject({ code: 'invalid-epoch' });
    },
  );

  it('an epoch from the clock is a safe integer', async () => {
    const { epoch } = await clockEpochs().open('s', '');
    expect(Number.isSafeInteger(epoch)).toBe(true);
  });
});
