import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { pipeline } from 'node:stream';
import zlib from 'node:zlib';

import { PartialLine } from './partial-line.js';

const CHUNK_BYTES = 262_144;
const NEWLINE = 0x0a;

/** Some lines of a transcript. */
export interface TranscriptLines {
  readonly lines: readonly string[];
  /** Offset of the first byte after them. */
  readonly end: number;
}

/**
 * Reads the lines of a transcript, a few at a time. The last line comes only if it is complete: the agent may still write it. Lines of any length are
 * read in little memory, because long strings in them are cut. They are images, mostly.
 *
 * A file that ends in `.zst` is unpacked, from Node.js 22.15 on, and always read from its beginning. Rejects with the error of the file system or of zlib.
 *
 * @param from offset of the first line to read
 */
export async function* readTranscript(path: string, from = 0): AsyncGenerator<TranscriptLines> {
  // A link would lead out of the folder that was searched, and a pipe would wait for its other end. Windows does not have the flags.
  const { O_RDONLY, O_NOFOLLOW = 0, O_NONBLOCK = 0 } = constants as Partial<typeof constants> & Pick<typeof constants, 'O_RDONLY'>;
  const file = await open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  try {
    const line = new PartialLine();
    let offset = from;
    for await (const chunk of path.endsWith('.zst') ? unpacked(file) : chunksOf(file, from)) {
      const lines: string[] = [];
      let start = 0;
      for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
        if (line.bytes > 0) {
          line.add(chunk.subarray(start, end));
          lines.push(line.take());
        } else if (end > start) lines.push(chunk.toString('utf8', start, end));
        start = end + 1;
      }
      if (lines.length > 0) yield { lines, end: offset + start };
      line.add(chunk.subarray(start));
      offset += chunk.length;
    }
  } finally {
    await file.close();
  }
}

async function* chunksOf(file: FileHandle, from: number): AsyncGenerator<Buffer> {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let offset = from; ; ) {
    const { bytesRead } = await file.read(buffer, 0, CHUNK_BYTES, offset);
    if (bytesRead === 0) return;
    yield buffer.subarray(0, bytesRead);
    offset += bytesRead;
  }
}

function unpacked(file: FileHandle): AsyncIterable<Buffer> {
  // Errors reach the loop that reads the result.
  return pipeline(file.createReadStream(), zlib.createZstdDecompress(), () => undefined);
}
