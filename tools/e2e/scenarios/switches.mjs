import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { write } from '../lib/files.mjs';
import { latch } from '../lib/model.mjs';
import * as steps from '../lib/steps.mjs';

const REPLY = 'Yes, go ahead';
const NOT_SHOWN = /another conversation/;
const AGENT_LIST = 'describe a task';

/** Demands that `aep reply` is refused for this reason, and that nothing is typed. */
async function expectRefusal(t, when, session, reason) {
  const { stderr } = await t.aep.run('reply', session, REPLY);
  t.expectNow(`a reply ${when}`, stderr, reason);
  t.expectNow(`the terminal got the reply ${when}`, await t.terminal.has(REPLY), false);
}

async function expectDelivery(t, when, session) {
  const rows = await t.aep.sessions();
  const { sessionId } = rows.find((each) => each.session === session);
  const read = () => t.aep.call('GET /api/sessions/{sessionId}/replies', { sessionId });
  await t.expect(`a reply is possible ${when}`, read, { obstacle: null });
  t.model.script('Count the refunds', [{ text: 'There are three.' }]);
  await t.aep.run('reply', session, 'Count the refunds');
  await t.agree(`the reply ${when}`, { answer: 'There are three.' }, session);
}

/** Demands that the conversation has one live row, which continues the first. Returns its id. */
async function expectMoved(t, when, expected) {
  const listLive = async () => (await t.aep.sessions()).filter(({ state }) => state !== 'ended');
  const row = { name: 'Some work', continues: { agent: 'claude-code' }, ...expected };
  await t.expect(`the live sessions ${when}`, listLive, [row]);
  return (await listLive())[0].session;
}

/** Starts a turn and interrupts it. Without its server, Codex then needs its replies typed. */
async function interruptTurn(t, title) {
  t.model.setTitle(title);
  const hold = latch();
  t.model.script(`Think about ${title}`, [{ hold, text: 'Too late.' }]);
  await t.terminal.type(`Think about ${title}`);
  // Right after /new, Codex drops keys while it starts the thread.
  await t.terminal.pressUntil('Enter', () => hold.isReached);
  await t.agree('during the turn', { ...steps.WORKING, name: title });
  await t.escape();
  await t.agree('after Esc', steps.CANCELLED);
  return t.sessionId();
}

