import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { latch } from '../lib/model.mjs';
import * as steps from '../lib/steps.mjs';
import { ASKING, IDLE, WORKING } from '../lib/steps.mjs';
import { until } from '../lib/wait.mjs';

const agents = ['kimi'];
const AUDIT = 'Look at all invoices';

function readTranscript(t) {
  const [file] = globSync(join(t.home, '.kimi*/**/agents/main/wire.jsonl'));
  return readFileSync(file, 'utf8');
}

/** Behaviour that is special to Kimi Code. */
export const scenarios = [
  {
    name: 'subagents-of-kimi',
    agents,
    expects: 'Neither the end nor the failure of a subagent ends the turn. A notice starts one.',
    async run(t) {
      await steps.firstTurn(t);
      await t.agree('the transcript is read', { outputTokens: 100 });

      const hold = latch();
      const error = { status: 400, type: 'invalid_request_error', message: 'No audit today.' };
      t.model.script(AUDIT, [{ text: 'They are fine.' }]);
      t.model.script('Look at all returns', [{ error }]);
      await t.say('Start two audits', [
        { calls: [t.agent.delegate(AUDIT)] },
        { calls: [t.agent.delegate('Look at all returns')] },
        { text: 'One audit is back.', hold },
      ]);
      await steps.reached(hold);
      await t.keeps('after both subagents', { ...WORKING, turns: ['finished', 'working'] });
      hold.open();
      await t.idle('One audit is back.');
      const turns = ['finished', 'finished'];
      const calls = ['completed', 'failed'];
      await t.agree('at the end', { ...IDLE, turns, calls, outputTokens: 500 });

      const behind = latch();
      t.model.script('Look at all orders', [{ text: 'They are late.', hold: behind }]);
      await t.say('Start a review', [
        { calls: [t.agent.delegate('Look at all orders', { run_in_background: true })] },
        { text: 'The review has started.' },
        { text: 'The review is back.' },
      ]);
      await t.idle('The review has started.');
      await t.agree('while the subagent works', { ...IDLE, turns: [...turns, 'finished'] });
      behind.open();
      await t.idle('The review is back.');
      const prompts = [/orders/, /audits/, /review/, 'Notice from a background task'];
      await t.agree('after the notice', { ...IDLE, prompts, answer: 'The review is back.' });
    },
  },
  {
    name: 'questions-of-kimi',
    agents,
    expects: 'A question closes when it is answered or dismissed.',
    async run(t) {
      const options = [{ label: 'Northland' }, { label: 'Westland' }];
      const calls = [t.agent.ask([{ question: 'Which region?', header: 'Region', options }])];
      await t.say('Move the shop', [{ calls }, { text: 'The shop has moved.' }]);
      await t.dialog(/↵ choose/);
      await t.agree('at the question', ASKING);
      await t.choose('Enter', /↵ choose/);
      await t.choose('Enter', /Ready to submit/);
      await t.idle('The shop has moved.');
      await t.agree('after the answer', { ...IDLE, calls: ['completed'] });

      await t.say('Move the depot', [{ calls }, { text: 'The depot stays.' }]);
      await t.dialog(/↵ choose/);
      await t.agree('at the second question', ASKING);
      await t.no(/↵ choose/);
      await t.idle('The depot stays.');
      await t.agree('after Esc', { ...IDLE, answers: [null, 'dismissed'] });
    },
  },
  {
    name: 'prompts-of-kimi',
    agents,
    expects: 'A prompt that steers a turn is stored once. A reply needs the empty input.',
    settings: { replies: true },
    async run(t) {
      await steps.startBuilding(t);
      await t.say('Also feed the zebra', [{ text: 'It ate a papaya.' }]);
      await t.terminal.waitFor(t.agent.screen.queued);
      await t.choose('C-s', t.agent.screen.queued);
      // The terminal shows the prompt before the turn has it. If the call ends first, it's a new
      // turn.
      await until('the turn has the prompt', () => readTranscript(t).includes('zebra'));
      t.finish('build.sh');
      await t.idle('It ate a papaya.');
      await t.agree('after the turn', { ...steps.FINISHED, answer: 'It ate a papaya.' });
      await t.finds('zebra');

      const reply = async () => (await t.aep.run('reply', await t.sessionId(), 'touch owned')).code;
      await t.terminal.type('half a thought');
      t.expectNow('a reply beside a draft is sent', (await reply()) === 0, false);
      await t.choose('C-u', 'half a thought');
      await t.terminal.press('!');
      await t.terminal.waitForNo(/│ > /);
      t.expectNow('a reply in the mode for commands is sent', (await reply()) === 0, false);
      t.expectNow('the terminal has a reply', await t.terminal.has('owned'), false);
    },
  },
  {
    name: 'settings-of-kimi',
    agents,
    withoutHooks: true,
    expects: 'An import reads the past. Kimi Code takes our hooks, and gets its file back.',
    async run(t) {
      await t.say('Check the shop', [{ calls: [t.agent.run('echo one')] }, { text: 'Checked.' }]);
      await t.idle('Checked.');
      await t.say('/rename billing-fix');
      await t.terminal.waitFor(t.agent.screen.renamed);
      await t.say(t.agent.quit);
      await t.terminal.waitForExit();
      await t.aep.run('history', 'import', '--from', 'kimi-code');
      const past = { name: 'billing-fix', model: 'mock-model', outputTokens: 200 };
      await t.agree('after the import', { ...past, calls: ['completed'], answer: 'Checked.' });

      const readSettings = () => readFileSync(t.path('../.kimi-code/config.toml'), 'utf8');
      const before = readSettings();
      await t.aep.run('agents', 'connect', 'kimi-code');
      await t.runOnce('Count the orders', [{ text: 'There are twelve.' }]);
      const ended = { sessions: 2, state: 'ended', turns: ['finished'] };
      await t.agree('a run with hooks', { ...ended, answer: 'There are twelve.' });
      await t.aep.run('agents', 'disconnect', 'kimi-code');
      t.expectNow('the settings', readSettings(), before);
    },
  },
];
