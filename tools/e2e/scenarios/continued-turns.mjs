import { latch } from '../lib/model.mjs';
import * as steps from '../lib/steps.mjs';
import { IDLE, WORKING } from '../lib/steps.mjs';
import { until } from '../lib/wait.mjs';

/** Work that goes on after the turn seemed to end. */
export const scenarios = [
  {
    name: 'prompt-during-call',
    agents: ['claude', 'opencode', 'opencode2', 'kilo', 'kimi'],
    expects: 'A prompt that is typed during a turn is stored once.',
    async run(t) {
      await steps.startBuilding(t);
      await t.say('Also feed the zebra');
      await t.terminal.waitFor(t.agent.screen.queued);
      t.finish('build.sh');
      await t.idle('The build is over.');
      await until('the model has the second prompt', () => t.model.hasRead('feed the zebra'));
      await t.agree('at the end', IDLE);
      await t.finds('zebra');
    },
  },
  {
    name: 'stop-hook-continues',
    agents: ['claude', 'codex', 'codex-shared', 'kimi'],
    expects:
      'If another Stop hook continues the turn, it works on, and only the last answer is announced.',
    settings: { 'notify-delay-ms': 0 },
    prepare(t) {
      t.write(
        'stop.sh',
        `cat > /dev/null
[ -e "$0.done" ] && exit
touch "$0.done"
echo 'Run the tests first.' >&2
exit 2`,
      );
      t.addHook('Stop', `sh '${t.path('stop.sh')}'`);
    },
    async run(t) {
      const hold = latch();
      await t.say('Fix the cart', [
        { text: 'I think it works.' },
        { text: 'Tested, papaya.', hold },
      ]);
      await steps.reached(hold);
      await t.keeps('while the agent goes on', WORKING);
      t.expectNow('notifications while it goes on', t.notifications(), []);
      hold.open();
      await t.idle('Tested, papaya.');
      await t.agree('at the end', { ...steps.FINISHED, answer: 'Tested, papaya.' });
      await t.notified('at the end', [{ reason: 'your-turn' }]);
    },
  },
  {
    name: 'background-subagent',
    agents: ['claude'],
    expects: 'The session works while its subagent does, and the notice is not a prompt.',
    async run(t) {
      const hold = latch();
      const prompt = 'Look at all invoices';
      const input = { description: 'Audit', prompt, run_in_background: true };
      t.model.script(prompt, [{ text: 'They are fine.', hold }]);
      await t.say('Start an audit', [
        { calls: [{ name: 'Agent', input }] },
        { text: 'The audit has started.' },
        { text: 'The audit is back.' },
      ]);
      await steps.reached(hold);
      await t.terminal.waitFor(/Waiting for 1 background agent/);
      await t.keeps('while the subagent works', { state: steps.NOT_FOR_THE_PERSON });
      hold.open();
      await t.idle('The audit is back.');
      await t.agree('at the end', { ...IDLE, answer: 'The audit is back.', title: steps.NO_TAG });
    },
  },
];
