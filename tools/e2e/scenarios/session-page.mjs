import { readFileSync } from 'node:fs';

import { takePictures, wantsPictures } from '../lib/page.mjs';
import { createTurns, prepareProject } from '../lib/refund-story.mjs';
import * as steps from '../lib/steps.mjs';

const click = (t, name) => t.page.getByRole('button', { name }).first().click();
const withText = (selector, text) => `${selector}:has-text("${text}")`;
/** Opens or closes a line. Lines move when something loads, so a click could miss. */
const toggle = (t, selector, text) => t.page.locator(withText(selector, text)).press('Enter');

async function rename(t, name) {
  await click(t, /^More$/);
  await click(t, 'Rename');
  await t.shows('the field for the name has the focus', '.title input:focus', ['']);
  await t.page.keyboard.insertText(name);
  await t.page.keyboard.press('Enter');
  await t.shows('the new name', 'h1', [name]);
}

async function checkConversation(t) {
  await t.shows('the prompts', '.you h2', [/explain it/, /be 422/, /Add a reason/]);
  await t.shows('a list', '.talk ol > li', [/^routes\.ts checks/, /^queue/, /^currency/]);
  await t.shows('a table between calls', '.talk th', ['File', 'Today', 'Change']);
  await t.shows('coloured code', '.talk .hljs-string', ["'2min'"]);
  await t.shows('thinking', withText('.fold', 'Thinking'), [/Old refunds have no reason/]);
  await t.shows('a failure', withText('.fold', 'migrate.sh'), [/failed 2 times[^]*lock timeout/]);
  await t.shows('the to-do list', '.side .is-in-progress', ['Add the column, and run the tests']);
  // The subagent runs in the background. Its line gets the arrow when it has ended.
  await t.shows('the subagent', withText('.fold:has(.icon-fold)', 'Subagent'), [/1 call/]);
  await toggle(t, '.fold', 'Subagent: Who keeps a lock');
  await t.shows('the report', '.inside .markdown', [/^The hourly export/]);
  await t.shows('the call of the subagent', '.inside .row', [/^Read\s+src\/export\.ts/]);
}

async function checkCall(t) {
  await toggle(t, '.fold', 'routes.ts, queue.ts');
  await toggle(t, '.inside .row', 'queue.ts');
  await t.shows('the diff of a call', '.details .added', [/chargeback/]);
  await takePictures(t.page, 'call');
  await click(t, 'Close');
  await t.shows('the closed call', '.details', []);
  await toggle(t, '.fold', 'routes.ts, queue.ts');
}

async function checkChanges(t) {
  await click(t, 'Changes 3');
  await t.shows('the files', '.files li', [/^0042[^]*db, new/, /^queue\.ts/, /^routes\.ts/]);
  await t.shows('the commit', '.commits div', [/^Reject an unknown currency[^]*on main/]);
  await click(t, 'routes.ts');
  await t.shows('the edits', '.edit-head', [/be 422/, /Add a reason/]);
  await t.shows('the removed lines', '.diff .removed', [/^6\s[^]*CURRENCIES/, /^19\s[^]*note/]);
  await takePictures(t.page, 'changes');
  await click(t, 'This turn');
  await t.shows('the edits of the turn', '.edit-head', [/Add a reason/]);

  await t.page.getByRole('link', { name: 'Other sessions' }).click();
  await t.shows('Find, by the changed file', '.hit-group header a', [/Add a reason/, /be 422/]);
  await t.page.goBack();
}

async function checkExport(t) {
  await click(t, /^More$/);
  const saved = t.page.waitForEvent('download');
  await click(t, 'Save as HTML');
  const html = readFileSync(await (await saved).path(), 'utf8');
  t.expectNow('the saved file', html, /Three places write[^]*findCurrency/);
  const { stdout } = await t.aep.run('show', await t.sessionId(), '--format', 'html');
  const body = (text) => text.slice(text.indexOf('<body>')).trim();
  t.expectNow('aep show prints the same document', body(stdout) === body(html), true);
}

async function checkCopies(t) {
  await t.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  const readClipboard = () => t.page.evaluate('navigator.clipboard.readText()');
  await click(t, 'Copy resume command');
  const command = new RegExp(`^cd .*/shop.* && claude --resume ${await t.sessionId()}$`);
  await t.expect('the copied command', readClipboard, command);
  await click(t, 'Copy as Markdown');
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
  await t.shows('the tab without text', '.flow-head > .tabs [aria-pressed=true]', ['Calls 5']);
  await t.shows('the calls without text', '.rows .row', [/Read/, /Bash/, /Bash[^]*same as/]);
  await takePictures(t.page, 'without-text');
  for (const tab of ['Conversation', 'Changes']) {
    await click(t, tab);
    await t.shows(`${tab} without text`, '.flow .nothing', [/are not stored/]);
  }
}

/** The view of a session, beside the terminal. */
export const scenarios = [
  {
    name: 'three-tabs',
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
      await page.locator('a.strip').press('Enter');
      await rename(t, 'Refund reasons and currencies');
      await t.shows('the card', '.flow .card', [/sh deploy\.sh/]);
      await checkConversation(t);
      await checkCall(t);

      await t.respond(await t.question('deploy.sh'), '--option', 'allow');
      await t.started('deploy.sh');
      await t.shows('the card, afterwards', '.flow .card', []);
      await click(t, 'Follow');
      await takePictures(page, 'conversation');

      t.finish('deploy.sh');
      await t.idle('Refunds store a reason now.');
      await t.shows('the answer', withText('.message', 'a reason now'), [/a reason now\.$/]);
      await click(t, /^Calls/);
      await t.shows('an allowed call', withText('.row', 'deploy.sh'), [/you allowed/]);
      await takePictures(page, 'calls');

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
      await page.locator('a.strip').press('Enter');
      await t.shows('the plan', withText('.talk > *', 'Copy the database'), [/Move the shop/]);
      await t.shows('the choice', withText('.talk > *', 'Which region?'), [/Westland/]);
      await takePictures(page, 'plan');
      await click(t, /^Changes/);
      await t.shows('the pull request', '.commits div', [/Move to Westland[^]*pull\/17/]);
      await takePictures(page, 'pull-request');
    },
  },
];
