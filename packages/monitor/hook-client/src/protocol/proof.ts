import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { join } from 'node:path';

import { dataFolder, type UserEnvironment } from '@aepkit/config/folders';

/**
 * Header of the proof. A hook command sends `challenge` with `GET /hooks/{agent}`, and the
 * collector answers 204 with `response`. Only then does the hook command send a call, on the same
 * connection: while the collector is not running, another user may listen on its port.
 */
export const PROOF_HEADER = 'aep-proof';

/** Two strings that cannot be computed without the secret. */
export interface HookProof {
  readonly challenge: string;
  readonly response: string;
}

/** Options of {@link createHookProof}. */
export interface HookProofOptions {
  /** Hook key of the collector, or an access token. */
  readonly secret: string;
  /**
   * `Host` of the request. A listener on another port could otherwise pass the proof on to the
   * collector.
   */
  readonly host: string;
  /**
   * A fresh random value for each proof, since an earlier response proves nothing.
   */
  readonly nonce: string;
}

/**
 * Returns 26 random hex digits in upper case. Collectors accept only a nonce of 26 digits and
 * capital letters.
 */
export function createProofNonce(): string {
  return randomBytes(13).toString('hex').toUpperCase();
}

/**
 * Returns the proof that both sides know a secret, which neither of them sends. The hook command
 * proves it first: if the collector answered every request, strangers could try to guess its tokens
 * offline.
 */
export function createHookProof({ secret, host, nonce }: HookProofOptions): HookProof {
  // A collector has only the hash of a token, and a hook command has the token. So both use the
  // hash as the HMAC key.
  const hmacKey = secret.startsWith('sha256:')
    ? secret
    : `sha256:${createHash('sha256').update(secret).digest('hex')}`;
  const prove = (side: 'hook' | 'collector'): string =>
    createHmac('sha256', hmacKey).update(`${side} ${nonce} ${host}`).digest('hex');
  return { challenge: `${nonce} ${prove('hook')}`, response: prove('collector') };
}

/** Returns whether two proofs are equal, in a time that does not depend on where they differ. */
export function isSameProof(a: string, b: string): boolean {
  const one = Buffer.from(a);
  const other = Buffer.from(b);
  return one.length === other.length && timingSafeEqual(one, other);
}

/**
 * Returns the file in which this user's collector keeps its hook key while it runs: one for each
 * port. Other users cannot read it.
 */
export function hookKeyFile({ port, protocol }: URL, environment?: UserEnvironment): string {
  // A URL with the default port has an empty `port`. Its file is named `http` or `https`.
  return join(dataFolder(environment), 'hook-keys', port === '' ? protocol.slice(0, -1) : port);
}

/**
 * Returns the file that takes the place of the socket in a hook folder, as on Windows. It has the
 * same content as {@link hookKeyFile}, so a hook command also finds the port.
 */
export function folderHookKeyFile(folder: string): string {
  return join(folder, 'key');
}
