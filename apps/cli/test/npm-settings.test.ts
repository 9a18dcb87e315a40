import '@aepkit/testkit/home-guard';

import { launchNode } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { bin } from './support.js';

it("aep doesn't pass on the clone's setting that makes npm install nothing", async () => {
  const script = `process.on('exit', () => console.error(process.env.npm_config_package_lock_only))`;
  const env = {
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(script)}`,
    npm_config_package_lock_only: 'true',
  };
  const { stderr } = await launchNode(bin, { args: ['--version'], env }).exit;
  expect(stderr).toBe('undefined\n');
});
