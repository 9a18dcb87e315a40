import { expect, it } from 'vitest';

import {
  formatAgo,
  formatCallDuration,
  formatCost,
  formatDuration,
  formatReset,
  formatWhen,
  GUARDRAIL_OPTIONS,
  nameGuardrailOption,
  nameTool,
  percentChange,
  phraseWant,
  readGuardrailReason,
  visibleText,
} from '../../src/activity/index.js';

it('formatWhen gives the time today, and otherwise the day', () => {
  const now = new Date(2026, 10, 12, 0, 30).getTime();
  const times = [
    new Date(2026, 10, 12, 0, 5),
    new Date(2026, 10, 11, 23, 59),
    new Date(2026, 10, 3),
    new Date(2025, 11, 17),
  ];
  expect(times.map((at) => formatWhen(at.getTime(), now))).toEqual([
    '00:05',
    'Yesterday',
    'Nov 3',
    'Dec 17, 2025',
  ]);
});

it.for([
  [-5000, '0s'],
  [59_600, '1m'],
  [250_000, '4m 10s'],
  [7_205_000, '2h'],
  [273_600_000, '3d 4h'],
] as const)('formatDuration writes %i ms as %s', ([ms, text]) => {
  expect(formatDuration(ms)).toBe(text);
});

it('nameTool spells out the tool of an MCP server', () => {
  expect(['mcp__aepkit__search_history', 'Bash'].map(nameTool)).toEqual([
    'aepkit: search history',
    'Bash',
  ]);
});

it('formatCallDuration shows tenths of a second below ten seconds', () => {
  expect([400, 9_940, 9_990, 39_000].map(formatCallDuration)).toEqual([
    '0.4s',
    '9.9s',
    '10s',
    '39s',
  ]);
});

it('percentChange compares only complete costs', () => {
  expect(percentChange({ usd: 3 }, { usd: 2 })).toBe(50);
  expect(percentChange({ usd: 3 }, null)).toBeUndefined();
  expect(percentChange({ usd: 3, unpricedTokens: 1 }, { usd: 2 })).toBeUndefined();
  expect(percentChange({ usd: 3 }, { usd: 2, unpricedTokens: 1 })).toBeUndefined();
});

it('formatCost marks a sum that leaves out tokens without a price', () => {
  const costs = [0.04, 0.001, null].map((usd) => ({ usd, unpricedTokens: 12_700_000 }));
  expect(costs.map(formatCost)).toEqual(['$0.04+', '$0.00+', '–']);
});

it('formatCost shows neither a tiny nor an unknown cost as zero', () => {
  expect([1234.5, 0, 0.001, null].map(formatCost)).toEqual(['$1,234.50', '$0.00', '<$0.01', '–']);
});

it.for([
  ['permission', 'Bash', 'wants to run a command'],
  ['permission', 'Edit', 'wants to edit a file'],
  ['permission', 'mcp__db__run_query', 'wants to use db: run query'],
  ['permission', 'ExitPlanMode', 'has a plan'],
  ['form', 'AskUserQuestion', 'has a question'],
  ['other', 'brake', 'was paused by a guardrail'],
] as const)('phraseWant describes a %s request of %s', ([kind, tool, text]) => {
  expect(phraseWant({ kind, tool })).toBe(text);
});

it('a time that is close to now gets a shorter form', () => {
  const now = new Date(2026, 0, 5, 12).getTime();
  expect([formatAgo(now - 59_000, now), formatAgo(now - 60_000, now)]).toEqual([
    'just now',
    '1m ago',
  ]);
  expect([formatReset(now + 60_000, now), formatReset(now + 86_400_000, now)]).toEqual([
    '12:01',
    'Tue 12:00',
  ]);
});

it.each([
  [{ rule: 'failures' }, 'Continue'],
  [{ rule: 'day-cost', next: 20 }, 'Continue, up to $20'],
])('the guardrail %j offers %s', (brake, label) => {
  const reason = readGuardrailReason({ brake });
  expect(GUARDRAIL_OPTIONS.map((id) => nameGuardrailOption(id, reason))).toEqual([
    label,
    'Deny',
    'Stop',
  ]);
});

it("a request with an unknown rule isn't a guardrail's", () => {
  expect(readGuardrailReason({ brake: { rule: 'other' } })).toBeUndefined();
});

it.each([
  [0, '$0.29+'],
  [0.1, '~$0.29'],
])('an incomplete cost of which %d is guessed has one mark: %s', (guessedUsd, text) => {
  expect(formatCost({ usd: 0.29, guessedUsd, unpricedTokens: 5 })).toBe(text);
});

it.for(['می\u200cخواهم', 'API\u200cها', 'അവന്\u200d', '👩🏽\u200d💻'])(
  'visibleText keeps the joiner in %s',
  (text) => {
    expect(visibleText(text)).toBe(text);
  },
);

it.for(['r\u200cm', 'a\u200d1', 'a\u200d💻', 'д\u200cа', 'م\u200bن', 'م\u202eن'])(
  'visibleText escapes any other invisible character %#',
  (text) => {
    expect(visibleText(text)).toContain('\\u20');
  },
);
