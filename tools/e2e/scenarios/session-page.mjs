import { readFileSync } from 'node:fs';

import {
  CARD,
  choose,
  CONVERSATION,
  DETAILS,
  follow,
  openSession,
  takePictures,
  wantsPictures,
} from '../lib/page.mjs';
import { createTurns, prepareProject } from '../lib/refund-story.mjs';
import * as steps from '../lib/steps.mjs';

const inConversation = (selector) => `${CONVERSATION} >> ${selector}`;
const step = (name) => inConversation(`role=button[name=${name}]`);
/** Opens or closes a step. Steps move when something loads, so a click could miss. */
const toggle = (t, name) => t.page.locator(step(name)).press('Enter');

async function rename(t, name) {
  await choose(t, 'Rename');
  await t.page.getByRole('textbox', { name: 'Title' }).fill(name);
  await t.page.keyboard.press('Enter');
  await t.shows('the new name', 'role=heading[level=1]', [name]);
}

async function checkConversation(t) {
  const prompts = [/explain it/, /be 422/, /Add a reason/, 'Allow this command?'];
  await t.shows('the prompts', inConversation('role=heading[level=2]'), prompts);
  await t.shows('a list', inConversation('ol > li'), [/^routes\.ts checks/, /^queue/, /^currency/]);
  await t.shows('a table', inConversation('th'), ['File', 'Today', 'Change']);
  await t.shows('coloured code', inConversation('.hljs-string'), ["'2min'"]);
  await t.shows('thinking', step(/^Thought/), [/Old refunds have no reason/]);
  await t.shows('a failure', CONVERSATION, [/migrate\.sh\s+Failed\s+2 times[^]*lock timeout/]);
  await t.shows('the tasks', DETAILS, [/Tasks[^]*Add the column, and run the tests/]);
  await t.shows('the subagent', step(/^Subagent/), [/Who keeps a lock[^]*1 tool call/]);
  await toggle(t, /^Subagent/);
  await t.shows('its report and call', CONVERSATION, [
    /The hourly export[^]*Read\s+src\/export\.ts/,
  ]);
}

async function checkCall(t) {
  await toggle(t, /^Edited .*routes.ts, .*queue.ts/);
  await t.shows('the diff of a step', CONVERSATION, [/\+\s.*chargeback/]);
  await takePictures(t.page, 'call');
  await toggle(t, /^Edited .*routes.ts, .*queue.ts/);
}

async function checkChanges(t) {
  await follow(t, /^Changes/);
  const files = 'role=navigation[name="Files"]';
  await t.shows('the files', `${files} >> role=link`, [/^0042[^]*db/, /^queue\.ts/, /^routes\.ts/]);
  await t.shows('the commit', files, [/Commits\s+Reject an unknown currency/]);
  await follow(t, /^routes\.ts/);
  const removed = 'role=region[name="src/refunds/routes.ts"] >> [data-line=removed]';
  await t.shows('the removed lines of both turns', removed, [/CURRENCIES/, /note/]);
  await takePictures(t.page, 'changes');
}

async function checkExport(t) {
  const saved = t.page.waitForEvent('download');
  await choose(t, 'Export as HTML');
  const html = readFileSync(await (await saved).path(), 'utf8');
  t.expectNow('the saved file', html, /Three places write[^]*findCurrency/);
  const { stdout } = await t.aep.run('show', await t.sessionId(), '--format', 'html');
  const body = (text) => text.slice(text.indexOf('<body>')).trim();
  t.expectNow('aep show prints the same document', body(stdout) === body(html), true);
}

