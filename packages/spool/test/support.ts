import { promises } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { fileURLToPath } from 'node:url';

import { build } from 'esbuild';

import type { Spool, SpoolLine } from '../src/index.js';

export function lines(...texts: string[]): SpoolLine[] {
  return texts.map((text) => ({ text }));
}

export function expendable(...texts: string[]): SpoolLine[] {
  return texts.map((text) => ({ text, expendable: true }));
}

/** Returns all waiting lines in order. */
export async function drainAll(
  spool: Spool,
  options: Parameters<Spool['drain']>[1] = {},
): Promise<string[]> {
  const out: string[] = [];
  const outcome = await spool.drain((batch) => {
    out.push(...batch);
    return Promise.resolve();
  }, options);
  if (outcome.busy) throw new Error('busy');
  return out;
}

type Operation = (...args: unknown[]) => Promise<unknown>;

/**
 * Runs `replacement` in place of each operation of `node:fs/promises` that a spool uses, until the
 * result is disposed.
 */
export function replaceFileSystem(
  replacement: (name: string, args: unknown[], real: Operation) => Promise<unknown>,
): Disposable {
  const names = ['chmod', 'open', 'readdir', 'rename', 'rm', 'stat', 'unlink', 'utimes'] as const;
  const real = { ...promises };
  for (const name of names) {
    Object.assign(promises, {
      [name]: (...args: unknown[]) => replacement(name, args, real[name] as Operation),
    });
  }
  syncBuiltinESMExports();
  return {
    [Symbol.dispose]() {
      for (const name of names) Object.assign(promises, { [name]: real[name] });
      syncBuiltinESMExports();
    },
  };
}

/** Bundles a program of this folder, so that Node can run it. */
export async function program(name: string, folder: string): Promise<string> {
  const outfile = `${folder}/${name}.mjs`;
  await build({
    entryPoints: [fileURLToPath(new URL(`${name}.ts`, import.meta.url))],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    logLevel: 'silent',
  });
  return outfile;
}
