// A browser registers its public key once, with a code that is part of the address of the page
// (`createCode`, `add`). From then on, it signs a nonce to get a token for its requests
// (`createNonce`, `signIn`, `find`).
import { createPublicKey, verify } from 'node:crypto';

import { Secrets } from '@aepkit/access';
import { standardSchema } from '@aepkit/api/server';
import { createId } from '@aepkit/envelope';
import type { State, StateDefinition, StateStore } from '@aepkit/plugin';
import { ignoreErrors } from '@aepkit/utils';
import * as Type from 'typebox';

/** How long an address with a code works, in milliseconds. */
const CODE_MS = 3_600_000;
/** The same for a phone. Its code is on a screen, where others may see it. */
const PHONE_CODE_MS = 600_000;
const NONCE_MS = 60_000;
/**
 * The last use of a key is stored at most this often, in milliseconds. So most sign-ins do not wait
 * for the disk.
 */
const USED_MS = 3_600_000;
const MAX_CODES = 100;
const MAX_NONCES = 10_000;
const MAX_TOKENS = 1000;
/** Maximum number of browsers with a key. */
const MAX_KEYS = 100;

/** Key with which a browser signs in. Its private part never leaves the browser. */
export interface BrowserKey {
  readonly id: string;
  /** Browser and system, such as `Firefox on Linux`. */
  readonly name: string;
  /** Origin of the page that made the key. It works for no other address. */
  readonly origin: string;
  /** ECDSA key on P-256 as SPKI in base64. */
  readonly publicKey: string;
  /**
   * The browser has the rights of the caller that created its code. This is the `tokenId` of that
   * caller, or null for the owner.
   */
  readonly token: string | null;
  readonly createdAt: number;
  readonly usedAt: number;
}

const BROWSER_KEYS: StateDefinition<readonly BrowserKey[]> = {
  name: 'browser-keys',
  schema: standardSchema(
    Type.Array(
      Type.Object({
        id: Type.String(),
        name: Type.String(),
        origin: Type.String(),
        publicKey: Type.String(),
        token: Type.Union([Type.String(), Type.Null()]),
        createdAt: Type.Number(),
        usedAt: Type.Number(),
      }),
    ),
  ),
  ifLost: 'To pair your browsers and phones again, run: aep access pair',
};

/** Rights and limits of a code. */
export interface Grant extends Pick<BrowserKey, 'token'> {
  /** The only origin at which a phone can use the code. */
  readonly origin?: string | undefined;
  /** Id of the browser key that created the code. The code ends with that key. */
  readonly creator?: string | undefined;
}

/** Proof that a browser has a private key. */
export interface SignIn {
  readonly id: string;
  readonly nonce: string;
  readonly origin: string;
  /** Signature in base64. The signed text is `id`, `nonce` and `origin`, one per line. */
  readonly signature: string;
}

/**
 * Keys of browsers. The file has public keys only, and codes and sign-in tokens are only in memory.
 * So if another program later listens on the same port, a browser sends it no code or token that
 * still works.
 */
