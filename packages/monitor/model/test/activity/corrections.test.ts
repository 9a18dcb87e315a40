import { expect, it } from 'vitest';

import { buildActivity, toOverview } from '../../src/activity/index.js';
import { SOURCE, START, writer } from './events.js';
import { play } from './work.js';

it.each([
  [9, 'Other.'],
  [2, 'Done.'],
])('the latest answer of a turn counts, if another one is from second %i', (at, answer) => {
  const event = writer();
  const activity = buildActivity(SOURCE, 's', [
    event('run.started', { run: 'r' }),
    event('run.finished', { run: 'r', at: 5, data: { summary: 'Done.' } }),
    event('x.a.run.answer', { run: 'r', at, data: { summary: 'Other.' } }),
  ]);
  expect(activity.recentTurns).toMatchObject([{ outcome: 'finished', answer }]);
});

it('a session shows its latest name beside its folder', () => {
  const event = writer();
  const activity = buildActivity(SOURCE, 's', [
    event('session.started', { data: { cwd: '/home/dev/shop' } }),
    event('x.a.session.named', { data: { name: 'Cart' } }),
    event('x.a.session.named', { data: { name: 'Billing' } }),
  ]);
  expect(activity.label).toBe('Billing');
});

it('a turn gets a late prompt, and a call a late denial', () => {
  const event = writer();
  const tool = { name: 'Bash', call_id: 'c' };
  const activity = buildActivity(SOURCE, 's', [
    event('run.started', { run: 'r' }),
    event('tool.requested', { run: 'r', data: { tool } }),
    event('run.cancelled', { run: 'r' }),
    event('x.a.run.prompt', { run: 'r', data: { prompt: '! ls' } }),
    event('x.a.tool.status', { run: 'r', data: { tool, status: 'denied' } }),
  ]);
  expect(activity).toMatchObject({
    recentTurns: [{ prompt: '! ls' }],
    openCalls: [{ outcome: 'denied' }],
  });
});

it('the call of a subagent counts once if it ends after the next prompt', () => {
  const event = writer();
  const data = { tool: { name: 'Bash', call_id: 'c' }, subagent: 'helper' };
  const activity = buildActivity(SOURCE, 's', [
    event('run.started', { run: 'r1' }),
    event('tool.requested', { run: 'r1', at: 1, data }),
    event('x.a.tool.unfinished', { run: 'r1', data }),
    event('run.finished', { run: 'r1' }),
    event('run.started', { run: 'r2' }),
    event('tool.completed', { run: 'r1', at: 9, data }),
  ]);
  expect(activity).toMatchObject({ calls: 1, toolMs: 8000, openCalls: [] });
});

it('the overview shows the latest model, and the prompt of the person instead of a notice', () => {
  const event = writer();
  const notice = { trigger: 'agent', prompt: 'Notice' };
  const activity = buildActivity(SOURCE, 's', [
    event('run.started', { run: 'r1', at: 1, data: { prompt: 'Build' } }),
    event('run.started', { run: 'r2', at: 2, data: notice }),
    event('run.started', { run: 'r3', at: 3, data: notice }),
    event('x.a.session.model', { at: 3, data: { model: 'new' } }),
    event('x.a.session.model', { at: 1, data: { model: 'old' } }),
  ]);
  expect(toOverview(activity, START)).toMatchObject({ model: 'new', turn: { prompt: 'Build' } });
});

it.each([
  [['x.a.session.busy'], 'working', 10],
  [['x.a.session.busy', 'x.a.session.idle'], 'your-turn', 11],
  [['session.ended', 'session.started'], 'your-turn', 11],
])('after a turn and %j, a session is %s since second %i', (types, state, second) => {
  const event = writer();
  const activity = buildActivity(SOURCE, 's', [
    event('run.cancelled', { run: 'r', at: 1 }),
    ...types.map((type, index) => event(type, { at: 10 + index })),
  ]);
  expect(toOverview(activity, START)).toMatchObject({ state, since: START + second * 1000 });
});

it.each([
  [['error', 'tool.completed'], 'failed', 1],
  [['error', 'x.a.tool.unfinished'], 'failed', 1],
  [['x.a.tool.unfinished', 'error'], 'failed', 1],
  [['error', 'tool.failed', 'error'], 'failed', 1],
  [['success', 'x.a.tool.unfinished'], 'completed', 0],
  [['x.a.tool.unfinished', 'success'], 'completed', 0],
  [['denied', 'error'], 'denied', 0],
])('an open call with the statuses and ends %j has %s', (reports, outcome, failedCalls) => {
  const event = writer();
  const tool = { name: 'Bash', call_id: 'c' };
  const events = ['tool.requested', ...reports].map((report) =>
    report.includes('.')
      ? event(report, { data: { tool, status: 'unknown' } })
      : event('x.a.tool.status', { data: { tool, status: report } }),
  );
  const outcomes: string[] = [];
  const activity = buildActivity(SOURCE, 's', events, ({ kind, row }) => {
    if (kind === 'call') outcomes.push(row.outcome);
  });
  expect(outcomes.at(-1)).toBe(outcome);
  expect(activity).toMatchObject({ calls: 1, failedCalls });
});

it("a late answer doesn't turn a stopped turn into a finished one", () => {
  expect(play([['run.cancelled'], ['x.a.run.answer', { summary: 'Done.' }]]).activity.outcome).toBe(
    'stopped',
  );
});

it("after a rewind, a notice doesn't become the title", () => {
  const event = writer();
  const activity = buildActivity(SOURCE, 's', [
    event('run.started', { run: 'r1', data: { prompt: 'Fix the cart' } }),
    event('run.started', { run: 'r2', data: { prompt: 'Build complete', trigger: 'agent' } }),
    event('x.a.session.rewound', { data: { since: START, until: START + 1 } }),
  ]);
  expect(activity.firstPrompt).toBeNull();
});
