import { readFacts } from '../lib/facts.mjs';
import * as steps from '../lib/steps.mjs';
import { DEAD, FINISHED, IDLE } from '../lib/steps.mjs';

/** For agents whose other cases only the weekly workflow runs: the most important ones in one. */
export const scenarios = [
  {
    name: 'whole-session',
    agents: ['kilo', 'kimi'],
    expects: 'Allow, "No", Esc and a kill show as in the terminal, and an import adds nothing.',
    async run(t) {
      await steps.startAsking(t);
      await steps.allowWhereOffered(t);
      await t.idle('That was all.');
      const allowed = { calls: ['completed'], answers: ['allow'], answer: 'That was all.' };
      await t.agree('after Allow', { ...FINISHED, ...allowed, outputTokens: 200 });

      const calls = [t.agent.runAsking('touch removed.txt')];
      await t.say('Remove the shop', [{ calls }, { text: 'It stays.' }]);
      await t.dialog();
      await t.agree('at the second prompt', steps.ASKING);
      await t.no();
      const turns = ['finished', t.agent.goesOnAfterNo ? 'finished' : 'cancelled'];
      await t.agree('after "No"', { ...IDLE, turns, calls: ['denied'] });
      await t.terminal.waitForNo(t.agent.screen.busy);

      await steps.startBuilding(t);
      await t.escape();
      turns.push('cancelled');
      await t.agree('after Esc', { ...IDLE, turns });

      await steps.startThinking(t, 'Think it over', { text: 'Too late.' });
      await t.agree('while the model thinks', steps.WORKING);
      await t.terminal.kill(t.agent.program);
      await t.agree('after kill -9', { ...DEAD, turns: [...turns, 'crashed'] });

      const { prompts, outputTokens } = await readFacts(t.aep);
      t.expectNow(
        'aep history import',
        (await t.aep.run('history', 'import', '--from', t.agent.aepName)).code,
        0,
      );
      await t.agree('after the import', { sessions: 1, prompts, outputTokens });
    },
  },
];
