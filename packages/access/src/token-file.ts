import { unescape } from 'node:querystring';

import { isRfc3339 } from '@aepkit/envelope/internal';
import { ignoreErrors } from '@aepkit/utils';

import { AccessConfigError } from './errors.js';
import { type Scope, SCOPES } from './principal.js';
import { checkUnique, normalizeEntry, type TokenEntry } from './tokens.js';

/**
 * The line that marks a collector's default token file as empty on purpose. Without it, a collector
 * that has had tokens assumes they were lost, and stays closed.
 */
export const NO_TOKENS_LINE = '# no tokens';

const LIMIT = /^(?<limit>agent|session|prefix|expires|rate|person|only(?==own$))=(?<value>.*)$/;

/**
 * Parses a token file into entries that hold hashes instead of tokens. It's up to you to read the
 * file and check that it's private.
 *
 * Each line is `name scopes token`, separated by spaces or tabs. Blank lines and lines that start
 * with `#` are skipped.
 *
 * - `name` is the sender. Several tokens can share one, if they have the same `person`.
 * - `scopes` is a comma-separated list of `emit`, `observe`, `control` and `metrics`, or `all`.
 * - `token` is the token, or `sha256:` and 64 hex digits. `user:UID` and `key:FINGERPRINT` stand
 *   for a caller authenticated by its transport.
 * - Restrictions can follow: `agent=a,b`, `session=a,b`, `prefix=a,b` (all percent-encoded),
 *   `expires=TIME`, `rate=N` (Events or requests per second), `person=NAME` and `only=own` (only
 *   the sessions of this token and its person).
 *
 * @throws {@link AccessConfigError} if a line is invalid or a duplicate, or there are too many
 * @example
 * ```ts
 * parseTokenFile('laptop-hooks emit c3VwZXItc2VjcmV0LTE agent=codex\n');
 * ```
 */
export function parseTokenFile(text: string): TokenEntry[] {
  const entries: TokenEntry[] = [];
  const lines: number[] = [];
  for (const [index, raw] of text.split('\n').entries()) {
    const content = raw.trim();
    const line = index + 1;
    // If lines end in CR alone, a comment would hide every token below it.
    if (content.includes('\r')) {
      const message = `line ${line}: has a lone CR. Save the file with LF or CRLF line endings`;
      throw new AccessConfigError('invalid-line', message, line);
    }
    if (content === '' || content.startsWith('#')) continue;
    entries.push(normalizeEntry(parseLine(content, line), `line ${line}`, line));
    lines.push(line);
  }
  checkUnique(entries, (index) => `line ${String(lines[index])}`, lines);
  return entries;
}

/** Returns the token on a line of a token file, if the line is valid and grants `scope`. */
export function findPlainToken(content: string, scope: Scope): string | undefined {
  const [entry] = ignoreErrors(() => parseTokenFile(content)) ?? [];
  if (entry?.scopes.includes(scope) !== true) return undefined;
  const { token } = parseLine(content.trim(), 1);
  // Normalizing only changes a plain token. A hash, key or user is nothing that a client can send.
  return token === entry.token ? undefined : token;
}

/** Returns the entry as it's written, with its values unchecked and its token unhashed. */
function parseLine(content: string, line: number): TokenEntry {
  const invalid = (): AccessConfigError =>
    new AccessConfigError(
      'invalid-line',
      `line ${line}: expected "name scopes token", then at most one each of agent=, session=, prefix=, expires=, rate=, person= and only=own`,
      line,
    );

  const [name, scopes, token, ...words] = content.split(/[ \t]+/);
  if (name === undefined || scopes === undefined || token === undefined) throw invalid();
  let entry: TokenEntry = {
    name,
    token,
    scopes: scopes === 'all' ? SCOPES : (scopes.split(',') as Scope[]),
  };
  const seen = new Set<string>();
  for (const word of words) {
    // Ignoring a misspelled restriction would grant more rights than intended.
    const { limit, value = '' } = LIMIT.exec(word)?.groups ?? {};
    if (limit === undefined || seen.has(limit)) throw invalid();
    seen.add(limit);
    entry = withLimit(entry, limit, value);
  }
  return entry;
}

/** An invalid time or rate becomes NaN, which `normalizeEntry` rejects. */
function withLimit(entry: TokenEntry, limit: string, value: string): TokenEntry {
  if (limit === 'expires') {
    return { ...entry, expiresAt: isRfc3339(value) ? Date.parse(value) : NaN };
  }
  if (limit === 'person') return { ...entry, person: value };
  if (limit === 'only') return { ...entry, ownSessions: true };
  if (limit === 'rate') return { ...entry, rate: Number(value) };
  const values = value.split(',').map((encoded) => unescape(encoded));
  const list = limit === 'prefix' ? 'sessionPrefixes' : limit;
  return { ...entry, only: { ...entry.only, [list]: values } };
}

/**
 * Formats an entry as a token file line, with the token hashed.
 *
 * @throws {@link AccessConfigError} if the entry is invalid
 */
export function tokenLine(entry: TokenEntry): string {
  const checked = normalizeEntry(entry, 'invalid token');
  const { name, scopes, token, person, ownSessions, only, expiresAt, rate } = checked;
  const limits = {
    person,
    only: ownSessions === true ? 'own' : undefined,
    agent: only?.agent?.map(encodeURIComponent).join(','),
    session: only?.session?.map(encodeURIComponent).join(','),
    prefix: only?.sessionPrefixes?.map(encodeURIComponent).join(','),
    expires: expiresAt === undefined ? undefined : new Date(expiresAt).toISOString(),
    rate,
  };
  const words = Object.entries(limits).flatMap(([limit, value]) =>
    value === undefined ? [] : `${limit}=${value}`,
  );
  return [name, scopes.join(','), token, ...words].join(' ');
}
