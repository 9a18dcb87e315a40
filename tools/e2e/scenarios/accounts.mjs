import { cpSync } from 'node:fs';
import { join } from 'node:path';

import * as steps from '../lib/steps.mjs';

/** Several accounts of one agent. */
export const scenarios = [
  {
    name: 'second-account',
    agents: ['claude'],
    expects: 'An account in a folder that the monitor was not told of has tokens, and shows Esc.',
    withoutHooks: true,
    async prepare(t) {
      const folder = join(t.home, 'accounts/work');
      cpSync(join(t.home, '.claude'), folder, { recursive: true });
      cpSync(join(t.home, '.claude.json'), join(folder, '.claude.json'));
      t.setVariable('CLAUDE_CONFIG_DIR', folder);
      await t.aep.run('agents', 'connect', t.agent.aepName);
    },
    async run(t) {
      await steps.startBuilding(t);
      await t.escape();
      await t.agree('after Esc', { ...steps.CANCELLED, outputTokens: 100 });
    },
  },
];
