import { globSync } from 'node:fs';
import { join } from 'node:path';

import { type Published, ROOT } from './workspace.js';

interface Config {
  readonly compilerOptions: Readonly<Record<string, unknown>>;
  readonly files: readonly string[];
}

export const TSC: string = join(ROOT, 'node_modules/typescript/bin/tsc');

/** The oldest TypeScript that we support. docs/reference/compatibility.md names it. */
export const OLDEST_TYPESCRIPT = '5.7.2';

/** Settings for all consumers. They also check our declarations. */
const STRICT = {
  strict: true,
  noEmit: true,
  skipLibCheck: false,
  noUncheckedIndexedAccess: true,
  verbatimModuleSyntax: true,
} as const;

const NODE_TYPES = { types: ['node'], typeRoots: ['types/node_modules/@types'] };

/**
 * Returns one settings file for each kind of consumer, by file name. All packages are compiled
 * together, but each resolves modules from its own folder. Pure packages are also compiled without
 * the types of Node.
 */
export function typeScriptConfigs(
  packages: readonly Published[],
  lab: string,
): Record<string, Config> {
  const configs: Record<string, Config> = {};
  for (const pure of [true, false]) {
    const group = packages.filter((each) => each.pure === pure);
    const environment = pure ? { types: [] } : NODE_TYPES;
    const findFiles = (pattern: string): string[] =>
      globSync(
        group.map(({ short }) => `projects/${short}/${pattern}`),
        { cwd: lab },
      );
    const name = pure ? 'pure' : 'node';

    // Module resolution, optional properties and the library don't affect each other, so two
    // consumers cover both choices of each. README programs need the newest library.
    configs[`tsconfig.${name}.newest.json`] = {
      compilerOptions: {
        ...STRICT,
        ...environment,
        module: 'nodenext',
        target: 'esnext',
        exactOptionalPropertyTypes: true,
      },
      files: findFiles('*.ts'),
    };
    configs[`tsconfig.${name}.oldest.json`] = {
      compilerOptions: {
        ...STRICT,
        ...environment,
        module: 'preserve',
        moduleResolution: 'bundler',
        target: 'es2022',
        lib: pure ? ['es2022', 'dom'] : ['es2022'],
      },
      files: findFiles('entries.ts'),
    };
  }
  configs['tsconfig.examples.json'] = {
    // The walkthroughs are in JavaScript, so their own functions have no parameter types.
    compilerOptions: {
      ...STRICT,
      ...NODE_TYPES,
      module: 'nodenext',
      target: 'esnext',
      checkJs: true,
      noImplicitAny: false,
      skipLibCheck: true,
    },
    files: globSync('projects/*/examples/*.mjs', { cwd: lab }),
  };
  return configs;
}

/** Returns the settings of an older server, with which TypeScript 5 ignores `exports`. */
export function commonJsConfig(packages: readonly Published[]): Config {
  return {
    compilerOptions: {
      ...STRICT,
      ...NODE_TYPES,
      module: 'commonjs',
      target: 'es2022',
      esModuleInterop: true,
      verbatimModuleSyntax: false,
    },
    files: packages.map(({ short }) => `projects/${short}/entries.ts`),
  };
}
