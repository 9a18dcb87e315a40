// Runs turbo with its telemetry off, whatever the shell. In a fresh clone, this starts on Node 20,
// and installs the dependencies first.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join, relative } from 'node:path';
import { createInterface } from 'node:readline';

import { findNode, install, PNPM, ROOT } from '../../apps/cli/scripts/prepare.mjs';
import { buildStep, runAndStamp } from '../../apps/cli/scripts/stamp.mjs';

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

/** Exits if turbo fails. */
async function runTurbo(args) {
  const turbo = spawn(findNode(), withPnpm([TURBO, ...args]), {
    stdio: ['inherit', 'pipe', 'inherit'],
    env: { ...process.env, GOGC, TURBO_TELEMETRY_DISABLED: '1', DO_NOT_TRACK: '1' },
  });
  createInterface({ input: turbo.stdout }).on('line', (line) => {
    if (!NOISE.test(line)) console.log(line);
  });
  const [code] = await once(turbo, 'close');
  if (code === 0) return;
  // Exiting would drop whatever a pipe hasn't taken yet.
  await new Promise((resolve) => process.stdout.write('', resolve));
  process.exit(code ?? 1);
}

await install();

// In CI, Prettier would write color codes to the log.
if (!process.stdout.isTTY && !process.env.FORCE_COLOR) process.env.NO_COLOR = '1';

// A full build also serves `npm test` and `npm start`. In a package's folder, turbo builds less.
const args = process.argv.slice(2);
const isFullBuild = args.join(' ') === 'run build' && relative(ROOT, '.') === '';
if (isFullBuild) await runAndStamp(buildStep(ROOT), () => runTurbo(args));
else await runTurbo(args);
