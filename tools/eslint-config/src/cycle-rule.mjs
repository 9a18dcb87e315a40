// `no-cycle` of eslint-plugin-import and the cycle check of knip both skip type-only imports. A
// cycle through types is harmless at run time, but it still means that neither file can be read
// without the other.
import { readFileSync, statSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';

import ts from 'typescript';

/** The imports of each file that was read, kept until it changes: an editor lints for hours. */
const cache = new Map();

/**
 * The rule `aepkit/no-cycles`: no chain of imports leads back to its first file. It follows only
 * relative imports, because `aepkit/layers` rules out cycles between packages.
 */
export const cycleRule = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      cycle: 'import cycle: {{chain}}. Move what the files share to the one that it belongs to',
    },
  },
  create({ filename, sourceCode, report }) {
    return {
      Program() {
        const visited = new Set();
        for (const { file, offset } of parseImports(filename, sourceCode.text)) {
          const cycle = findChain(file, filename, visited);
          if (cycle === undefined) continue;
          const names = [filename, ...cycle].map((each) => relative(dirname(filename), each));
          const loc = sourceCode.getLocFromIndex(offset);
          report({ loc, messageId: 'cycle', data: { chain: names.join(' -> ') } });
        }
      },
    };
  },
};

/** Returns a chain of imports between two files, including both, or undefined if there is none. */
function findChain(from, to, visited) {
  if (from === to) return [to];
  if (visited.has(from)) return undefined;
  visited.add(from);
  for (const { file } of readImports(from)) {
    const rest = findChain(file, to, visited);
    if (rest !== undefined) return [from, ...rest];
  }
  return undefined;
}

function readImports(file) {
  const { mtimeMs } = statSync(file);
  if (cache.get(file)?.mtimeMs !== mtimeMs) {
    cache.set(file, { mtimeMs, imports: parseImports(file, readFileSync(file, 'utf8')) });
  }
  return cache.get(file).imports;
}

function parseImports(importer, code) {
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
