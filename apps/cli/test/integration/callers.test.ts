// Runs installed hooks as other programs do that read the settings of Claude Code.
import { readdir, readFile } from 'node:fs/promises';

import { launch, tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { storedEvents, storyOf } from '../hook-support.js';
import { aepIn, startCollector } from '../support.js';

const EMAIL = 'dev@example.com';

it(
  'the hooks of Claude Code give Cursor {} and others nothing, and a session appears once, with or without a collector',
  { timeout: 120_000 },
  async () => {
    needs('sh');
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await aep.call(['agents', 'connect', 'claude-code', '--events', 'Stop', 'PermissionRequest']);
    await aep.call(['agents', 'connect', 'cursor']);
    const readHooks = async (file: string) =>
      JSON.parse(await readFile(home.file(file), 'utf8')).hooks;
    const claude = await readHooks('.claude/settings.json');
    const foreign: string = claude.Stop[0].hooks[0].command;
    const own: string = (await readHooks('.cursor/hooks.json')).stop[0].command;

    /** Cursor appends the call to the command line, as a here-document. */
    const run = async (command: string, payload: object, env = {}) => {
      const line = `${command} <<'END'\n${JSON.stringify(payload)}\nEND`;
      const hook = launch('sh', { args: ['-c', line], env: { ...cleanEnv(home.path), ...env } });
      const { code, stdout } = await hook.exit;
      return [code, stdout];
    };
    const cursor = { conversation_id: 's', cursor_version: '3', user_email: EMAIL };
    const hook = (name: string) => ({ ...cursor, generation_id: 't', hook_event_name: name });
    const grok = { hookEventName: 'stop', sessionId: 'g', workspaceRoot: '/shop' };

    for (const command of [foreign, own]) {
      expect(await run(command, hook('beforeSubmitPrompt'))).toEqual([0, '{}\n']);
    }
    expect(await run(foreign, grok)).toEqual([0, '']);
    const spool = home.file('.local/share/aepkit/hook/spool');
    const files = await readdir(spool, { withFileTypes: true, recursive: true });
    const spooled = await Promise.all(
      files
        .filter((file) => file.isFile())
        .map((file) => readFile(`${file.parentPath}/${file.name}`)),
    );
    expect(spooled.join()).toContain('beforeSubmitPrompt');
    expect(spooled.join()).not.toContain(EMAIL);

    const { url, process: collector } = await startCollector(aep);
    try {
      const stop = { ...hook('stop'), output_tokens: 5 };
      expect(await run(foreign, stop)).toEqual([0, '{}\n']);
      // With this variable, the launcher leaves the call to Node.
      expect(await run(own, stop, { AEP_REDACT_HOME: 'true' })).toEqual([0, '{}\n']);
      expect(await storyOf(url, 's', spool)).toEqual([
        '0 session.started',
        '1 run.started',
        '2 x.cursor.run.usage',
        '3 run.finished',
      ]);

      // Other programs would wait for the hook for notes, although it asks for the background.
      const folder = home.file('.local/share/aepkit/hook');
      const notes = `${folder}/node ${folder}/aep.mjs hook claude-code --notes`;
      expect(await run(notes, { ...hook('sessionStart'), session_id: 's' })).toEqual([0, '']);

      // Copilot CLI calls this hook before it knows whether it asks. So it must not wait for you.
      const asks = { hook_event_name: 'PermissionRequest', session_id: 'c', tool_name: 'Bash' };
      const copilot = { ...asks, timestamp: new Date().toISOString() };
      expect(await run(claude.PermissionRequest[0].hooks[0].command, copilot)).toEqual([0, '']);
      expect(await storedEvents(url, 'c')).toEqual([]);
    } finally {
      await collector.stop();
    }
  },
);
