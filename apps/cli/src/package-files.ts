import { createRequire } from 'node:module';

/** Loads a JSON file or a library, without waiting. */
export const load = createRequire(import.meta.url);

/** Version of this package. */
export const VERSION: string = (load('../package.json') as { version: string }).version;