async function checkCopies(t) {
  await t.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  const readClipboard = () => t.page.evaluate('navigator.clipboard.readText()');
  await choose(t, 'Copy resume command');
  const command = new RegExp(`^cd .*/shop.* && claude --resume ${await t.sessionId()}$`);
  await t.expect('the copied command', readClipboard, command);
  await choose(t, 'Copy as Markdown');
  await t.expect('the copied Markdown', readClipboard, /^# Refund reasons[^]*Three places write/);
}

async function checkWithoutText(t, script) {
  await t.aep.stop();
  await t.aep.start('--capture', 'metadata');
  await t.say('/clear');
  await t.terminal.waitForNo('Refunds store a reason now.');
  await t.say('Look again', [script[0], ...script.slice(3, 5), { text: 'Seen.' }]);
  await t.idle('Seen.');
  await t.expect('a second session', async () => (await t.aep.sessions()).length, 2);
  const [{ sessionId }] = await t.aep.sessions();
  await t.page.goto(`${t.aep.url}/s/${sessionId}`);
  await t.shows('the calls without text', CONVERSATION, [/Prompt 1[^]*Read[^]*Bash[^]*Done/]);
  await takePictures(t.page, 'without-text');
  await follow(t, 'Changes');
  await t.shows('Changes without text', 'role=main', [/This session has no saved text/]);
}

/** The view of a session, beside the terminal. */
export const scenarios = [
  {
    name: 'conversation-and-changes',
    agents: ['claude'],
    expects:
      'The page shows conversation, calls and changes while the agent works, and saves them.',
    async prepare(t) {
      prepareProject(t);
      steps.enableTasks(t);
      // The pictures show how full the context is. Only the status line reports that.
      if (wantsPictures) {
        await t.aep.run('agents', 'connect', 'claude-code', '--add-on', 'status-line');
      }
    },
    async run(t) {
      const [first, second, third] = createTurns(t);
      await t.say(...first);
      await t.idle('lists what we accept');
      await t.say(...second);
      await t.idle('It is 422 now');
      await t.say(...third);
      await t.dialog();

      // The page opens late, since it costs time to draw each step.
      const page = await t.openPage();
      await openSession(t);
      await rename(t, 'Refund reasons and currencies');
      await t.shows('the card', CARD, [/sh deploy\.sh/]);
      await checkConversation(t);
      await checkCall(t);

      await t.respond(await t.request('deploy.sh'), '--option', 'allow');
      await t.started('deploy.sh');
      await t.shows('the card, afterwards', CARD, []);
      await takePictures(page, 'conversation');

      t.finish('deploy.sh');
      await t.idle('Refunds store a reason now.');
      await t.shows('the answer', CONVERSATION, [/a reason now\.\s+Done in/]);
      await t.shows('an allowed call', step(/deploy.sh/), [/You allowed/]);

      await checkChanges(t);
      await checkCopies(t);
      await checkExport(t);
      await checkWithoutText(t, third[1]);
    },
  },
  {
    name: 'plan-choice-and-pull-request',
    agents: ['claude'],
    mode: 'plan',
    expects: 'The page shows a plan, a choice with its answer, and a pull request.',
    prepare(t) {
      // A stand-in: the real `gh` needs an account.
      t.write('gh', 'echo https://github.com/acme/shop/pull/17');
      const permissions = { allow: ['Bash(sh gh *)'] };
      t.write('.claude/settings.local.json', JSON.stringify({ permissions }));
    },
    async run(t) {
      const create = t.agent.run('sh gh pr create --title "Move to Westland"');
      await steps.startPlan(t, [{ calls: [create] }, { text: 'It is proposed.' }]);
      await t.choose('2', steps.PLAN_DIALOG);
      await t.idle('It is proposed.');
      await steps.startChoice(t);
      await t.choose('2', steps.CHOICE_DIALOG);
      await t.idle('The region is chosen.');

      const page = await t.openPage();
      await openSession(t);
      await t.shows('the plan', CONVERSATION, [/Plan[^]*Move the shop[^]*Copy the database/]);
      await t.shows('the choice', CONVERSATION, [/Which region\?\s+Westland/]);
      await takePictures(page, 'plan');
      await follow(t, /^Changes/);
      await t.shows('the pull request', 'role=main', [/Move to Westland[^]*pull\/17/]);
      await takePictures(page, 'pull-request');
    },
  },
];
