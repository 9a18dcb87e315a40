import { hash, timingSafeEqual } from 'node:crypto';

import { AccessConfigError, type AccessConfigErrorCode, AccessError } from './errors.js';
import { isPeerToken, type ProvedPeer, toPeerToken } from './peer.js';
import {
  ANONYMOUS,
  isTokenName,
  OWNER,
  type Principal,
  type Restriction,
  type Scope,
  SCOPES,
  UNKNOWN,
} from './principal.js';

/** Minimum length of a token in characters. */
export const MIN_TOKEN_CHARS = 16;
/** Maximum length of a token in characters. */
export const MAX_TOKEN_CHARS = 1024;
/** Maximum number of tokens. Each request is compared with all of them. */
export const MAX_TOKENS = 1000;

/** A token with its scopes. */
export interface TokenEntry {
  /**
   * The sender's name, also used in logs: 1 to 64 characters of `A-Z a-z 0-9 . _ -`, but not
   * `owner`, `anonymous` or `unknown`.
   */
  readonly name: string;
  /** Who the token belongs to, with the same rules as `name`. Default: none. */
  readonly person?: string | undefined;
  /**
   * Whether the token reads and controls only its own sessions, and those of the other tokens of
   * its `person`. Default `false`.
   */
  readonly ownSessions?: boolean | undefined;
  /**
   * The token itself, or `sha256:` and the 64 lower-case hex digits of its SHA-256. For a caller
   * authenticated by its transport, it is the result of {@link toPeerToken}.
   */
  readonly token: string;
  readonly scopes: readonly Scope[];
  /** Default: all agents and sessions. A list has 1 to 100 values, without `*`. */
  readonly only?: Restriction | undefined;
  /** When the token expires, in milliseconds since the Unix epoch. Default: never. */
  readonly expiresAt?: number | undefined;
  /**
   * Events or requests per second. `@aepkit/endpoint` enforces it. Default: the endpoint's limit.
   */
  readonly rate?: number | undefined;
}

// RFC 6750 §2.1, b64token. It has no comma, so two `Authorization` headers that were joined with a
// comma are rejected.
const TOKEN = /^[A-Za-z0-9._~+/-]+=*$/;
/** Spaces that are accepted between `Bearer` and a token of the maximum length. */
const MAX_SPACES = 8;

/** Returns whether a string has the form of a bearer token. */
export function isTokenText(text: string): boolean {
  return text.length <= MAX_TOKEN_CHARS && TOKEN.test(text);
}

/**
 * Returns the token of an `Authorization` header. Undefined unless it is exactly one bearer token.
 */
export function parseBearer(header: string): string | undefined {
  if (header.length > 'Bearer'.length + MAX_SPACES + MAX_TOKEN_CHARS) return undefined;
  const match = /^bearer +(\S+)$/i.exec(header);
  const token = match?.[1];
  return token !== undefined && isTokenText(token) ? token : undefined;
}

/**
 * Creates an entry with all scopes for a single token, such as the value of `AEP_TOKEN`. The entry
 * contains only a hash of the token.
 *
 * @throws AccessConfigError `invalid-token`
 */
export function singleToken(token: string): TokenEntry {
  return checkEntry({ name: 'default', token, scopes: SCOPES }, 'token');
}

const TOKEN_SCOPES: readonly Scope[] = [...SCOPES, 'metrics'];
const MAX_RESTRICTED_VALUES = 100;
const HASHED = /^sha256:([0-9a-f]{64})$/;
const NAME_RULE = `1 to 64 characters of A-Z a-z 0-9 . _ - and is none of: ${OWNER}, ${ANONYMOUS}, ${UNKNOWN}`;

/** Returns the hash of a token: `sha256:` and hex digits. Throws `invalid-token`. */
function hashToken(token: string, place: string, line?: number): string {
  if (HASHED.test(token)) return token;
  if (token.length >= MIN_TOKEN_CHARS && isTokenText(token)) {
    return `sha256:${hash('sha256', token)}`;
  }
  const rule = `a token has ${MIN_TOKEN_CHARS} to ${MAX_TOKEN_CHARS} characters of A-Z a-z 0-9 . _ ~ + / - and "=" at the end`;
  throw new AccessConfigError('invalid-token', `${place}: ${rule}`, line);
}

