// Runs where the package is installed alone: see tools/packaging/README.md.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const expected = true;

/** No collector is running, so the call has to end up in the spool. */
export function run() {
  const program = `await (await import('${import.meta.resolve('./readme-1.js')}')).onHook();`;
  execFileSync(process.execPath, ['--input-type=module', '--eval', program], {
    input: '{"session_id":"spooled-session","hook_event_name":"SessionStart"}',
    env: { ...process.env, AEP_DATA: resolve('data') },
  });
  return readdirSync('data/hook/spool', { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .some(({ parentPath, name }) =>
      readFileSync(join(parentPath, name)).includes('spooled-session'),
    );
}
