// Runs turbo with its telemetry off, whatever the shell. In a fresh clone, this starts on Node 20,
// and installs the dependencies first.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { findNode, install, PNPM, ROOT } from '../../apps/cli/scripts/prepare.mjs';

// On Windows, `turbo` is a `.cmd` file, which only a shell runs.
const TURBO = join(ROOT, 'node_modules/turbo/bin/turbo');

/** If the runtime of tsc collects garbage less often, tsc needs a quarter less time. */
const GOGC = '400';

/** Blank lines and turbo's banner, whose list of packages alone fills a screen. */
const NOISE = /^\s*(?:$|• (?:turbo|Packages in scope|Remote caching))/;

/** turbo runs each task with pnpm, which someone who uses npm may not have. */
function withPnpm(args) {
  const { npm_config_user_agent: agent, npm_execpath: npm } = process.env;
  if (!agent?.startsWith('npm/')) return args;
  return [npm, 'exec', '--yes', '--prefer-offline', `--package=${PNPM}`, '--', 'node', ...args];
}

await install();

// In CI, Prettier would write color codes to the log.
if (!process.stdout.isTTY && !process.env.FORCE_COLOR) process.env.NO_COLOR = '1';

const turbo = spawn(findNode(), withPnpm([TURBO, ...process.argv.slice(2)]), {
  stdio: ['inherit', 'pipe', 'inherit'],
  env: { ...process.env, GOGC, TURBO_TELEMETRY_DISABLED: '1', DO_NOT_TRACK: '1' },
});
createInterface({ input: turbo.stdout }).on('line', (line) => {
  if (!NOISE.test(line)) console.log(line);
});
const [code] = await once(turbo, 'close');
process.exitCode = code ?? 1;
