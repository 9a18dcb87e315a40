import { setTimeout as pause } from 'node:timers/promises';

import { CARD, click, CONVERSATION, openSession } from '../lib/page.mjs';
import { findProcesses, signal } from '../lib/processes.mjs';
import * as steps from '../lib/steps.mjs';
import { ASKING, FINISHED, WORKING } from '../lib/steps.mjs';
import { BrokenScenario } from '../lib/wait.mjs';

/** The delay of a notification, and how much of it the terminal may take to get its answer. */
const DELAY_MS = 12_000;
const ANSWER_MS = 8000;

const ASKS = { reason: 'asks-you' };
/** Settings with which a request is announced immediately, with buttons. */
const BUTTONS = {
  'notify-delay-ms': 0,
  'notify-on': ['asks-you'],
  'notify-text': true,
  'notify-buttons': 'public-url',
  'public-url': ['http://aep.localhost'],
};

/** Returns the hook command that waits for an answer. */
async function findWaitingHook(t) {
  const processes = await findProcesses(t.home);
  return processes.findLast(
    ({ words }) => words[1]?.endsWith('aep.mjs') && words.includes('--hold'),
  );
}

/** Presses a button of the first notification, and returns the HTTP status. */
async function press(t, label) {
  const { url, body } = t.notifications()[0].buttons.find((button) => button.label === label);
  const response = await fetch(new URL(new URL(url).pathname, t.aep.url), { method: 'POST', body });
  return response.status;
}

/** Soon, the hook of the open request has reached the monitor again. */
const reconnects = (t) =>
  t.expect('sessions that take answers', async () => (await t.aep.rows('roster')).length, 1);

