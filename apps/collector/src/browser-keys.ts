import { createHash, createPublicKey, randomBytes, verify } from 'node:crypto';

import { createId } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/envelope/internal';
import { errorCode, readPrivateFile, replaceFile } from '@aepkit/spool/files';

/** How long an address with a code works, in milliseconds. */
const CODE_MS = 3_600_000;
const NONCE_MS = 60_000;
/** The last use of a key is stored at most this often, in milliseconds. So a page that opens rarely waits for the disk. */
const USED_MS = 3_600_000;
const MAX_CODES = 100;
const MAX_NONCES = 10_000;
const MAX_TOKENS = 1000;
/** Maximum number of browsers with a key. */
const MAX_KEYS = 100;
const MAX_FILE_BYTES = 1_048_576;

/** Key with which a browser signs in. Its private part never leaves the browser. */
export interface BrowserKey {
  readonly id: string;
  /** Browser and system, such as `Firefox on Linux`. */
  readonly name: string;
  /** Origin of the page that made the key. It works for no other address. */
  readonly origin: string;
  /** ECDSA key on P-256 as SPKI in base64. */
  readonly publicKey: string;
  /** `tokenId` of the token whose rights the browser has. Null: the rights of the owner. */
  readonly token: string | null;
  readonly createdAt: number;
  readonly usedAt: number;
}

/** Proof that a browser has a private key. */
export interface SignIn {
  readonly id: string;
  readonly nonce: string;
  readonly origin: string;
  /** Of `id`, `nonce` and `origin`, one per line, in base64. */
  readonly signature: string;
}

interface Code {
  readonly token: string | null;
  readonly expiresAt: number;
}

/**
 * Keys of browsers. The file has public keys only, and codes and tokens end with the collector. So nothing that a browser sends is worth anything to
 * another program that listens on the same port later.
 */
export class BrowserKeys {
  readonly #file: string;
  readonly #now: () => number;
  readonly #keys: Map<string, BrowserKey>;
  /** By SHA-256, as tokens: the time of a look-up says nothing about a secret. */
  readonly #codes = new BoundedMap<Code>(MAX_CODES);
  readonly #nonces = new BoundedMap<number>(MAX_NONCES);
  readonly #tokens = new BoundedMap<string>(MAX_TOKENS);
  #saving: Promise<void> = Promise.resolve();

  private constructor(file: string, keys: readonly BrowserKey[], now: () => number) {
    this.#file = file;
    this.#now = now;
    this.#keys = new Map(keys.map((key) => [key.id, key]));
  }

  /** Reads the keys. Rejects if other users can read or change the file, or if it is damaged. */
  static async load(file: string, now: () => number = Date.now): Promise<BrowserKeys> {
    const text = await readPrivateFile(file, MAX_FILE_BYTES).catch((error: unknown) => {
      if (errorCode(error) === 'ENOENT') return '[]';
      throw error;
    });
    return new BrowserKeys(file, JSON.parse(text) as BrowserKey[], now);
  }

  list(): readonly BrowserKey[] {
    return [...this.#keys.values()];
  }

  /** Returns a new code. A browser can trade it for a key once. */
  createCode(token: string | null): { readonly code: string; readonly expiresAt: number } {
    const code = randomBytes(16).toString('base64url');
    const expiresAt = this.#now() + CODE_MS;
    this.#codes.set(digest(code), { token, expiresAt });
    return { code, expiresAt };
  }

  /** Stores the key of a browser. Returns undefined if the code is wrong, was used or has expired, or if the key is not one. */
  async add(code: string, { name, origin, publicKey }: Pick<BrowserKey, 'name' | 'origin' | 'publicKey'>): Promise<BrowserKey | undefined> {
    const found = this.#codes.get(digest(code));
    if (found === undefined || found.expiresAt < this.#now() || !isPublicKey(publicKey)) return undefined;
    this.#codes.delete(digest(code));
    const now = this.#now();
    const key = { id: createId(), name, origin, publicKey, token: found.token, createdAt: now, usedAt: now };
    this.#keys.set(key.id, key);
    if (this.#keys.size > MAX_KEYS) this.#evict();
    await this.#save();
    return key;
  }

  /** Returns a string that a browser can sign once, within a minute. */
  createNonce(): string {
    const nonce = randomBytes(16).toString('base64url');
    this.#nonces.set(nonce, this.#now() + NONCE_MS);
    return nonce;
  }

  /** Returns a token for the browser that signed. It works until the collector ends. Returns undefined if the proof is wrong. */
  async signIn({ id, nonce, origin, signature }: SignIn): Promise<string | undefined> {
    const key = this.#keys.get(id);
    const expiresAt = this.#nonces.get(nonce) ?? 0;
    this.#nonces.delete(nonce);
    if (key?.origin !== origin || expiresAt < this.#now()) return undefined;
    const signed = Buffer.from([id, nonce, origin].join('\n'));
    if (!verify('sha256', signed, { key: readPublicKey(key.publicKey), dsaEncoding: 'ieee-p1363' }, Buffer.from(signature, 'base64'))) return undefined;
    const token = randomBytes(32).toString('base64url');
    this.#tokens.set(digest(token), id);
    const now = this.#now();
    if (now - key.usedAt >= USED_MS) {
      this.#keys.set(id, { ...key, usedAt: now });
      await this.#save();
    }
    return token;
  }

  /** Returns the key of the browser that got a token. */
  find(token: string): BrowserKey | undefined {
    return this.#keys.get(this.#tokens.touch(digest(token)) ?? '');
  }

  /** Removes keys, by default all. Their browsers have no rights from now on. Returns how many there were. */
  async remove(ids: Iterable<string> = [...this.#keys.keys()]): Promise<number> {
    const removed = [...ids].filter((id) => this.#keys.delete(id)).length;
    if (removed > 0) await this.#save();
    return removed;
  }

  /** Removes the key that was unused for longest, of the token with the most keys. So a guest cannot push out the browsers of the owner. */
  #evict(): void {
    const keys = this.list();
    const countOf = ({ token }: BrowserKey): number => keys.filter((key) => key.token === token).length;
    const [first] = keys.toSorted((a, b) => countOf(b) - countOf(a) || a.usedAt - b.usedAt);
    this.#keys.delete(first?.id ?? '');
  }

  /** One write after the other, so that the last one has the latest keys. */
  #save(): Promise<void> {
    const saved = this.#saving.then(() => replaceFile(this.#file, `${JSON.stringify(this.list())}\n`));
    this.#saving = saved.catch(() => undefined);
    return saved;
  }
}

function digest(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}

function readPublicKey(publicKey: string): ReturnType<typeof createPublicKey> {
  return createPublicKey({ key: Buffer.from(publicKey, 'base64'), format: 'der', type: 'spki' });
}

function isPublicKey(text: string): boolean {
  try {
    return readPublicKey(text).asymmetricKeyDetails?.namedCurve === 'prime256v1';
  } catch {
    return false;
  }
}
