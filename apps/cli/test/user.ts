import { readFile } from 'node:fs/promises';

import { type Exit, launch, type TempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';

/** Starts a session as Claude Code does, with the first command in its settings. */
export async function startSession(home: TempDir, session: string): Promise<Exit> {
  const [, command = ''] =
    /"command": ?"(.*?)"/.exec(await readFile(home.file('.claude/settings.json'), 'utf8')) ?? [];
  const input = JSON.stringify({ session_id: session, hook_event_name: 'SessionStart' });
  return await launch('/bin/sh', { args: ['-c', command], input, env: cleanEnv(home.path) }).exit;
}
