import { readFileSync } from 'node:fs';

import { parseImports, readImports } from './imports.mjs';

/** Code that can reach a home folder: by itself, through a program, or through our packages. */
const REACHES_HOME =
  /\bhomedir\b|'node:child_process'|^(?!import type).*'@aepkit\/(?:agents|ai-sdk|cli|collector|commands|config|emitter\/local|endpoint|history|monitor-(?:commands|plugins)|relay)['/]/m;
/** An import of one of the testkit's entries that load the guard. */
const LOADS_GUARD =
  /^import (?!type )[^;]*'@aepkit\/testkit(?:\/(?:commands|home-guard|system))?';|^import '\.\/home-guard\.js';/m;

/**
 * The rule `aepkit/guarded-home`: a test that could change a contributor's own files loads the
 * testkit's guard, by itself or through a helper.
 */
export const homeRule = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      unguarded: "This test can reach the home folder. Add: import '@aepkit/testkit/home-guard';",
    },
  },
  create: ({ filename, sourceCode, report }) => ({
    Program() {
      const files = new Set(parseImports(filename, sourceCode.text).map(({ file }) => file));
      for (const importer of files) {
        for (const { file } of readImports(importer)) files.add(file);
      }
      const texts = [sourceCode.text, ...[...files].map((file) => readFileSync(file, 'utf8'))];
      const has = (pattern) => texts.some((text) => pattern.test(text));
      if (has(REACHES_HOME) && !has(LOADS_GUARD)) {
        report({ loc: { line: 1, column: 0 }, messageId: 'unguarded' });
      }
    },
  }),
};
