// Ending and continuing work. Tailscale and the push service are stand-ins.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { fakeTailscale, startPushService } from '@aepkit/testkit/phone';

import { sharedCodex } from '../lib/agents/codex.mjs';
import { openSession, takePictures } from '../lib/page.mjs';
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
}

export const scenarios = [
  {
    name: 'end-from-the-phone',
    agents: ['claude', 'codex-shared'],
    expects: 'A phone ends a session from `aep new` in the middle of its turn.',
    withoutTerminal: true,
    settings: usePush,
    async run(t) {
      t.model.script(TASK, [{ text: 'The cache is in.' }]);
      await t.runAep('new', '--agent', t.agent.aepName, TASK);
      await t.agent.greet?.(t.terminal);
      await t.idle('The cache is in.');
      const phone = await pairPhone(t);
      await openSession({ page: phone });

      await steps.startThinking(t, 'Think it over', { text: 'Too late.' });
      await t.agree('during the next turn', steps.WORKING);
      await button(phone, 'More actions').tap();
      await phone.getByRole('menuitem', { name: 'End session…' }).tap();
      await button(phone, 'End session').waitFor();
      await takePictures(phone, 'end-session', ['wide', 'phone']);
      await button(phone, 'End session').tap();
      await t.expect('afterwards', () => t.aep.sessions(), [
        { state: 'ended', outcome: 'stopped' },
      ]);
      await t.terminal.waitForExit();
    },
  },
  {
    name: 'continue-from-the-page',
    agents: ['claude'],
    otherAgent: sharedCodex,
    hasSubscription: true,
    expects: 'At the limit, the row offers the command that continues in Codex.',
    async run(t) {
      const exhaust = await reachLimit(t);
      await exhaust();
      const page = await t.openPage();
      await button(page, 'Continue in Codex').click();
      await button(page, 'Copy handoff').waitFor();
      await page.getByText('ends this session once the new one has started').waitFor();
      await takePictures(page, 'continue', ['wide', 'phone']);
      const command = await page.getByText(/ --in codex$/).innerText();

      t.model.script('Now sync the queue', [{ text: 'The queue syncs.' }]);
      await t.runAep(...command.split(' ').slice(-4));
      await t.terminal.waitFor(/● Cancel/);
      await t.terminal.press('Down');
      await t.terminal.press('Enter');
      await t.terminal.waitFor('The queue syncs.');
      await expectHandoff(t, '');
      await page.goto(new URL('s/1', page.url()).href);
      await page
        .getByText(/^Continued in Codex/)
        .first()
        .waitFor();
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
