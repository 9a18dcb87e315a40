import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

/** Loads a JSON file or a library, without waiting. */
export const load = createRequire(import.meta.url);

/** Version of this package. */
export const VERSION: string = (load('../package.json') as { version: string }).version;

/** File with the whole hook command, for `installHooks` and `runCollector`. */
export const HOOK_PROGRAM: string = fileURLToPath(new URL('./run-hook.js', import.meta.url));

/** File that runs `aep`. */
export const MAIN_PROGRAM: string = fileURLToPath(new URL('../bin/aep.js', import.meta.url));
