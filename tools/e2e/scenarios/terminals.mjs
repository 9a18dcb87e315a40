import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { writeJson } from '../lib/files.mjs';
import { latch } from '../lib/model.mjs';
import { findProcesses } from '../lib/processes.mjs';
import * as steps from '../lib/steps.mjs';

const MAX_REPLY_CHARS = 10_000;

/** Returns a reply of the greatest length. Its lines are made by `createLine`. */
function longReply(createLine, end) {
  const lines = Array.from({ length: 1000 }, (_, index) => createLine(index + 1));
  return `${lines.join('\n').slice(0, MAX_REPLY_CHARS - end.length - 1)}\n${end}`;
}

const finding = (n) =>
  `${n}. 购物车 line ${n} of cart.ts rounds the total too early, so move it down`;
const FEW_LINES = longReply(
  (n) => `${finding(n)}, and then check the tax. `.repeat(3) + n,
  'Tag it',
);
const MANY_LINES = longReply(finding, 'Then say goodbye');

async function reply(t, text, answer) {
  t.model.script(text.split('\n').at(-1), [{ text: answer }]);
  const { stdout, stderr } = await t.aep.run('reply', await t.sessionId(), text);
  t.expectNow('aep reply', stdout + stderr, /^Delivered/);
  await t.goesOn('the reply starts a turn', answer);
  t.expectNow('the model has all of it', t.model.hasRead(JSON.stringify(text).slice(1, -1)), true);
  await t.agree('after the reply', steps.IDLE);
}

/** Stops the turn, and demands that the terminal and aepkit both come to rest. */
async function stop(t) {
  const [{ sessionId, turns }] = await t.aep.sessions();
  const route = '/api/sessions/{sessionId}/commands';
  t.expectNow('the offer', await t.aep.call(`GET ${route}`, { sessionId }), { stop: 'now' });
  await t.aep.call(`POST ${route}`, { sessionId, body: { command: 'stop', turn: turns } });
  await t.agree('after Stop', { state: 'your-turn', phase: null });
  await t.expect('the terminal works', () => t.terminal.has(t.agent.screen.busy), false);
}

function changeSettings(t, members) {
  const file = join(t.home, '.claude/settings.json');
  writeJson(file, { ...JSON.parse(readFileSync(file, 'utf8')), ...members });
}

/** Starts a turn whose subagent runs `build.sh`. `then` are the next steps of the main agent. */
async function startAudit(t, ...then) {
  const prompt = 'Look at all invoices';
  t.model.script(prompt, [
    { calls: [t.agent.run('sh build.sh')] },
    { calls: [t.agent.run('touch deleted.txt')] },
    { text: 'They are fine.' },
  ]);
  const call = t.agent.delegate?.(prompt) ?? {
    name: 'Agent',
    input: { description: 'Audit', prompt },
  };
  await t.say('Start an audit', [
    { calls: [call] },
    ...then,
    { calls: [t.agent.run('touch after.txt')] },
    { text: 'The audit is back.' },
  ]);
  await t.started('build.sh');
  await t.agree('during the subagent', steps.WORKING);
}

async function expectAuditStopped(t) {
  const isBuilding = async () =>
    (await findProcesses(t.home)).some(({ words }) => words[1] === 'build.sh');
  await t.expect("the subagent's command runs", isBuilding, false);
  await t.keeps('at the end', { state: 'your-turn', phase: null });
  t.expectNow('calls after Stop', ['deleted.txt', 'after.txt'].filter(t.exists), []);
}

const inTerminal = (terminal, program) => ({
  name: `in-${terminal}`,
  agents: ['claude'],
  terminal,
  isTrusted: true,
  settings: { replies: true },
  expects: `In ${program}, aepkit goes to the pane, stops a command, and types a long reply.`,
  async run(t) {
    await steps.startBuilding(t);
    const { stderr } = await t.aep.run('resume', await t.sessionId());
    t.expectNow('aep resume', stderr, new RegExp(`${program} shows`));
    await stop(t);
    await reply(t, FEW_LINES, 'It is tagged.');
    await t.terminal.type('half a thought');
    const refused = await t.aep.run('reply', await t.sessionId(), 'Go on');
    t.expectNow('a reply beside a draft', refused.stderr, /unsent text/);
    await t.agree('at the end', { turns: ['cancelled', 'finished'] });
  },
});

