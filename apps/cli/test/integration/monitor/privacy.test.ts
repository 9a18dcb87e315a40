import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import type { AepEvent } from '@aepkit/envelope';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { tempDir } from '@aepkit/testkit';
import { formatMarkdown } from '@aepkit/testkit/markdown';
import { expect, it } from 'vitest';

const PASSWORD = 'hunter2hunter2';
const TOOL = { tool_name: 'Bash', tool_input: { command: `DB_PASSWORD=${PASSWORD} ./deploy.sh` } };
const CALLS = {
  SessionStart: { model: 'claude-sonnet-4-5' },
  UserPromptSubmit: { prompt: 'Deploy the shop' },
  PreToolUse: { ...TOOL, tool_use_id: 'c1' },
  PermissionRequest: TOOL,
  PostToolUse: { ...TOOL, tool_use_id: 'c1', tool_response: 'Version 7 is live', duration_ms: 900 },
  Stop: { last_assistant_message: 'The shop is deployed.' },
};
const TEXTS = ['deploy.sh', 'Deploy the shop', PASSWORD];
/** How many of these strings each level stores. */
const LEVELS = [
  ['none', 0],
  ['metadata', 0],
  ['default', 1],
  ['redacted', 2],
  ['full', 3],
] as const;

function textsIn(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  return TEXTS.filter((text) =>
    files.some(({ parentPath, name }) => readFileSync(join(parentPath, name)).includes(text)),
  );
}

it(
  'docs/reference/storage.md shows what each level stores, no file has more, and none has it after a deletion',
  { timeout: 60_000 },
  async () => {
    const parts: string[] = [];
    const attributes = new Set<string>();
    for (const [capture, texts] of LEVELS) {
      await using dir = await tempDir();
      const monitor = await startMonitor({
        port: 0,
        'local-read': 'metadata',
        data: dir.path,
        spool: 'off',
        capture,
        'shutdown-ms': 0,
      });
      const headers = {
        'content-type': 'application/json',
        authorization: `Bearer ${(await proveOwner(ownerTokenFile(dir.path)))?.token}`,
      };
      const post = (path: string, body: object) =>
        fetch(monitor.url + path, { method: 'POST', headers, body: JSON.stringify(body) });
      for (const [hook_event_name, call] of Object.entries(CALLS)) {
        await post('/hooks/claude-code', {
          session_id: 's1',
          cwd: '/home/kim/shop',
          hook_event_name,
          ...call,
        });
      }
      const stored = await (await fetch(`${monitor.url}/api/export`, { headers })).text();
      const lines = stored
        .trimEnd()
        .split('\n')
        .map((line) => {
          const { type, data, ...others } = JSON.parse(line) as AepEvent;
          for (const name of Object.keys(others)) attributes.add(`\`${name}\``);
          return data === undefined
            ? type
            : `${type.padEnd(20)}${JSON.stringify(data).replace(/(?<=_ms":)\d+/g, '900')}`;
        });
      parts.push(`### \`${capture}\`\n\n\`\`\`text\n${lines.join('\n')}\n\`\`\``);
      expect(textsIn(dir.path)).toEqual(TEXTS.slice(0, texts));
      await post('/api/delete', { sessionIds: [1] });
      expect(textsIn(dir.path)).toEqual([]);
      await monitor.close();
    }
    parts.push(
      `At all levels, a step can also have ${[...attributes].sort().join(', ')}.\n\`source\` names your machine, and \`subject\` the tool.`,
    );
    const file = fileURLToPath(
      new URL('../../../../../docs/reference/storage.md', import.meta.url),
    );
    // After a change on purpose, write the example again with
    // `npx vitest run integration/privacy.test -u`, and check the table above it.
    const page = readFileSync(file, 'utf8').replace(
      /(?<=<!-- example -->)[^]*(?=<!-- end -->)/,
      `\n${parts.join('\n\n')}\n`,
    );
    await expect(await formatMarkdown(page)).toMatchFileSnapshot(file);
  },
);
