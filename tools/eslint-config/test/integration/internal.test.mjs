import { join } from 'node:path';

import { ESLint } from 'eslint';
import tseslint from 'typescript-eslint';
import { expect, it } from 'vitest';

import { config } from '../../src/index.mjs';

const eslint = new ESLint({
  cwd: join(import.meta.dirname, '../../../..'),
  overrideConfigFile: true,
  overrideConfig: [...config, tseslint.configs.disableTypeChecked],
  ruleFilter: ({ ruleId }) => ruleId === 'aepkit/no-internal-imports',
});

async function findRejectedLines(filePath, text) {
  const [{ messages, fatalErrorCount }] = await eslint.lintText(text, { filePath });
  expect(fatalErrorCount).toBe(0);
  return messages.map(({ line }) => line);
}

const PROGRAM = `import { a } from '@aepkit/hub/durable';
import { b } from '@aepkit/hub/internal';
await import('@aepkit/access/internal/principal');
export { c } from "@aepkit/utils/http";`;

it.each([
  'README.md',
  'packages/hub/README.md',
  'docs/kit/new.md',
  'docs/examples/toy-log/new.js',
  'packages/subscription-model/examples/new.ts',
])('%s may import nothing internal', async (file) => {
  expect(await findRejectedLines(file, PROGRAM)).toEqual([2, 3, 4]);
});

it('binding-mqtt may import nothing internal but utils', async () => {
  expect(await findRejectedLines('packages/binding-mqtt/src/new.ts', PROGRAM)).toEqual([2, 3]);
});

it('the rest of the kit may import internal entries', async () => {
  expect(await findRejectedLines('packages/server/src/new.ts', PROGRAM)).toEqual([]);
});

it('a guide may mention an internal entry in its prose', async () => {
  expect(await findRejectedLines('docs/kit/new.md', "Don't use `@aepkit/utils`.")).toEqual([]);
});
