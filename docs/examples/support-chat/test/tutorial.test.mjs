import { readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');
const collapse = (code) => code.replace(/\s+/g, ' ').trim();

it.each(['support-chat.md', 'manager-approval.md'])(
  'each excerpt in %s comes from the file that it names',
  (guide) => {
    // readme.test.mjs runs the opening example.
    const excerpts = [
      ...read(`../../../kit/${guide}`).matchAll(
        /^```js\n(?!\/\/ On your server)(.*)\n([^]*?)^```$/gm,
      ),
    ];
    expect(excerpts).not.toEqual([]);
    for (const [, comment, code] of excerpts) {
      expect(collapse(read(comment.replace('// ', '../')))).toContain(collapse(code));
    }
  },
);