/** What aepkit does through a terminal has to be checked on its screen. */
export const scenarios = [
  {
    name: 'long-reply',
    agents: ['claude', 'kimi', 'codex-shared', 'opencode2'],
    isSmall: true,
    settings: { replies: true },
    expects: 'At 80 × 24, a reply that scrolls the input arrives once, up to 10,000 characters.',
    async run(t) {
      await steps.firstTurn(t);
      const forty = [...Array.from({ length: 40 }, (_, n) => finding(n + 1)), 'Fix these'];
      await reply(t, forty.join('\n'), 'All forty are fixed.');
      await reply(t, FEW_LINES, 'It is tagged.');
      await reply(t, MANY_LINES, 'Goodbye.');
      await t.agree('each reply is one turn', { turns: Array(4).fill('finished') });
    },
  },
  {
    name: 'reply-while-scrolled-back',
    agents: ['claude'],
    settings: { replies: true },
    expects:
      "In tmux's copy mode, a reply still arrives as a paste, so a tab isn't taken for a key.",
    async run(t) {
      await steps.firstTurn(t);
      await t.terminal.tmux(['copy-mode']);
      await t.aep.run('reply', await t.sessionId(), 'figs\tdates');
      await t.agree('after the reply', { prompts: ['Count the orders', /^figs\s+dates$/] });
    },
  },
  {
    name: 'reply-not-submitted',
    agents: ['claude'],
    isSmall: true,
    settings: { replies: true },
    expects: "A reply that Enter doesn't submit is not sent, and leaves the input free.",
    prepare(t) {
      const bindings = [{ context: 'Chat', bindings: { enter: 'chat:newline' } }];
      writeJson(join(t.home, '.claude/keybindings.json'), { bindings });
    },
    async run(t) {
      await t.agree('before the first prompt', { sessions: 1 });
      const { stderr } = await t.aep.run('reply', await t.sessionId(), 'Count the refunds');
      t.expectNow('aep reply', stderr, /not sent/i);
      t.expectNow('the text is in the input', await t.terminal.has('refunds'), false);
      const [{ sessionId }] = await t.aep.sessions();
      const state = await t.aep.call('GET /api/sessions/{sessionId}/replies', { sessionId });
      t.expectNow('the next reply', state, { obstacle: null, latest: { state: 'not-sent' } });
    },
  },
  {
    name: 'stop-in-vim-mode',
    agents: ['claude'],
    isTrusted: true,
    settings: { replies: true },
    expects: 'With vim keys, Stop ends a command, also from the transcript view. A reply arrives.',
    prepare: (t) => changeSettings(t, { editorMode: 'vim' }),
    async run(t) {
      await t.terminal.waitFor('INSERT');
      await steps.startBuilding(t);
      await t.terminal.press('C-o');
      await t.terminal.waitFor('detailed transcript');
      await stop(t);
      await t.goesOn('the terminal is interrupted', t.agent.screen.interrupted);
      await reply(t, 'And cherries', 'Cherries are fine.');
      await t.agree('at the end', { turns: ['cancelled', 'finished'] });
    },
  },
  {
    name: 'stop-during-a-subagent',
    agents: ['claude', 'opencode2', 'kimi'],
    isTrusted: true,
    expects: 'A Stop that is offered as "now" also ends the command of a subagent.',
    async run(t) {
      await startAudit(t, { text: 'The audit has started.' });
      if (t.agent.name === 'claude') await t.terminal.waitFor(/Waiting for 1 background agent/);
      await stop(t);
      await expectAuditStopped(t);
    },
  },
  {
    name: 'stop-beside-a-subagent',
    agents: ['claude'],
    isTrusted: true,
    expects: 'Stop ends both the main agent and the subagent that works in its background.',
    async run(t) {
      const hold = latch();
      await startAudit(t, { hold, text: 'Too late.' });
      await steps.reached(hold);
      await t.terminal.waitFor(/· ↓ to manage/);
      await stop(t);
      // Claude Code starts another turn, to tell the model that its subagent was stopped.
      await t.agree('after that turn', { turns: ['cancelled', 'cancelled'] });
      await expectAuditStopped(t);
    },
  },
  {
    name: 'terminal-explains-a-pause',
    agents: ['claude', 'opencode'],
    isTrusted: true,
    settings: { 'guardrail-failures': 2 },
    expects: 'While a guardrail holds the agent, its terminal says why.',
    async prepare(t) {
      if (t.agent.name !== 'claude') return;
      await t.aep.run('agents', 'connect', t.agent.aepName, '--add-on', 'status-line');
    },
    async run(t) {
      const failing = { calls: [t.agent.run('ls orders')] };
      const hold = latch();
      await t.say('Find the orders', [failing, failing, { ...failing, hold }]);
      await steps.reached(hold);
      await t.agree('after two failures', { phase: 'pausing' });
      hold.open();
      await t.goesOn('the reason', /Paused by aepkit: The same bash call failed 2/i);
    },
  },
  inTerminal('zellij', 'Zellij'),
  inTerminal('kitty', 'kitty'),
];
