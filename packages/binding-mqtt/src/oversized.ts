// MQTT clients resend a message until it's acknowledged, so hanging up on an oversized one would
// lock its sender out for good. The broker can't skip packets, so we filter them out in front of
// it.
import { Transform } from 'node:stream';

import { LineBuffer } from '@aepkit/utils';

/** The topic of the empty message that stands in for one that was too large. */
export const OVERSIZED_TOPIC = 'aep/too-large';

const PUBLISH = 3;
const QOS_BITS = 0b0110;
const MAX_LENGTH_BYTES = 4;
/** The broker's parser keeps an object for each chunk of a packet, so smaller ones are joined. */
const MIN_CHUNK_BYTES = 4096;

interface PacketHeader {
  /** Size of the whole packet in bytes. */
  readonly size: number;
  readonly placeholder?: Buffer;
}

/**
 * Returns a stream that passes MQTT packets through, but replaces each PUBLISH above `maxBytes`
 * with an empty one for {@link OVERSIZED_TOPIC}. It keeps the QoS and packet id.
 */
export function skipOversized(maxBytes: number): Transform {
  let buffered: Buffer = Buffer.alloc(0);
  const tinyChunks = new LineBuffer(Infinity);
  let remaining = 0;
  let isSkipping = false;
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      buffered = buffered.length === 0 ? chunk : Buffer.concat([buffered, chunk]);
      while (buffered.length > 0) {
        const isStart = remaining === 0;
        if (isStart) {
          const header = readHeader(buffered, maxBytes);
          if (header === undefined) break;
          remaining = header.size;
          isSkipping = header.placeholder !== undefined;
          if (isSkipping) this.push(header.placeholder);
        }
        const part = buffered.subarray(0, remaining);
        remaining -= part.length;
        buffered = buffered.subarray(part.length);
        if (isSkipping) continue;
        // A packet's start never waits, so that the broker can hang up on a malformed one.
        const isDue =
          isStart || remaining === 0 || tinyChunks.size + part.length >= MIN_CHUNK_BYTES;
        if (isDue) this.push(tinyChunks.finish(part).bytes);
        else tinyChunks.append(part);
      }
      done();
    },
  });
}

/** Reads the start of a packet (MQTT 3.1.1 §2.2, §3.3.2). Undefined if it needs more bytes. */
function readHeader(bytes: Buffer, maxBytes: number): PacketHeader | undefined {
  const digits = bytes.subarray(1, 1 + MAX_LENGTH_BYTES);
  const lengthBytes = digits.findIndex((byte) => byte < 0x80) + 1;
  // The broker hangs up on a malformed length.
  if (lengthBytes === 0) return digits.length < MAX_LENGTH_BYTES ? undefined : { size: Infinity };
  const length = digits
    .subarray(0, lengthBytes)
    .reduceRight((sum, byte) => sum * 128 + (byte & 0x7f), 0);
  const size = 1 + lengthBytes + length;
  const flags = bytes.readUInt8(0);
  if (flags >> 4 !== PUBLISH || length <= maxBytes) return { size };

  const body = bytes.subarray(1 + lengthBytes);
  if (body.length < 2) return undefined;
  const idStart = 2 + body.readUInt16BE(0);
  const idEnd = idStart + ((flags & QOS_BITS) === 0 ? 0 : 2);
  if (body.length < idEnd) return undefined;
  const topic = [0, OVERSIZED_TOPIC.length, ...Buffer.from(OVERSIZED_TOPIC)];
  const variableHeader = [...topic, ...body.subarray(idStart, idEnd)];
  return { size, placeholder: Buffer.from([flags, variableHeader.length, ...variableHeader]) };
}
