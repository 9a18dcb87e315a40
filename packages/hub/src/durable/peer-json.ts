import { parseExactJson, stringifyExactJson } from '@aepkit/utils';

import type { PeerConnection } from '../contracts.js';

/** Serializes a connection, preserving large integers in its `hello`. */
export function encodePeer(peer: PeerConnection): string {
  const { name, sender, authenticated, scopes, only } = peer.principal;
  const principal = { name, sender, authenticated, scopes: [...scopes], only };
  return stringifyExactJson({ ...peer, principal });
}

/** Reverses {@link encodePeer}. `send` is a stub, since `SharedRouter` forwards the command. */
export function decodePeer(json: string): PeerConnection {
  // `parseJson` would throw on an oversized row, which would block commands for every connection.
  const peer = parseExactJson(json) as unknown as PeerConnection;
  return {
    ...peer,
    principal: { ...peer.principal, scopes: new Set(peer.principal.scopes) },
    send: () => undefined,
  };
}
