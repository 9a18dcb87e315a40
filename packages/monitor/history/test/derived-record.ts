// Derives rows and search text from the Events in `fixtures/derived-input.jsonl`.
//
// In that file, a line without a `type` starts a session. Each line after it is an Event, whose
// place in the session gives it an id (`e0`, `e1`, …), a seq and a time in seconds, unless it has
// its own `seq` or `at`. A line with a `sender` is a command to the session.
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';

import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { emptyActivity } from '@aepkit/model/activity';

import { Database } from '../src/database.js';
import { toBatch } from '../src/group-commit.js';
import { migrate } from '../src/migrations.js';
import { DERIVED_NAMES, ROW_TABLES } from '../src/schema.js';
import { Writer } from '../src/writer.js';
import { derive } from './in-process.js';
import { sender } from './support.js';

const START = Date.parse('2026-01-01T00:00:00Z');
const ARRIVAL = Date.parse('2026-01-02T00:00:00Z');

type InputLine = Partial<AepEvent> & { readonly at?: number; readonly sender?: string };
type Row = Readonly<Record<string, unknown>>;

/** `group` is a session's name, or `*` for what all sessions share. */
export type RecordLine = readonly [group: string, table: string, row: Row];

export function parseLines<Line>(text: string): Line[] {
  return text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Line);
}

export function readInput(): (WireEvent & { readonly sender: string })[] {
  const text = readFileSync(new URL('fixtures/derived-input.jsonl', import.meta.url), 'utf8');
  let [header, start]: [InputLine, number] = [{}, 0];
  return parseLines<InputLine>(text).flatMap((line, number) => {
    if (line.type === undefined) {
      [header, start] = [line, number + 1];
      return [];
    }
    const index = number - start;
    const { at = index, sender: name, ...attributes } = line;
    const event = {
      aep: '0.1',
      id: `e${index}`,
      source: `aep://${name ?? 'test'}/${header.session}`,
      time: new Date(START + at * 1000).toISOString(),
      seq: name === undefined ? index : undefined,
      capture: 'full',
      ...header,
      ...attributes,
    } as AepEvent;
    return { event, json: JSON.stringify(event), sender: name ?? 'laptop' };
  });
}

/**
 * Returns the layout of the derived tables, followed by each session's rows in them. `sql` runs
 * once the Events are stored.
 */
export function deriveRecord(sql = ''): RecordLine[] {
  using db = new Database(':memory:');
  migrate(db, 0);
  const writer = new Writer(db, { path: ':memory:' });
  for (const wire of readInput()) {
    const [rows, name, mayAdopt, sessions] = toBatch([wire], sender(wire.sender));
    const [result] = writer.commit([[rows, name, mayAdopt, sessions, ARRIVAL]]).batches;
    if (!isDeepStrictEqual(result, ['admitted'])) throw new Error(`not stored: ${wire.json}`);
  }
  db.exec(sql);

  const layout = describeLayout(db);
  // The index doesn't keep its text, so a plain table receives it instead.
  db.exec('DROP TABLE texts; CREATE TABLE texts (text)');
  derive(db);

  const sessions = db.all<{ id: number; name: string }>('SELECT session AS id, name FROM sessions');
  return [...layout, ...sessions.flatMap(({ id, name }) => describeSession(db, id, name))];
}

function describeLayout(db: Database): RecordLine[] {
  const select = 'SELECT sql FROM sqlite_schema WHERE tbl_name = ? ORDER BY name';
  const tables = DERIVED_NAMES.flatMap((table) =>
    db
      .column<string>(select, table)
      .map((sql): RecordLine => ['*', table, { sql: sql.replace(/\s+/g, ' ') }]),
  );
  return [...tables, ['*', 'activities', { ...emptyActivity('', '') }]];
}

/** To stay small, this leaves out null columns and whatever an activity has from its start. */
function describeSession(db: Database, id: number, name: string): RecordLine[] {
  const json = db.value<string>('SELECT json FROM activities WHERE session = ?', id) ?? '{}';
  const empty: Row = { ...emptyActivity('', '') };
  const activity = omit(JSON.parse(json) as Row, (value, key) =>
    isDeepStrictEqual(value, empty[key]),
  );
  const rows = ROW_TABLES.flatMap((table) =>
    db
      .all<Row>(`SELECT * FROM ${table} WHERE sessionId = ? ORDER BY number`, id)
      .map((row) => omit(row, (value, key) => value === null || key === 'sessionId'))
      .map((row): RecordLine => [name, table, row]),
  );
  const texts = db.arrays<[id: string, text: string]>(
    'SELECT id, text FROM events JOIN texts ON texts.rowid = recency WHERE session = ? ORDER BY offset',
    id,
  );
  return [[name, 'activities', activity], ...rows, [name, 'texts', Object.fromEntries(texts)]];
}

function omit(row: Row, isOmitted: (value: unknown, key: string) => boolean): Row {
  return Object.fromEntries(Object.entries(row).filter(([key, value]) => !isOmitted(value, key)));
}
