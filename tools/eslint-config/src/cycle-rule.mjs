// `no-cycle` in eslint-plugin-import and knip's cycle check both skip type-only imports. A cycle
// through types is harmless at run time, but neither file can be read without the other.
//
// Both rules follow only relative imports, because `aepkit/layers` rules out package cycles.
import { globSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

import { parseImports, readImports } from './imports.mjs';

/** `aepkit/no-cycles`: no chain of imports leads back to its first file. */
export const cycleRule = defineCycleRule((file) => file);

/**
 * `aepkit/no-folder-cycles`: the same for the entries of `src`, with each folder as one module. The
 * live plugins are large enough to count as a `src` of their own.
 */
export const folderCycleRule = defineCycleRule(
  (file) => /^.*[\\/]src[\\/](?:live[\\/])?[^\\/]+/.exec(file)?.[0] ?? file,
);

/** `moduleOf` maps a file to the file or folder that stands for it in the import graph. */
function defineCycleRule(moduleOf) {
  /** Returns a chain of modules that includes both ends, or undefined if there is none. */
  function findChain(from, to, visited) {
    if (from === to) return [to];
    if (visited.has(from)) return undefined;
    visited.add(from);
    for (const { file } of listSources(from).flatMap(readImports)) {
      const rest = findChain(moduleOf(file), to, visited);
      if (rest !== undefined) return [from, ...rest];
    }
    return undefined;
  }

  return {
    meta: {
      type: 'problem',
      schema: [],
      messages: { cycle: 'import cycle: {{chain}}. Move what they share to the one that owns it' },
    },
    create: ({ filename, sourceCode, report }) => ({
      Program() {
        const start = moduleOf(filename);
        const visited = new Set();
        for (const { file, offset } of parseImports(filename, sourceCode.text)) {
          if (moduleOf(file) === start) continue;
          const cycle = findChain(moduleOf(file), start, visited);
          if (cycle === undefined) continue;
          const names = [start, ...cycle].map((each) => relative(dirname(start), each));
          const loc = sourceCode.getLocFromIndex(offset);
          report({ loc, messageId: 'cycle', data: { chain: names.join(' -> ') } });
        }
      },
    }),
  };
}

function listSources(path) {
  if (statSync(path).isFile()) return [path];
  return globSync('**/*.{ts,tsx}', { cwd: path }).map((file) => join(path, file));
}