/** Answers count only when the agent confirms them, and requests outlast their monitor. */
export const scenarios = [
  {
    name: 'answer-is-sent-until-confirmed',
    agents: ['claude'],
    expects:
      'The page says "Sending…" while the agent does not have the answer, and then "Allowed".',
    async run(t) {
      await t.openPage();
      await steps.startAsking(t, 'sh deploy.sh');
      const { pid } = await findWaitingHook(t);
      signal(pid, 'SIGSTOP');
      await click(t, 'Allow');
      await t.shows('while the hook stands still', CARD, [/Sending…/]);
      t.expectNow('the command runs', t.exists('deploy.sh.started'), false);
      signal(pid, 'SIGCONT');
      await t.shows('once the agent has the answer', CARD, [/Allowed/]);
      await t.started('deploy.sh');
      t.finish('deploy.sh');
      await t.idle('That was all.');
      await t.agree('at the end', { ...FINISHED, calls: ['completed'], answers: ['allow'] });
    },
  },
  {
    name: 'terminal-overtakes-deny',
    agents: ['claude'],
    expects: 'If the terminal allows before a Deny arrives, nothing says that it was denied.',
    async run(t) {
      await t.openPage();
      await steps.startAsking(t, 'sh deploy.sh');
      signal((await findWaitingHook(t)).pid, 'SIGSTOP');
      await click(t, 'Deny');
      await t.shows('while the hook stands still', CARD, [/Sending…/]);
      await t.yes();
      await t.started('deploy.sh');
      await t.keeps('while the command runs', { ...WORKING, calls: ['running'] });
      t.finish('deploy.sh');
      await t.idle('That was all.');
      await openSession(t);
      await t.shows('at the end', CONVERSATION, [/sh deploy\.sh\s+You allowed/]);
      await t.agree('at the end', { ...FINISHED, calls: ['completed'], answers: ['allow'] });
    },
  },
  {
    name: 'answer-never-arrives',
    agents: ['claude'],
    settings: BUTTONS,
    expects: 'An answer that gets lost is not confirmed, and the session asks again.',
    async run(t) {
      await steps.startAsking(t);
      await t.notified('at the prompt', [ASKS]);
      const { pid } = await findWaitingHook(t);
      signal(pid, 'SIGSTOP');
      t.expectNow('the button', await press(t, 'Allow'), 200);
      signal(pid, 'SIGKILL');
      await t.agree('after the press', { answers: ['sent'] });
      await pause(30_000);
      await t.agree('after 30 s', { ...ASKING, answers: ['unconfirmed', 'open'] });
      const reasons = () => t.notifications().map(({ reason }) => reason);
      await t.expect('a notification says so', () => reasons().includes('not-confirmed'), true);
      await t.yes();
      await t.idle('That was all.');
      await t.agree('at the end', { ...FINISHED, calls: ['completed'] });
    },
  },
  {
    name: 'answers-confirmed-before-the-turn-ends',
    agents: ['claude', 'codex', 'codex-gpt-5.5'],
    answersFromElsewhere: true,
    expects: 'A Deny and an Allow are both confirmed before the turn ends.',
    async run(t) {
      await t.say('Release the shop', [
        { calls: [t.agent.runAsking('touch released.txt')] },
        { calls: [t.agent.runAsking('sh deploy.sh')] },
        { text: 'That was all.' },
      ]);
      await t.respond(await t.request('released.txt'), '--option', 'deny', '--wait', '20');
      await t.respond(await t.request('deploy.sh'), '--option', 'allow', '--wait', '20');
      const expected = { ...WORKING, calls: ['denied', 'running'], answers: ['deny', 'allow'] };
      await t.agree('while the command runs', expected);
      t.finish('deploy.sh');
      await t.idle('That was all.');
    },
  },
  {
    name: 'button-works-after-a-crash',
    agents: ['claude', 'codex', 'codex-shared'],
    answersFromElsewhere: true,
    settings: BUTTONS,
    expects:
      'After kill -9 of the monitor, a request is not announced again, and its button works.',
    async run(t) {
      await steps.proposeCommand(t, 'touch released.txt');
      await t.notified('at the prompt', [ASKS]);
      const before = await t.request();
      await t.aep.stop('SIGKILL');
      await t.aep.start();
      await reconnects(t);
      t.expectNow('the id of the request', (await t.request()).id, before.id);
      t.expectNow('the button', await press(t, 'Deny'), 200);
      await t.goesOn('the turn ends in the terminal', 'That was all.');
      await t.agree('at the end', { ...FINISHED, calls: ['denied'] });
      await t.notified('at the end', [ASKS]);
    },
  },
  {
    name: 'hook-is-gone-after-a-restart',
    agents: ['claude', 'codex'],
    answersFromElsewhere: true,
    settings: BUTTONS,
    expects: 'If the hook ends while the monitor is down, the card loses its buttons.',
    async run(t) {
      await steps.proposeCommand(t, 'touch released.txt');
      await t.notified('at the prompt', [ASKS]);
      await t.request();
      await t.aep.stop();
      signal((await findWaitingHook(t)).pid, 'SIGKILL');
      await t.dialog();
      await t.aep.start();
      await t.openPage();
      await t.shows('after the restart', CARD, [/Answer this in the terminal/]);
      await t.keeps('after the restart', ASKING);
      await t.yes();
      await t.idle('That was all.');
      await t.agree('at the end', { ...FINISHED, calls: ['completed'] });
      await t.notified('at the end', [ASKS]);
    },
  },
  {
    name: 'asks-while-the-monitor-is-down',
    agents: ['claude'],
    settings: BUTTONS,
    expects: 'A request from the time without a monitor is announced once, without buttons.',
    async run(t) {
      await t.aep.stop();
      await steps.proposeCommand(t, 'touch released.txt');
      await t.dialog();
      await t.aep.start();
      await t.notified('after the start', [{ ...ASKS, buttons: [] }]);
      await t.aep.stop();
      await t.aep.start();
      await t.keeps('after another start', ASKING);
      await t.notified('after another start', [ASKS]);
    },
  },
  {
    name: 'answered-in-terminal-stays-silent',
    agents: ['claude', 'codex'],
    settings: { ...BUTTONS, 'notify-delay-ms': DELAY_MS },
    expects:
      'A prompt that the terminal has answered sends no notification while its command runs.',
    async run(t) {
      const calls = [t.agent.runAsking('sh deploy.sh')];
      const hold = await steps.startThinking(t, 'Release the shop', { calls });
      const start = Date.now();
      hold.open();
      await t.dialog();
      await t.yes();
      await t.started('deploy.sh');
      // If the agent loses the first key, a notification can be right.
      if (Date.now() - start > ANSWER_MS) throw new BrokenScenario('the answer came too late');
      await pause(DELAY_MS + 1000);
      await t.agree('while the command runs', WORKING);
      await t.notified('while the command runs', []);
    },
  },
];
