import { decodeUtf8 } from '@aepkit/envelope/helpers';
import { ignoreErrors, type LineBuffer } from '@aepkit/utils';

const LF = 0x0a;

/**
 * How many bytes are decoded at once. Each line is a slice of a decoded block, so holding on to a
 * line retains up to this much memory.
 */
const BLOCK_BYTES = 8_192;

/**
 * Receives the size of a line in bytes, without its line feed, and its text. The text is missing if
 * the line is too long or not UTF-8.
 */
type OnLine = (size: number, text: string | undefined) => void;

/** Calls back for each line that a chunk completes. The rest of the chunk stays in `pending`. */
export function splitLines(
  chunk: Uint8Array,
  { pending, maxLineBytes }: { readonly pending: LineBuffer; readonly maxLineBytes: number },
  onLine: OnLine,
): void {
  let start = 0;
  /**
   * Lines that start before this offset are decoded individually, either because their block isn't
   * valid UTF-8 or because the first line continues `pending`.
   */
  let separateUntil = pending.size > 0 ? 1 : 0;
  for (let end = chunk.indexOf(LF); end >= 0; end = chunk.indexOf(LF, start)) {
    const blockEnd =
      start < separateUntil
        ? 0
        : chunk.lastIndexOf(LF, start + Math.min(BLOCK_BYTES, maxLineBytes)) + 1;
    if (blockEnd > start && splitBlock(chunk.subarray(start, blockEnd), onLine)) {
      start = blockEnd;
      continue;
    }
    separateUntil = Math.max(separateUntil, blockEnd);
    const { bytes, size } = pending.finish(chunk.subarray(start, end));
    onLine(size, size > maxLineBytes ? undefined : ignoreErrors(() => decodeUtf8(bytes)));
    start = end + 1;
  }
  pending.append(chunk.subarray(start));
}

/** Decodes complete lines together, which is faster. Returns false if one of them is not UTF-8. */
function splitBlock(block: Uint8Array, onLine: OnLine): boolean {
  const text = ignoreErrors(() => decodeUtf8(block));
  if (text === undefined) return false;
  let start = 0;
  for (const line of text.split('\n').slice(0, -1)) {
    // Equal lengths mean that the block is ASCII, with one byte per character.
    const size = text.length === block.length ? line.length : block.indexOf(LF, start) - start;
    onLine(size, line);
    start += size + 1;
  }
  return true;
}
