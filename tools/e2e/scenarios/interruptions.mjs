import * as steps from '../lib/steps.mjs';
import { CANCELLED, DEAD, WORKING } from '../lib/steps.mjs';

/** Turns that the person or a crash ends early. */
export const scenarios = [
  {
    name: 'esc-while-thinking',
    agents: ['claude', 'codex', 'opencode', 'opencode2', 'kilo', 'kimi'],
    expects: 'Esc before the first word of the model cancels the turn.',
    async run(t) {
      await steps.startThinking(t, 'Think it over', { text: 'Too late.' });
      await t.agree('while the model thinks', WORKING);
      await t.escape();
      await t.agree('after Esc', CANCELLED);
    },
  },
  {
    name: 'esc-during-call',
    agents: ['claude', 'codex', 'codex-gpt-5.5', 'opencode', 'opencode2', 'kilo', 'kimi'],
    expects: 'Esc during a command cancels the turn.',
    async run(t) {
      await steps.startBuilding(t);
      await t.escape();
      await t.terminal.waitFor(t.agent.screen.interrupted);
      await t.agree('after Esc', CANCELLED);

      // Codex lets the command run on.
      if (t.agent.aepName !== 'codex') return;
      t.finish('build.sh');
      await t.agree('after the command', { ...CANCELLED, calls: ['completed'] });
    },
  },
  {
    name: 'killed-while-working',
    agents: ['claude', 'codex', 'opencode', 'opencode2', 'kilo', 'kimi'],
    settings: { 'notify-delay-ms': 0 },
    expects: 'An agent that is killed during a turn shows as crashed, and that notifies.',
    async run(t) {
      await steps.startBuilding(t);
      await t.terminal.kill(t.agent.program);
      await t.agree('after kill -9', DEAD);
      await t.notified('after kill -9', [{ reason: 'failed', title: /crashed/ }]);
    },
  },
  {
    name: 'window-closed-while-working',
    // The others don't report their exit, or work on in a server.
    agents: ['claude', 'opencode'],
    settings: { 'notify-delay-ms': 0 },
    expects: 'Closing the window stops the turn. It is no crash.',
    async run(t) {
      await steps.startBuilding(t);
      await t.terminal.hangUp();
      await t.keeps('without the window', { ...CANCELLED, state: 'ended' });
      t.expectNow('notifications', t.notifications(), []);
    },
  },
  {
    name: 'resumed-after-an-unseen-crash',
    agents: ['claude'],
    expects: 'A crash counts even if the session was resumed before the monitor was back.',
    async run(t) {
      await steps.startBuilding(t);
      const session = await t.sessionId();
      await t.aep.stop();
      await t.terminal.kill(t.agent.program);
      await t.startAgent({ resume: session });
      await t.aep.start();
      await t.agree('after the start', { ...steps.IDLE, turns: ['crashed'] });
    },
  },
];
