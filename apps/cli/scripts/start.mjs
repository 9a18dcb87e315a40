// `npm start`: installs and builds whatever is out of date, starts the monitor and opens the
// page. This file and its imports must run on Node 18, without any dependency.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { isCurrent } from '../../../packages/quic/scripts/sources.mjs';
import { findNode, install, quickBuild, ROOT, runInForeground, runScript } from './prepare.mjs';
import { withProgress } from './progress.mjs';

/** The address can come from a flag, or from settings that only `aep` knows how to read. */
function wantsQuic() {
  const options = { config: { type: 'string' }, weida: { type: 'string', multiple: true } };
  const { config, weida } = parseArgs({ options, strict: false }).values;
  if (weida !== undefined) return weida.join().includes('weida://');
  const file = config === undefined ? [] : [`--config=${config}`];
  const args = ['apps/cli/bin/aep.js', 'config', 'check', ...file];
  const { output } = spawnSync(findNode(), args, { cwd: ROOT });
  return /weida:\/\/|build:quic/.test(output.join());
}

async function buildQuic() {
  await runScript('packages/quic/scripts/build.mjs');
  await runScript('apps/cli/scripts/copy-quic.mjs');
}

try {
  await install();
  await quickBuild();
  if (!isCurrent(join(ROOT, 'apps/cli/wasm')) && wantsQuic()) {
    const label = 'Building QUIC, which downloads 350 MB and takes about 3 minutes';
    await withProgress(process.stderr, label, buildQuic);
  }
  runInForeground(['apps/cli/bin/aep.js', 'monitor', '--open', ...process.argv.slice(2)]);
} catch (error) {
  console.error(`\n${error.message.trim()}\n`);
  console.error("aepkit couldn't start. Fix the error above, then run npm start again.");
  process.exitCode = 1;
}
