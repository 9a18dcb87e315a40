import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { CLI_PACKAGE } from '../lib/aepkit.mjs';
import { click } from '../lib/page.mjs';
import * as steps from '../lib/steps.mjs';

/** aepkit as npm delivers it, rather than from the workspace. */
export const scenarios = [
  {
    name: 'connected-by-npx',
    agents: ['claude', 'opencode2'],
    expects: 'An agent that npx has connected is answered from the page, without the cache of npx.',
    withoutHooks: true,
    async prepare(t) {
      await t.aep.stop();
      const pack = ['pack', '--ignore-scripts', '--silent', CLI_PACKAGE];
      const tarball = execFileSync('npm', pack, { cwd: t.home, encoding: 'utf8' }).trim();

      t.aep.use('npx', '--yes', '--offline', `file:${join(t.home, tarball)}`);
      const { code } = await t.aep.run('agents', 'connect', t.agent.aepName);
      t.expectNow('npx … agents connect', code, 0);

      rmSync(join(t.home, '.npm'), { recursive: true });
      t.aep.use(join(t.home, '.local/lib/aepkit/aep'));
      await t.aep.start();
    },
    async run(t) {
      await steps.startAsking(t);
      await t.openPage();
      await click(t, 'Allow');
      await t.expect('the command runs', () => t.exists('released.txt'), true);
      await t.agree('at the end', steps.FINISHED);
    },
  },
];
