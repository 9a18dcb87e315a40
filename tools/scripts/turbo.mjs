// Runs turbo with its telemetry off, whatever the shell.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

// On Windows, `turbo` is a `.cmd` file, which only a shell runs.
const TURBO = join(import.meta.dirname, '../../node_modules/turbo/bin/turbo');

/** If the runtime of tsc collects garbage less often, tsc needs a quarter less time. */
const GOGC = '400';

const { status } = spawnSync(process.execPath, [TURBO, ...process.argv.slice(2)], {
  stdio: 'inherit',
  env: { ...process.env, GOGC, TURBO_TELEMETRY_DISABLED: '1', DO_NOT_TRACK: '1' },
});
process.exit(status ?? 1);
