import type { ProvedPeer } from '@aepkit/binding';

const PEER_TOKEN = /^(?:user:(?:0|[1-9]\d{0,9})|key:sha256:[0-9a-f]{64})$/;

/**
 * Returns the placeholder for a peer in the `token` of a `TokenEntry`: `user:1001` or
 * `key:sha256:…`. It is not secret, and it never works as a bearer token.
 */
export function toPeerToken(peer: ProvedPeer): string {
  return 'uid' in peer ? `user:${peer.uid}` : `key:${peer.fingerprint}`;
}

/** Returns whether the `token` of a `TokenEntry` stands for a {@link ProvedPeer}. */
export function isPeerToken(token: string): boolean {
  return PEER_TOKEN.test(token);
}
