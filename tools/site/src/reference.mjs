// Generates the API reference: a module for each public entry of each published package.
import { join } from 'node:path';

import { getPackages } from '@manypkg/get-packages';
import { Application, Comment, Converter } from 'typedoc';

import { createProgram, listEntries } from './entries.mjs';
import { ROOT } from './pages.mjs';

/**
 * Writes the reference into a folder, and returns false if TypeDoc warned, as it does about a
 * broken link. The packages must be built.
 *
 * @param site the URL of the site that the reference links back to
 */
export async function writeReference(folder, site) {
  const { packages } = await getPackages(ROOT);
  // TypeDoc puts a re-exported name into the first module that has it.
  const entries = dependenciesFirst(packages).flatMap(listEntries);

  const app = await Application.bootstrap({
    name: 'aepkit',
    readme: join(import.meta.dirname, 'reference.md'),
    navigationLinks: { Documentation: site.pathname },
    excludePrivate: true,
    excludeProtected: true,
    excludeInternal: true,
    excludeExternals: true,
    disableSources: true,
    // TypeDoc links some types to anchors that this summary lacks.
    includeHierarchySummary: false,
    categorizeByGroup: false,
    sortEntryPoints: true,
    navigation: { includeFolders: false },
    // Types that an entry uses but does not export are shown by name.
    validation: { notExported: false },
    highlightLanguages: ['typescript', 'javascript', 'json', 'sh'],
  });
  describeModules(app, entries);
  linkByName(app);

  // One program for all packages, so that a type of another package is a link.
  const program = createProgram(entries.map(({ file }) => file));
  const project = app.converter.convert(
    entries.map(({ name, file }) => ({
      displayName: name,
      program,
      sourceFile: program.getSourceFile(file),
    })),
  );
  app.validate(project);
  await app.generateDocs(project, folder);
  return !app.logger.hasErrors() && !app.logger.hasWarnings();
}

function dependenciesFirst(packages) {
  const sorted = new Set();
  function add(each) {
    if (sorted.has(each)) return;
    const { dependencies = {} } = each.packageJson;
    for (const other of packages) if (other.packageJson.name in dependencies) add(other);
    sorted.add(each);
  }
  for (const each of packages) add(each);
  return [...sorted];
}

/** Starts the page of each entry with its full name, and the description of its package. */
function describeModules(app, entries) {
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const { name, description } of entries) {
      const module = project.children?.find((child) => child.name === name);
      if (module !== undefined) module.comment = new Comment([{ kind: 'text', text: description }]);
    }
  });
}

/**
 * A declaration file drops the imports that only a comment uses, so TypeDoc can't follow a link
 * such as that to an error class of another entry. Its name is enough, if only one export has it.
 */
function linkByName(app) {
  app.converter.addUnknownSymbolResolver(({ symbolReference }, { project }, link) => {
    // TypeDoc also asks about types in signatures, where an equal name can be a coincidence.
    if (link === undefined) return undefined;
    const [name, ...members] = symbolReference?.path?.map(({ path }) => path) ?? [];
    const exports = project.children
      .flatMap((module) => module.children ?? [])
      .filter((child) => child.name === name && !child.isReference());
    if (exports.length !== 1) return undefined;
    const target = members.length === 0 ? exports[0] : exports[0].getChildByName(members);
    return target && { target };
  });
}
