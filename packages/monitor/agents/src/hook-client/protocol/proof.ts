import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { join } from 'node:path';

import { dataFolder, type UserEnvironment } from '@aepkit/config/internal/folders';

/**
 * The hook command sends its `challenge` in this header with `GET /hooks/{agent}`, and the
 * monitor returns a 204 with the `response`. Only then is the call sent, on the same connection,
 * because another user could be listening on a stopped monitor's port.
 */
export const PROOF_HEADER = 'aep-proof';

/** Two strings that cannot be computed without the secret. */
export interface HookProof {
  readonly challenge: string;
  readonly response: string;
}

export interface HookProofOptions {
  /** The monitor's hook key, or an access token. */
  readonly secret: string;
  /** The `Host` header, which keeps a listener on another port from relaying the challenge. */
  readonly host: string;
  /** A fresh random value, so that a response can't be replayed. */
  readonly nonce: string;
}

/** Returns 26 uppercase hex digits, since monitors require 26 digits or capital letters. */
export function createProofNonce(): string {
  return randomBytes(13).toString('hex').toUpperCase();
}

/**
 * Computes a mutual proof of a secret that neither side sends. The hook command goes first: if the
 * monitor responded to any challenge, strangers could brute-force its tokens offline.
 */
export function createHookProof({ secret, host, nonce }: HookProofOptions): HookProof {
  // A monitor only stores a token's hash, so both sides use that as the HMAC key.
  const hmacKey = secret.startsWith('sha256:')
    ? secret
    : `sha256:${createHash('sha256').update(secret).digest('hex')}`;
  const prove = (side: 'hook' | 'monitor'): string =>
    createHmac('sha256', hmacKey).update(`${side} ${nonce} ${host}`).digest('hex');
  return { challenge: `${nonce} ${prove('hook')}`, response: prove('monitor') };
}

/** Compares two proofs in constant time. */
export function isSameProof(a: string, b: string): boolean {
  const bytesA = Buffer.from(a);
  const bytesB = Buffer.from(b);
  return bytesA.length === bytesB.length && timingSafeEqual(bytesA, bytesB);
}

/** Returns the private file where the monitor on this port keeps its hook key while running. */
export function hookKeyFile({ port, protocol }: URL, environment?: UserEnvironment): string {
  // `port` is empty for the default port, in which case the file is named after the scheme.
  return join(dataFolder(environment), 'hook-keys', port === '' ? protocol.slice(0, -1) : port);
}

/**
 * Returns the file that stands in for a hook folder's socket, as on Windows. It has the same
 * content as {@link hookKeyFile}, including the monitor's port.
 */
export function folderHookKeyFile(folder: string): string {
  return join(folder, 'key');
}
