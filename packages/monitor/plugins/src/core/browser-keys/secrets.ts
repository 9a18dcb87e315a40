// Codes, tokens and nonces are never written to the data folder. If another program later takes
// over a standalone collector's port, nothing that a browser sends it is still valid.
import { hash } from 'node:crypto';

import { createSecret } from '@aepkit/access';
import { type Data, standardSchema } from '@aepkit/model/api/server';
import type { State, StateStore } from '@aepkit/plugin';
import * as Type from 'typebox';

const MAX_SECRETS = 1000;
const NONCE_TTL_MS = 60_000;
const NONCE_PART_BYTES = 16;
const MAX_USED_NONCES = 1000;
const EPHEMERAL = {
  shared: true,
  ephemeral: true,
  ifLost: 'If a pairing link fails, get a new one with: aep access pair',
};

const STORED_SECRET = Type.Object({
  /** The `tokenId` whose rights it gives, or null for the owner's. */
  token: Type.Union([Type.String(), Type.Null()]),
  /** The only origin at which a phone can use the code. */
  origin: Type.Optional(Type.String()),
  /** The id of the browser key that created the secret. Revoking that key revokes it too. */
  creator: Type.Optional(Type.String()),
  digest: Type.String(),
  expiresAt: Type.Number(),
});
type StoredSecret = Readonly<Data<typeof STORED_SECRET>>;

/** Rights and limits of a code or a sign-in token. */
export type Grant = Omit<StoredSecret, 'digest' | 'expiresAt'>;

/** Random strings that each stand for a grant. Only their hashes are kept. */
export class Secrets {
  readonly #state: State<readonly StoredSecret[]>;

  private constructor(state: State<readonly StoredSecret[]>) {
    this.#state = state;
  }

  static async load(store: StateStore, name: string): Promise<Secrets> {
    const schema = standardSchema(Type.Array(STORED_SECRET));
    return new Secrets(await store.open<readonly StoredSecret[]>({ ...EPHEMERAL, name, schema }));
  }

  async create(grant: Grant, expiresAt: number, bytes?: number): Promise<string> {
    const secret = createSecret(bytes);
    const entry = { ...grant, digest: hash('sha256', secret), expiresAt };
    await this.#state.update((entries) => evictFairly([...unexpired(entries), entry], MAX_SECRETS));
    return secret;
  }

  find(secret: string): Grant | undefined {
    return findSecret(this.#state.value, secret);
  }

  /** Like `find`, but succeeds only once, across all replicas. */
  async take(secret: string): Promise<Grant | undefined> {
    const before = await this.#state.update((entries) => {
      const match = findSecret(entries, secret);
      return match === undefined ? entries : entries?.filter((entry) => entry !== match);
    });
    return findSecret(before, secret);
  }
}

function findSecret(
  entries: readonly StoredSecret[] | undefined,
  secret: string,
): StoredSecret | undefined {
  const secretDigest = hash('sha256', secret);
  return entries?.find(
    ({ digest, expiresAt }) => digest === secretDigest && Date.now() < expiresAt,
  );
}

function unexpired<T extends { readonly expiresAt: number }>(entries: readonly T[] = []): T[] {
  return entries.filter(({ expiresAt }) => Date.now() < expiresAt);
}

/**
 * Above `max` entries, evicts the least recently used (or oldest) entry of the `token` that has the
 * most, so a guest can't push out the owner's.
 */
export function evictFairly<T extends Grant & { readonly usedAt?: number }>(
  entries: readonly T[],
  max: number,
): readonly T[] {
  if (entries.length <= max) return entries;
  const groups = [...Map.groupBy(entries, ({ token }) => token).values()];
  const largest = groups.reduce((a, b) => (b.length > a.length ? b : a));
  const [evicted] = largest.sort((a, b) => (a.usedAt ?? 0) - (b.usedAt ?? 0));
  return entries.filter((entry) => entry !== evicted);
}

const ROUND = Type.Object({
  prefix: Type.String(),
  expiresAt: Type.Number(),
  used: Type.Array(Type.String()),
});
type Round = Readonly<Data<typeof ROUND>>;

/**
 * Single-use nonces, valid for 30 to 60 seconds. Anyone can request one, so issuing must not cost a
 * write: each round of nonces shares an unpredictable prefix, and only used ones are stored.
 */
export class Nonces {
  readonly #state: State<readonly Round[]>;

  private constructor(state: State<readonly Round[]>) {
    this.#state = state;
  }

  static async load(store: StateStore): Promise<Nonces> {
    const schema = standardSchema(Type.Array(ROUND));
    return new Nonces(await store.open({ ...EPHEMERAL, name: 'browser-nonces', schema }));
  }

  async create(): Promise<string> {
    const next = {
      prefix: createSecret(NONCE_PART_BYTES),
      expiresAt: Date.now() + NONCE_TTL_MS,
      used: [],
    };
    const isFresh = ({ expiresAt }: Round): boolean =>
      next.expiresAt - expiresAt < NONCE_TTL_MS / 2;
    const before = await this.#state.update((entries = []) =>
      entries.some(isFresh) ? entries : [...unexpired(entries), next],
    );
    return (before?.find(isFresh) ?? next).prefix + createSecret(NONCE_PART_BYTES);
  }

  /** Consumes a nonce, and returns whether it was valid. Verify its signature first. */
  async take(nonce: string): Promise<boolean> {
    const digest = hash('sha256', nonce);
    const accepts = ({ prefix, expiresAt, used }: Round): boolean =>
      nonce.startsWith(prefix) && Date.now() < expiresAt && !used.includes(digest);
    const before = await this.#state.update((entries) => {
      if (entries?.some(accepts) !== true) return entries;
      return entries
        .map((round) => (accepts(round) ? { ...round, used: [...round.used, digest] } : round))
        .filter(({ used }) => used.length < MAX_USED_NONCES);
    });
    return before?.some(accepts) === true;
  }
}
