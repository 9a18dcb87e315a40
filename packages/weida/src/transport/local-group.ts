import { timingSafeEqual } from 'node:crypto';

import { GROUP_TOKEN_BYTES } from '@aepkit/weida-codec/local';

/** The peer of a local connection, as reported by the operating system. */
export interface LocalCredentials {
  /** User id, or the security identifier (SID) on Windows. */
  readonly user: string | number;
  /**
   * Process id, if the platform reports it. It keeps other processes out of a group, but never
   * grants access.
   */
  readonly pid?: number | undefined;
}

/** What a client's further connections must match to join its control connection. */
export interface LocalGroup {
  readonly token: Uint8Array;
  readonly credentials: LocalCredentials;
  /** False once the client has left, and the connections it had opened were read (NOTE-20). */
  readonly live: boolean;
}

/**
 * Whether a transfer or reverse connection has the token, user and process id of an open control
 * connection (weida §2.1). Tokens are compared in constant time.
 */
export function belongsToGroup(
  token: Uint8Array,
  credentials: LocalCredentials,
  group: LocalGroup | undefined,
): boolean {
  if (token.length !== GROUP_TOKEN_BYTES || group?.token.length !== GROUP_TOKEN_BYTES) return false;
  // Two peers without a known user are not the same.
  const user: unknown = credentials.user;
  if (user === undefined) return false;
  return (
    timingSafeEqual(token, group.token) &&
    group.live &&
    user === group.credentials.user &&
    credentials.pid === group.credentials.pid
  );
}
