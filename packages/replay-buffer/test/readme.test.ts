import { readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

import { wire } from './events.js';
import { resume } from './example.js';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

it('README shows the program that this test runs', () => {
  const program = read('./example.ts').replace('../src/index.js', '@aepkit/replay-buffer').trim();
  expect(read('../README.md')).toContain(`\`\`\`ts\n${program}\n\`\`\``);
});

it('the README program resumes after a position, and reports missing Events', () => {
  const { json } = wire({ session: 's1', seq: 8 });
  expect([...resume(json, 's1', 0, 7)]).toEqual([json, 'session-end']);
  expect([...resume(json, 's1', 0, 3)]).toEqual(['exhausted', json, 'session-end']);
});
