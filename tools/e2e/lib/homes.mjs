// The home folders of the cases, and their removal with all that runs in them.
import { spawn } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { endProcesses } from './processes.mjs';

let reaper;

/** Creates an empty home folder. It is removed even if the runner is killed. */
export function createHome() {
  // The name is short, because the path of a socket has a limit of about 100 bytes.
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'e2e-')));
  reaper ??= startReaper();
  reaper.write(`${home}\n`);
  return home;
}

/** Ends the processes of a home folder, and removes it. */
export async function removeHome(home) {
  await endProcesses(home);
  rmSync(home, { recursive: true, force: true, maxRetries: 5 });
}

function startReaper() {
  const program = fileURLToPath(new URL('reaper.mjs', import.meta.url));
  const options = { detached: true, stdio: ['pipe', 'ignore', 'ignore'] };
  const child = spawn(process.execPath, [program], options);
  child.unref();
  return child.stdin.unref();
}
