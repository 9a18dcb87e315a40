import { readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

import { ADAPTERS } from '../src/index.js';

const MAPPED_BY_THE_SPECIFICATION = ['claude-code', 'codex', 'gemini-cli'];

it.each(ADAPTERS.filter(({ name }) => MAPPED_BY_THE_SPECIFICATION.includes(name)))(
  'the page of $name lists every mapped hook, and the deviations [T-187]',
  async ({ name, load }) => {
    const page = readFileSync(new URL(`../docs/${name}.md`, import.meta.url), 'utf8');
    const { adapter } = await load();
    expect(adapter.hooks.filter((hook) => !page.includes(`\`${hook}\``))).toEqual([]);
    expect(page).toContain('## Deviations');
  },
);
