import { readFileSync } from 'node:fs';

import { expect, it, vi } from 'vitest';

import { writer } from './events.js';
import { report } from './example.js';

it('starts with a program that does what the README says', () => {
  const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
  expect(readme).toContain(
    `\`\`\`ts\n${readFileSync(new URL('./example.ts', import.meta.url), 'utf8')}\`\`\``,
  );
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const event = writer();
  const tool = { name: 'Bash' };
  const events = [
    event('run.started'),
    event('tool.requested', { data: { tool, args: { command: 'make' } } }),
    event('tool.failed', { cause: 'e1', data: { tool, error: {} } }),
    event('run.finished'),
  ];
  report('aep://box/agent/a', 's', events);
  expect(log.mock.calls).toEqual([['Bash failed: make'], ['your-turn', 1, 1]]);
  log.mockRestore();
});
