// A project has one package installed, and the programs that try it.
import { cpSync, existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { findInstalledNames } from '@aepkit/testkit/markdown';
import { transform } from 'esbuild';

import { HONO_OF_PROGRAMS } from './hono.js';
import { projectFolder, tarballPath } from './lab-paths.js';
import { findPrograms } from './readme.js';
import { readOpening, readWalkthrough } from './walkthrough.js';
import { type Published, readManifest, readReadme, ROOT, specifier } from './workspace.js';

const DRIVERS = join(import.meta.dirname, '../drivers');

/** The versions of what READMEs install besides their own package's development dependencies. */
const EXAMPLE_VERSIONS: Readonly<Record<string, string>> = {
  ...readManifest(join(ROOT, 'packages/server')).devDependencies,
  '@ai-sdk/openai': '4.0.133',
  '@hono/node-server': '2.1.9',
};

/** The modules that a main program loads. */
interface Modules {
  readonly entries: readonly string[];
  readonly driver?: string | undefined;
  readonly programs: readonly string[];
}

/** Writes the project of a package. It is not installed yet. */
export async function writeProject(each: Published, lab: string): Promise<void> {
  const folder = projectFolder(lab, each);
  mkdirSync(folder, { recursive: true });
  writeManifest(each, lab);
  copyDrivers(each, folder);

  const entries = each.entries.map((entry) => specifier(each.name, entry));
  const exports = entries.map((name, index) => `export * as entry${index} from '${name}';\n`);
  writeFileSync(join(folder, 'entries.ts'), `${exports.join('')}export {};\n`);

  const programs = [...(await writeReadmePrograms(each, folder)), ...writeExamples(each, folder)];
  const driver = existsSync(join(folder, 'alone.mjs')) ? './alone.mjs' : undefined;
  const onNode = { entries, driver, programs };
  writeFileSync(join(folder, 'main.js'), mainProgram(onNode));
  writeFileSync(join(folder, 'main.browser.js'), mainProgram(browserModules(each, folder, onNode)));
}

/** Asks for the packages that the README says to install, in the versions used for development. */
function writeManifest(each: Published, lab: string): void {
  const { devDependencies, dependencies: own } = each.manifest;
  const versions = { ...EXAMPLE_VERSIONS, ...devDependencies, ...own };
  const dependencies: Record<string, string> = {};
  for (const name of findInstalledNames(readReadme(each))) {
    dependencies[name] = name.startsWith('@aepkit/') ? '*' : (versions[name] ?? '*');
    const types = versions[`@types/${name}`];
    if (types !== undefined) dependencies[`@types/${name}`] = types;
  }
  // All projects are compiled together, so they need the same version of this peer.
  if (!each.pure) dependencies.hono = HONO_OF_PROGRAMS;
  dependencies[each.name] = `file:${tarballPath(lab, each)}`;

  const manifest = { name: `alone-${each.short}`, private: true, type: 'module', dependencies };
  writeFileSync(join(projectFolder(lab, each), 'package.json'), JSON.stringify(manifest));
}

function copyDrivers(each: Published, folder: string): void {
  for (const name of ['run.mjs', 'serve.mjs', 'try-package.mjs']) {
    cpSync(join(DRIVERS, name), join(folder, name));
  }

  const test = join(each.folder, 'test');
  for (const name of globSync('alone{,.browser}.mjs', { cwd: test })) {
    cpSync(join(test, name), join(folder, name));
  }
}

/** Writes each program as TypeScript and as JavaScript. Returns the specifiers of the latter. */
async function writeReadmePrograms(each: Published, folder: string): Promise<string[]> {
  const specifiers: string[] = [];
  for (const [index, program] of findPrograms(readReadme(each)).entries()) {
    const name = `readme-${index + 1}`;
    const { code } = await transform(program, {
      loader: 'ts',
      target: 'node20',
      tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
    });
    writeFileSync(join(folder, `${name}.ts`), program);
    writeFileSync(join(folder, `${name}.js`), code);
    specifiers.push(`./${name}.js`);
  }
  return specifiers;
}

/**
 * Writes the files of a walkthrough, for the type check. Returns the specifier of a pure package's
 * opening program, so that it also runs in a browser.
 */
function writeExamples(each: Published, folder: string): string[] {
  const readme = readReadme(each);
  mkdirSync(join(folder, 'examples'));
  for (const [name, code] of readWalkthrough(readme)?.files ?? []) {
    writeFileSync(join(folder, 'examples', name), code);
  }

  const opening = readOpening(readme)?.files.get('example.mjs');
  if (!each.pure || opening === undefined) return [];
  writeFileSync(join(folder, 'opening.mjs'), opening);
  return ['./opening.mjs'];
}

/** A page runs its own driver if it has one. Otherwise a pure package runs as on Node. */
function browserModules(each: Published, folder: string, onNode: Modules): Modules {
  const entries = each.browserEntries.map((entry) => specifier(each.name, entry));
  if (existsSync(join(folder, 'alone.browser.mjs'))) {
    return { entries, driver: './alone.browser.mjs', programs: [] };
  }
  return each.pure ? { ...onNode, entries } : { entries, programs: [] };
}

/** Returns a module that exports `main(context)`. Its imports are literal, for the bundler. */
function mainProgram({ entries, driver, programs }: Modules): string {
  const loader = (name: string): string => `() => import('${name}')`;
  return `import { tryPackage } from './try-package.mjs';
export const main = (context) => tryPackage(context, {
  entries: { ${entries.map((name) => `'${name}': ${loader(name)}`).join(', ')} },
  driver: ${driver === undefined ? 'undefined' : loader(driver)},
  programs: [${programs.map(loader).join(', ')}],
});
`;
}