async function expectNoStop(t, when, session) {
  const { stderr } = await t.aep.run('stop', session);
  t.expectNow(`a stop ${when}`, stderr, /terminal that's showing this session/);
}

/** Conversations that move, and terminals that switch from one conversation to another. */
export const scenarios = [
  {
    name: 'moved-while-idle',
    agents: ['claude'],
    settings: { replies: true },
    expects: 'After "← for agents", one row has the title and the result, and nothing is typed.',
    async run(t) {
      await steps.firstTurn(t);
      const first = await t.sessionId();
      await t.terminal.pressUntil('Left', () => t.terminal.has(/background/i));
      await t.terminal.waitFor(AGENT_LIST);
      const result = { outcome: 'done', turn: { answer: 'There are twelve.' } };
      const second = await expectMoved(t, 'after the move', result);
      const { stdout } = await t.aep.run('show', second);
      t.expectNow('aep show', stdout.trim(), /aep show 1$/);

      // The terminal is now a viewer, which looks like the session did.
      await t.choose('Enter', AGENT_LIST);
      await t.terminal.waitFor('● There are twelve.');
      await expectRefusal(t, 'to the old session', first, /continues in session 2/);
      await expectRefusal(t, 'to the new session', second, /in the background/);
      t.expectNow('sessions, without the spare one', (await t.aep.sessions()).length, 2);
    },
  },
  {
    name: 'moved-during-a-turn',
    agents: ['claude'],
    settings: { replies: true, 'notify-delay-ms': 0 },
    expects: 'The turn continues in the new session, with one request and one result.',
    async run(t) {
      const hold = latch();
      await t.say('Migrate the orders', [
        { calls: [t.agent.run('echo started')] },
        { hold, calls: [t.agent.run('touch done.txt')] },
        { text: 'The quinces are migrated.' },
      ]);
      await steps.reached(hold);
      const first = await t.sessionId();
      await t.terminal.pressUntil('Left', () => t.terminal.has(/background/i));
      await t.terminal.waitFor(AGENT_LIST);
      const second = await expectMoved(t, 'after the move', { state: 'working' });
      hold.open();
      await t.terminal.waitFor('approve Bash');
      await t.agree('at the prompt', steps.ASKING, second);
      await t.notified('at the prompt', [{ reason: 'asks-you' }]);
      await t.respond(await t.request(), '--option', 'allow');
      const done = { ...steps.FINISHED, prompts: ['Migrate the orders'], outputTokens: 200 };
      await t.agree('at the end', { ...done, answer: 'The quinces are migrated.' }, second);
      await t.notified('at the end', [{ reason: 'asks-you' }, { reason: 'your-turn' }]);
      await t.agree('the old session', { state: 'ended', turns: ['cancelled'] }, first);
      await t.aep.run('import', '--from', 'claude-code');
      await t.agree('after an import', { ...done, sessions: 2 }, second);
      await t.finds('quinces');

      // This task goes to the spare session.
      await t.say('Look at the database', [{ text: 'Two tables are unused.' }]);
      const task = { ...steps.FINISHED, sessions: 3, folder: /shop$/ };
      await t.agree('a task from the list', { ...task, answer: 'Two tables are unused.' });
    },
  },
  {
    name: 'moved-by-command',
    agents: ['claude'],
    expects:
      'After /background, the turn ends in the new session, and `aep resume` attaches to it.',
    async run(t) {
      const hold = await steps.startThinking(t, 'Round the totals', { text: 'They are rounded.' });
      await t.agree('during the turn', steps.WORKING);
      await t.say('/background');
      const [attach] = await t.terminal.read(/claude attach \w+/);
      const working = { state: 'working', name: 'Round the totals' };
      const second = await expectMoved(t, 'after the move', working);
      hold.open();
      const done = { ...steps.FINISHED, prompts: ['Round the totals'], outputTokens: 100 };
      await t.agree('at the end', { ...done, answer: 'They are rounded.' }, second);
      const { stdout } = await t.aep.run('resume', second, '--print');
      t.expectNow('aep resume --print', stdout.trim(), attach);
      await t.aep.run('import', '--from', 'claude-code');
      await t.agree('after an import', done, second);
    },
  },
  {
    name: 'switches-of-claude',
    agents: ['claude'],
    settings: { replies: true },
    expects: 'No reply is typed into a picker, a side question, a subagent or another session.',
    async run(t) {
      const hold = latch();
      t.model.script('Audit the books', [{ hold, text: 'They are in order.' }]);
      const input = { description: 'Audit', prompt: 'Audit the books', run_in_background: true };
      await t.say('Delegate it', [{ calls: [{ name: 'Agent', input }] }, { text: 'Delegated.' }]);
      await t.terminal.waitFor('↓ to manage');
      const first = await t.sessionId();
      await t.terminal.pressUntil('Down', () => t.terminal.has('enter to view'));
      await t.terminal.press('Enter');
      await t.terminal.waitFor('Message @');
      hold.open();
      await t.terminal.waitFor('They are in order.');
      await t.terminal.pressUntil('Up', () => t.terminal.has('mode on'));
      await t.agree('after the subagent', steps.IDLE);
      await expectRefusal(t, "in a subagent's view", first, NOT_SHOWN);
      await t.choose('Escape', 'Message @');

      for (const command of ['/resume', '/btw Why']) {
        await t.say(command);
        await t.terminal.waitFor(/esc to (?:close|cancel)/i);
        await expectRefusal(t, `during ${command}`, first, NOT_SHOWN);
        await t.choose('Escape', /esc to (?:close|cancel)/i);
      }
      await t.say('/branch');
      await t.terminal.waitFor('Branched');
      await expectRefusal(t, 'after /branch', first, /has ended/);
      const branch = await t.sessionId();
      await t.say('/clear');
      await t.terminal.waitForNo('Branched');
      await expectRefusal(t, 'after /clear', branch, /has ended|another conversation/);
      await t.say(`/resume ${first}`);
      await t.terminal.waitFor('Delegated.');
      await expectDelivery(t, 'after /resume', first);
    },
  },
  {
    name: 'switches-in-a-shell',
    agents: ['claude'],
    settings: { replies: true },
    expects: 'No reply is typed after Ctrl-Z, or into another agent that has taken the pane.',
    async run(t) {
      const start = t.agent.command({}).join(' ');
      await t.terminal.tmux(['respawn-pane', '-k', 'bash --norc']);
      await t.say(start);
      await t.terminal.waitFor(t.agent.screen.ready);
      await steps.firstTurn(t);
      const first = await t.sessionId();
      await t.terminal.press('C-z');
      await t.terminal.waitFor('Stopped');
      await expectRefusal(t, 'after Ctrl-Z', first, /Run fg/);

      await t.say(`clear; ${start}`);
      await t.terminal.waitForNo('Stopped');
      await t.terminal.waitFor(t.agent.screen.ready);
      await expectRefusal(t, 'while another agent has the pane', first, /Run fg/);
      await t.say(t.agent.quit);
      await t.terminal.waitFor(/bash-[\d.]+[#$] *\n*$/);
      await t.say('fg');
      await expectDelivery(t, 'after fg', first);
    },
  },
  {
    name: 'switches-of-codex',
    agents: ['codex'],
    settings: { replies: true },
    expects: 'Codex reports a switch only with the next prompt. No reply is typed in between.',
    async run(t) {
      const first = await interruptTurn(t, 'Orders');
      await t.say('/fork');
      await t.terminal.waitFor('Fork created');
      await expectRefusal(t, 'after /fork', first, /another conversation|has ended/);
      await t.say('/new');
      await t.terminal.waitForNo('Fork created');

      const second = await interruptTurn(t, 'Invoices');
      await t.say('/resume');
      await t.terminal.waitFor(/Resume a previous/i);
      await expectRefusal(t, 'in the picker', second, NOT_SHOWN);
      await t.choose('Escape', /Resume a previous/i);
      await expectDelivery(t, 'after the picker', second);

      await steps.startThinking(t, 'Think again', { text: 'Too late.' });
      await t.escape();
      await t.agree('after Esc', { turns: ['cancelled', 'finished', 'cancelled'] });
      await t.say('/new');
      await t.terminal.waitForNo('Think again');
      await expectRefusal(t, 'after /new', second, /another conversation|has ended/);
    },
  },
  {
    name: 'stop-beside-another-chat',
    agents: ['codex'],
    expects: "Esc is only pressed while the terminal shows the session's own conversation.",
    // The spinner is part of the title.
    prepare(t) {
      const file = join(t.home, '.codex/config.toml');
      write(file, readFileSync(file, 'utf8').replace('tui.animations = false', ''));
    },
    async run(t) {
      t.model.script('Audit the books', [{ hold: latch(), text: 'Too late.' }]);
      const hold = latch();
      await t.say('Delegate it', [
        { calls: [t.agent.delegate('Audit the books')] },
        { hold, text: 'Too late.' },
      ]);
      await steps.reached(hold);
      await t.agree('during the turn', { ...steps.WORKING, name: 'Some work' });
      const session = await t.sessionId();

      await t.terminal.pressUntil('M-Right', () => t.terminal.has('Viewing sub-agent'));
      await expectNoStop(t, "in a subagent's view", session);
      await t.choose('M-Left', 'Viewing sub-agent');
      await t.terminal.pressUntil('Left', () => t.terminal.has('Command Center'));
      await expectNoStop(t, 'in the Command Center', session);
      await t.choose('Escape', 'Command Center');

      await t.say('/side');
      await t.terminal.waitFor('Ask a follow-up');
      await expectNoStop(t, 'beside a side chat', session);
      await t.terminal.press('C-c');
      await t.terminal.waitFor('Enter confirm');
      await t.terminal.press('Right');
      await t.choose('Enter', 'Enter confirm');
      await t.terminal.waitForNo('Ask a follow-up');
      await t.aep.run('stop', session);
      await t.goesOn('a stop in its own view', t.agent.screen.interrupted);
    },
  },
  {
    name: 'switch-after-reopening',
    agents: ['codex-shared', 'opencode2'],
    settings: { replies: true },
    expects: 'A reopened session takes typed replies only while its terminal shows it.',
    async run(t) {
      await steps.firstTurn(t);
      await t.agree('its name', { name: 'Some work' });
      const session = await t.sessionId();
      await steps.crash(t);
      await t.agree('after the crash', { state: 'ended' });
      await t.runAep('resume', session);
      await t.idle('There are twelve.');
      await t.agree('once it is reopened', { state: 'your-turn' });
      await t.say('/new');
      await t.terminal.waitForNo('There are twelve.');
      await expectRefusal(t, 'after /new', session, NOT_SHOWN);
    },
  },
];
