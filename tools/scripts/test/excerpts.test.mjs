import { readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

const read = (path) => readFileSync(new URL(`../../../docs/${path}`, import.meta.url), 'utf8');

it.each(['nextjs.md', 'own-agent.md'])(
  'each excerpt in %s comes from the file that it names',
  (page) => {
    const excerpts = [...read(`kit/${page}`).matchAll(/^```\w+\n\/\/ From (.*)\n([^]*?)^```$/gm)];
    expect(excerpts).not.toEqual([]);
    for (const [, file, code] of excerpts) expect(read(`examples/${file}`)).toContain(code);
  },
);