/**
 * Checks an entry. `place` names it in errors. Errors quote no property: after a mistake in a token
 * file, any of them could contain the token.
 */
export function checkEntry(entry: TokenEntry, place: string, line?: number): TokenEntry {
  const { name, person = name, token, scopes, only, expiresAt, rate } = entry;
  const invalid = (code: AccessConfigErrorCode, rule: string): AccessConfigError =>
    new AccessConfigError(code, `${place}: ${rule}`, line);
  if (!isTokenName(name)) throw invalid('invalid-name', `a name has ${NAME_RULE}`);
  if (!isTokenName(person)) throw invalid('invalid-name', `a person has ${NAME_RULE}`);
  if (!isScopeList(scopes, TOKEN_SCOPES) || scopes.length === 0) {
    throw invalid('invalid-scope', `scopes are one or more of ${TOKEN_SCOPES.join(', ')}`);
  }
  if (typeof token !== 'string') throw invalid('invalid-token', 'a token is a string');
  if (!Object.values(only ?? {}).every(isValueList)) {
    throw invalid(
      'invalid-limit',
      `name 1 to ${MAX_RESTRICTED_VALUES} agents or sessions, each in full and without "*"`,
    );
  }
  if (expiresAt !== undefined && Number.isNaN(new Date(expiresAt).getTime())) {
    throw invalid('invalid-limit', 'expires must be a time such as 2030-01-31T08:00:00Z');
  }
  if (rate !== undefined && !(Number.isSafeInteger(rate) && rate > 0)) {
    throw invalid('invalid-limit', 'rate must be an integer of at least 1');
  }
  return {
    ...entry,
    token: isPeerToken(token) ? token : hashToken(token, place, line),
    scopes: TOKEN_SCOPES.filter((scope) => scopes.includes(scope)),
  };
}

/** Returns whether a value is a list that has only allowed scopes. */
export const isScopeList = (value: unknown, allowed: readonly Scope[]): boolean =>
  Array.isArray(value) && value.every((scope: Scope) => allowed.includes(scope));

/** The values become part of filters, which allow no `*` in `agent` and `session`. */
function isValueList(values: unknown): boolean {
  if (!Array.isArray(values) || values.length === 0 || values.length > MAX_RESTRICTED_VALUES) {
    return false;
  }
  return values.every((value) => typeof value === 'string' && value !== '' && !value.includes('*'));
}

/** The rights of an entry, and their end in milliseconds since 1970. */
interface Grant {
  readonly principal: Principal;
  readonly expiresAt: number;
}

interface StoredToken extends Grant {
  readonly digest: Buffer;
}

function storedToken(hashed: string, principal: Principal, expiresAt = Infinity): StoredToken {
  return {
    digest: Buffer.from(hashed.slice('sha256:'.length), 'hex'),
    principal: Object.freeze(principal),
    expiresAt,
  };
}

function unlessExpired(grant: Grant | undefined): Principal | undefined {
  return grant !== undefined && Date.now() < grant.expiresAt ? grant.principal : undefined;
}

/** The owner with the rights that an agent may have, too: it can emit and observe. */
export const LIMITED_OWNER: Principal = Object.freeze({
  name: OWNER,
  authenticated: true,
  scopes: new Set<Scope>(['emit', 'observe']),
  needsProof: true,
});

/**
 * Throws if two entries have the same name or token, or if there are more than {@link MAX_TOKENS}.
 */
export function checkUnique(
  entries: readonly TokenEntry[],
  place: (index: number) => string,
  lines?: readonly number[],
): void {
  if (entries.length > MAX_TOKENS) {
    throw new AccessConfigError('too-many-tokens', `more than ${MAX_TOKENS} tokens. Remove some`);
  }
  const names = new Set<string>();
  const tokens = new Set<string>();
  for (const [index, { name, token }] of entries.entries()) {
    if (names.has(name)) {
      throw new AccessConfigError(
        'duplicate-name',
        `${place(index)}: this name is used above. Choose another one`,
        lines?.[index],
      );
    }
    if (tokens.has(token)) {
      throw new AccessConfigError(
        'duplicate-token',
        `${place(index)}: this token is used above. Remove one of the two`,
        lines?.[index],
      );
    }
    names.add(name);
    tokens.add(token);
  }
}

