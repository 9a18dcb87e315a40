// `npm run reference` writes the API reference into tools/reference/dist.
import { join } from 'node:path';

import { writeReference } from './src/reference.mjs';

const hasWorked = await writeReference(join(import.meta.dirname, 'dist'), process.argv.slice(2));
process.exitCode = hasWorked ? 0 : 1;
