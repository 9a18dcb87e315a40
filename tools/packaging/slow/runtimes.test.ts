// Smoke tests on Bun and Deno. docs/reference/compatibility.md names the packages that they cover.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { needs } from '@aepkit/testkit/system';
import { beforeAll, describe, expect, inject, it } from 'vitest';

import { download } from '../src/pnpm.js';
import { RECIPES } from '../src/recipes.js';
import { tryOn } from '../src/try.js';
import { startRecipe } from '../src/try-recipe.js';
import { ROOT, specifier } from '../src/workspace.js';

const lab = inject('lab');
const folder = join(lab, 'runtimes');

// The packages `bun` and `deno` only have an install script that picks one of these.
const BUN = `@oven/bun-${process.platform}-${process.arch.replace('arm64', 'aarch64')}`;
const DENO = `@deno/${process.platform}-${process.arch}${process.platform === 'linux' ? '-glibc' : ''}`;
const RUNTIMES = {
  Bun: [join(folder, 'node_modules', BUN, 'bin/bun')],
  Deno: [join(folder, 'node_modules', DENO, 'deno'), 'run', '--allow-all'],
};

const page = readFileSync(join(ROOT, 'docs/reference/compatibility.md'), 'utf8');
const section = /^## Bun and Deno\n([^]*?)(?=^## |$(?![^]))/m.exec(page)?.[1] ?? '';
const named = inject('packages').filter(({ short }) => section.includes(`\`${short}\``));

describe('other runtimes', () => {
  needs('sh');
  beforeAll(() => download(folder, { [BUN]: '1.5.0', [DENO]: '2.9.6' }), 600_000);

  it('the documentation names packages', () => {
    expect(named.map(({ short }) => short)).toContain('emitter');
  });

  describe.each(Object.entries(RUNTIMES))('%s', (_name, runtime) => {
    it.each(named)('$name works if it is installed alone', async (each) => {
      const [node = '', ...flags] = runtime;
      const tried = await tryOn(lab, each, { node, flags });
      expect(Object.keys(tried.entries)).toEqual(
        each.entries.map((entry) => specifier(each.name, entry)),
      );
      expect(tried.result).toEqual(tried.expected);
    });

    it.each([...RECIPES.keys()])('the recipe %s takes an Event, and streams it', async (name) => {
      await using server = await startRecipe(lab, name, runtime);
      expect(await server.send()).toBe(202);
      expect(await server.read()).toContain('Hello');
    });
  });
});
