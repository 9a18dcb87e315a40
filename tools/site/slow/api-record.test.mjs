import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { createRecords, findOutdated, writeRecords } from '../src/api-record.mjs';

/** Writes a built package, given the declarations of each entry. */
function writePackage(folder, name, entries) {
  mkdirSync(folder.file(`${name}/dist/internal`), { recursive: true });
  const exports = {};
  for (const [entry, text] of Object.entries(entries)) {
    writeFileSync(folder.file(`${name}/dist/${entry}.d.ts`), text);
    exports[`./${entry}`] = { types: `./dist/${entry}.d.ts` };
  }
  return { dir: folder.file(name), packageJson: { name: `@aepkit/${name}`, exports } };
}

it('a record has the public entries and the types they reach, and nothing else', async () => {
  await using folder = await tempDir();
  const records = await createRecords([
    writePackage(folder, 'utils', { time: 'export interface Clock { now(): number }' }),
    writePackage(folder, 'envelope', { id: 'export type Id = string;' }),
    writePackage(folder, 'hub', {
      main: "export { open as default, type Hub } from './internal/hub.js';",
      'internal/hub': `
        import type { Id } from '../../../envelope/dist/id.js';
        import type { Clock } from '../../../utils/dist/time.js';
        export interface Wiring {}
        /** A comment. */
        export declare function open(clock: Clock): Hub;
        export declare class Hub {
          #private;
          protected rewire(): Wiring;
          id: Id;
          /** @internal */
          wiring: Wiring;
        }`,
    }),
  ]);

  expect([...records.keys()]).toEqual(['envelope.md', 'hub.md']);
  expect(records.get('hub.md').match(/(?<=```ts\n)[^`]+/g)).toEqual([
    'export type { Hub };\nexport { open as default };\n',
    'declare class Hub {\n  id: Id;\n}\n\ndeclare function open(clock: Clock): Hub;\n',
    'interface Clock {\n  now(): number;\n}\n',
  ]);
});

it('stale, missing and orphaned records are outdated until they are regenerated', async () => {
  await using folder = await tempDir();
  for (const name of ['same.md', 'stale.md', 'orphan.md']) writeFileSync(folder.file(name), 'old');
  const records = new Map(
    Object.entries({ 'same.md': 'old', 'stale.md': 'new', 'missing.md': 'new' }),
  );
  expect(findOutdated(folder.path, records)).toEqual(['stale.md', 'missing.md', 'orphan.md']);

  writeRecords(folder.path, records);
  expect(findOutdated(folder.path, records)).toEqual([]);
  expect(readdirSync(folder.path)).toHaveLength(3);
});
