import type { FramePart } from './sink.js';

/** Returns the size of some text or bytes in UTF-8. */
export function byteLengthOf(part: FramePart): number {
  return typeof part === 'string' ? Buffer.byteLength(part) : part.length;
}

/** Returns the offset after the part, for which `target` must have room. */
export function writePart(part: FramePart, target: Buffer, offset: number): number {
  return (
    offset + (typeof part === 'string' ? target.write(part, offset) : part.copyTo(target, offset))
  );
}

/** Copies text and bytes into one new buffer. */
export function joinParts(parts: readonly FramePart[]): Buffer {
  // Each string costs two calls into Node, so neighbors are joined first.
  const joined: FramePart[] = [];
  let text = '';
  for (const part of parts) {
    if (typeof part === 'string') {
      text += part;
    } else {
      if (text !== '') joined.push(text);
      joined.push(part);
      text = '';
    }
  }
  if (joined.length === 0) return Buffer.from(text);
  if (text !== '') joined.push(text);

  const target = Buffer.allocUnsafe(joined.reduce((sum, part) => sum + byteLengthOf(part), 0));
  let offset = 0;
  for (const part of joined) offset = writePart(part, target, offset);
  return target;
}
