import { latch } from '../lib/model.mjs';
import * as steps from '../lib/steps.mjs';
import { IDLE, WORKING } from '../lib/steps.mjs';

const QUESTION_DIALOG = /submit answer/;

/** Runs a shell command with `!`. `script` is what the model then does, if the agent asks it. */
async function runInShell(t, command, script) {
  await t.terminal.press('!');
  await t.terminal.waitFor(/shell mode/i);
  await t.say(command, script);
}

/** Types a prompt during a turn. */
async function queue(t, prompt, script) {
  await t.say(prompt, script);
  await t.terminal.waitFor(t.agent.screen.queued);
}

/** Sessions with more than prompts and answers. */
export const scenarios = [
  {
    name: 'shell-and-queue',
    agents: ['claude'],
    expects: 'Turns after ! and from the queue are turns of their own, with their own ends.',
    async run(t) {
      const afterShell = latch();
      const calls = [t.agent.run('sh build.sh')];
      await runInShell(t, 'sh deploy.sh', [{ hold: afterShell, calls }]);
      await t.started('deploy.sh');
      await t.agree('during the shell command', { ...WORKING, turns: [] });
      t.finish('deploy.sh');
      await steps.reached(afterShell);
      await t.agree('while the model thinks', { ...WORKING, title: '! sh deploy.sh' });
      afterShell.open();
      await t.started('build.sh');

      const afterEscape = latch();
      await queue(t, 'Count the orders', [{ hold: afterEscape, text: 'There are twelve.' }]);
      await t.terminal.press('Escape');
      await steps.reached(afterEscape);
      await t.agree('after Esc', { ...WORKING, doing: null, turns: ['cancelled', 'working'] });
      await queue(t, 'Feed the zebra', [{ text: 'It is fed.' }]);
      afterEscape.open();
      await t.idle('It is fed.');
      await t.agree('at the end', {
        ...IDLE,
        turns: ['cancelled', 'finished', 'finished'],
        prompts: ['! sh deploy.sh', 'Count the orders', 'Feed the zebra'],
        answer: 'It is fed.',
      });
      await t.finds('zebra');
    },
  },
  {
    name: 'commands-of-codex',
    agents: ['codex', 'codex-gpt-5.5'],
    expects:
      'The state follows /goal, a rewind, /review, a command after !, and a question of /plan.',
    async run(t) {
      await steps.firstTurn(t);
      const inGoal = latch();
      t.model.script('toward the active thread goal', [{ hold: inGoal }]);
      await t.say('/goal Sell more');
      await steps.reached(inGoal);
      await t.agree('at work on a goal', { ...WORKING, title: 'Goal: Sell more' });
      await t.terminal.waitFor(t.agent.screen.busy);
      await t.escape();
      await t.terminal.waitFor(/Goal paused/);
      await t.agree('after Esc in the goal', { ...IDLE, turns: ['finished', 'cancelled'] });

      await t.say('Count the returns', [{ text: 'There are three.' }]);
      await t.idle('There are three.');
      const turns = ['finished', 'cancelled', 'finished'];
      await t.agree('before the rewind', { ...IDLE, turns });
      await t.terminal.pressUntil('Escape', () => t.terminal.has(/esc again/i));
      await t.terminal.pressUntil('Escape', () => t.terminal.has(/rewind/i));
      await t.terminal.press('Enter');
      await t.terminal.waitFor('Conversation reverted');
      await t.terminal.press('C-u');
      await t.agree('after the rewind', { ...IDLE, turns });

      turns.push('finished');
      const answer = 'The cart is fine.';
      t.model.script('the cart', [{ text: answer }]);
      await t.say('/review the cart');
      await t.idle(answer);
      await t.agree('after /review', {
        ...IDLE,
        turns,
        answer,
        outputTokens: 300,
      });

      await runInShell(t, 'sh deploy.sh');
      await t.started('deploy.sh');
      await t.agree('during the shell command', WORKING);
      await t.escape();
      await t.agree('after Esc', { ...IDLE, turns });

      // The default model asks with another tool: see `question-during-work`.
      if (t.agent.name === 'codex') return;
      const options = ['Northland', 'Westland'].map((label) => ({ label, description: 'Fine' }));
      const questions = [{ id: 'region', header: 'Region', question: 'Which region?', options }];
      t.model.script('Move the shop', [
        { calls: [{ name: 'request_user_input', input: { questions } }] },
        { text: 'The region is chosen.' },
      ]);
      await t.say('/plan Move the shop');
      await t.dialog(QUESTION_DIALOG);
      await t.agree('at the question', steps.ASKING);
      t.expectNow('the question', (await t.aep.sessions())[0].asks, { text: /Which region/ });
      await t.choose('Enter', QUESTION_DIALOG);
      await t.idle('The region is chosen.');
      await t.agree('after the answer', { ...IDLE, calls: ['completed'] });
    },
  },
];
