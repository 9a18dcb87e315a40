import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { VENDOR_NAMES, vendorName } from '@aepkit/model/activity';
import { expect, it } from 'vitest';

import { MIGRATIONS, SCHEMA_VERSION } from '../../src/migrations.js';
import { REBUILD, ROW_TABLES } from '../../src/schema.js';
import { deriveRecord, parseLines, readInput, type RecordLine } from '../derived-record.js';

/** Its first line is the schema version that it was recorded under. */
const RECORD = fileURLToPath(new URL('../fixtures/derived-record.jsonl', import.meta.url));
const UPDATE = 'pnpm vitest run packages/monitor/history/test/integration/derived.test.ts -u';

const NEEDS_MIGRATION = `Stored Events now give other rows or search text, so existing histories would be stale.
If you meant that, append this to MIGRATIONS in packages/monitor/history/src/migrations.ts:

  { from: ${SCHEMA_VERSION}, to: ${SCHEMA_VERSION + 1}, sql: REBUILD },

Then run "${UPDATE}", and add a changeset.
If your branch already adds that migration, restore derived-record.jsonl from main instead, and run the same command.
`;

it('the rows and search text of stored Events only change with a migration that rebuilds them', async () => {
  const [version, ...recorded] = parseLines(readFileSync(RECORD, 'utf8')) as [
    number,
    ...RecordLine[],
  ];
  const lines = deriveRecord();

  // This isn't a snapshot, so `-u` stops here. It can still add a session that's new in the input.
  if (!MIGRATIONS.some(({ from, sql }) => from >= version && sql.includes(REBUILD))) {
    for (const [group, expected] of Map.groupBy(recorded, ([name]) => name)) {
      const actual = lines.filter(([name]) => name === group);
      expect(actual, NEEDS_MIGRATION).toEqual(expected);
    }
  }

  const text = [SCHEMA_VERSION, ...lines].map((line) => `${JSON.stringify(line)}\n`).join('');
  await expect(text, `Update the record with "${UPDATE}"`).toMatchFileSnapshot(RECORD);
});

it('a rebuild gives the same rows and search text as storing the Events one by one', () => {
  expect(deriveRecord(REBUILD)).toEqual(deriveRecord());
});

it('the record covers every vendor type and every table of rows', () => {
  const advice = 'Append a session to fixtures/derived-input.jsonl that covers these';
  const names = new Set(readInput().map(({ event }) => vendorName(event.type)));
  const rows = deriveRecord().filter(([group]) => group !== '*');
  const tables = new Set(rows.map(([, table]) => table));
  const missing = [
    ...VENDOR_NAMES.filter((name) => !names.has(name)),
    ...ROW_TABLES.filter((table) => !tables.has(table)),
  ];
  expect(missing, advice).toEqual([]);
});
