// A program that cleans up after a killed runner. Its input lists home folders, and ends when the
// runner does.
import { existsSync } from 'node:fs';
import { text } from 'node:stream/consumers';

import { removeHome } from './homes.mjs';

for (const home of (await text(process.stdin)).split('\n')) {
  if (existsSync(home)) await removeHome(home);
}
