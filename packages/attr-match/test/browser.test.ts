import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';

import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';

describe('the root entry', () => {
  it('attr-match works in a browser bundle without Node built-ins', async () => {
    const result = await build({
      stdin: {
        contents: `
          import { parseFilter, FilterIndex } from '@aepkit/attr-match';
          const index = new FilterIndex();
          index.add(parseFilter('{"type":"run.*"}'), 'it');
          globalThis.found = index.match({ type: 'run.started' });
        `,
        resolveDir: import.meta.dirname,
      },
      alias: { '@aepkit/attr-match': fileURLToPath(new URL('../src/index.ts', import.meta.url)) },
      bundle: true,
      format: 'iife',
      platform: 'browser',
      metafile: true,
      write: false,
      logLevel: 'silent',
    });
    const imports = Object.values(result.metafile.outputs).flatMap((output) => output.imports);
    expect(imports.filter((found) => found.external)).toEqual([]);
    const page: { found?: unknown } = {};
    // A bare context has the language and TextEncoder, but no Node modules.
    runInNewContext(result.outputFiles[0]!.text, Object.assign(page, { TextEncoder, TextDecoder }));
    expect([...(page.found as Iterable<unknown>)]).toEqual(['it']);
  });
});
