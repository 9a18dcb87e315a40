import { decodeUtf8 } from '@aepkit/envelope/internal';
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
  const maxBlockBytes = Math.min(BLOCK_BYTES, maxLineBytes);
  let start = 0;
  /** The end of the last block that wasn't UTF-8, whose lines are decoded one by one. */
  let invalidUntil = 0;
  for (let end = chunk.indexOf(LF); end >= 0; end = chunk.indexOf(LF, start)) {
    const canStartBlock = pending.size === 0 && start >= invalidUntil;
    if (canStartBlock && end - start <= maxBlockBytes) {
      const blockEnd = chunk.lastIndexOf(LF, start + maxBlockBytes) + 1;
      if (splitBlock(chunk.subarray(start, blockEnd), onLine)) {
        start = blockEnd;
        continue;
      }
      invalidUntil = blockEnd;
    }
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
  const isAscii = text.length === block.length;
  let start = 0;
  for (const line of text.split('\n').slice(0, -1)) {
    const size = isAscii ? line.length : block.indexOf(LF, start) - start;
    onLine(size, line);
    start += size + 1;
  }
  return true;
}
