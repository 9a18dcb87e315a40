import { sqlInteger } from '@aepkit/log-postgres/extend';
import { checkLimit } from '@aepkit/utils';

/**
 * Returns JSON text that `jsonb` accepts. It replaces the characters that PostgreSQL cannot store.
 */
export function jsonb(value: unknown): string {
  return JSON.stringify(value, (_name, member: unknown) =>
    typeof member === 'string' ? member.replace(/[\0\p{Surrogate}]/gu, '\ufffd') : member,
  );
}

/** Returns the value for `LIMIT`. Throws RangeError. */
export function sqlLimit(limit: number, least = 0): number {
  return sqlInteger(checkLimit('limit', limit, least));
}

/**
 * Joins the conditions that have a value with `AND`. Each `?` stands for the value of its
 * condition.
 */
export function conditions(parts: Readonly<Record<string, unknown>>): {
  sql: string;
  values: unknown[];
} {
  const given = Object.entries(parts).filter(([, value]) => value !== undefined && value !== null);
  const numbered = given.map(([sql], index) => sql.replaceAll('?', () => `$${index + 1}`));
  return {
    sql: ['true', ...numbered].join(' AND '),
    values: given.map(([, value]) => (typeof value === 'number' ? sqlInteger(value) : value)),
  };
}
