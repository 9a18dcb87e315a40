// Runs installed hooks as other programs do that read the settings of Claude Code.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { runCommandLine, storedEvents } from '../hook-support.js';
import { aepIn, startMonitor } from '../support.js';

it(
  'programs without an adapter get {} from the hooks of Claude Code, and cannot pose as it',
  { timeout: 120_000 },
  async () => {
    needs('sh');
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await aep.call(['agents', 'connect', 'claude-code', '--events', 'Stop', 'PermissionRequest']);
    const { hooks } = JSON.parse(await readFile(home.file('.claude/settings.json'), 'utf8'));
    const run = (hook: string, payload: object, env = {}) =>
      runCommandLine(home.path, hooks[hook][0].hooks[0].command, payload, env);

    const timestamp = new Date().toISOString();
    const cursor = { hook_event_name: 'Stop', session_id: 's', cursor_version: '3' };
    const vsCode = { timestamp, hook_event_name: 'Stop', session_id: 's' };
    for (const payload of [cursor, vsCode]) expect(await run('Stop', payload)).toEqual([0, '{}\n']);
    expect(existsSync(home.file('.local/share/aepkit/hook/spool'))).toBe(false);

    const { url, process: monitor } = await startMonitor(aep);
    try {
      expect(await run('Stop', cursor)).toEqual([0, '{}\n']);
      // With this variable, the launcher leaves the call to Node.
      expect(await run('Stop', vsCode, { AEP_REDACT_HOME: 'true' })).toEqual([0, '{}\n']);

      // Copilot CLI calls this hook before it knows whether it asks. So it must not wait for you.
      const asks = { hook_event_name: 'PermissionRequest', session_id: 's', tool_name: 'Bash' };
      expect(await run('PermissionRequest', { ...asks, timestamp })).toEqual([0, '']);
      expect(await storedEvents(url, 's')).toEqual([]);
    } finally {
      await monitor.stop();
    }
  },
);
