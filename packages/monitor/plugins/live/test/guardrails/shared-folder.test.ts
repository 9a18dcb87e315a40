import { realpathSync } from 'node:fs';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { PAUSES } from '../../src/steering/index.js';
import { createRepository } from '../launch/machine.js';
import { startLive } from '../support.js';

it.for([
  ['git checkout -- a.ts', true, 1],
  ['git checkout -- b.ts', true, 0],
  ['git checkout -- a.ts', false, 0],
] as const)(
  'after another session has edited a.ts, %s (numbers allowed: %s) asks %d times',
  async ([command, allowsNumbers, count]) => {
    await using dir = await tempDir();
    const shop = createRepository(join(realpathSync.native(dir.path), 'shop'));
    await using live = await startLive({ 'guardrail-shared-folder': true });
    const ask = vi.spyOn(live.service(PAUSES)!, 'ask');
    const [editor, other] = [await live.open(), await live.open()];
    const edit = {
      tool_name: 'Write',
      tool_input: { file_path: join(shop, 'a.ts'), content: 'a' },
    };
    await editor.hook('PostToolUse', { ...edit, cwd: shop, tool_response: {} });

    await other.hook('UserPromptSubmit', { prompt: 'Go' });
    const headers = allowsNumbers ? {} : { 'aep-capture': 'none' };
    await other.hook(
      'PreToolUse',
      { cwd: shop, tool_name: 'Bash', tool_input: { command } },
      { headers },
    );
    expect(ask).toHaveBeenCalledTimes(count);
  },
);
