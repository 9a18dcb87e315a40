// Rules of CONTRIBUTING.md that concern more than one file.
import { globSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { describe, expect, it } from 'vitest';

import { APPS, LAYERS, mayImport } from '../layers.mjs';

const ROOT = join(import.meta.dirname, '../../..');

/** Returns the files that match a pattern, each with its package and its code without comments. */
function read(pattern) {
  return globSync(pattern, { cwd: ROOT })
    .map((path) => path.replaceAll('\\', '/'))
    .map((path) => ({ path, name: path.split('/')[1], code: readFileSync(join(ROOT, path), 'utf8').replace(/^\s*(?:\/\/|\/\*\*|\*[ /]).*$/gm, '') }));
}

const sources = read('{packages,apps}/*/src/**/*.{ts,tsx}').filter(({ name, path }) => name !== 'testkit' && !path.includes('/generated/'));

function importsOf(code) {
  return [...code.matchAll(/(?:^(?:import|export)\b[^'"`;]*?\bfrom |^import |\bimport\()'([^']+)'/gm)].map(([, specifier]) => specifier);
}

const withoutExtension = (path) => path.replace(/\.[jt]sx?$/, '');
const importedFiles = ({ path, code }) => importsOf(code).filter((each) => each.startsWith('.')).map((each) => withoutExtension(posix.join(path, '..', each)));

describe('imports', () => {
  it.each(["import { x } from 'm';", "import type {\n X } from 'm';", "import 'm';", "export { x } from 'm';", "await import('m');", "type X = import('m').X;"])('the checks see the import in %j', (code) => {
    expect(importsOf(code)).toEqual(['m']);
  });

  it.each([
    ['envelope', '@aepkit/taxonomy'],
    ['taxonomy', '@aepkit/attr-match'],
    ['history', '@aepkit/binding-http/server'],
    ['binding-http', '@aepkit/binding-sse/client'],
    ['binding-sse', '@aepkit/taxonomy'],
    ['adapter-claude-code', '@aepkit/emitter'],
    ['hub', '@aepkit/testkit'],
    ['collector', '@aepkit/cli'],
    ['attr-match', 'node:fs'],
    ['newcomer', '@aepkit/envelope'],
  ])('%s may not import %s', (name, specifier) => {
    expect(mayImport(name, specifier)).toBe(false);
  });

  it('every package and app has a place in tools/scripts/layers.mjs', () => {
    expect(new Set(sources.map(({ name }) => name))).toEqual(new Set([...LAYERS.flatMap(({ packages }) => packages), ...Object.keys(APPS)]));
  });

  it('packages import only from the layers above them', () => {
    expect(sources.flatMap(({ path, name, code }) => importsOf(code).filter((each) => !mayImport(name, each)).map((each) => `${path}: ${each}`))).toEqual([]);
  });

  it('packages import each other by name, not by path', () => {
    expect(sources.filter((source) => importedFiles(source).some((file) => file.split('/')[1] !== source.name)).map(({ path }) => path)).toEqual([]);
  });

  it('no files import each other in a circle, not even for types', () => {
    const imports = new Map(sources.map((source) => [withoutExtension(source.path), importedFiles(source)]));
    const visited = new Set();
    const circles = [];
    const visit = (file, trail) => {
      if (trail.includes(file)) circles.push([...trail.slice(trail.indexOf(file)), file].join(' → '));
      if (visited.has(file)) return;
      visited.add(file);
      for (const next of imports.get(file) ?? []) visit(next, [...trail, file]);
    };
    for (const file of imports.keys()) visit(file, []);
    expect(circles).toEqual([]);
  });
});

describe('exports', () => {
  it('files list their exports by name', () => {
    expect(sources.filter(({ code }) => /^export (?:\*|default\b)/m.test(code)).map(({ path }) => path)).toEqual([]);
  });

  it('every exported function, class and constant is used in another file', () => {
    const files = new Map();
    for (const { code } of read('{packages,apps}/*/{src,test,bench,scripts,bin}/**/*.{ts,tsx,js,mjs}')) {
      for (const word of new Set(code.match(/\w+/g))) files.set(word, (files.get(word) ?? 0) + 1);
    }
    const exportsOf = (code) => [...code.matchAll(/^export (?:async )?(?:function\*?|class|const|let) (\w+)/gm)].map(([, name]) => name);
    expect(sources.flatMap(({ path, code }) => exportsOf(code).filter((name) => files.get(name) === 1).map((name) => `${path}: ${name}`))).toEqual([]);
  });
});
