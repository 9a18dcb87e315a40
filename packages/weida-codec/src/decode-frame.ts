// Shortcuts around `FrameReader`, for a whole stream and for an iterable of chunks.
import { checkSource } from './bytes.js';
import { type FrameEvent, FrameReader, type FrameReaderOptions } from './frame-reader.js';
import type { Frame } from './frames.js';
import type { CursorRecord } from './reports.js';

/** A decoded stream. */
export interface DecodedFrame {
  readonly frame: Frame;
  /** A view of the DATA payload. Empty for other kinds. */
  readonly payload: Uint8Array;
  /** The CURSOR records. Empty for other kinds. */
  readonly records: readonly CursorRecord[];
}

/**
 * Decodes a complete stream.
 *
 * @throws {@link WeidaDecodeError} if the data is invalid or truncated
 * @throws TypeError if `stream` is not a `Uint8Array`
 */
export function decodeFrame(stream: Uint8Array, options?: FrameReaderOptions): DecodedFrame {
  const reader = new FrameReader(options);
  const events = reader.push(stream);
  // This throws unless the first event is the frame.
  reader.end();
  const { frame } = events[0] as Extract<FrameEvent, { type: 'frame' }>;
  const payload = events.find((event) => event.type === 'payload')?.bytes ?? stream.subarray(0, 0);
  const records = events.filter((event) => event.type === 'record').map(({ record }) => record);
  return { frame, payload, records };
}

/**
 * The async iterator form of {@link FrameReader}. Breaking out of the loop closes the source.
 *
 * @throws {@link WeidaDecodeError} if the data is invalid or truncated
 */
export async function* readFrame(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  options?: FrameReaderOptions,
): AsyncGenerator<FrameEvent, void, undefined> {
  checkSource(source);
  const reader = new FrameReader(options);
  for await (const chunk of source) {
    yield* reader.push(chunk);
    if (reader.finished) return;
  }
  reader.end();
}
