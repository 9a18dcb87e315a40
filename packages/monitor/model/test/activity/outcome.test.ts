import type { JsonObject } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { findTitle, QUIET_AFTER_MS, toOverview } from '../../src/activity/index.js';
import { START, writer } from './events.js';
import { read } from './work.js';

type Given = readonly [type: string, data?: JsonObject];

function activityOf(...events: Given[]) {
  const event = writer();
  return read(events.map(([type, data = {}]) => event(type, { data }))).activity;
}

const failure = (message: string, type = 'error'): Given => [
  'run.failed',
  { reason: 'error', error: { type, message } },
];

it.each<[string, Given]>([
  ['done', ['run.finished']],
  ['stopped', ['run.cancelled']],
  ['crashed', ['run.failed', { reason: 'crashed' }]],
  ['interrupted', ['session.ended']],
  ['failed', failure('API Error: 529 Overloaded')],
  ['failed', failure('Prompt is too long: the context limit is 429000 tokens')],
  [
    'failed',
    failure('Server is temporarily limiting requests (not your usage limit)', 'rate_limit'),
  ],
  ['limited', ['run.failed', { reason: 'error', error: { type: 'rate_limit' } }]],
  ['limited', failure("You've hit your limit · resets 4pm")],
  ['limited', failure("You've hit your usage limit. Try again at 4:00 PM.")],
  ['limited', failure('You have exhausted your daily quota on this model.')],
  ['limited', failure('You exceeded your current quota, please check your plan')],
  ['limited', failure('exceeded retry limit, last status: 429')],
  ['limited', failure('', 'APIProviderRateLimitError')],
  ['limited', ['x.codex.run.error', { error: { message: '5-hour limit reached' } }]],
])('a session is %s after %j', (outcome, end) => {
  const activity = activityOf(['run.started'], end);
  expect([activity.outcome, toOverview(activity, START).outcome]).toEqual([outcome, outcome]);
});

it.each([
  [['session.ended'], 'crashed'],
  [['session.ended', 'session.started'], null],
  [['session.started'], null],
  [['session.ended', 'session.started', 'x.codex.session.ended'], 'interrupted'],
])('after a crash and %j, the outcome is %s', (types, outcome) => {
  const event = writer();
  const all = ['run.started', 'run.failed', ...types];
  const { activity } = read(
    all.map((type, at) => event(type, { at, data: { reason: 'crashed' } })),
  );
  expect([activity.outcome, toOverview(activity, START).outcome]).toEqual([outcome, outcome]);
});

it('an open turn has no outcome, until its session falls silent', () => {
  const activity = activityOf(['run.started'], ['run.finished'], ['run.started']);
  expect(toOverview(activity, START).outcome).toBeNull();
  expect(toOverview(activity, START + 2 * QUIET_AFTER_MS).outcome).toBe('interrupted');
});

const prompt = (text: string): Given => ['run.started', { prompt: text }];

it("a title is the person's, else the agent's, else the first prompt, else the folder", () => {
  const start: Given = ['session.started', { cwd: '/home/dev/shop' }];
  const prompts = [prompt('Fix the cart'), prompt('Add a test')];
  const named = activityOf(start, ['x.codex.session.named', { name: 'Cart totals' }], ...prompts);
  expect(findTitle(named, 7, 'Zebra')).toBe('Zebra');
  expect(findTitle(named, 7)).toBe('Cart totals');
  expect(findTitle(activityOf(start, ...prompts), 7)).toBe('Fix the cart');
  expect(findTitle(activityOf(start, prompt('yes')), 7)).toBe('shop');
  const bare = activityOf(prompt('yes'));
  expect(findTitle({ ...bare, session: '35ddef75-b0f4-45a5' }, 7)).toBe('Session 7');
  expect(findTitle({ ...bare, session: 'nightly' }, 7)).toBe('nightly');
  const worktree = { ...activityOf(start), folder: '/code/shop/.claude/worktrees/brave-otter' };
  expect(findTitle({ ...worktree, project: '/code/shop' }, 7)).toBe('shop');
});

