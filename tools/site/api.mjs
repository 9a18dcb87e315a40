// `npm run api`: regenerates the records of the public API. With `--check`, it only compares them.
import { join } from 'node:path';

import { getPackages } from '@manypkg/get-packages';

import { createRecords, findOutdated, writeRecords } from './src/api-record.mjs';
import { ROOT } from './src/pages.mjs';

const folder = join(ROOT, 'api');
const { packages } = await getPackages(ROOT);
const records = await createRecords(packages);
if (!process.argv.includes('--check')) writeRecords(folder, records);

const outdated = findOutdated(folder, records);
if (outdated.length > 0) {
  console.error(`These records in api/ don't match the public API: ${outdated.join(', ')}`);
  console.error('If you meant to change the API, run npm run api and commit the result.');
  process.exitCode = 1;
}
