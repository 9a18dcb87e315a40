// A stored value that fails its schema is discarded, so a schema must not change unnoticed.
import '@aepkit/testkit/home-guard';

import { readFile } from 'node:fs/promises';

import { createStateStore } from '@aepkit/endpoint/internal';
import type { StateStore } from '@aepkit/plugin';
import { tempDir } from '@aepkit/testkit';
import { own } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import { startMonitor } from '../../src/monitor/index.js';

const ADVICE = `A state's schema differs from state-schemas.json. Raise the state's version, add migrate, and record the new schema.
Keep the version only if each of the two schemas accepts every value saved under the other`;

it("the schema of each built-in plugin's state is the one recorded for its version", async () => {
  await using dir = await tempDir();
  using open = vi.spyOn(Object.getPrototypeOf(createStateStore()) as StateStore, 'open');
  const monitor = await startMonitor({ port: 0, data: dir.path, spool: 'off' });
  await monitor.close();

  const states = open.mock.calls
    .filter(([{ schema }]) => typeof schema !== 'function')
    .map(([{ name, version = 0, schema }]) => [name, { version, schema: own(schema, 'source') }]);
  const actual: unknown = JSON.parse(JSON.stringify(Object.fromEntries(states)));
  const recorded = await readFile(new URL('state-schemas.json', import.meta.url), 'utf8');
  expect(actual, ADVICE).toEqual(JSON.parse(recorded));
});
