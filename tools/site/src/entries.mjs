// The public entries of the published packages, which the reference and the API record both cover.
import { join } from 'node:path';

import ts from 'typescript';

import { isInternal } from '../../eslint-config/src/layers.mjs';
import { ROOT } from './pages.mjs';

/** Returns name, declaration file and description of each public entry. */
export function listEntries({ dir, packageJson }) {
  if (packageJson.private) return [];
  return Object.entries(packageJson.exports ?? {})
    .filter(
      ([entry, target]) =>
        target.types !== undefined && !isInternal(packageJson.name + entry.slice(1)),
    )
    .map(([entry, { types }]) => ({
      // Without the scope, the names fit into the navigation.
      name: packageJson.name.replace('@aepkit/', '') + entry.slice(1),
      file: join(dir, types),
      description: `Import from \`${packageJson.name}${entry.slice(1)}\`. ${packageJson.description}`,
    }));
}

/** The declarations have our comments, and are what users get. */
export function createProgram(files) {
  const options = {
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ESNext,
    strict: true,
    skipLibCheck: true,
    types: ['node'],
    typeRoots: [join(ROOT, 'node_modules/@types')],
  };
  return ts.createProgram(files, options);
}
