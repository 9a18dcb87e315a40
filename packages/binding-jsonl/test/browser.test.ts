import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';

import { buildWire } from '@aepkit/testkit';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';

describe('the reader entry', () => {
  it('reader entry runs in a browser without Node modules', async () => {
    const { json } = buildWire({ id: 'one' });
    const result = await build({
      stdin: {
        contents: `
          import { JsonlReader, readJsonl } from '@aepkit/binding-jsonl/reader';
          const bytes = new TextEncoder().encode(${JSON.stringify(`${json}\n{}\n{"aep"`)});
          const pushed = new JsonlReader().push(bytes).map((item) => item.type);
          globalThis.done = (async () => {
            const read = [];
            for await (const item of readJsonl([bytes])) read.push(item.type);
            return { pushed, read };
          })();
        `,
        resolveDir: import.meta.dirname,
      },
      alias: {
        '@aepkit/binding-jsonl/reader': fileURLToPath(new URL('../src/reader.ts', import.meta.url)),
      },
      bundle: true,
      format: 'iife',
      platform: 'browser',
      metafile: true,
      write: false,
      logLevel: 'silent',
    });
    expect(
      Object.values(result.metafile.outputs).flatMap((output) =>
        output.imports.filter((found) => found.external),
      ),
    ).toEqual([]);
    const page = { TextEncoder, TextDecoder, Uint8Array, done: undefined as unknown };
    // This context has only the language and the globals named above.
    runInNewContext(result.outputFiles[0]!.text, page);
    expect(JSON.parse(JSON.stringify(await page.done))).toEqual({
      pushed: ['event', 'invalid'],
      read: ['event', 'invalid', 'tail'],
    });
  });
});
