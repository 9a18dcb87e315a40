// Opens calls that were recorded from real agents, and reads them.
import { copyTranscripts, readRecording } from '@aepkit/testkit';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import type { TestMonitor } from '../browser/support/monitor.js';
import { button } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

const RECORDINGS = new URL('../../../adapters/recordings/', import.meta.url);

it.beforeEach(async ({ monitor }) => {
  await monitor.api.call('PUT /api/settings', { body: { capture: 'redacted' } });
});

/** Opens a call, checks its details, and closes it again. */
async function expectCall(page: Page, name: RegExp, details: RegExp): Promise<void> {
  const step = button(page, name).first();
  const read = async () =>
    (await page.locator('.call-details').innerText()).replace(/\nCopy$/gm, '');
  await step.press('Enter');
  await expect.poll(async () => (await read()).replace(/\n+/g, '\n').trim()).toMatch(details);
  await step.press('Enter');
}

/** Sends a whole call of Claude Code, and returns the path of its session. */
async function use(monitor: TestMonitor, tool: string, input: object, result: unknown) {
  const call = { cwd: '/shop', tool_name: tool, tool_use_id: tool, tool_input: input };
  await monitor.hook('own', 'PreToolUse', call);
  await monitor.hook('own', 'PostToolUse', { ...call, tool_response: result });
  return `/s/${await monitor.idOf('own')}`;
}

it('a recorded command of Claude Code opens to what the terminal showed', async ({
  monitor,
  open,
  page,
}) => {
  for (const { hook, payload } of readRecording(
    new URL('claude-code/sessions.jsonl', RECORDINGS),
  )) {
    // The monitor would hold this one for an answer.
    if (hook === 'PermissionRequest') continue;
    await monitor.postHook('claude-code', JSON.stringify(payload));
  }
  await open(`/s/${await monitor.idOf('00000001')}`);
  await expectCall(page, /^echo hello/, /^Command\necho hello\nOutput\nhello$/);
  await open(`/s/${await monitor.idOf('00000005')}`);
  await expectCall(page, /Failed/, /\nError, exit code 1\noops$/);
  await open(`/s/${await monitor.idOf('00000009')}`);
  await expectCall(page, /^touch/, /\nNo output$/);
});

it('an imported command of Codex opens without its header, but with its exit code', async ({
  home,
  monitor,
  open,
  page,
}) => {
  copyTranscripts(new URL('codex/transcripts', RECORDINGS), home.file('.codex', 'sessions'));
  await monitor.api.call('POST /api/import', { body: {} });
  await open(`/s/${await monitor.idOf('c0000000')}`);
  await expectCall(page, /^ls shoes/, /^Command\nls shoes\nOutput\nred$/);
  await expectCall(page, /^cat hats/, /\nOutput, exit code 1\n(?:Output:\n)?no hats$/);
});

it('an opened call shows all its input, the output beside a diff, and no marker for a file', async ({
  monitor,
  open,
  page,
}) => {
  const hunks = [{ oldStart: 1, oldLines: 1, newStart: 1, newLines: 1, lines: ['-7', '+19'] }];
  const bashEditDiff = { files: [{ filePath: '/shop/tax.js', hunks }] };
  await use(monitor, 'Bash', { command: 'sh fix.sh' }, { stdout: '2 warnings', bashEditDiff });
  await use(monitor, 'Read', { file_path: '/shop/tax.js' }, { file: { content: '19' } });
  const input = { command: 'grep a\\.b', host: 'live' };
  await open(await use(monitor, 'mcp__ssh__run', input, [{ type: 'text', text: '"a.b"' }]));

  await expectCall(page, /^sh fix/, /tax\.js[^]*19\nCommand\nsh fix\.sh\nOutput\n2 warnings$/);
  await expectCall(page, /^Read/, /\nThe output of this call wasn’t saved\. Copies of files/);
  await expectCall(page, /^ssh: run/, /^Input\ncommand: grep a\\\.b\nhost: live\nOutput\n"a\.b"$/);
});
