import type { Block } from '@aepkit/model/preview';
import { toLines } from '@aepkit/model/preview/lines';
import { expect, it } from 'vitest';

import { findExcerpts } from '../../../src/live/approvals/excerpts.js';

const SIGNS = { same: ' ', added: '+', removed: '-', hunk: '@' };

function draw(file: string, before: string, text: string, more?: Partial<Block>): string[] {
  const edit: Block = { type: 'edit', name: 'a', before, text, ...more };
  const lines = toLines({ ...edit, excerpts: findExcerpts(file, edit) });
  return lines.map((line) => `${line.number ?? ''}${SIGNS[line.type]}${line.text}`);
}

it.each(['\n', '\r\n'])('an edit shows whole lines in context, with the line ending %j', (end) => {
  const file = ['a', 'b', 'c', 'd', 'if (x) return 1;', 'e', ''].join(end);
  for (const tail of ['\ne', `${end}e`]) {
    expect(draw(file, `return 1;${tail}`, `return 2;${tail}`)).toEqual([
      '2 b',
      '3 c',
      '4 d',
      '-if (x) return 1;',
      '5+if (x) return 2;',
      '6 e',
    ]);
  }
});

it('every match is shown, also within a line, and is numbered as in the new file', () => {
  const lines = draw(`x + x\n${'.\n'.repeat(8)}y x`, 'x', '$&\n');
  expect(lines.filter((line) => !line.endsWith(' .'))).toEqual([
    '-x + x',
    '1+$&',
    '2+ + $&',
    '3+',
    '@2 unchanged lines',
    '-y x',
    '12+y $&',
    '13+',
  ]);
});

it('a deletion shows that it joins two lines, if the agent deletes the line break too', () => {
  const file = '// check first\ncheck();\n';
  expect(draw(file, ' first', '')).toEqual(['-// check first', '1+// check', '2 check();']);
  expect(draw(file, ' first', '', { deletesLineBreak: true })).toEqual([
    '-// check first',
    '-check();',
    '1+// checkcheck();',
  ]);
});

it('a huge line is visibly cut, and long lines nearby are left out', () => {
  const side = '.'.repeat(100);
  expect(draw(`${side.repeat(5000)}x${side.repeat(5000)}`, 'x', 'y')).toEqual([
    `-…${side}x${side}…`,
    `1+…${side}y${side}…`,
  ]);
  expect(draw(`${side.repeat(5000)}\nx\n${side.repeat(2)}`, 'x', 'y')).toEqual(['-x', '2+y']);
});

it.each([
  ['no match', 'a\n', 'y'],
  ['too many matches', 'x\n'.repeat(201), 'y'],
  ['too much new text', 'x\n'.repeat(200), 'y'.repeat(3000)],
])('an edit with %s looks like a fragment', (_what, file, text) => {
  expect(draw(file, 'x', text)).toEqual([expect.stringMatching(/^@Only/), '-…x…', `+…${text}…`]);
});
