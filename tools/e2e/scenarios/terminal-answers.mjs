import * as steps from '../lib/steps.mjs';
import { CANCELLED, FINISHED, WORKING } from '../lib/steps.mjs';

/** By agent: goes from its permission prompt to the field for a reason. */
const OPEN_REASON = {
  async claude(terminal) {
    await terminal.pressUntil('Up', () => terminal.has(/❯ \d\. No/));
    await terminal.pressUntil('Tab', () => terminal.has(/tell Claude/));
  },
  kilo: (terminal) => terminal.pressUntil('Escape', () => terminal.has(/Tell Kilo/)),
  kimi: (terminal) => terminal.pressUntil('4', () => terminal.has(/Type feedback/i)),
};

/** Requests that the person answers in the terminal. */
export const scenarios = [
  {
    name: 'no-at-prompt',
    agents: ['claude', 'codex', 'codex-shared', 'codex-gpt-5.5', 'opencode', 'opencode2', 'kilo'],
    expects: '"No" in the terminal closes the request, and cancels the turn.',
    async run(t) {
      await steps.startAsking(t);
      await t.no();
      await t.idle(t.agent.screen.interrupted);
      await t.agree('after "No"', { ...CANCELLED, calls: ['denied'] });
    },
  },
  {
    name: 'reason-typed-in-terminal',
    agents: Object.keys(OPEN_REASON),
    expects: 'The reason that a person types for "No" stays with the call, also after an import.',
    async run(t) {
      await steps.startAsking(t);
      await OPEN_REASON[t.agent.name](t.terminal);
      await t.say('Use the quince server');
      await t.idle('That was all.');
      const end = { ...FINISHED, answers: ['deny'], reasons: ['Use the quince server'] };
      await t.agree('at the end', end);
      await t.aep.run('import', '--from', t.agent.aepName);
      await t.agree('after an import', end);
      await t.finds('quince');
      const { stdout } = await t.aep.run('show', await t.sessionId());
      t.expectNow('aep show', stdout, /You didn’t allow.*: Use the quince server/);
    },
  },
  {
    name: 'approved-in-terminal',
    agents: ['claude', 'codex', 'codex-shared', 'opencode', 'opencode2', 'kilo', 'kimi'],
    expects: 'A long command that was approved in the terminal no longer asks.',
    async run(t) {
      await steps.startAsking(t, 'sh deploy.sh');
      const request = await t.request();
      await t.yes();
      await t.started('deploy.sh');
      await t.agree('while the command runs', { ...WORKING, doing: /deploy\.sh/ });
      t.expectNow('a late Deny', await t.aep.respond(request, '--option', 'deny'), 'refused');
      t.finish('deploy.sh');
      await t.idle('That was all.');
      await t.agree('at the end', { ...FINISHED, calls: ['completed'] });
    },
  },
];
