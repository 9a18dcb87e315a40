/**
 * Throws a `TypeError` unless the value is a `Uint8Array`.
 *
 * Without this check, an `ArrayBuffer` would look empty, and a string would be reported as invalid
 * data from the peer.
 */
export function checkBytes(value: unknown): asserts value is Uint8Array {
  if (!isBytes(value)) throw new TypeError('the data must be a Uint8Array');
}

/** Throws a `TypeError` unless the value can be a source of chunks. */
export function checkSource(source: unknown): void {
  const isIterable =
    typeof source === 'object' &&
    source !== null &&
    (Symbol.asyncIterator in source || Symbol.iterator in source);
  if (isIterable && !isBytes(source)) return;
  throw new TypeError('pass a stream or a list of Uint8Array chunks, such as [bytes]');
}

/** Unlike `instanceof`, also accepts arrays from other realms, such as an iframe or `node:vm`. */
export function isBytes(value: unknown): value is Uint8Array {
  return (
    // eslint-disable-next-line no-restricted-syntax -- only the fast path
    value instanceof Uint8Array ||
    (ArrayBuffer.isView(value) && Object.prototype.toString.call(value) === '[object Uint8Array]')
  );
}
