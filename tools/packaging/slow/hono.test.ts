import { join } from 'node:path';

import { buildWire } from '@aepkit/testkit';
import { expect, inject, it } from 'vitest';

import { command, succeed } from '../src/command.js';
import { HONO_VERSIONS, honoProgram } from '../src/hono.js';
import { ROOT } from '../src/workspace.js';

const TSC = join(ROOT, 'node_modules/typescript/bin/tsc');
const FLAGS =
  '--singleThreaded --strict --noEmit --skipLibCheck --module nodenext --types node --typeRoots types/node_modules/@types';

it.each(HONO_VERSIONS)('the bindings compile and work in an app with Hono %s', async (version) => {
  const program = honoProgram(version);
  const options = { cwd: inject('lab') };
  // One run for both would read the types of a binding only once, with one of the versions.
  const compiled = await command(process.execPath, [TSC, ...FLAGS.split(' '), program], options);
  expect([compiled.code, compiled.stdout]).toEqual([0, '']);

  const { json, event } = buildWire();
  const stream = await succeed(process.execPath, [program, json], options);
  expect(stream).toContain(`"id":"${event.id}"`);
});
