import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

import { transform } from 'esbuild';
import { describe, expect, it } from 'vitest';

const dist = (path: string): string =>
  fileURLToPath(new URL(`../../dist/hook-client/${path}`, import.meta.url));

describe('the bundled hook command', () => {
  it('the bundled hook command needs only Node, and imports none of its modules at the start', async () => {
    const text = await readFile(dist('run-hook.js'), 'utf8');
    expect(new Set(text.match(/(?<=\brequire\(")[^":]+/g))).toEqual(new Set(['node']));
    expect(text).not.toMatch(/^import /m);
  });

  it('the bundled hook command parses the adapters only when it needs them', async () => {
    const text = await readFile(dist('run-hook.js'), 'utf8');
    // Without `minify`, esbuild prints each statement on its own line. The slow part is one string.
    const { code } = await transform(text);
    const parsedAtStart = code.split('\n').filter((line) => !line.includes('compileFunction('));
    expect(code).toContain('session.started');
    expect(parsedAtStart.join('\n')).toContain('AEP_HOOK_DEBUG');
    expect(parsedAtStart.join('\n')).not.toContain('session.started');
  });

  it('the bundled hook command has the licences of the libraries in it', async () => {
    const licences = await readFile(dist('run-hook.licenses.txt'), 'utf8');
    expect(licences).toMatch(/^@noble\/hashes \d+\.\d+\.\d+\n\n/m);
    expect(licences).toContain('Permission is hereby granted');
  });
});
