// Generates the API reference: a module for each entry of each published package.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { getPackages } from '@manypkg/get-packages';
import { Application, Comment, Converter } from 'typedoc';
import ts from 'typescript';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/**
 * Writes the reference into a folder. The packages must be built. Returns whether that has worked.
 *
 * @param names packages to describe, such as `@aepkit/hub`. Default: all
 */
export async function writeReference(folder, names = []) {
  const { packages } = await getPackages(ROOT);
  const entries = packages
    .filter(({ packageJson }) => packageJson.private !== true)
    .filter(({ packageJson }) => names.length === 0 || names.includes(packageJson.name))
    .flatMap(listEntries);

  const app = await Application.bootstrap({
    name: 'aepkit',
    readme: fileURLToPath(new URL('../index.md', import.meta.url)),
    excludePrivate: true,
    excludeExternals: true,
    disableSources: true,
    categorizeByGroup: false,
    sortEntryPoints: true,
    navigation: { includeFolders: false },
    // Types that an entry uses but does not export are shown by name.
    validation: { notExported: false },
    highlightLanguages: ['typescript', 'javascript', 'json', 'sh'],
  });
  describeModules(app, entries);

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
  return !app.logger.hasErrors();
}

/** Returns name, declaration file and description of each entry. */
function listEntries({ dir, packageJson }) {
  return Object.entries(packageJson.exports ?? {})
    .filter(([entry, target]) => target.types !== undefined && entry !== './internal')
    .map(([entry, { types }]) => ({
      // Without the scope, the names fit into the navigation.
      name: packageJson.name.replace('@aepkit/', '') + entry.slice(1),
      file: join(dir, types),
      description: `Import from \`${packageJson.name}${entry.slice(1)}\`. ${packageJson.description}`,
    }));
}

/** The declarations have our comments, and are what users get. */
function createProgram(files) {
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

/** Starts the page of each entry with its full name, and the description of its package. */
function describeModules(app, entries) {
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const { name, description } of entries) {
      const module = project.children?.find((child) => child.name === name);
      if (module !== undefined) module.comment = new Comment([{ kind: 'text', text: description }]);
    }
  });
}
