import { isBuiltin } from 'node:module';
import { fileURLToPath } from 'node:url';
import { createContext, runInContext } from 'node:vm';

import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';

import { full } from './support.js';

const bundle = async (): Promise<{ code: string; imports: readonly string[] }> => {
  const result = await build({
    entryPoints: [fileURLToPath(new URL('../src/index.ts', import.meta.url))],
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'iife',
    globalName: 'envelope',
    metafile: true,
    // Drops the comments of dependencies, which may mention `Buffer`.
    minifyWhitespace: true,
    // Keep Node built-ins as imports, so that the test sees them.
    external: ['node:*', 'fs', 'crypto', 'util', 'buffer', 'path', 'os', 'module'],
    logLevel: 'silent',
  });
  const imports = Object.values(result.metafile.inputs).flatMap((input) =>
    input.imports.map(({ path }) => path),
  );
  return { code: result.outputFiles[0]?.text ?? '', imports };
};

describe('the root entry', () => {
  it('envelope imports no Node built-in', async () => {
    const { code, imports } = await bundle();
    expect(imports.filter((path) => isBuiltin(path))).toEqual([]);
    expect(code).not.toMatch(/\brequire\(/);
    expect(code).not.toMatch(/\bprocess\.|\bBuffer\b|\b__dirname\b/);
  });

  it('envelope needs Web APIs only to read bytes and create ids', async () => {
    const { code } = await bundle();
    const context = createContext({ text: JSON.stringify(full), out: {} });
    runInContext(
      `${code}
      const wire = envelope.parseEvent(text);
      out.json = wire.json;
      out.position = JSON.stringify(envelope.positionOf(wire.event));
      out.again = envelope.wireEvent(wire.event).json;
      out.issue = envelope.validateEvent({ aep: '0.1' }).code;
      try { envelope.parseEvent('{"a":1,"a":2}') } catch (error) { out.code = error.code }`,
      context,
    );
    expect(context.out).toEqual({
      json: JSON.stringify(full),
      position: '{"session":"s","epoch":3,"seq":1}',
      again: JSON.stringify(full),
      issue: 'missing-attribute',
      code: 'duplicate-member',
    });
  });

  it('envelope reads bytes, creates ids and digests with the Web APIs of every browser', async () => {
    const { code } = await bundle();
    const context = createContext({
      TextDecoder,
      TextEncoder,
      Uint8Array,
      crypto,
      bytes: new TextEncoder().encode(JSON.stringify(full)),
      out: {},
    });
    runInContext(
      `${code} out.json = envelope.parseEvent(bytes).json; out.id = envelope.createId(); out.digest = envelope.digest({ a: 1 });`,
      context,
    );
    expect(context.out).toMatchObject({
      json: JSON.stringify(full),
      digest: '015abd7f5cc57a2dd94b7590f04ad808',
    });
    expect((context.out as Record<string, unknown>).id).toMatch(/^[0-9A-Z]{26}$/);
  });
});
