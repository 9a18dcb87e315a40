import { appendFileSync, writeFileSync } from 'node:fs';

import { buildSession, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

/** More than the ids that a reader remembers. */
const COUNT = 50_100;
const POLL = { timeout: 60_000, interval: 250 };

it('tail repeats nothing of a slow copy that has more Events than it remembers', async () => {
  await using home = await tempDir();
  const log = home.file('s.jsonl');
  const lines = buildSession(COUNT + 1).map(({ json }) => `${json}\n`);
  writeFileSync(log, lines.slice(0, COUNT).join(''));
  const tail = aepIn(home.path).start(['tail', log, '--json']);
  onTestFinished(async () => void (await tail.stop('SIGKILL')));
  await expect.poll(() => tail.stdout().endsWith(lines[COUNT - 1]!), POLL).toBe(true);

  writeFileSync(log, '');
  await expect.poll(() => tail.stderr(), POLL).toContain('truncated');
  appendFileSync(log, lines.join(''));
  await expect.poll(() => tail.stdout().endsWith(lines[COUNT]!), POLL).toBe(true);
  expect(tail.stdout().split('\n').length - 1).toBe(COUNT + 1);
}, 180_000);
