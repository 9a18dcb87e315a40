import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';

async function bundle(code: string): Promise<string> {
  const result = await build({
    stdin: { contents: code, resolveDir: import.meta.dirname, loader: 'ts' },
    bundle: true,
    write: false,
    minify: true,
    format: 'esm',
    platform: 'browser',
    target: 'es2023',
  });
  return result.outputFiles[0]!.text;
}

describe('the root entry', () => {
  it('taxonomy uses no Node built-ins and no eval', async () => {
    const text = await bundle(`export * from '../src/index.js';`);
    expect(text).not.toMatch(/node:|\brequire\(|\beval\(|new Function|\bprocess\.|\bBuffer\b/);
  });

  it('bundlers can leave out unused parts', async () => {
    const gate = await bundle(`export { gate } from '../src/index.js';`);
    const validate = await bundle(`export { validatePayload } from '../src/index.js';`);
    expect(gate).not.toContain('schemaPath');
    expect(gate).not.toContain('ISO 4217');
    expect(validate).not.toContain('is no type that AEP');
  });
});
