import type { PeerConnection } from '../contracts.js';

/** Serializes a connection, preserving large integers in its `hello`. */
export function encodePeer(peer: PeerConnection): string {
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown };
  const { name, sender, authenticated, scopes, only } = peer.principal;
  const principal = { name, sender, authenticated, scopes: [...scopes], only };
  return JSON.stringify({ ...peer, principal }, (_name, member: unknown) =>
    typeof member === 'bigint' ? rawJSON(String(member)) : member,
  );
}

/** Reverses {@link encodePeer}. `send` is a stub, since `SharedRouter` forwards the command. */
export function decodePeer(json: string): PeerConnection {
  // `parseJson` would throw on an oversized row, which would block commands for every connection.
  const peer = JSON.parse(json, reviveLargeInteger) as PeerConnection;
  return {
    ...peer,
    principal: { ...peer.principal, scopes: new Set(peer.principal.scopes) },
    send: () => undefined,
  };
}

function reviveLargeInteger(
  _name: string,
  member: unknown,
  context?: { source?: string },
): unknown {
  const source = context?.source ?? '';
  const isLargeInteger = /^-?\d+$/.test(source) && !Number.isSafeInteger(member);
  return isLargeInteger ? BigInt(source) : member;
}
