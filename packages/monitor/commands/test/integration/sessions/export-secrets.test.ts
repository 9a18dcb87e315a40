import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn, postEvents, startMonitor } from '../../support.js';

it('an export hides a secret that was listed later, with or without a monitor', async () => {
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const tool = { name: 'Bash', call_id: 'c1' };
  const first = await startMonitor(aep);
  await postEvents(first, [
    { type: 'run.started', run: 'r1', data: { prompt: 'Deploy it' } },
    { type: 'tool.requested', run: 'r1', data: { tool, args_redacted: { command: 'go sesame' } } },
    { type: 'tool.completed', run: 'r1', data: { tool, result_redacted: 'Opened sesame' } },
  ]);
  await first.close();

  const expectHidden = async (env = {}): Promise<void> => {
    const show = async (format: string) =>
      (await aep.run(['show', 's1', '--format', format], { env })).stdout;
    const [markdown, html] = [await show('markdown'), await show('html')];
    expect(markdown).toContain('`go [REDACTED:secret]`');
    expect(html).toMatch(/<details><summary[^]*Opened \[REDACTED:secret\]/);
    expect(markdown + html).not.toContain('sesame');
  };
  await expectHidden({ AEP_REDACT_PATTERN: 'sesame' });
  const second = await startMonitor(aep, { 'redact-pattern': ['sesame'] });
  await expectHidden().finally(() => second.close());
});
