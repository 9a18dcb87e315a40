import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';

import { hasLines } from '@aepkit/spool';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');

it('the program of the README puts a hook call into the spool if no collector runs', async () => {
  const program = read('./example.ts').replace("'../src/index.js'", "'@aepkit/hook-client'");
  expect(read('../README.md')).toContain(program.trim());

  await using dir = await tempDir();
  const child = spawn(
    process.execPath,
    ['--input-type=module-typescript', '--eval', `${program}\nawait onHook();`],
    { cwd: import.meta.dirname, env: { HOME: dir.path, AEP_DATA: dir.path } },
  );
  child.stdin.end('{"session_id":"s","hook_event_name":"SessionStart"}');
  await once(child, 'close');
  expect(hasLines(dir.file('hook', 'spool'))).toBe(true);
});
