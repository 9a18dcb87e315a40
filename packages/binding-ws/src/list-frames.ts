// The two frames that list things, and so have to be cut to size.
import type { DeliveredPosition, RosterEntry } from '@aepkit/binding';
import { utf8Length } from '@aepkit/utils';

import { encodeFrame, exactJson } from './frame.js';

/**
 * Caps the positions in a `closing` frame, in UTF-16 code units. Truncating is safe, since
 * consumers must track their own positions anyway (AEP-0003 §3.5).
 */
const MAX_DELIVERED_LENGTH = 64 * 1024;

/** Encodes a `closing` frame with as many positions as fit. The latest sessions come first. */
export function closingText(reason: string, delivered: readonly DeliveredPosition[]): string {
  const positions: DeliveredPosition[] = [];
  let length = 0;
  for (const { sub, session, epoch, seq } of delivered) {
    const position = { sub, session, epoch, seq };
    length += JSON.stringify(position).length + 1;
    if (length > MAX_DELIVERED_LENGTH) break;
    positions.push(position);
  }
  return encodeFrame({ type: 'closing', reason, delivered: positions });
}

/**
 * Encodes a roster frame (AEP-0003 §4.1) with as many entries as fit into `maxBytes`. Failing
 * instead would let one sender deny everyone the roster.
 */
export function rosterText(id: string, entries: readonly RosterEntry[], maxBytes: number): string {
  const head = `{"type":"roster","id":${JSON.stringify(id)},"entries":[`;
  const cutTail = '],"truncated":true}';
  const parts: string[] = [];
  let bytes = utf8Length(head + cutTail);
  for (const { session, agent, instance, control, emits } of entries) {
    const part = exactJson({ session, agent, instance, control, emits });
    bytes += utf8Length(part) + (parts.length === 0 ? 0 : 1);
    if (bytes > maxBytes) return head + parts.join(',') + cutTail;
    parts.push(part);
  }
  return `${head}${parts.join(',')}]}`;
}
