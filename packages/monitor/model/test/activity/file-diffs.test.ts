import type { JsonValue } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import {
  combineDiffs,
  type DiffForm,
  type FileDiff,
  findFileDiffs,
} from '../../src/activity/index.js';
import { wholeFile } from '../../src/activity/stored-edits.js';

const path = 'a.ts';
const hunk = (...lines: string[]) => ({ oldStart: 1, newStart: 1, lines });

it.each<[string, string, JsonValue, object]>([
  ['a deletion', 'Delete', 'ok', { change: 'deleted' }],
  ['a new file', 'Write', 'File created', { change: 'added', form: 'exact' }],
  [
    'a command that only lists the file',
    'Bash',
    { bashEditDiff: { changedFiles: [path] } },
    { form: 'unlisted' },
  ],
  [
    'a write whose reported diff was shortened',
    'Write',
    { returnDisplay: { fileDiff: 'Too large', truncatedForSession: true } },
    { form: 'write' },
  ],
  [
    'an edit with missing lines',
    'Edit',
    { structuredPatch: [{ ...hunk('-a', '+b'), newLines: 9 }] },
    { form: 'cut' },
  ],
  [
    'an edit that replaces only the first match, with its real tabs',
    'Edit',
    {
      originalFile: '\ta\na\n',
      oldString: 'a',
      newString: 'b',
      structuredPatch: [hunk('-  a', '+  b', ' a')],
    },
    { hunks: [hunk('-\ta', '+\tb', ' a')] },
  ],
  [
    'a write whose content contradicts its patch',
    'Write',
    { originalFile: 'a\n', content: 'b\nc\n', structuredPatch: [hunk('-a', '+b')] },
    { hunks: [hunk('-a', '+b')] },
  ],
])('findFileDiffs reads %s', (_what, tool, result, diff) => {
  expect(findFileDiffs(tool, { path, content: 'b\n' }, result)).toMatchObject([diff]);
});

describe('edits without line numbers', () => {
  const created = (text: string) => wholeFile(path, 'added', text);
  const edited = (form: DiffForm, ...lines: string[]): FileDiff => ({
    path,
    change: 'modified',
    form,
    hunks: [hunk(...lines)],
  });
  const replaced = edited('replace', '-a', '+b');

  it('combineDiffs places a replacement in a fully known file', () => {
    expect(combineDiffs([created('a\n'), replaced])?.hunks).toMatchObject([{ lines: ['+b'] }]);
  });

  it.each([
    ['a mere excerpt', created('a\n'), edited('excerpt', '-a', '+b')],
    ['a partly known file', edited('exact', '-z', '+a'), replaced],
    ['redacted text', created('[REDACTED:key]\n'), edited('replace', '-[REDACTED:key]', '+b')],
    [
      'too many replacements in a long file',
      created(`a${'\n'.repeat(21_000)}`),
      { ...replaced, hunks: Array.from({ length: 1000 }, () => hunk(' a')) },
    ],
  ])('combineDiffs gives up on %s', (_what, first, second) => {
    expect(combineDiffs([first, second])).toBeUndefined();
  });
});
