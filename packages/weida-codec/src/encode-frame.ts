import { CborWriter } from './cbor-writer.js';
import { writeData } from './data-header.js';
import { invalidField, WeidaEncodeError } from './errors.js';
import { type DataFrame, type Frame, FRAME_KINDS, openersOf, type StreamRole } from './frames.js';
import { type GuaranteeSet } from './guarantees.js';
import { writeCredit, writeCursor, writeError, writeHello, writeSubscription } from './headers.js';
import { DEFAULT_MAX_HEADER_BYTES } from './limits.js';
import { type Agreed } from './negotiation.js';

/** Options of {@link encodeFrame}. */
export interface EncodeOptions {
  /**
   * Result of {@link negotiate}: the maximum header size of the peer, and whether messages are numbered. Without it, the limit is {@link
   * DEFAULT_MAX_HEADER_BYTES}, and `sequence` is not checked.
   */
  readonly agreed?: Agreed | undefined;
  /** Where the frame will be written. Throws if it is not allowed there. Default: no check. */
  readonly stream?: StreamRole | undefined;
}

/** The shared writer while it is not in use. A getter of a frame can encode another frame. */
let idle: CborWriter | undefined = new CborWriter();

/**
 * Encodes the preamble and header of a frame (weida §3, §5). After DATA, write the payload; after CURSOR, the records. After all other kinds,
 * end the stream ({@link isHeaderOnly}).
 *
 * @throws {@link WeidaEncodeError} if the frame is not allowed
 * @example
 * ```ts
 * encodeFrame({ kind: 'DATA', endpoint: '/t' }); // 57 01 05 a1 00 62 2f 74
 * ```
 */
export function encodeFrame(frame: Frame, options?: EncodeOptions): Uint8Array {
  const writer = idle ?? new CborWriter();
  idle = undefined;
  try {
    writeHeader(writer, frame, options);
    return writer.frame(FRAME_KINDS.indexOf(frame.kind));
  } finally {
    idle = writer;
  }
}

/** Encodes only the header, for {@link decodeHeader}. */
export function encodeHeader(frame: Frame, options?: EncodeOptions): Uint8Array {
  const writer = idle ?? new CborWriter();
  idle = undefined;
  try {
    writeHeader(writer, frame, options);
    return writer.header();
  } finally {
    idle = writer;
  }
}

function writeHeader(writer: CborWriter, frame: Frame, options: EncodeOptions | undefined): void {
  writer.open();
  switch (frame.kind) {
    case 'DATA':
      writeData(writer, frame);
      break;
    case 'SUBSCRIBE':
    case 'UNSUBSCRIBE':
      writeSubscription(writer, frame);
      break;
    case 'CREDIT':
      writeCredit(writer, frame);
      break;
    case 'CURSOR':
      writeCursor(writer, frame);
      break;
    case 'ERROR':
      writeError(writer, frame);
      break;
    case 'HELLO':
      writeHello(writer, frame);
      break;
    default:
      throw invalidField('kind', 'W-141', 'unknown frame kind');
  }
  if (options?.stream !== undefined) checkStream(options.stream, frame);
  const agreed = options?.agreed;
  const most = agreed?.sendMaxHeaderBytes ?? DEFAULT_MAX_HEADER_BYTES;
  if (writer.length > most) throw new WeidaEncodeError('too-long', 'header', 'W-090', `the header has ${writer.length} bytes, but the peer accepts at most ${most}`);
  if (agreed !== undefined && frame.kind === 'DATA') checkAgreed(agreed.guarantees, frame);
}

/** Rejects members that were not negotiated (weida §6.2). */
function checkAgreed({ ordering, acknowledgement }: GuaranteeSet, frame: DataFrame): void {
  if (frame.sequence !== undefined && ordering !== 1 && ordering !== 2) {
    throw new WeidaEncodeError('forbidden-combination', 'sequence', 'W-220', 'an order per producer was not negotiated');
  }
  // A missing value says nothing, but 0 is a statement that requires a negotiated acknowledgement.
  if (frame.achieved === 0 && (acknowledgement ?? 1) === 1) {
    throw new WeidaEncodeError('forbidden-combination', 'achieved', 'W-231', '0 is only allowed with a negotiated acknowledgement');
  }
}

/** Rejects frames that a receiver would reject, and members that are only allowed in replies (weida §4.1, §6.2). */
function checkStream(role: StreamRole, frame: Frame): void {
  const { kinds, clause } = openersOf(role);
  if (!kinds.includes(frame.kind)) throw new WeidaEncodeError('forbidden-combination', 'kind', clause, `${frame.kind} is not allowed on a stream of kind ${role}`);
  if (frame.kind !== 'DATA' || role === 'reply') return;
  if (frame.endpoint === undefined) throw invalidField('endpoint', 'W-350', 'a frame that starts a transfer needs an endpoint');
  if (frame.achieved !== undefined) throw new WeidaEncodeError('forbidden-combination', 'achieved', 'W-227', 'only allowed in a reply');
}
