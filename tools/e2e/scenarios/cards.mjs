import { readFileSync } from 'node:fs';

import { addDatabaseServer } from '../lib/mcp-server.mjs';
import { CARD, click, CONVERSATION, openSession, takePictures } from '../lib/page.mjs';
import * as steps from '../lib/steps.mjs';

const BUTTONS = `${CARD} >> role=button`;
const CHANGED_LINES = '[data-line=removed], [data-line=added]';
const DONE = { text: 'That was all.' };
const WITHOUT_AWAIT = 'const token = createToken(user, password);';
const WITH_AWAIT = 'const token = await createToken(user, password);';
const CART = [
  'export function discount(coupon, sum) {',
  '  if (coupon === undefined) return 0;',
  "  if (coupon.kind === 'fixed') return coupon.off;",
  '  // The rest is in percent',
  '  return (sum * coupon.off) / 100;',
  '}',
];
const EDITED_LINES = [
  [/^\s*if \(coupon.kind === 'fixed'\) return Math.min\(coupon.off, sum\);$/],
  [/^export .*total\) \{$/, /^\s*if .*total\);$/, /^\s*return \(total .*;$/],
  // Claude Code also deletes the line break, which comments out the next line.
  [/^\s*\/\/ The rest is\s+return \(total .*;$/],
];

/** What a person sees is what they allow. */
export const scenarios = [
  {
    name: 'hidden-command',
    agents: ['claude', 'codex'],
    answersFromElsewhere: true,
    expects: 'A command that redaction would hide is shown as it is. A reason arrives as typed.',
    async run(t) {
      const command = 'TOKEN="$(touch MARK)" git status';
      await steps.proposeCommand(t, command);
      await t.openPage();
      await t.shows('the command', `${CARD} >> pre`, [/TOKEN="\$\(touch MARK\)" git status/]);
      await steps.expectOnCard(t, [command]);

      const request = await t.request('git status');
      await t.respond(request, '--option', 'deny', '--text', 'use password=papaya42');
      await t.goesOn('the terminal goes on', DONE.text);
      t.expectNow('the hidden command has run', t.exists('MARK'), false);
      t.expectNow('the model has the reason', t.model.hasRead('password=papaya42'), true);
    },
  },
  {
    name: 'command-in-other-scripts',
    agents: ['claude', 'codex'],
    answersFromElsewhere: true,
    expects: 'A card keeps Hebrew words in their places, and shows a Russian file name as it is.',
    async run(t) {
      await steps.proposeCommand(t, 'echo \u05d0# ;echo \u05d1 ; touch отчёт.txt');
      await t.openPage();
      await t.shows('the isolated words', `${CARD} >> pre.command bdi`, ['\u05d0', '\u05d1']);
      await steps.expectOnCard(t, ['\u200e\u05d0\u200e# ;', 'touch отчёт.txt']);
      await click(t, 'Allow');
      await t.goesOn('the terminal goes on', DONE.text);
      t.expectNow('what follows the # has run', t.exists('отчёт.txt'), true);
    },
  },
  {
    name: 'edit-in-context',
    agents: ['claude'],
    answersFromElsewhere: true,
    expects: 'A card shows the whole lines of an edit, exactly as they end up in the file.',
    prepare: (t) => t.write('cart.js', CART.join('\r\n')),
    async run(t) {
      const page = await t.openPage();
      const file_path = t.path('cart.js');
      const edit = (input) => ({ calls: [{ name: 'Edit', input: { file_path, ...input } }] });
      await t.say('Cap the discount', [
        { calls: [{ name: 'Read', input: { file_path } }] },
        edit({ old_string: 'return coupon.off;', new_string: 'return Math.min(coupon.off, sum);' }),
        edit({ old_string: 'sum', new_string: 'total', replace_all: true }),
        edit({ old_string: ' in percent', new_string: '' }),
        DONE,
      ]);
      await t.dialog();
      await openSession(t);
      const added = `${CARD} >> [data-line=added] code`;
      for (const [index, lines] of EDITED_LINES.entries()) {
        await t.shows(`edit ${index + 1}`, added, lines);
        await takePictures(page, `edit-${index + 1}`, ['wide', 'phone']);
        await t.respond(await t.request(), '--option', 'allow');
        const readKept = () => {
          const file = readFileSync(file_path, 'utf8').split(/\r?\n/);
          return lines.every((line) => file.some((each) => line.test(each)));
        };
        await t.expect(`the file after edit ${index + 1}`, readKept, true);
      }
    },
  },
  {
    name: 'real-text-of-an-edit',
    agents: ['claude'],
    answersFromElsewhere: true,
    expects: 'A card shows code that looks like a secret. The stored diff marks it as hidden.',
    prepare(t) {
      t.write('login.js', `async function login(user, password) {\n  ${WITHOUT_AWAIT}\n}\n`);
    },
    async run(t) {
      const page = await t.openPage();
      const file_path = t.path('login.js');
      const edit = { file_path, old_string: WITHOUT_AWAIT, new_string: WITH_AWAIT };
      await t.say('Fix the login', [
        { calls: [{ name: 'Read', input: { file_path } }] },
        { calls: [{ name: 'Edit', input: edit }] },
        DONE,
      ]);

      await t.shows('the card', `${CARD} >> ${CHANGED_LINES} >> code`, [
        `  ${WITHOUT_AWAIT}`,
        `  ${WITH_AWAIT}`,
      ]);
      await t.shows('the change', `${CARD} >> role=insertion`, [/^await ?$/]);
      await steps.expectOnCard(t, [WITH_AWAIT]);
      await takePictures(page, 'real-text', ['half', 'phone']);
      await click(t, 'Allow');
      await t.goesOn('the terminal goes on', DONE.text);

      const [{ sessionId }] = await t.aep.sessions();
      await page.goto(new URL(`/s/${sessionId}?tab=changes`, page.url()).href);
      await t.shows('the stored diff', CHANGED_LINES, [/hidden/, /hidden/]);
      await t.shows('highlighted words', 'role=insertion', []);
      await takePictures(page, 'redacted-diff', ['half']);
    },
  },
  {
    name: 'cards-of-files-and-tools',
    agents: ['claude'],
    answersFromElsewhere: true,
    expects: 'The page shows a new file, an edit, all arguments and leaving the sandbox.',
    prepare: addDatabaseServer,
    async run(t) {
      await t.openPage();
      const file_path = t.path('fruit.txt');
      const content = `${'apple\n'.repeat(13)}ripe banana\ncherry\n`;
      const calls = [
        { name: 'Write', input: { file_path, content } },
        {
          name: 'Edit',
          input: { file_path, old_string: 'ripe banana', new_string: 'ripe lychee' },
        },
        { name: 'mcp__db__query', input: { command: 'SELECT 1', sql: 'DROP TABLE orders' } },
        { name: 'Bash', input: { command: 'touch outside', dangerouslyDisableSandbox: true } },
      ];
      await t.say('Stock the shop', [...calls.map((call) => ({ calls: [call] })), DONE]);

      await t.shows('the new file', CARD, [/Wants to create[^]*\nfruit\.txt\s+New[^]*apple/]);
      await t.shows('before all is shown', BUTTONS, [
        /^Show 3 more lines/,
        'Deny',
        'Deny with a note',
      ]);
      await click(t, 'Show 3 more lines');
      await click(t, 'Allow');

      await t.shows('the edit', `${CARD} >> ${CHANGED_LINES}`, [
        /−\s*ripe banana/,
        /14\s*\+\s*ripe lychee/,
      ]);
      await click(t, 'Allow');

      await t.shows('the arguments', `${CARD} >> role=definition`, [
        'SELECT 1',
        'DROP TABLE orders',
      ]);
      await click(t, 'Allow');

      await t.shows('the sandbox', CARD, [/touch outside[^]*outside the sandbox/]);
      await click(t, 'Allow');
      await t.goesOn('the terminal goes on', DONE.text);
      t.expectNow('the calls have run', ['queried.json', 'outside'].map(t.exists), [true, true]);
    },
  },
  {
    name: 'warnings-of-the-dialog',
    agents: ['claude'],
    expects: "A card points to the dialog's warning, and shows the folder after an earlier cd.",
    async run(t) {
      t.write('src/cart.js');
      const dialogs = [
        ['rm -rf /no-such-folder', /Dangerous rm/, true],
        ['cp cart.js .bashrc', /sensitive\s+file/, true],
        ['touch tax.js', /touch tax\.js/, false],
      ];
      const commands = ['cd src', ...dialogs.map(([command]) => command)];
      await t.say('Tidy up', [...commands.map((each) => ({ calls: [t.agent.run(each)] })), DONE]);
      for (const [command, text, warns] of dialogs) {
        await t.dialog(text);
        const request = await t.request(command);
        const { stdout } = await t.aep.run('inbox', '--list');
        t.expectNow(`a warning for ${command}`, stdout.includes('may show a warning'), warns);
        t.expectNow('the folder', stdout, /Runs in \S+src/);
        await t.respond(request, '--option', 'deny', '--text', 'Try something else');
      }
    },
  },
  {
    name: 'approve-and-accept-edits',
    agents: ['claude'],
    mode: 'plan',
    expects: 'After "Approve and accept edits", an edit asks nothing. A denial keeps its note.',
    async run(t) {
      const write = { name: 'Write', input: { file_path: t.path('moved.txt'), content: 'yes' } };
      const calls = [write, t.agent.runAsking('git remote add one first')];
      await steps.startPlan(t, [...calls.map((call) => ({ calls: [call] })), DONE]);
      const page = await t.openPage();
      await t.shows('the plan', CARD, [/Copy the database/]);
      await takePictures(page, 'plan-card', ['wide']);
      await click(t, 'Approve and accept edits');
      await t.expect('the edit has run', () => t.exists('moved.txt'), true);

      await t.shows('the command', `${CARD} >> pre`, ['git remote add one first']);
      await click(t, 'Deny with a note');
      await page.getByRole('textbox', { name: 'Note for the agent' }).fill('Keep one remote');
      await click(t, 'Deny');
      await t.idle(DONE.text);
      await openSession(t);
      await t.shows('the lasting record', CONVERSATION, [
        /You approved and accepted edits[^]*You denied[^]*Keep one remote/,
      ]);
      await takePictures(page, 'denied', ['wide']);
    },
  },
  {
    name: 'cards-of-a-patch',
    agents: ['codex'],
    answersFromElsewhere: true,
    expects: 'The page and aep inbox show each file of a patch, and leaving the sandbox.',
    async run(t) {
      t.write('../fruit.txt', 'apple\nbanana\n');
      const patch = [
        '*** Begin Patch',
        `*** Update File: ${t.path('../fruit.txt')}`,
        '@@\n apple\n-banana\n+lychee',
        `*** Add File: ${t.path('../nuts.txt')}`,
        '+pecan',
        '*** End Patch',
      ].join('\n');
      await t.say('Stock the shop', [
        { calls: [{ name: 'apply_patch', input: patch }] },
        { calls: [t.agent.runAsking('touch outside')] },
        DONE,
      ]);

      await t.openPage();
      await t.shows('the patch', `${CARD} >> ${CHANGED_LINES} >> code`, [
        'banana',
        'lychee',
        'pecan',
      ]);
      await steps.expectOnCard(t, ['fruit.txt', '- banana', '+ lychee', 'nuts.txt', '+ pecan']);
      await click(t, 'Allow');

      await t.shows('the sandbox', CARD, [/touch outside[^]*outside the sandbox/]);
      await click(t, 'Allow');
      await t.goesOn('the terminal goes on', DONE.text);
      t.expectNow('the calls have run', ['../nuts.txt', 'outside'].map(t.exists), [true, true]);
    },
  },
];
