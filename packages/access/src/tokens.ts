import { createHash, timingSafeEqual } from 'node:crypto';

import { AccessConfigError } from './errors.js';
import { type Principal, type Scope, SCOPES } from './principal.js';

/** Minimum length of a token in characters. */
export const MIN_TOKEN_CHARS = 16;
/** Maximum length of a token in characters. */
export const MAX_TOKEN_CHARS = 1024;
/** Maximum number of tokens. Each request is compared with all of them. */
export const MAX_TOKENS = 1000;

/** A token with its scopes. */
export interface TokenEntry {
  /** Name for logs and rosters: 1 to 64 characters of `A-Z a-z 0-9 . _ -`, but not `anonymous`. */
  readonly name: string;
  /** The token itself, or `sha256:` and the 64 lower-case hex digits of its SHA-256. */
  readonly token: string;
  readonly scopes: readonly Scope[];
}

// RFC 6750 §2.1, b64token. It has no comma, so two joined headers are rejected.
const TOKEN = /^[A-Za-z0-9._~+/-]+=*$/;
const MAX_SPACES = 8;

/** Returns whether a string has the form of a bearer token. */
export function isTokenText(text: string): boolean {
  return text.length > 0 && text.length <= MAX_TOKEN_CHARS && TOKEN.test(text);
}

/** Returns the token of an `Authorization` header. Undefined unless it is exactly one bearer token. */
export function parseBearer(header: string): string | undefined {
  if (header.length > 'Bearer'.length + MAX_SPACES + MAX_TOKEN_CHARS) return undefined;
  const match = /^bearer +(\S+)$/i.exec(header);
  const token = match?.[1];
  return token !== undefined && isTokenText(token) ? token : undefined;
}

/**
 * Creates an entry with all scopes for a single token, such as the value of `AEP_TOKEN`. The entry contains only a hash of the token.
 *
 * @param name shown in logs. Default `default`
 * @throws AccessConfigError `invalid-token`, `invalid-name`
 */
export function singleToken(token: string, name = 'default'): TokenEntry {
  return checkEntry({ name, token, scopes: SCOPES }, 'token');
}

/**
 * Parses the text of a token file. Each line is `name scopes token`, separated by spaces or tabs. `scopes` is a comma-separated list
 * of `emit`, `observe`, `control`, or `all`. `token` is the token, or `sha256:` and 64 hex digits. Empty lines and lines
 * that start with `#` are skipped.
 *
 * Your program reads the file, and checks that only its owner can read it. The returned entries contain hashes instead of tokens.
 *
 * @throws AccessConfigError with the line: `invalid-line`, `invalid-name`, `invalid-scope`, `invalid-token`,
 * `duplicate-name`, `duplicate-token`, `too-many-tokens`.
 * @example
 * parseTokenFile('# who        what          secret\nlaptop-hooks emit          c3VwZXItc2VjcmV0LTE\n');
 */
export function parseTokenFile(text: string): TokenEntry[] {
  const entries: TokenEntry[] = [];
  const lines: number[] = [];
  for (const [index, raw] of text.replace(/^\uFEFF/, '').split(/\r?\n/).entries()) {
    const content = raw.trim();
    if (content === '' || content.startsWith('#')) continue;
    const line = index + 1;
    const place = `line ${line}`;
    const [name, scopes, token, ...rest] = content.split(/[ \t]+/);
    if (name === undefined || scopes === undefined || token === undefined || rest.length > 0) {
      throw new AccessConfigError('invalid-line', `${place}: expected "name scopes token"`, line);
    }
    const listed = scopes === 'all' ? SCOPES : (scopes.split(',') as Scope[]);
    entries.push(checkEntry({ name, token, scopes: listed }, place, line));
    lines.push(line);
  }
  checkUnique(entries, (index) => `line ${String(lines[index])}`, lines);
  return entries;
}

const NAME = /^[A-Za-z0-9._-]{1,64}$/;
const HASHED = /^sha256:([0-9a-f]{64})$/;

/** Name of a caller without a token. */
export const ANONYMOUS = 'anonymous';

