import { COMPACTION, latch } from '../lib/model.mjs';
import * as steps from '../lib/steps.mjs';
import { FINISHED, IDLE, WORKING } from '../lib/steps.mjs';

/** Commands of the agent, such as /clear. */
export const scenarios = [
  {
    name: 'compact',
    agents: ['claude', 'codex', 'opencode', 'opencode2', 'kilo', 'kimi'],
    expects: 'The session works during /compact, and waits afterwards. Its tokens count.',
    async run(t) {
      await steps.firstTurn(t);
      const hold = latch();
      // Claude Code wants the tags, and OpenCode 2 the heading.
      const text = '<summary>\n## Objective\n- Count the orders.\n</summary>';
      t.model.script(COMPACTION, [{ text, hold, usage: { output: 5000 } }]);
      await t.say('/compact');
      await steps.reached(hold);
      await t.agree('during /compact', WORKING);
      hold.open();
      await t.idle(t.agent.screen.compacted);
      await t.keeps('after /compact', IDLE);
      // Claude Code writes these tokens only when it leaves the session.
      if (t.agent.name === 'claude') await t.say(t.agent.quit);
      await t.agree('at the end', { outputTokens: 5100 });
    },
  },
  {
    name: 'clear',
    agents: ['claude', 'codex', 'codex-shared', 'kimi'],
    expects: '/clear ends the session. The next prompt belongs to a new one.',
    async run(t) {
      await steps.firstTurn(t);
      const first = await t.sessionId();
      await t.say('/clear');
      await t.terminal.waitForNo('There are twelve.');
      await t.terminal.waitFor(t.agent.screen.ready);
      await t.say('Count the returns', [{ text: 'There are three.' }]);
      await t.idle('There are three.');
      const prompts = ['Count the returns'];
      await t.agree('the new session', { ...FINISHED, prompts, model: /^(?:claude|gpt|mock)-/ });
      await t.agree('the old session', { state: 'ended', turns: ['finished'] }, first);
    },
  },
  {
    name: 'rename',
    agents: ['claude', 'kimi'],
    expects: '/rename names the session.',
    async run(t) {
      await steps.firstTurn(t);
      await t.say('/rename billing-fix');
      await t.terminal.waitFor(t.agent.screen.renamed);
      await t.agree('after /rename', { ...FINISHED, name: /billing-fix/ });
    },
  },
  {
    name: 'resume',
    agents: ['claude', 'codex', 'codex-shared', 'opencode', 'kilo', 'kimi'],
    expects: 'A session ends with its agent, and goes on when it is resumed.',
    async run(t) {
      await steps.firstTurn(t);
      const session = await t.sessionId();
      await t.say(t.agent.quit);
      await t.terminal.waitForExit();
      await t.agent.waitForRelease?.(t.home, session);
      await t.agree('after the exit', { state: 'ended' }, session);
      await t.startAgent({ resume: session });
      await t.terminal.waitFor('There are twelve.');
      await t.say('Count the returns', [{ text: 'There are three.' }]);
      await t.idle('There are three.');
      await t.keeps('after the resume', { ...IDLE, sessions: 1, turns: ['finished', 'finished'] });
    },
  },
  {
    name: 'your-turn-while-open',
    agents: ['claude', 'codex', 'opencode'],
    expects:
      'A finished turn leaves Your turn with its session: a script, a quit, a closed window.',
    async run(t) {
      const listCurrent = async () => {
        const { sessions } = await t.aep.call('GET /api/sessions', { current: true });
        return sessions.map(({ turn }) => turn?.answer);
      };
      await steps.firstTurn(t);
      await t.runOnce('Count the returns', [{ text: 'There are three.' }]);
      await t.agree('after the script', { state: 'ended', answer: 'There are three.' });
      await t.expect('Now, after the script', listCurrent, ['There are twelve.']);
      await t.say(t.agent.quit);
      await t.terminal.waitForExit();
      await t.expect('Now, after the quit', listCurrent, []);

      await t.startAgent();
      await t.say('Count the refunds', [{ text: 'There are five.' }]);
      await t.idle('There are five.');
      await t.agree('in the second window', steps.FINISHED);
      await t.expect('Now, with that window', listCurrent, ['There are five.']);
      await t.terminal.hangUp();
      await t.expect('Now, after closing it', listCurrent, []);
    },
  },
  {
    name: 'reconnect',
    agents: ['codex-shared'],
    expects:
      'A session that the server keeps after /quit stays open, and continues in a new terminal.',
    async run(t) {
      await steps.firstTurn(t);
      const session = await t.sessionId();
      await t.say(t.agent.quit);
      await t.terminal.waitForExit();
      await t.keeps('without the terminal', IDLE);
      await t.startAgent({ resume: session });
      await t.terminal.waitFor('There are twelve.');
      await t.say('Count the returns', [{ text: 'There are three.' }]);
      await t.idle('There are three.');
      await t.keeps('in the new terminal', {
        ...IDLE,
        sessions: 1,
        turns: ['finished', 'finished'],
      });
    },
  },
];
