import { readdirSync, rmSync } from 'node:fs';

import { write } from '../lib/files.mjs';
import { oneOf } from '../lib/match.mjs';
import { COMPACTION, latch } from '../lib/model.mjs';
import * as steps from '../lib/steps.mjs';
import { ASKING, CANCELLED, DEAD, FINISHED, IDLE, WORKING } from '../lib/steps.mjs';

const AUDIT = 'Look at all invoices';

/** Claude Code starts a subagent in the background. `script` has the steps of that subagent. */
async function startAudit(t, script) {
  t.model.script(AUDIT, script);
  const input = { description: 'Audit', prompt: AUDIT, run_in_background: true };
  await t.say('Start an audit', [
    { calls: [{ name: 'Agent', input }] },
    { text: 'The audit has started.' },
    { text: 'The audit is back.' },
  ]);
  await t.terminal.waitFor('The audit has started.');
}

/** States that no hook reports: other moments and dialogs, subagents, a monitor that is down. */
export const scenarios = [
  {
    name: 'killed-while-asking',
    agents: ['claude', 'codex', 'kilo'],
    answersFromElsewhere: true,
    expects: 'The question of a killed agent closes, and takes no answer.',
    async run(t) {
      await steps.proposeCommand(t, 'touch released.txt');
      const request = await t.request('released.txt');
      await t.terminal.kill(t.agent.program);
      t.expectNow('a late Allow', await t.aep.respond(request, '--option', 'allow'), 'refused');
      await t.agree('after kill -9', DEAD);
    },
  },
  {
    name: 'window-closed-while-asking',
    agents: ['claude', 'opencode'],
    expects: 'A question does not count as answered because its window was closed.',
    async run(t) {
      await steps.firstTurn(t);
      await steps.startAsking(t);
      await t.terminal.hangUp();
      // `auto`: the request is replaced by one without buttons, if its hook ends before the agent.
      const answers = oneOf(['dismissed'], ['auto', 'dismissed']);
      await t.agree('without the window', { state: 'ended', openRequests: 0, answers });
    },
  },
  {
    name: 'killed-while-idle',
    agents: ['claude', 'codex', 'kilo', 'kimi'],
    expects: 'A killed agent keeps its finished turn, and its session can be resumed.',
    async run(t) {
      await steps.firstTurn(t);
      const session = await t.sessionId();
      await t.terminal.kill(t.agent.program);
      await t.agree('after kill -9', { state: 'ended', turns: ['finished'] });
      await t.startAgent({ resume: session });
      await t.terminal.waitFor('There are twelve.');
      await steps.startBuilding(t);
      await t.keeps('after the resume', WORKING);
      await t.terminal.kill(t.agent.program);
      await t.agree('after the second kill', { state: 'ended', turns: ['finished', 'crashed'] });
    },
  },
  {
    name: 'window-closed-with-shared-server',
    agents: ['codex-shared'],
    expects: 'A turn that outlives its terminal works on.',
    async run(t) {
      await steps.startBuilding(t);
      await t.terminal.hangUp();
      await t.keeps('without the terminal', WORKING);
      t.finish('build.sh');
      await t.agree('at the end', { turns: ['finished'], answer: 'The build is over.' });
    },
  },
  {
    name: 'esc-at-other-dialogs',
    agents: ['claude'],
    expects: 'A question stays open while it is shown. Esc closes it, and the next turn works.',
    async run(t) {
      await steps.startChoice(t);
      await t.keeps('at the question', ASKING);
      await t.choose('Escape', steps.CHOICE_DIALOG);
      await t.agree('after Esc at the question', CANCELLED);
      await steps.startAsking(t);
      await t.choose('Escape');
      await t.agree('after Esc at the prompt', { ...IDLE, turns: ['cancelled', 'cancelled'] });
    },
  },
  {
    name: 'plan-approved-in-terminal',
    agents: ['claude'],
    mode: 'plan',
    expects: 'A plan that was approved in the terminal no longer asks.',
    async run(t) {
      const hold = latch();
      await steps.startPlan(t, [{ text: 'I start with the database.', hold }]);
      await t.choose('2', steps.PLAN_DIALOG);
      await steps.reached(hold);
      await t.keeps('after the approval', WORKING);
    },
  },
  {
    name: 'one-call-runs-one-asks',
    agents: ['codex', 'codex-shared'],
    expects: 'A command that runs does not answer the question about another one.',
    async run(t) {
      // In code mode, only the calls of one script run in parallel.
      const both = [t.agent.runAsking('sh deploy.sh'), t.agent.run('sh build.sh')].map(
        ({ name, input }) => `tools.${name}(${JSON.stringify(input)})`,
      );
      const calls = [{ name: 'exec', input: `await Promise.all([${both.join(', ')}]);` }];
      await t.say('Release the shop', [{ calls }, { text: 'That was all.' }]);
      await t.dialog();
      await t.started('build.sh');
      await t.keeps('while the other command runs', ASKING);
      await t.yes();
      await t.started('deploy.sh');
      await t.agree('while both run', WORKING);
    },
  },
  {
    name: 'esc-during-compact',
    agents: ['claude', 'codex', 'kimi'],
    expects: 'Esc during /compact ends the work.',
    async run(t) {
      await steps.firstTurn(t);
      const hold = latch();
      t.model.script(COMPACTION, [{ text: '<summary>Twelve orders.</summary>', hold }]);
      await t.say('/compact');
      await steps.reached(hold);
      await t.agree('during /compact', WORKING);
      await t.escape();
      await t.agree('after Esc', { ...IDLE, turns: ['finished', 'cancelled'] });
    },
  },
  {
    name: 'prompt-while-thinking',
    agents: ['claude', 'codex'],
    expects: 'A prompt that waits for a turn and a slow hook loses neither itself nor an answer.',
    prepare: (t) => t.addHook('UserPromptSubmit', 'cat > /dev/null; sleep 2'),
    async run(t) {
      const hold = await steps.startThinking(t, 'Count the orders', { text: 'Twelve mangos.' });
      await t.say('Also feed the zebra', [{ text: 'It ate a papaya.' }]);
      await t.terminal.waitFor(/queued|submitted after|send now/i);
      hold.open();
      await t.idle('It ate a papaya.');
      await t.keeps('at the end', { ...IDLE, answer: 'It ate a papaya.' });
      for (const word of ['zebra', 'papaya']) await t.finds(word);
      // Codex drops a request that the model has not begun to answer.
      if (await t.terminal.has('mangos')) await t.finds('mangos');
    },
  },
  {
    name: 'background-subagent-asks',
    agents: ['claude'],
    expects:
      'The question of a subagent outlasts Stop, and closes with its answer in the terminal.',
    async run(t) {
      const hold = latch();
      await startAudit(t, [
        { calls: [t.agent.runAsking('sh deploy.sh')], hold },
        { text: 'They are fine.' },
      ]);
      hold.open();
      await t.dialog();
      await t.keeps('at the prompt', ASKING);
      await t.yes();
      await t.started('deploy.sh');
      await t.agree('while the command runs', WORKING);
      t.finish('deploy.sh');
      await t.idle('The audit is back.');
      await t.agree('at the end', { ...FINISHED, prompts: ['Start an audit'] });
    },
  },
  {
    name: 'background-command',
    agents: ['claude'],
    expects: 'A command in the background does not keep the turn open. An invalid edit fails.',
    async run(t) {
      const { name, input } = t.agent.run('sh build.sh');
      const calls = [{ name, input: { ...input, run_in_background: true } }];
      const change = { file_path: t.path('build.sh'), old_string: 'absent', new_string: 'new' };
      const edit = { calls: [{ name: 'Edit', input: change }] };
      const hold = latch();
      await t.say('Start the server', [{ calls }, edit, { hold, text: 'It runs.' }]);
      await steps.reached(hold);
      await t.agree('after the edit', { calls: ['completed', 'failed'] });
      hold.open();
      await t.idle('It runs.');
      await t.agree('while the command runs', { ...FINISHED, answer: 'It runs.' });
    },
  },
  {
    name: 'esc-while-monitor-down',
    agents: ['claude', 'kimi'],
    expects: 'A restart keeps a turn that works, and notices Esc that came meanwhile.',
    async run(t) {
      await steps.startThinking(t, 'Think it over', { text: 'Too late.' });
      await t.aep.stop();
      await t.aep.start();
      await t.keeps('after the first restart', WORKING);
      await t.aep.stop('SIGKILL');
      await t.escape();
      await t.aep.start();
      await t.agree('after the second restart', CANCELLED);
    },
  },
  {
    name: 'killed-while-monitor-down',
    agents: ['claude', 'codex', 'kimi'],
    expects: 'The next monitor notices that an agent was resumed and killed meanwhile.',
    async run(t) {
      await steps.firstTurn(t);
      const session = await t.sessionId();
      await t.aep.stop();
      await t.terminal.kill(t.agent.program);
      await t.startAgent({ resume: session });
      await t.terminal.waitFor('There are twelve.');
      await t.say('Build the shop', [{ calls: [t.agent.run('sh build.sh')] }]);
      await t.started('build.sh');
      await t.terminal.kill(t.agent.program);
      await t.aep.start();
      await t.agree('after the start', { ...DEAD, turns: ['finished', 'crashed'] });
    },
  },
  {
    name: 'broken-sources',
    agents: ['claude'],
    expects: 'A broken status file and a deleted transcript neither answer nor end anything.',
    async run(t) {
      await steps.startAsking(t);
      const folder = t.path('../.claude/sessions');
      for (const name of readdirSync(folder).filter((each) => each.endsWith('.json'))) {
        write(`${folder}/${name}`, '{"status":"id');
      }
      rmSync(t.path('../.claude/projects'), { recursive: true });
      await t.keeps('without the sources', ASKING);
      await t.yes();
      await t.idle('That was all.');
      await t.agree('at the end', { ...FINISHED, answer: 'That was all.' });
    },
  },
  {
    name: 'run-exits',
    agents: ['claude', 'codex'],
    expects: 'A run without a terminal has ended, whether hooks or an import report it.',
    async run(t) {
      const ended = { state: 'ended', turns: ['finished'] };
      await t.runOnce('Count the orders', [{ text: 'There are twelve.' }]);
      await t.agree('from hooks', { ...ended, answer: 'There are twelve.' });
      await t.aep.run('agents', 'disconnect', t.agent.aepName);
      await t.runOnce('Count the returns', [{ text: 'There are three.' }]);
      await t.aep.run('history', 'import', '--from', t.agent.aepName);
      await t.agree('from the import', { ...ended, answer: 'There are three.' });
    },
  },
  {
    name: 'name-after-restart',
    agents: ['claude', 'codex', 'kimi'],
    expects: 'A name that was given while the monitor was down counts.',
    async run(t) {
      await steps.firstTurn(t);
      await t.aep.stop();
      await t.say('/rename billing-fix');
      await t.terminal.waitFor(t.agent.screen.renamed);
      await t.aep.start();
      await t.agree('after the start', { ...FINISHED, name: 'billing-fix' });
    },
  },
];