function sha256(text: string): Buffer {
  return createHash('sha256').update(text, 'utf8').digest();
}

/** Returns the hash of a token: `sha256:` and hex digits. Throws `invalid-token`. */
function hashToken(token: string, place: string, line?: number): string {
  if (HASHED.test(token)) return token;
  if (token.length < MIN_TOKEN_CHARS || !isTokenText(token)) {
    throw new AccessConfigError(
      'invalid-token',
      `${place}: a token has ${MIN_TOKEN_CHARS} to 1024 characters of A-Z a-z 0-9 . _ ~ + / - and "=" at the end`,
      line,
    );
  }
  return `sha256:${sha256(token).toString('hex')}`;
}

/** Checks an entry. `place` names it in errors. Errors quote no member, because a user may have swapped the columns. */
function checkEntry(entry: TokenEntry, place: string, line?: number): TokenEntry {
  const { name, token } = entry;
  const scopes: unknown = entry.scopes;
  if (typeof name !== 'string' || !NAME.test(name) || name === ANONYMOUS) {
    throw new AccessConfigError('invalid-name', `${place}: a name has 1 to 64 characters of A-Z a-z 0-9 . _ - and is not "anonymous"`, line);
  }
  if (!Array.isArray(scopes) || scopes.length === 0 || !scopes.every((scope: unknown) => SCOPES.some((known) => known === scope))) {
    throw new AccessConfigError('invalid-scope', `${place}: scopes are one or more of ${SCOPES.join(', ')}`, line);
  }
  if (typeof token !== 'string') throw new AccessConfigError('invalid-token', `${place}: a token is a string`, line);
  return { name, token: hashToken(token, place, line), scopes: SCOPES.filter((scope) => entry.scopes.includes(scope)) };
}

/** Throws if two entries have the same name or token. */
function checkUnique(entries: readonly TokenEntry[], place: (index: number) => string, lines?: readonly number[]): void {
  if (entries.length > MAX_TOKENS) throw new AccessConfigError('too-many-tokens', `more than ${MAX_TOKENS} tokens`);
  const names = new Set<string>();
  const tokens = new Set<string>();
  for (const [index, { name, token }] of entries.entries()) {
    if (names.has(name)) throw new AccessConfigError('duplicate-name', `${place(index)}: this name is used above`, lines?.[index]);
    if (tokens.has(token)) throw new AccessConfigError('duplicate-token', `${place(index)}: this token is used above`, lines?.[index]);
    names.add(name);
    tokens.add(token);
  }
}

/** Tokens of an endpoint. It stores only their hashes. */
export class TokenTable {
  readonly #digests: Buffer[];
  readonly #principals: readonly Principal[];
  readonly #scopes: ReadonlyMap<string, readonly Scope[]>;

  constructor(entries: readonly TokenEntry[], ownerKey?: string) {
    const checked = entries.map((entry, index) => checkEntry(entry, `tokens[${index}]`));
    checkUnique(checked, (index) => `tokens[${index}]`);
    this.#scopes = new Map(checked.map(({ name, scopes }) => [name, scopes]));
    // A token may have the name `owner`, too.
    const all = ownerKey === undefined ? checked : [...checked, { name: 'owner', token: hashToken(ownerKey, 'ownerKey'), scopes: [...SCOPES, 'owner'] as const }];
    this.#digests = all.map(({ token }) => Buffer.from(token.slice('sha256:'.length), 'hex'));
    this.#principals = all.map(({ name, scopes }) => Object.freeze({ name, scopes: new Set<Scope>(scopes), authenticated: true }));
  }

  get size(): number {
    return this.#digests.length;
  }

  scopesOf(name: string): readonly Scope[] | undefined {
    return this.#scopes.get(name);
  }

  /**
   * Returns the principal of a token. It always compares all hashes, each in constant time. So the time shows neither how much of a token was
   * right, nor which token it was.
   */
  find(token: string): Principal | undefined {
    const presented = sha256(token);
    let found = 0;
    let number = 0;
    for (const digest of this.#digests) {
      number += 1;
      found += number * Number(timingSafeEqual(presented, digest));
    }
    return this.#principals[found - 1];
  }
}
