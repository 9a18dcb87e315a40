// Rules of CONTRIBUTING.md that concern more than one file.
import { globSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { describe, expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');

/** Returns the files that match a pattern, each with its code without comments. */
function read(pattern) {
  return globSync(pattern, { cwd: ROOT })
    .map((path) => path.replaceAll('\\', '/'))
    .map((path) => ({
      path,
      code: readFileSync(join(ROOT, path), 'utf8').replace(/^\s*(?:\/\/|\/\*\*|\*[ /]).*$/gm, ''),
    }));
}

const sources = read(
  '{packages,packages/adapters,packages/plugins,apps}/*/src/**/*.{ts,tsx}',
).filter(({ path }) => !path.includes('/generated/'));

function importsOf(code) {
  return [
    ...code.matchAll(/(?:^(?:import|export)\b[^'"`;]*?\bfrom |^import |\bimport\()'([^']+)'/gm),
  ].map(([, specifier]) => specifier);
}

const withoutExtension = (path) => path.replace(/\.[jt]sx?$/, '');
const importedFiles = ({ path, code }) =>
  importsOf(code)
    .filter((each) => each.startsWith('.'))
    .map((each) => withoutExtension(posix.join(path, '..', each)));

describe('imports', () => {
  it('no files import each other in a circle, not even for types', () => {
    const imports = new Map(
      sources.map((source) => [withoutExtension(source.path), importedFiles(source)]),
    );
    const visited = new Set();
    const circles = [];
    const visit = (file, trail) => {
      if (trail.includes(file)) {
        circles.push([...trail.slice(trail.indexOf(file)), file].join(' → '));
      }
      if (visited.has(file)) return;
      visited.add(file);
      for (const next of imports.get(file) ?? []) visit(next, [...trail, file]);
    };
    for (const file of imports.keys()) visit(file, []);
    expect(circles).toEqual([]);
  });
});
