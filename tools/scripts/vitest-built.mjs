// A Vite plugin that has tests load the build. Vite then only transforms the tests, and Node loads
// the packages by itself.
import { existsSync, readFileSync } from 'node:fs';
import { sep } from 'node:path';

/** Node's own modules can't be spied on or reset, so a test that does either gets the sources. */
const CHANGES_MODULES = /import \* as (\w+) from '[.@][^]*\bspyOn\(\1,|\bresetModules\(/;
/** Marks what such a test imports, since other tests share its helpers. */
const SOURCE = '?source';

function needsSources(importer) {
  const isTest = /\.test\.\w+$/.test(importer);
  return isTest ? CHANGES_MODULES.test(readFileSync(importer, 'utf8')) : importer.endsWith(SOURCE);
}

/** @param alias maps each entry of a package to its source */
export function builtModules(alias) {
  return {
    name: 'built-modules',
    enforce: 'pre',
    async resolveId(id, importer = '') {
      const path = id.startsWith('.')
        ? (await this.resolve(id, importer))?.id
        : alias.find(({ find }) => find.test(id))?.replacement;
      if (path === undefined) return undefined;
      const source = path.replaceAll(sep, '/');
      // The setup files have loaded the testkit, which has state.
      if (needsSources(importer) && !id.startsWith('@aepkit/testkit')) return source + SOURCE;
      const built = source.replace(/^(.*)\/src\/(.*)\.ts$/, '$1/dist/$2.js');
      // A compiled module has a source map, and a bundle of the same name has none.
      return existsSync(`${built}.map`) ? built : source;
    },
  };
}
