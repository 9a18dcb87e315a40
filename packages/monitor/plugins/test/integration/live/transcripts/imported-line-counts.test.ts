import { expect, it } from 'vitest';

import {
  api,
  importAndShow,
  useImports,
  write,
  writeDatabase,
} from '../../../live/transcripts/imported-home.js';
import { claude, claudeCall, opencode } from '../../../live/transcripts/transcript-lines.js';

useImports();

const NO_COUNTS = { linesAdded: null, linesRemoved: null };
const TAX = '/srv/shop/tax.ts';

/** Returns the counts of the list, the turn, Changes, its file and the conversation. */
async function readCounts(session: { readonly id: string }) {
  const shown = await importAndShow(session);
  const { sessionId } = shown;
  const changes = await api.call('GET /api/sessions/{sessionId}/files', { sessionId });
  const { items } = await api.call('GET /api/sessions/{sessionId}/conversation', { sessionId });
  expect(shown.changedFiles).toBe(1);
  return [
    shown,
    shown.turns[0],
    changes,
    changes.files[0],
    items.find(({ kind }) => kind === 'edits'),
  ];
}

it('a file that OpenCode rewrites has no counts', async () => {
  const state = {
    status: 'completed',
    input: { filePath: TAX, content: 'a\nb\n' },
    output: 'Wrote file successfully.',
    metadata: { exists: true },
  };
  const s = opencode(
    [{ role: 'user' }, { type: 'text', text: 'Raise the tax' }],
    [
      { role: 'assistant', finish: 'stop' },
      { type: 'tool', tool: 'write', callID: 'c1', state },
    ],
  );
  writeDatabase(s.file, s.sql);
  expect(await readCounts(s)).toMatchObject(Array(5).fill(NO_COUNTS));
});

it.each([
  ['is counted as one new line', 'rate = 7', { linesAdded: 1, linesRemoved: 0 }],
  ['has no counts if a formatter ran in between', 'rate = 7;', NO_COUNTS],
])('a file that is created and edited %s', async (_, before, counts) => {
  const s = claude();
  const created = { type: 'create', filePath: TAX, content: 'rate = 7\n', structuredPatch: [] };
  const structuredPatch = [
    { oldStart: 1, oldLines: 1, newStart: 1, newLines: 1, lines: [`-${before}`, '+rate = 19;'] },
  ];
  write(
    s.file,
    s.user(0, 'Add the tax rate'),
    claudeCall(s, 1, ['Write', { file_path: TAX, content: created.content }], created),
    claudeCall(s, 3, ['Edit', { file_path: TAX, old_string: before, new_string: 'rate = 19;' }], {
      filePath: TAX,
      structuredPatch,
    }),
    s.answer(5),
  );
  expect(await readCounts(s)).toMatchObject([counts, counts, counts, counts, NO_COUNTS]);
});
