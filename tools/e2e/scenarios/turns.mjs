import * as steps from '../lib/steps.mjs';
import { FINISHED, IDLE, WORKING } from '../lib/steps.mjs';

/** Ordinary turns. */
export const scenarios = [
  {
    name: 'plain-turn',
    agents: ['claude', 'codex', 'opencode', 'opencode2', 'kilo', 'kimi'],
    expects: 'A turn works, finishes, and its answer and tokens are stored.',
    async run(t) {
      const answer = 'There are twelve mangos.';
      const step = { thinking: 'Let me count.', text: answer, usage: { output: 77 } };
      const hold = await steps.startThinking(t, 'Count the orders', step);
      await t.agree('while the model thinks', { ...WORKING, prompts: ['Count the orders'] });
      hold.open();
      await t.idle(answer);
      await t.agree('at the end', { ...FINISHED, answer, outputTokens: 77 });
      await t.finds('mangos');
    },
  },
  {
    name: 'text-between-calls',
    agents: ['claude', 'codex', 'kilo', 'kimi'],
    expects: 'What the agent says between two calls can be found.',
    async run(t) {
      await t.say('Check the shop', [
        { calls: [t.agent.run('echo one')] },
        { text: 'The cause is a kumquat in the cart.', calls: [t.agent.run('echo two')] },
        { text: 'All is checked.' },
      ]);
      await t.idle('All is checked.');
      await t.agree('at the end', { ...FINISHED, calls: ['completed', 'completed'] });
      await t.finds('kumquat');
    },
  },
  {
    name: 'api-error',
    agents: ['claude', 'codex', 'opencode', 'opencode2', 'kilo', 'kimi'],
    expects: 'An error of the API fails the turn, and the next turn works.',
    async run(t) {
      await steps.failTurn(t);
      await t.agree('after the error', { state: 'failed', turns: ['failed'], error: /tired/ });
      await t.say('Try once more', [{ text: 'There are twelve.' }]);
      await t.idle('There are twelve.');
      await t.agree('after the next turn', { ...IDLE, turns: ['failed', 'finished'] });
    },
  },
];
