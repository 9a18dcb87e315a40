import { readFile } from 'node:fs/promises';

import { reservePort } from '@aepkit/testkit';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { needsCurl, skipUnless } from '@aepkit/testkit/system';
import { inject, it, onTestFinished } from 'vitest';

import { projectFolder } from '../src/lab-paths.js';
import { readWalkthrough } from '../src/walkthrough.js';
import { follow } from './terminal.js';

const PAGE = new URL('../../../docs/kit/on-call.md', import.meta.url);

it('the commands for the person on call print what their page shows', async () => {
  needsCurl();
  skipUnless(hasPostgres, 'needs PostgreSQL. On Debian: apt-get install postgresql');
  const database = await startPostgres();
  onTestFinished(database.remove);
  const page = (await readFile(PAGE, 'utf8'))
    .replace('postgres://aepkit@db.example/aepkit', database.url)
    .replaceAll('8788', String(await reservePort()));
  const { files, steps } = readWalkthrough(page)!;
  const setUp = `export PATH="$PWD/node_modules/.bin:$PATH" PGPASSWORD='${database.password}'`;
  const cli = inject('packages').find(({ name }) => name === '@aepkit/cli')!;
  await follow(
    { files, steps: [{ command: setUp, output: '' }, ...steps] },
    projectFolder(inject('lab'), cli),
  );
});
