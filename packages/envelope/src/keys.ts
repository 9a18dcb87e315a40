/**
 * Returns the identity of an Event, `(source, id)`, as one string (AEP-0001 §7.4). Different pairs
 * always have different keys.
 *
 * @example
 * ```ts
 * dedupeKey(a) === dedupeKey(b)   // the same Event, sent again
 * ```
 */
export function dedupeKey(event: { readonly source: string; readonly id: string }): string {
  if (typeof event.source !== 'string') {
    throw new TypeError('pass an Event with its source, such as parseEvent(text).event');
  }
  // Use a length prefix, because any separator could also occur in either string.
  return `${String(event.source.length)}:${event.source}${event.id}`;
}

/**
 * Returns the identity of a session, `(source, session)`, as one string (AEP-0001 §5.2). Different
 * pairs always have different keys. A source's Events without a session share a key of their own.
 *
 * Do not use it for a command, such as `control.cancel`, or for `attention.routed`. Their `source`
 * is the author, not the owner of the session.
 */
export function sessionKey(event: {
  readonly source: string;
  readonly session?: string | undefined;
}): string {
  return dedupeKey({ source: event.source, id: event.session ?? '' });
}
