import { defined, ignoreErrors, type JsonObject, type JsonValue } from '@aepkit/utils';

/**
 * Writes a value that `jsonIssue` has accepted. Unlike `JSON.stringify`, it keeps `Infinity`, which
 * is how a number such as 1e999 is parsed, so whatever a peer has sent can be written again.
 */
export function writeJson(value: JsonValue | bigint, { sort }: { readonly sort: boolean }): string {
  if (typeof value === 'bigint') return String(value);
  if (value === Infinity) return '1e999';
  if (value === -Infinity) return '-1e999';
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const write = (child: JsonValue): string => writeJson(child, { sort });
  if (Array.isArray(value)) return `[${value.map(write).join(',')}]`;
  const members = Object.entries(defined(value as JsonObject));
  if (sort) members.sort(([a], [b]) => (a < b ? -1 : 1));
  const texts = members.map(([name, member]) => `${JSON.stringify(name)}:${write(member)}`);
  return `{${texts.join(',')}}`;
}

/** {@link writeJson} in the value's own order, and mostly at the speed of `JSON.stringify`. */
export function stringify(value: unknown): string {
  // Some programs add a `toJSON`, which would quote or round a `bigint`.
  const json = 'toJSON' in BigInt.prototype ? undefined : ignoreErrors(() => JSON.stringify(value));
  // A `bigint` throws, and `Infinity` would have become `null`.
  return json === undefined || json.includes('null')
    ? writeJson(value as JsonValue, { sort: false })
    : json;
}
