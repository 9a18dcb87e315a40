import { Readable } from 'node:stream';

import type { Session } from '@aepkit/api';
import { expect, it } from 'vitest';

import { toMarkdown } from '../../src/history/conversation/markdown.js';

it('a line with a megabyte of backticks opens no block of code, and does not stop the export', async () => {
  const facts = { agent: 'a1', session: 's1', folder: null, branch: null, model: null };
  const session = { ...facts, name: 'Shop', startedAt: 0 } as Session;
  const text = `${'`'.repeat(1_000_000)} ${'x'.repeat(1_000_000)}\`.`;
  const items = Readable.from([{ kind: 'text', id: 'message-1', time: 0, turn: 1, text }]);
  expect((await toMarkdown(session, items, 'shown')).slice(-4)).toBe('x`.\n');
});
