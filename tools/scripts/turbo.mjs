// Runs turbo with its telemetry off, whatever the shell.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

// On Windows, `turbo` is a `.cmd` file, which only a shell runs.
const TURBO = join(import.meta.dirname, '../../node_modules/turbo/bin/turbo');

/** If the runtime of tsc collects garbage less often, tsc needs a quarter less time. */
const GOGC = '400';

/** Blank lines and turbo's banner, whose list of packages alone fills a screen. */
const NOISE = /^\s*(?:$|• (?:turbo|Packages in scope|Remote caching))/;

// In CI, Prettier would write color codes to the log.
if (!process.stdout.isTTY && !process.env.FORCE_COLOR) process.env.NO_COLOR = '1';

const turbo = spawn(process.execPath, [TURBO, ...process.argv.slice(2)], {
  stdio: ['inherit', 'pipe', 'inherit'],
  env: { ...process.env, GOGC, TURBO_TELEMETRY_DISABLED: '1', DO_NOT_TRACK: '1' },
});
createInterface({ input: turbo.stdout }).on('line', (line) => {
  if (!NOISE.test(line)) console.log(line);
});
const [code] = await once(turbo, 'close');
process.exitCode = code ?? 1;