export class BrowserKeys {
  readonly #state: State<readonly BrowserKey[]>;
  readonly #keys: Map<string, BrowserKey>;
  readonly #codes = new Secrets<Grant>(MAX_CODES, CODE_MS, ({ token }) => token);
  readonly #phoneCodes = new Secrets<Grant>(MAX_CODES, PHONE_CODE_MS, ({ token }) => token);
  readonly #nonces = new Secrets<true>(MAX_NONCES, NONCE_MS);
  readonly #tokens = new Secrets<BrowserKey['id']>(
    MAX_TOKENS,
    Infinity,
    (id) => this.#keys.get(id)?.token,
  );

  private constructor(state: State<readonly BrowserKey[]>) {
    this.#state = state;
    this.#keys = new Map(state.value?.map((browserKey) => [browserKey.id, browserKey]));
  }

  static async load(store: StateStore): Promise<BrowserKeys> {
    return new BrowserKeys(await store.open(BROWSER_KEYS));
  }

  /** Returns all keys, the oldest first. */
  list(): readonly BrowserKey[] {
    return [...this.#keys.values()];
  }

  /** Returns a new code. A browser can trade it for a key once. */
  createCode(grant: Grant): { readonly code: string; readonly expiresAt: number } {
    const [codes, lifetimeMs] =
      grant.origin === undefined ? [this.#codes, CODE_MS] : [this.#phoneCodes, PHONE_CODE_MS];
    // People copy it as part of an address, so it has only 16 bytes.
    return { code: codes.create(grant, 16), expiresAt: Date.now() + lifetimeMs };
  }

  /**
   * Stores the key of a browser. Returns undefined if the code is wrong, was used or has expired,
   * or if the public key is invalid.
   */
  async add(
    code: string,
    { name, origin, publicKey }: Pick<BrowserKey, 'name' | 'origin' | 'publicKey'>,
  ): Promise<BrowserKey | undefined> {
    const grant = isPublicKey(publicKey) ? this.#takeCode(code, origin) : undefined;
    if (grant === undefined) return undefined;
    const now = Date.now();
    const browserKey = {
      id: createId(),
      name,
      origin,
      publicKey,
      token: grant.token,
      createdAt: now,
      usedAt: now,
    };
    this.#keys.set(browserKey.id, browserKey);
    if (this.#keys.size > MAX_KEYS) this.#evict();
    await this.#save();
    return browserKey;
  }

  /** Returns a string that a browser can sign once, within a minute. */
  createNonce(): string {
    return this.#nonces.create(true);
  }

  /**
   * Returns a token for the browser that signed. It works until the collector ends. Returns
   * undefined if the proof is wrong.
   */
  async signIn({ id, nonce, origin, signature }: SignIn): Promise<string | undefined> {
    const browserKey = this.#keys.get(id);
    if (this.#nonces.take(nonce) === undefined || browserKey?.origin !== origin) return undefined;
    if (!isSignedBy(browserKey, [id, nonce, origin].join('\n'), signature)) return undefined;

    const now = Date.now();
    if (now - browserKey.usedAt >= USED_MS) {
      this.#keys.set(id, { ...browserKey, usedAt: now });
      // The owner needs the page most when the disk is full.
      await this.#save().catch(() => undefined);
    }
    return this.#tokens.create(id);
  }

  /** Returns the key of the browser that got a token. */
  find(token: string): BrowserKey | undefined {
    return this.#keys.get(this.#tokens.find(token) ?? '');
  }

  /**
   * Removes keys. Their browsers have no rights from now on. Returns the number of
   * removed keys.
   */
  async remove(ids: readonly string[]): Promise<number> {
    const removed = ids.filter((id) => this.#keys.delete(id)).length;
    if (removed > 0) await this.#save();
    return removed;
  }

  #takeCode(code: string, origin: string): Grant | undefined {
    const grant = this.#codes.take(code) ?? this.#phoneCodes.take(code);
    if (grant?.origin !== undefined && grant.origin !== origin) return undefined;
    return grant?.creator === undefined || this.#keys.has(grant.creator) ? grant : undefined;
  }

  /**
   * Finds the `token` with the most keys, and removes its least recently used key. So a guest
   * cannot push out the browsers of the owner.
   */
  #evict(): void {
    const keys = this.list();
    const countSiblings = ({ token }: BrowserKey): number =>
      keys.filter((browserKey) => browserKey.token === token).length;
    const [first] = keys.toSorted(
      (a, b) => countSiblings(b) - countSiblings(a) || a.usedAt - b.usedAt,
    );
    this.#keys.delete(first?.id ?? '');
  }

  #save(): Promise<void> {
    return this.#state.save(this.list());
  }
}

function isSignedBy({ publicKey }: BrowserKey, text: string, signature: string): boolean {
  // Web Crypto signs in the format of IEEE P1363. Node expects DER by default.
  const verifier = { key: readPublicKey(publicKey), dsaEncoding: 'ieee-p1363' } as const;
  return verify('sha256', Buffer.from(text), verifier, Buffer.from(signature, 'base64'));
}

function readPublicKey(publicKey: string): ReturnType<typeof createPublicKey> {
  return createPublicKey({ key: Buffer.from(publicKey, 'base64'), format: 'der', type: 'spki' });
}

function isPublicKey(text: string): boolean {
  return ignoreErrors(() => readPublicKey(text).asymmetricKeyDetails?.namedCurve) === 'prime256v1';
}
