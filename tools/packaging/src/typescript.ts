import { globSync } from 'node:fs';
import { join } from 'node:path';

import type { Published } from './workspace.js';

interface Config {
  readonly compilerOptions: Readonly<Record<string, unknown>>;
  readonly files: readonly string[];
}

/** Settings for all consumers. They also check our declarations. */
const STRICT = {
  strict: true,
  noEmit: true,
  skipLibCheck: false,
  noUncheckedIndexedAccess: true,
  verbatimModuleSyntax: true,
} as const;

/**
 * Finding a module and checking optional properties do not affect each other, so two consumers
 * cover both choices of each.
 */
const CONSUMERS = [
  { module: 'nodenext', moduleResolution: 'nodenext', exactOptionalPropertyTypes: true },
  { module: 'preserve', moduleResolution: 'bundler', exactOptionalPropertyTypes: false },
] as const;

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
    const environment = pure
      ? { types: [] }
      : { types: ['node'], typeRoots: [join(lab, 'types/node_modules/@types')] };
    const findFiles = (pattern: string): string[] =>
      globSync(
        group.map(({ short }) => `projects/${short}/${pattern}`),
        { cwd: lab },
      );
    const name = pure ? 'pure' : 'node';

    for (const consumer of CONSUMERS) {
      const compilerOptions = { ...STRICT, ...consumer, target: 'esnext', ...environment };
      configs[`tsconfig.${name}.${consumer.moduleResolution}.json`] = {
        compilerOptions,
        files: findFiles('*.ts'),
      };
    }

    // The oldest library that a consumer may use.
    const compilerOptions = {
      ...STRICT,
      ...CONSUMERS[0],
      exactOptionalPropertyTypes: false,
      target: 'es2022',
      lib: pure ? ['es2022', 'dom'] : ['es2022'],
      ...environment,
    };
    configs[`tsconfig.${name}.es2022.json`] = { compilerOptions, files: findFiles('entries.ts') };
  }
  return configs;
}
