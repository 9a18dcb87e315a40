import { expect, it } from 'vitest';

import { type GaugeState, GaugeStore } from '../../../src/live/limits/gauge-store.js';

const WINDOW_MS = 18_000_000;
const RESETS_AT = Date.now() + WINDOW_MS;

function createStore(state: GaugeState = { agents: [], sessions: [] }) {
  const warnings: number[] = [];
  const store = new GaugeStore(state, (_agent, { usedPercent }) => warnings.push(usedPercent));
  /** Returns the percentage that counts afterwards. */
  const report = (
    session: string,
    usedPercent: number,
    more: { resetsAt?: number; time?: number } = {},
  ) => {
    const { resetsAt = RESETS_AT, time } = more;
    store.add(
      { agent: 'a', session },
      { time, limits: [{ windowMs: WINDOW_MS, usedPercent, resetsAt }] },
    );
    return store.state.agents[0]?.limits[0]?.usedPercent;
  };
  return { store, warnings, report };
}

it('an idle or new session does not replace a newer figure by its old one', () => {
  const { report } = createStore();
  report('idle', 20);
  report('busy', 50);
  expect(report('idle', 20)).toBe(50);
  expect(report('cleared', 20)).toBe(50);
  expect(report('from the last period', 90, { resetsAt: RESETS_AT - WINDOW_MS })).toBe(50);
});

it('a figure that falls in one session counts', () => {
  const { report } = createStore();
  report('s', 50);
  expect(report('s', 10)).toBe(10);
});

it('a figure with an earlier time does not replace a later one', () => {
  const { report } = createStore();
  report('s', 10, { time: Date.now() - 1000 });
  expect(report('resumed', 70, { time: Date.now() - 60_000 })).toBe(10);
});

it('each period warns once at 80 % and once at 100 %, also across a restart', () => {
  const first = createStore();
  for (const percent of [79, 80, 79, 99.9]) {
    first.report('s', percent, { resetsAt: RESETS_AT + percent });
  }
  expect(first.warnings).toEqual([80]);

  const { report, warnings } = createStore(first.store.state);
  for (const percent of [95, 100]) report('s', percent);
  report('other', 100);
  report('s', 85, { resetsAt: RESETS_AT + WINDOW_MS });
  expect(warnings).toEqual([100, 85]);
});

it('a period that has ended causes no warning', () => {
  const { report, warnings } = createStore();
  report('s', 100, { resetsAt: Date.now() - 1 });
  expect(warnings).toEqual([]);
});

it.for([
  ['drops a limit that is left out before its reset', RESETS_AT, [5]],
  ['keeps a limit that is left out after its reset', Date.now() - 1000, [91, 5]],
] as const)('%s', ([, resetsAt, expected]) => {
  const { store, report } = createStore();
  report('s', 91, { resetsAt });
  const longer = { windowMs: 2 * WINDOW_MS, usedPercent: 5, resetsAt: RESETS_AT };
  store.add({ agent: 'a', session: 's' }, { limits: [longer] });
  expect(store.state.agents[0]?.limits.map(({ usedPercent }) => usedPercent)).toEqual(expected);
});
