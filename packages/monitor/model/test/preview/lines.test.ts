import { expect, it } from 'vitest';

import type { Block } from '../../src/preview/index.js';
import { hunksToLines, toLines } from '../../src/preview/lines.js';

const draw = (block: Omit<Block, 'name'>): string[] =>
  toLines({ name: 'file', ...block }).map(
    ({ type, number = '', text }) => `${type} ${number}|${text}`,
  );

it('an edit is a diff, numbered from the line at which it starts', () => {
  const excerpts = [{ line: 41, before: 'a\nb\nc\n', after: 'a\nx\ny\nc\n' }];
  expect(draw({ type: 'edit', before: 'b', text: 'x\ny', excerpts })).toEqual([
    'same 41|a',
    'removed |b',
    'added 42|x',
    'added 43|y',
    'same 44|c',
  ]);
});

it('an edit that only removes a line feed is not shown as unchanged', () => {
  expect(draw({ type: 'edit', before: '# off\n', text: '# off' })).toEqual([
    'hunk |Only the replaced text is shown, not its whole lines',
    'removed |…# off',
    'removed |…',
    'added |…# off…',
  ]);
});

it('a changed line knows which of its words differ', () => {
  const lines = toLines({ type: 'edit', name: '', before: 'let a = 1;', text: 'let a = 2 + 3;' });
  expect(lines.slice(1).map(({ text, change }) => text.slice(change?.start, change?.end))).toEqual([
    '1',
    '2 + 3',
  ]);
});

it('an edit with too many changes to compare still has all its lines', () => {
  const lines = (letter: string): string =>
    Array.from({ length: 600 }, (_, index) => letter + String(index)).join('\n');
  expect(draw({ type: 'edit', before: lines('a'), text: lines('b') })).toHaveLength(1 + 1200);
});

it('a new file has only added lines, and a patch keeps its places', () => {
  expect(draw({ type: 'create', text: 'a\nb\n' })).toEqual(['added 1|a', 'added 2|b']);
  expect(draw({ type: 'patch', text: '@@ main\n a\n-b\n+c' })).toEqual([
    'hunk |@@ main',
    'same |a',
    'removed |b',
    'added |c',
  ]);
});

it('hunksToLines numbers both files, and says what lies between two hunks', () => {
  const lines = hunksToLines([
    { oldStart: 4, newStart: 4, lines: [' a', '-b', '+c', '+d'] },
    { oldStart: 9, newStart: 10, lines: [' e'] },
    { oldStart: null, newStart: null, lines: ['+f'] },
  ]);
  expect(
    lines.map(({ oldNumber = '', number = '', text }) => `${oldNumber}|${number}|${text}`),
  ).toEqual([
    '4|4|a',
    '5||b',
    '|5|c',
    '|6|d',
    '||3 unchanged lines',
    '9|10|e',
    '||Elsewhere in the file',
    '||f',
  ]);
});

it('a stored diff marks redacted lines, and highlights no words in them or their counterparts', () => {
  const changes = [
    [
      '-const token = [REDACTED:secret] password);',
      '+const token = [REDACTED:secret] create(user);',
    ],
    ['-let key = 1;', '+let key = [REDACTED:secret]'],
    ['-let a = 1;', '+let a = 2;'],
  ];
  const marks = changes.map((lines) =>
    hunksToLines([{ oldStart: 1, newStart: 1, lines }]).map(({ isRedacted, change }) =>
      [isRedacted && 'redacted', change && 'highlighted'].join(''),
    ),
  );
  expect(marks).toEqual([
    ['redacted', 'redacted'],
    ['', 'redacted'],
    ['highlighted', 'highlighted'],
  ]);
});
