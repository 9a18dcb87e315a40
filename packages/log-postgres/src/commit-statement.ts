// The statement that stores a group of Events, and its arguments.
import { timeMs, type WireEvent } from '@aepkit/envelope';
import { type Attributes, attributesOf, epochOf, textOf } from '@aepkit/envelope/internal';
import type { Admission } from '@aepkit/hub';
import type { PendingBatch } from '@aepkit/hub/internal';

import type { Query } from './database.js';
import { digestName, escaped, toMillis } from './sql.js';

/** A session that a batch adds to. */
export interface SessionWrite {
  readonly session: string;
  readonly batch: PendingBatch;
}

export interface Group {
  readonly writes: readonly SessionWrite[];
  readonly events: readonly WireEvent[];
  /** One for each Event. */
  readonly senders: readonly string[];
}

export interface Commit {
  /** 1-based indexes of written sessions that other senders own. If set, nothing was stored. */
  readonly taken: readonly number[] | null;
  readonly admissions: readonly Admission[];
  readonly commit_tag: string;
  readonly previous_tag: string;
  readonly time: number;
}

/** An argument of `aepkit.append`: a list with one value per Event. */
interface Column {
  readonly type: 'uuid' | 'text' | 'bigint';
  readonly read: (event: Attributes, digest: typeof digestName) => unknown;
}

/**
 * The Events' attributes, in the order of `aepkit.append`. Each is sent as one delimited string,
 * which is faster than an array. The delimiter is ASCII 30, which can't occur in escaped names. An
 * empty value means NULL.
 */
const COLUMNS: readonly Column[] = [
  { type: 'uuid', read: (event) => digestName(event.id) },
  { type: 'uuid', read: (event, digest) => digest(event.source) },
  { type: 'uuid', read: (event, digest) => digest(event.session) },
  { type: 'text', read: (event) => escaped(event.source) },
  { type: 'text', read: (event) => escaped(event.session) },
  { type: 'bigint', read: (event) => epochOf(event) },
  { type: 'bigint', read: (event) => event.seq },
  { type: 'bigint', read: (event) => timeMs(event.time) },
  { type: 'text', read: (event) => event.type },
];

const COLUMN_ARRAYS = COLUMNS.map(
  ({ type }, index) => `string_to_array($${index + 6}, chr(30), '')::${type}[]`,
);

/** PostgreSQL's number for the type `text`. */
const TEXT_TYPE = 25;

/**
 * Returns a row if the server was built with LZ4, and nobody has chosen a method. With text, the
 * default `pglz` takes as long as the rest of a commit.
 */
const MAY_USE_LZ4 = `
  SELECT
  FROM pg_settings
  WHERE name = 'default_toast_compression'
    AND 'lz4' = ANY (enumvals)
    AND source = 'default'`;

/**
 * Stores a group of Events, and returns an admission for each.
 *
 * - $1 to $3: from {@link encodeWrites}
 * - $4: the senders
 * - $5: whether to use LZ4. That only lasts for this transaction, since a pooler would pass a
 *   session's setting on to the app. The condition is evaluated before the function.
 * - then the {@link COLUMNS}
 * - last the texts, since `pg` would copy them again to make room for another value
 */
const COMMIT = `
  SELECT
    to_json(taken) AS taken,
    to_json(admissions) AS admissions,
    commit_tag,
    previous_tag,
    ${toMillis('now()')} AS time
  FROM aepkit.append(
    $1, $2, $3,
    ${COLUMN_ARRAYS.join(', ')},
    $${COLUMNS.length + 6},
    string_to_array($4, chr(30))
  )
  WHERE NOT $5 OR (SELECT set_config('default_toast_compression', 'lz4', true)) IS NOT NULL`;

/** Returns a function that commits a group. */
export function createCommit(query: Query): (group: Group) => Promise<Commit | undefined> {
  let usesLz4: boolean | undefined;
  return async ({ writes, events, senders }) => {
    try {
      usesLz4 ??= await mayUseLz4(query);
      const [commit] = await query<Commit>(
        COMMIT,
        ...encodeWrites(writes),
        senders.join('\x1e'),
        usesLz4,
        ...encodeColumns(events),
        encodeTexts(events),
      );
      return commit;
    } catch (error) {
      // A failover may have led to another build.
      usesLz4 = undefined;
      throw error;
    }
  };
}

/** A hardened server may hide `pg_settings`, and a query that names it then fails. */
async function mayUseLz4(query: Query): Promise<boolean> {
  const allowed = await query("SELECT WHERE has_table_privilege('pg_settings', 'SELECT')");
  return allowed.length > 0 && (await query(MAY_USE_LZ4)).length > 0;
}

/** Builds the `written_…` arguments for `aepkit.append`. */
function encodeWrites(writes: readonly SessionWrite[]): unknown[][] {
  return [
    writes.map(({ session }) => digestName(session)),
    writes.map(({ batch }) => batch.sender.name),
    writes.map(({ batch }) => batch.sender.mayAdopt),
  ];
}

/** Returns a string for each of {@link COLUMNS}. */
function encodeColumns(events: readonly WireEvent[]): string[] {
  // A group has few different sources and sessions, so each name is hashed only once.
  const digests = new Map<string | undefined, string | null>();
  const digest = (name: string | undefined): string | null => {
    if (!digests.has(name)) digests.set(name, digestName(name));
    return digests.get(name) ?? null;
  };
  const attributes = events.map(attributesOf);
  return COLUMNS.map(({ read }) => attributes.map((event) => read(event, digest)).join('\x1e'));
}

/** Copies the Events' bytes into the binary form of a `text[]`. `pg` sends a Buffer as binary. */
function encodeTexts(events: readonly WireEvent[]): Buffer {
  const texts = events.map(textOf);
  // One dimension, no NULLs, the elements' type, their number, and the first index.
  const head = [1, 0, TEXT_TYPE, texts.length, 1];
  const size = texts.reduce(
    (sum, text) => sum + 4 + (typeof text === 'string' ? Buffer.byteLength(text) : text.length),
    4 * head.length,
  );
  const bytes = Buffer.allocUnsafe(size);
  let at = head.reduce((end, number) => bytes.writeInt32BE(number, end), 0);
  for (const text of texts) {
    const length =
      typeof text === 'string' ? bytes.write(text, at + 4) : text.copyTo(bytes, at + 4);
    at = bytes.writeInt32BE(length, at) + length;
  }
  return bytes;
}
