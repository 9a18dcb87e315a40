// The root's `prepare` script: installs and builds, for `npm install` in a clone or from a git URL.
// This file and its imports must run on Node 20, without any dependency.
import { repairGlobalInstall } from './global-install.mjs';
import { install, quickBuild, ROOT } from './prepare.mjs';
import { isRunByPnpm } from './stamp.mjs';

const { env } = process;

async function setUp() {
  repairGlobalInstall(ROOT, env);
  // The npx that fetches pnpm would inherit these from `npm install -g`.
  delete env.npm_config_global;
  delete env.npm_config_location;
  await install();
  await quickBuild();
}

try {
  // pnpm runs this script too, including the pnpm that `install` starts.
  if (!isRunByPnpm(env) && env.npm_config_dry_run !== 'true') await setUp();
} catch (error) {
  console.error(`\n${error.message.trim()}\n`);
  console.error("aepkit couldn't be set up. Fix the error above, then install it again.");
  process.exitCode = 1;
}
