// A hook command that outlives an upgrade may no longer agree with the monitor on the proof. A
// wrong hook key has the same effect.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { createSecret } from '@aepkit/access/internal';
import { writeOwnerToken } from '@aepkit/access/internal/owner-token';
import { hookFolder } from '@aepkit/agents/folders';
import { folderHookKeyFile, hookKeyFile } from '@aepkit/agents/hook-client/protocol';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { spoolFor, storyOf } from '../hook-support.js';
import { aepIn, startMonitor } from '../support.js';

const CALLS = [
  { hook_event_name: 'UserPromptSubmit', prompt: 'Say hello', prompt_id: 'p' },
  { hook_event_name: 'PermissionRequest', tool_name: 'Bash', tool_input: { command: 'ls' } },
];

it.each(['its hook folder', 'AEP_URL'])(
  'a hook that finds the monitor through %s but fails the proof waits for no decision, and delivers through its spool',
  { timeout: 120_000 },
  async (way) => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const { url, process: monitor } = await startMonitor(aep);
    const user = { platform: process.platform, env: {}, home: home.path };
    const folder = hookFolder(undefined, user);
    // The socket needs no proof.
    await rm(join(folder, 'socket'), { force: true });
    for (const file of [folderHookKeyFile(folder), hookKeyFile(new URL(url), user)]) {
      await writeOwnerToken(file, { url, token: createSecret(), pid: process.pid });
    }

    const env = { AEP_HOOK_DEBUG: '1', ...(way === 'AEP_URL' ? { AEP_URL: url } : {}) };
    const spool = way === 'AEP_URL' ? spoolFor(home.path, url) : join(folder, 'spool');
    for (const call of CALLS) {
      const input = JSON.stringify({ session_id: 's', ...call });
      const result = await aep.run(['hook', 'claude-code', '--hold', '3600'], { input, env });
      expect(result).toMatchObject({ code: 0, stdout: '' });
      expect(result.stderr).toContain('failed to prove that it is your monitor');
      // While the spool has a call, the next one joins it without asking for a proof.
      await storyOf(url, 's', spool);
    }

    const types = (await storyOf(url, 's', spool)).map((line) => line.split(' ')[1]);
    expect(types).toEqual(['run.started', 'attention.requested']);
    await monitor.stop();
  },
);
