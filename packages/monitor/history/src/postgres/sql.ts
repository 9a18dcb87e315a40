import { sqlInteger } from '@aepkit/log-postgres/extend';
import { checkLimit } from '@aepkit/utils';

/** Serializes a value for `jsonb`, replacing the characters that PostgreSQL can't store. */
export function jsonb(value: unknown): string {
  // Those are escaped, in names too. Matching `\\` keeps an escaped backslash from starting one.
  return JSON.stringify(value).replace(
    /(\\\\)|\\u(?:0000|d[89a-f]..)/g,
    (_match, backslash?: string) => backslash ?? '\ufffd',
  );
}

/** Validates a `LIMIT`, throwing a RangeError if it's invalid. */
export function sqlLimit(limit: number, min = 0): number {
  return sqlInteger(checkLimit('limit', limit, min));
}

/** Joins conditions with `AND`, skipping those without a value. `?` binds a condition's value. */
export function conditions(parts: Readonly<Record<string, unknown>>): {
  sql: string;
  values: unknown[];
} {
  const pairs = Object.entries(parts).filter(([, value]) => value !== undefined && value !== null);
  const clauses = pairs.map(([sql], index) => sql.replaceAll('?', () => `$${index + 1}`));
  return {
    sql: ['true', ...clauses].join(' AND '),
    values: pairs.map(([, value]) => (typeof value === 'number' ? sqlInteger(value) : value)),
  };
}
