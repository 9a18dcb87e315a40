// Starting and continuing work from a phone. Tailscale and the push service are stand-ins.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { fakeTailscale, startPushService } from '@aepkit/testkit/phone';

import { sharedCodex } from '../lib/agents/codex.mjs';
import { takePictures } from '../lib/page.mjs';
import { openPhone } from '../lib/phone.mjs';
import { findProcesses } from '../lib/processes.mjs';
import * as steps from '../lib/steps.mjs';

const TASK = 'Make the order list work offline';
const SECRET = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`;

const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const findSession = async (t, agent) =>
  (await t.aep.sessions()).find((session) => session.agent === agent && session.turns > 0);

async function usePush(t) {
  t.pushService = await startPushService();
  t.onClose(() => t.pushService[Symbol.dispose]());
  return { 'push-services': [t.pushService.origin], 'notify-delay-ms': 0 };
}

/** Returns the page of a paired phone that gets notifications. `t.page` is the one at the desk. */
async function pairPhone(t) {
  const phone = await openPhone(fakeTailscale(join(t.home, 'bin')), t.pushService);
  t.onClose(phone.close);
  const desk = await t.openPage();
  await desk.getByRole('link', { name: 'Settings', exact: true }).click();
  await desk.getByRole('link', { name: 'Devices' }).click();
  await button(desk, 'Pair a phone').click();
  await phone.scan(desk.getByRole('img', { name: 'QR code' }));
  await button(phone.page, 'Turn on').tap();
  await t.expect('the first push', () => t.pushService.pushes.length, 1);
  return phone.page;
}

/** Claude Code works on the task until it reaches its limit. */
async function reachLimit(t) {
  const answer = `The cache is in. It reads ${SECRET} from @private.txt`;
  t.write('private.txt', 'Nobody attaches this');
  await t.say(TASK, [{ text: answer }]);
  await t.idle('The cache is in.');
  return async () => {
    await t.say('Now sync the queue', [{ limits: { fiveHours: 100 } }]);
    await t.terminal.waitFor(/hit your 5-hour limit/);
    await t.terminal.waitFor(/Continuing automatically/i);
    t.oldAgent = t.terminal.pid;
  };
}

async function expectHandoff(t, edit) {
  const from = await findSession(t, 'claude-code');
  const link = { sessionId: from.sessionId, agent: 'claude-code' };
  const taken = { continues: link, turn: { answer: 'The queue syncs.' } };
  await t.expect('the session of Codex', () => findSession(t, 'codex'), taken);
  const request = new RegExp(`hit its usage limit.*My original request\\\\n> ${TASK}.*${edit}`);
  t.expectNow('Codex has the handoff', t.model.hasRead(request), true);
  t.expectNow('it has the secret', t.model.hasRead(/taking over.*ghp_/), false);
  t.expectNow('it has the mentioned file', t.model.hasRead('Nobody attaches'), false);
  // Left open, it would continue by itself once its limit resets.
  const isOpen = async () => (await findProcesses(t.home)).some(({ pid }) => pid === t.oldAgent);
  await t.expect('Claude Code is still open', isOpen, false);
  const ended = { state: 'ended', outcome: 'limited' };
  await t.expect('the old session', () => findSession(t, 'claude-code'), ended);
  const { stdout } = await t.aep.run('show', String(from.sessionId));
  t.expectNow('aep show', stdout, /Continued in Codex: aep show \d+/);
  return from;
}

export const scenarios = [
  {
    name: 'start-from-the-phone',
    agents: ['claude', 'codex-shared'],
    expects: 'A phone starts a session, a terminal attaches to it, and removing the phone ends it.',
    settings: usePush,
    async run(t) {
      await steps.firstTurn(t);
      await t.letCollectorStartAgents();
      const phone = await pairPhone(t);

      t.model.script(TASK, [{ text: 'The cache is in.' }]);
      await button(phone, 'New session').tap();
      await phone.getByRole('textbox', { name: 'Prompt' }).fill(TASK);
      await takePictures(phone, 'new-session', ['wide', 'phone']);
      await button(phone, /^Start /).tap();
      const report = phone.getByRole('alert');
      await report.or(phone.getByRole('region', { name: 'Conversation' })).waitFor();
      if (!t.expectNow('the report of the start', await report.allInnerTexts(), [])) return;
      const conversation = () => phone.getByRole('region', { name: 'Conversation' }).innerText();
      await t.expect('the answer on the phone', conversation, /The cache is in\./);

      await t.runAep('resume', /\/s\/(\d+)/.exec(phone.url())[1]);
      await t.idle('The cache is in.');
      await t.say('Now sync the queue', [{ text: 'The queue syncs.' }]);
      await t.expect('the turn from the terminal', conversation, /The queue syncs\./);

      await steps.startThinking(t, 'Think it over', { text: 'Too late.' });
      await t.agree('during the next turn', steps.WORKING);
      await button(phone, 'More actions').tap();
      await phone.getByRole('menuitem', { name: 'End session…' }).tap();
      await button(phone, 'End session').waitFor();
      await takePictures(phone, 'end-session', ['wide', 'phone']);
      const { stdout } = await t.aep.run('access', 'list', 'browsers', '--json');
      const { id } = JSON.parse(stdout.trim().split('\n').at(-1));
      await t.aep.run('access', 'revoke', 'browser', id);
      const states = [{ state: 'ended', outcome: 'stopped' }, { state: 'your-turn' }];
      await t.expect('once the phone is removed', () => t.aep.sessions(), states);
      await t.terminal.waitForExit();
    },
  },
  {
    name: 'continue-from-the-phone',
    agents: ['claude'],
    otherAgent: sharedCodex,
    hasSubscription: true,
    expects: 'At the limit, a push offers Codex, which gets the handoff as it was edited.',
    settings: usePush,
    async run(t) {
      await t.letCollectorStartAgents();
      const exhaust = await reachLimit(t);
      const phone = await pairPhone(t);
      await exhaust();

      const findPush = () => t.pushService.pushes.find(({ text }) => text.includes('Continue in'));
      if (!(await t.expect('the offer', findPush, { text: /Continue in Codex/ }))) return;
      await button(phone, 'Continue in Codex').waitFor();
      await takePictures(phone, 'limit-row', ['wide', 'phone']);
      // DevTools can't tap a notification, so this opens its address.
      await phone.goto(JSON.parse(findPush().text).url);
      const handoff = phone.getByRole('textbox', { name: 'Handoff' });
      await handoff.waitFor();
      await phone.getByText('This session ends once Codex has started').waitFor();
      await takePictures(phone, 'continue', ['wide', 'phone']);
      await handoff.fill(`${await handoff.inputValue()}\n\nKeep the API as it is`);
      t.model.script('Keep the API as it is', [{ text: 'The queue syncs.' }]);
      t.expectNow('before the tap', await findSession(t, 'codex'), undefined);
      await button(phone, 'Start Codex').tap();

      const from = await expectHandoff(t, 'Keep the API as it is');
      await phone.getByText('Continued from Claude Code').waitFor();
      await takePictures(phone, 'continued', ['wide', 'phone']);
      await phone.getByRole('link', { name: `Open session ${from.sessionId}` }).tap();
      await phone.getByText('Continued in Codex').waitFor();
    },
  },
  {
    name: 'continue-from-a-terminal',
    agents: ['claude'],
    otherAgent: sharedCodex,
    hasSubscription: true,
    settings: { 'notify-delay-ms': 0, 'notify-on': ['failed'] },
    expects: 'The command in the notification shows the handoff, lets you edit it, and asks first.',
    async run(t) {
      const exhaust = await reachLimit(t);
      await exhaust();
      if (!(await t.notified('at the limit', [{ text: /aep resume \d+ --in codex$/ }]))) return;

      writeFileSync(join(t.home, 'edit.sh'), 'echo "Keep the API as it is" >> "$1"');
      t.setVariable('EDITOR', 'sh edit.sh');
      t.model.script('Keep the API as it is', [{ text: 'The queue syncs.' }]);
      await t.runAep(...t.notifications()[0].text.split('aep ').at(-1).split(' '));
      await t.terminal.waitFor(/My original request[^]*ends once Codex has started[^]*● Cancel/);
      await t.terminal.press('Up');
      await t.terminal.press('Enter');
      await t.terminal.waitFor(/Keep the API as it is[^]*● Cancel/);
      await t.terminal.press('Down');
      await t.terminal.press('Enter');
      await t.terminal.waitFor('The queue syncs.');
      await expectHandoff(t, 'Keep the API as it is');
    },
  },
];
