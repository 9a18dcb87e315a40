import { setTimeout as pause } from 'node:timers/promises';

import * as steps from '../lib/steps.mjs';

/** How long the person thinks at a prompt. The time itself is what the scenario is about. */
const THINKING_MS = 4000;

/** The numbers and names beside the state of a session. */
export const scenarios = [
  {
    name: 'numbers-of-a-turn',
    agents: ['claude', 'codex', 'kimi'],
    expects: 'Waiting is not tool time, the branch is the current one, and doctor sees the calls.',
    prepare: (t) => t.write('.git/HEAD', 'ref: refs/heads/main\n'),
    async run(t) {
      const start = Date.now();
      await steps.startAsking(t);
      await t.agree('at the prompt', { branch: 'main' });
      await pause(THINKING_MS);
      t.write('.git/HEAD', 'ref: refs/heads/fix/rounding\n');
      await t.yes();
      await t.idle('That was all.');
      await t.agree('at the end', { ...steps.FINISHED, branch: 'fix/rounding' });

      const [{ toolMs, waitedMs }] = await t.aep.sessions();
      t.expectNow('the wait counts as waiting', waitedMs >= THINKING_MS, true);
      const elapsedMs = Date.now() - start;
      t.expectNow('the wait does not count as tool time', toolMs + waitedMs <= elapsedMs, true);

      // Codex runs without its question of trust, so doctor rightly says that it would skip hooks.
      if (t.agent.aepName === 'codex') return;
      const { stdout } = await t.aep.run('doctor');
      t.expectNow('doctor', stdout, /is connected\. Its last hook call was/);
      t.expectNow('doctor', stdout, /work besides its hooks: process, .*transcript/);
    },
  },
];
