// types.test.ts compiles the same programs.
import { buildWire } from '@aepkit/testkit';
import { expect, inject, it } from 'vitest';

import { succeed } from '../src/command.js';
import { HONO_VERSIONS, honoProgram } from '../src/hono.js';

it.each(HONO_VERSIONS)('the bindings work in an app with Hono %s', async (version) => {
  const { json, event } = buildWire();
  const stream = await succeed(process.execPath, [honoProgram(version), json], {
    cwd: inject('lab'),
  });
  expect(stream).toContain(`"id":"${event.id}"`);
});
