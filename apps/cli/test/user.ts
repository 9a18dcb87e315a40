import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import { type Exit, launch, type TempDir } from '@aepkit/testkit';

import { cleanEnv } from './support.js';

/** Writes files into a home folder. Those in `bin` are programs. */
export async function writeFiles(
  home: TempDir,
  files: Readonly<Record<string, string>>,
): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(home.file(name)), { recursive: true });
    await writeFile(home.file(name), text, { mode: name.startsWith('bin/') ? 0o755 : 0o600 });
  }
}

/** Starts a session as Claude Code does, with the first command in its settings. */
export async function startSession(home: TempDir, session: string): Promise<Exit> {
  const [, command = ''] =
    /"command": ?"(.*?)"/.exec(await readFile(home.file('.claude/settings.json'), 'utf8')) ?? [];
  const input = JSON.stringify({ session_id: session, hook_event_name: 'SessionStart' });
  return await launch('/bin/sh', { args: ['-c', command], input, env: cleanEnv(home.path) }).exit;
}