it.for<Given>([
  ...[
    'Yes, please.',
    'ok do it',
    'go ahead',
    'Continue from where you left off.',
    '继续',
    '2',
    '👍',
    '/clear',
    '/model opus',
    '/plugin:review 12',
    '!ls',
    '[Request interrupted by user]',
    '[Image #1]',
    '<command-name>/init</command-name>\n<command-args></command-args>',
    '<environment_context>\n<cwd>/home/dev</cwd>',
    'This session is being continued from a previous conversation.',
  ].map(prompt),
  ['run.started', { trigger: 'agent', prompt: 'A background task has ended' }],
  ['x.codex.session.named', { name: 'continue' }],
  ['x.codex.session.named', { name: '/init' }],
  ['x.codex.session.named', { name: '<system-reminder>cut off' }],
])('%s with %j gives no title', (event) => {
  expect(findTitle(activityOf(event, prompt('Fix the cart')), 7)).toBe('Fix the cart');
});

it.each([
  ['/src/cart.ts is broken', '/src/cart.ts is broken'],
  ['<Button> is too wide', '<Button> is too wide'],
  ['Fix the totals of\nlarge carts.\nThey round wrong', 'Fix the totals of large carts.'],
  ['Continue the migration', 'Continue the migration'],
  ['Hi!\n\n## Fix **the** `cart`\nIt rounds wrong', 'Fix **the** `cart`'],
  ['Why does handlers[name](payload) throw?', 'Why does handlers[name](payload) throw?'],
  ['Task:\n- fix the cart', 'Task: fix the cart'],
  ['```\nTypeError: x\n```\n[Image #1] Why is that?', 'Why is that?'],
  [`<ide_selection>${'x'.repeat(3000)}</ide_selection>\nFix the cart`, 'Fix the cart'],
  ['# Context from my IDE\n## My request for Codex:\nFix the cart', 'Fix the cart'],
  ['<user_query>\nFix the cart\n</user_query>', 'Fix the cart'],
  ['totals '.repeat(30), `${'totals '.repeat(11).trim()}…`],
])('the prompt %j gives the title %j', (text, title) => {
  expect(findTitle(activityOf(prompt(text)), 7)).toBe(title);
});

it('an import that adds an earlier prompt changes the title', () => {
  const event = writer();
  const { activity } = read([
    event('run.started', { run: 'b', at: 60, data: { prompt: 'Add a test' } }),
    event('run.started', { run: 'a', at: 1, data: { prompt: 'Fix the cart' } }),
  ]);
  expect(findTitle(activity, 7)).toBe('Fix the cart');
});

it.for<Given>([['tool.requested'], ['run.finished', { summary: 'Done.' }]])(
  'a slash command is the title once %s shows that the model works on it',
  (work) => {
    const titleOf = (text: string) =>
      findTitle(activityOf(prompt(text), work, prompt('Commit')), 7);
    const commands = [
      '/morning-briefing',
      '/team:implement @docs/coupons.md 2',
      '/skill:tidy the cart',
    ];
    expect(commands.map(titleOf)).toEqual(commands);
    expect(['/skill:tidy\n\nthe cart', '$tidy\nthe cart'].map(titleOf)).toEqual([
      '/skill:tidy the cart',
      '$tidy the cart',
    ]);
    expect(['/compact', '! ls'].map(titleOf)).toEqual(['Commit', 'Commit']);
  },
);

it.each([
  'Implement the following plan:\n\n# Round totals\n\n## Context\n\nThey are off.',
  'Implement the following plan:\n\n# Plan: Round totals',
  'Implement the following plan:\n\n# Plan\n\n## Context\n\nRound totals',
  'Implement the following plan:\n\n## Problem\n\nRound totals',
  'PLEASE IMPLEMENT THIS PLAN:\n# Round totals',
])('the plan %j is named after its heading', (text) => {
  const echo: Given = ['x.codex.session.named', { name: text }];
  expect(findTitle(activityOf(prompt(text), echo), 7)).toBe('Round totals');
});

it.each([0, 1, 2])(
  'a turn that was taken back gives no title, with the rewind at index %i',
  (index) => {
    const event = writer();
    const turns = [
      event('run.started', { run: 'a', at: 1, data: { prompt: 'Delete the cart' } }),
      event('run.started', { run: 'b', at: 60, data: { prompt: 'Fix the cart' } }),
    ];
    const rewind = event('x.a.session.rewound', { data: { since: START, until: START + 30_000 } });
    expect(findTitle(read(turns.toSpliced(index, 0, rewind)).activity, 7)).toBe('Fix the cart');
  },
);
