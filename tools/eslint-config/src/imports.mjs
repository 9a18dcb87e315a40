import { readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

import ts from 'typescript';

/** Each file's imports, kept until it changes, since an editor lints for hours. */
const cache = new Map();

export function readImports(file) {
  const { mtimeMs } = statSync(file);
  if (cache.get(file)?.mtimeMs !== mtimeMs) {
    cache.set(file, { mtimeMs, imports: parseImports(file, readFileSync(file, 'utf8')) });
  }
  return cache.get(file).imports;
}

export function parseImports(importer, code) {
  return ts
    .preProcessFile(code)
    .importedFiles.filter(({ fileName }) => fileName.startsWith('.'))
    .map(({ fileName, pos }) => ({ file: findSource(importer, fileName), offset: pos }))
    .filter(({ file }) => file !== undefined);
}

/** TypeScript files are imported by the name of their compiled form. */
function findSource(importer, specifier) {
  const path = resolve(dirname(importer), specifier);
  return ['.ts', '.tsx', '.js']
    .map((extension) => path.replace(/\.js$/, extension))
    .find((file) => statSync(file, { throwIfNoEntry: false })?.isFile());
}