/** The two tokens of the owner. */
export interface OwnerTokens {
  readonly ownerToken?: string | undefined;
  readonly limitedOwnerToken?: string | undefined;
}

function storedOwnerTokens({ ownerToken, limitedOwnerToken }: OwnerTokens): StoredToken[] {
  const stored: StoredToken[] = [];
  if (ownerToken !== undefined) {
    const scopes = new Set<Scope>([...SCOPES, 'owner']);
    const owner = { name: OWNER, authenticated: true, scopes };
    stored.push(storedToken(hashToken(ownerToken, 'ownerToken'), owner));
  }
  if (limitedOwnerToken !== undefined) {
    stored.push(storedToken(hashToken(limitedOwnerToken, 'limitedOwnerToken'), LIMITED_OWNER));
  }
  return stored;
}

/** Returns the name of a token, and those of the other tokens of its person. */
function findOwnSenders({ name, person }: TokenEntry, all: readonly TokenEntry[]): string[] {
  if (person === undefined) return [name];
  return all.filter((other) => other.person === person).map((other) => other.name);
}

/** Tokens of an endpoint. It stores only their hashes. */
export class TokenTable {
  /** Hashes of the configured tokens. They serve as secrets, so no peer is among them. */
  readonly hashes: readonly string[];
  /** Person of each configured token, by its name. */
  readonly people: ReadonlyMap<string, string | undefined>;
  readonly #byId = new Map<string, Grant>();
  readonly #peers = new Map<string, Grant>();
  readonly #all: StoredToken[] = [];

  constructor(entries: readonly TokenEntry[], owner: OwnerTokens = {}) {
    const checked = entries.map((entry, index) => checkEntry(entry, `tokens[${index}]`));
    checkUnique(checked, (index) => `tokens[${index}]`);
    this.hashes = checked.map(({ token }) => token).filter((token) => !isPeerToken(token));
    this.people = new Map(checked.map(({ name, person }) => [name, person]));
    for (const entry of checked) {
      const { name, token, scopes, rate, expiresAt = Infinity } = entry;
      const only =
        entry.ownSessions === true
          ? { ...entry.only, sender: findOwnSenders(entry, checked) }
          : entry.only;
      // `token` is a hash already, but a secret one: see `Access.tokenHashes`. The id is not
      // secret, so it gets a hash of that hash.
      const tokenId = `${name}#${hash('sha256', token).slice(0, 16)}`;
      const principal = { name, scopes: new Set(scopes), authenticated: true, only, tokenId, rate };
      const grant = { principal: Object.freeze(principal), expiresAt };
      this.#byId.set(tokenId, grant);
      if (isPeerToken(token)) this.#peers.set(token, grant);
      else this.#all.push(storedToken(token, principal, expiresAt));
    }
    this.#all.push(...storedOwnerTokens(owner));
  }

  get size(): number {
    return this.#all.length + this.#peers.size;
  }

  byId(tokenId: string): Principal | undefined {
    return unlessExpired(this.#byId.get(tokenId));
  }

  byPeer(peer: ProvedPeer): Principal | undefined {
    return unlessExpired(this.#peers.get(toPeerToken(peer)));
  }

  /**
   * Returns the principal of a token. It always compares all hashes, each in constant time. So the
   * time shows neither how much of a token was right, nor which token it was. Throws AccessError if
   * the token has expired.
   */
  find(token: string): Principal | undefined {
    const presented = hash('sha256', token, 'buffer');
    // Tokens are numbered from 1, and at most one matches. Arithmetic finds its number without a
    // branch.
    let found = 0;
    let number = 0;
    for (const { digest } of this.#all) {
      number += 1;
      found += number * Number(timingSafeEqual(presented, digest));
    }
    const stored = this.#all[found - 1];
    if (stored !== undefined && Date.now() >= stored.expiresAt) {
      throw new AccessError(
        'invalid-token',
        'the token has expired. Ask the operator for a new one',
      );
    }
    return stored?.principal;
  }
}
