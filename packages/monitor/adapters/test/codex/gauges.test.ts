import { expect, it } from 'vitest';

import { parseGauges } from '../../src/codex/gauges.js';

const primary = { used_percent: 57, window_minutes: 300, resets_at: 2000 };
const read = (limits: object) => parseGauges({ rate_limits: limits }, 1000).limits;

it('the context of Codex leaves out its own instructions, as its terminal does', () => {
  const info = { model_context_window: 258_400, last_token_usage: { total_tokens: 124_500 } };
  expect(parseGauges({ info }, 0).contextPercent).toBe(46);
});

it('limits of Codex have a reset time, also in the form of older versions', () => {
  const secondary = { used_percent: 101, window_minutes: 10_080, resets_in_seconds: 5 };
  expect(read({ primary, secondary })).toEqual([
    { windowMs: 18_000_000, usedPercent: 57, resetsAt: 2_000_000 },
    { windowMs: 604_800_000, usedPercent: 100, resetsAt: 6000 },
  ]);
});

it.each([
  { primary: null },
  { primary, limit_id: 'one_model' },
  { primary: { ...primary, used_percent: '57' } },
  { primary: { ...primary, used_percent: -1 } },
  { primary: { ...primary, resets_at: 1e300 } },
])('%j is not a limit of the subscription', (limits) => {
  expect(read(limits)).toEqual([]);
});
