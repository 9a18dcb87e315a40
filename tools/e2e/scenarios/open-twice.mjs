import { signal } from '../lib/processes.mjs';
import * as steps from '../lib/steps.mjs';

const ENDED = { state: 'ended' };

/** Continues the latest session without a terminal, as a script or a Git hook would. */
function runScript(t) {
  const flags = t.agent.aepName === 'codex' ? ['resume', '--last'] : ['--continue'];
  const command = [...t.agent.oneShot, ...flags];
  return t.runOnce('Write a commit message', [{ text: 'Count orders' }], command);
}

/** Returns two terminals, each of which has had a turn of the same session. */
async function openTwice(t) {
  await steps.firstTurn(t);
  const first = t.terminal;
  await t.startAgent({ resume: await t.sessionId() });
  await t.terminal.waitFor('There are twelve.');
  await t.say('Count the invoices', [{ text: 'There are nine.' }]);
  await t.idle('There are nine.');
  await t.agree('in two terminals', { ...steps.IDLE, turns: ['finished', 'finished'] });
  return [first, t.terminal];
}

/** Demands that the session stays open, and that a reply reaches this terminal. */
async function expectOpenIn(t, terminal) {
  t.terminal = terminal;
  await t.keeps('with one process left', { ...steps.IDLE, sessions: 1 });
  t.model.script('Count the refunds', [{ text: 'There are three.' }]);
  await t.aep.run('reply', await t.sessionId(), 'Count the refunds');
  await t.goesOn('the reply', 'There are three.');
  await t.agree('after the reply', { ...steps.IDLE, answer: 'There are three.' });
}

async function expectEndWithTerminal(t) {
  // A background service keeps the session after its last terminal has gone.
  if (['codex-shared', 'opencode2'].includes(t.agent.name)) return;
  await t.terminal.hangUp();
  await t.agree('after the last process', ENDED);
}

/** Sessions that two processes have open. */
export const scenarios = [
  {
    name: 'script-beside-terminal',
    agents: ['claude', 'opencode', 'opencode2'],
    settings: { replies: true },
    expects: "A script that continues a session doesn't end it, and the terminal takes a reply.",
    async run(t) {
      await steps.firstTurn(t);
      await runScript(t);
      await t.agree('after the script', { turns: ['finished', 'finished'] });
      await expectOpenIn(t, t.terminal);
      await expectEndWithTerminal(t);
    },
  },
  {
    name: 'script-during-turn',
    agents: ['claude', 'opencode'],
    expects: 'A session is still working after a script has continued it, and nothing was stopped.',
    async run(t) {
      await steps.firstTurn(t);
      await steps.startBuilding(t);
      await runScript(t);
      const turns = ['finished', 'unfinished', 'finished'];
      await t.agree('after the script', { turns });
      await t.keeps('after the script', steps.WORKING);
      t.finish('build.sh');
      await t.terminal.waitForNo(t.agent.screen.busy);
      await t.agree('after the build', steps.IDLE);
    },
  },
  {
    name: 'both-terminals-work',
    agents: ['claude', 'opencode'],
    expects: 'A session is working until both of its terminals are done.',
    async run(t) {
      const [first] = await openTwice(t);
      await steps.startBuilding(t);
      t.terminal = first;
      await t.say('Count the refunds', [{ text: 'There are three.' }]);
      await t.idle('There are three.');
      const turns = ['finished', 'finished', 'unfinished', 'finished'];
      await t.agree('after the quick turn', { turns });
      await t.keeps('after the quick turn', steps.WORKING);
      t.finish('build.sh');
      await t.agree('after the build', steps.IDLE);
    },
  },
  ...['first', 'second'].map((which) => ({
    name: `${which}-terminal-closes`,
    agents: ['claude', 'codex-shared', 'opencode', 'opencode2'],
    settings: { replies: true },
    expects: `A session outlasts the ${which} of its two terminals, and the other takes a reply.`,
    async run(t) {
      const terminals = await openTwice(t);
      const [closing, staying] = which === 'first' ? terminals : terminals.toReversed();
      await closing.hangUp();
      await expectOpenIn(t, staying);
      await expectEndWithTerminal(t);
    },
  })),
  {
    name: 'second-terminal-killed',
    agents: ['claude', 'opencode'],
    settings: { replies: true },
    expects: 'A killed process takes only its own turn with it, also after a restart of aepkit.',
    async run(t) {
      const [first, second] = await openTwice(t);
      await t.aep.stop();
      await t.aep.start();
      await steps.startBuilding(t);
      signal(-second.pid, 'SIGKILL');
      await t.agree('after kill -9', { turns: ['finished', 'finished', 'crashed'] });
      t.terminal = first;
      await t.keeps('after kill -9', { state: /^(?!ended)/ });
      await expectEndWithTerminal(t);
    },
  },
  {
    name: 'second-terminal-only-looks',
    agents: ['claude', 'codex-shared', 'opencode', 'opencode2'],
    expects: 'A turn goes on while another terminal opens and closes its session.',
    async run(t) {
      await steps.firstTurn(t);
      await steps.startBuilding(t);
      const working = { ...steps.WORKING, turns: ['finished', 'working'] };
      await t.startAgent({ resume: await t.sessionId() });
      await t.keeps('in two terminals', working);
      await t.terminal.hangUp();
      await t.keeps('in one again', working);
      t.finish('build.sh');
      await t.agree('after the build', { ...steps.IDLE, turns: ['finished', 'finished'] });
    },
  },
  {
    name: 'second-process-refused',
    agents: ['codex'],
    settings: { replies: true },
    expects: 'A script and a terminal that Codex locks out of a session leave it open.',
    async run(t) {
      await steps.firstTurn(t);
      const first = t.terminal;
      t.expectNow('the script', await runScript(t).catch(String), /already has an active writer/);
      await t.startAgent({ resume: await t.sessionId(), ready: /open in another app/ });
      await t.terminal.hangUp();
      await expectOpenIn(t, first);
      await expectEndWithTerminal(t);
    },
  },
  {
    name: 'end-both-terminals',
    agents: ['claude'],
    expects: '`aep end` quits every process that has the session open.',
    async run(t) {
      const terminals = await openTwice(t);
      t.expectNow('aep end', await t.aep.run('end', await t.sessionId()), { code: 0 });
      await t.agree('after aep end', ENDED);
      for (const terminal of terminals) await terminal.waitForExit();
    },
  },
];
