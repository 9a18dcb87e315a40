import { checkOctets } from './bytes.js';
import { CborReader } from './cbor-reader.js';
import { type CborWriter } from './cbor-writer.js';
import { readData } from './data-header.js';
import { invalidField, WeidaEncodeError } from './errors.js';
import { type CreditFrame, type CursorFrame, type ErrorFrame, type Frame, type FrameKind, type HelloFrame, type SubscriptionFrame } from './frames.js';
import { beyondCore, guaranteeIssue, type GuaranteeSet, readGuarantees, shortfall, writeGuarantees } from './guarantees.js';
import { missingKey, readFilter, writeFilter, writeText, writeUint, writeUints } from './header-fields.js';
import { type Uint } from './integers.js';
import { CAP } from './limits.js';

/** Reads the header of a HELLO. */
function readHello(reader: CborReader): HelloFrame {
  const start = reader.at;
  let versions: readonly Uint[] = [];
  let maxHeaderBytes: Uint = 0;
  let maxTransfers: Uint = 0;
  let capabilities: readonly Uint[] = [];
  let requiredCapabilities: readonly Uint[] = [];
  let offered: GuaranteeSet | undefined;
  let required: GuaranteeSet | undefined;
  let requiredAt = 0;
  let seen = 0;
  let key: Uint = -1;
  for (let left = reader.map(true); left > 0; left--) {
    key = reader.key(key);
    if (key < 5) seen |= 1 << Number(key);
    if (key === 0) versions = reader.uints();
    else if (key === 1) maxHeaderBytes = reader.uint();
    else if (key === 2) maxTransfers = reader.uint();
    else if (key === 3) capabilities = reader.uints();
    else if (key === 4) requiredCapabilities = reader.uints();
    else if (key === 5) offered = readGuarantees(reader);
    else if (key === 6) {
      requiredAt = reader.at;
      required = readGuarantees(reader);
    } else reader.skip();
  }
  reader.finish();
  const missing = missingKey(seen, 5);
  if (missing >= 0) return reader.failAt(start, 'missing-key', 'W-122', `HELLO without key ${missing}`);
  const excess = shortfall(offered ?? {}, required ?? {});
  if (excess !== undefined) {
    return reader.failAt(requiredAt || start, 'requires-more-than-offered', 'W-190', `HELLO requires more ${excess} than it offers`);
  }
  return {
    kind: 'HELLO',
    versions,
    maxHeaderBytes,
    maxTransfers,
    capabilities,
    requiredCapabilities,
    ...(offered && { guaranteesOffered: offered }),
    ...(required && { guaranteesRequired: required }),
  };
}

/** Writes the header of a HELLO. */
export function writeHello(writer: CborWriter, frame: HelloFrame): void {
  const offered = beyondCoreOf('guaranteesOffered', frame.guaranteesOffered);
  const required = beyondCoreOf('guaranteesRequired', frame.guaranteesRequired);
  const excess = shortfall(offered ?? {}, required ?? {});
  if (excess !== undefined) throw new WeidaEncodeError('forbidden-combination', `guaranteesRequired.${excess}`, 'W-190', 'more is required than offered');
  const start = writer.map();
  writeUints(writer, 0, 'versions', frame.versions);
  writeUint(writer, 1, 'maxHeaderBytes', frame.maxHeaderBytes);
  writeUint(writer, 2, 'maxTransfers', frame.maxTransfers);
  writeUints(writer, 3, 'capabilities', frame.capabilities);
  writeUints(writer, 4, 'requiredCapabilities', frame.requiredCapabilities);
  for (const [key, set] of [[5, offered], [6, required]] as const) {
    if (set === undefined) continue;
    writer.key(key);
    writeGuarantees(writer, set);
  }
  writer.endMap(start);
}

/** Validates a set and returns the part to write, or `undefined` if all levels are core. So a missing set and a core set have the same encoding. */
function beyondCoreOf(field: string, set: GuaranteeSet | undefined): GuaranteeSet | undefined {
  if (set === undefined) return undefined;
  const issue = guaranteeIssue(set);
  if (issue !== undefined) {
    throw new WeidaEncodeError(issue.combination ? 'forbidden-combination' : 'invalid-field', `${field}.${issue.dimension}`, issue.clause, issue.detail);
  }
  const written = beyondCore(set);
  return Object.keys(written).length === 0 ? undefined : written;
}

/** Reads the header of an ERROR. */
function readError(reader: CborReader): ErrorFrame {
  const start = reader.at;
  let code: Uint | undefined;
  let message: string | undefined;
  let key: Uint = -1;
  for (let left = reader.map(true); left > 0; left--) {
    key = reader.key(key);
    if (key === 0) code = reader.uint();
    else if (key === 1) message = reader.text(CAP.message);
    else reader.skip();
  }
  reader.finish();
  if (code === undefined) return reader.failAt(start, 'missing-key', 'W-122', 'ERROR without key 0');
  return message === undefined ? { kind: 'ERROR', code } : { kind: 'ERROR', code, message };
}

/** Writes the header of an ERROR. */
export function writeError(writer: CborWriter, frame: ErrorFrame): void {
  const start = writer.map();
  writeUint(writer, 0, 'code', frame.code);
  if (frame.message !== undefined) writeText(writer, 1, 'message', frame.message);
  writer.endMap(start);
}

/** Reads the header of a SUBSCRIBE or UNSUBSCRIBE. */
function readSubscription<K extends 'SUBSCRIBE' | 'UNSUBSCRIBE'>(reader: CborReader, kind: K): SubscriptionFrame<K> {
  const start = reader.at;
  let endpoint = '';
  let filter = '';
  let seen = 0;
  let key: Uint = -1;
  for (let left = reader.map(true); left > 0; left--) {
    key = reader.key(key);
    if (key === 0) {
      endpoint = reader.text(CAP.endpoint);
      seen |= 1;
    } else if (key === 1) {
      filter = readFilter(reader);
      seen |= 2;
    } else reader.skip();
  }
  reader.finish();
  if (seen !== 3) return reader.failAt(start, 'missing-key', 'W-122', `${kind} without key ${missingKey(seen, 2)}`);
  return { kind, endpoint, filter };
}

/** Writes the header of a SUBSCRIBE or UNSUBSCRIBE. */
export function writeSubscription(writer: CborWriter, frame: SubscriptionFrame): void {
  const start = writer.map();
  writeText(writer, 0, 'endpoint', frame.endpoint);
  writeFilter(writer, frame.filter);
  writer.endMap(start);
}

/** Reads the header of a CREDIT. */
function readCredit(reader: CborReader): CreditFrame {
  const start = reader.at;
  let endpoint = '';
  let filter = '';
  let limit: Uint = 0;
  let seen = 0;
  let key: Uint = -1;
  for (let left = reader.map(true); left > 0; left--) {
    key = reader.key(key);
    if (key < 3) seen |= 1 << Number(key);
    if (key === 0) endpoint = reader.text(CAP.endpoint);
    else if (key === 1) filter = readFilter(reader);
    else if (key === 2) limit = reader.uint();
    else reader.skip();
  }
  reader.finish();
  if (seen !== 7) return reader.failAt(start, 'missing-key', 'W-122', `CREDIT without key ${missingKey(seen, 3)}`);
  return { kind: 'CREDIT', endpoint, filter, limit };
}

/** Writes the header of a CREDIT. */
export function writeCredit(writer: CborWriter, frame: CreditFrame): void {
  const start = writer.map();
  writeText(writer, 0, 'endpoint', frame.endpoint);
  writeFilter(writer, frame.filter);
  writeUint(writer, 2, 'limit', frame.limit);
  writer.endMap(start);
}

/** Reads the header of a CURSOR. */
function readCursor(reader: CborReader): CursorFrame {
  const start = reader.at;
  let reportId: Uint | undefined;
  let key: Uint = -1;
  for (let left = reader.map(true); left > 0; left--) {
    key = reader.key(key);
    if (key === 0) reportId = reader.uint();
    else reader.skip();
  }
  reader.finish();
  if (reportId === undefined) return reader.failAt(start, 'missing-key', 'W-122', 'CURSOR without key 0');
  return { kind: 'CURSOR', reportId };
}

/** Writes the header of a CURSOR. */
export function writeCursor(writer: CborWriter, frame: CursorFrame): void {
  if (frame.reportId === 0 || frame.reportId === 0n) throw invalidField('reportId', 'W-242', 'the id must not be 0');
  const start = writer.map();
  writeUint(writer, 0, 'reportId', frame.reportId);
  writer.endMap(start);
}

const reader = new CborReader();

/**
 * Decodes the CBOR header of a frame of a known kind. Pass exactly the bytes after the preamble; they are not kept.
 *
 * @param offset position of the header in the stream, for {@link WeidaError.offset}. Default: 0
 * @throws {@link WeidaError} for an invalid header; `TypeError` if an argument has the wrong type
 */
export function decodeHeader(kind: FrameKind, header: Uint8Array, offset = 0): Frame {
  checkOctets(header);
  return readHeader(kind, header, 0, header.length, offset);
}

/** Decodes the header in `bytes[start..end)`. */
export function readHeader(kind: FrameKind, bytes: Uint8Array, start: number, end: number, offset: number): Frame {
  reader.open(bytes, start, end, offset);
  try {
    switch (kind) {
      case 'DATA':
        return readData(reader);
      case 'SUBSCRIBE':
        return readSubscription(reader, 'SUBSCRIBE');
      case 'UNSUBSCRIBE':
        return readSubscription(reader, 'UNSUBSCRIBE');
      case 'CREDIT':
        return readCredit(reader);
      case 'CURSOR':
        return readCursor(reader);
      case 'ERROR':
        return readError(reader);
      case 'HELLO':
        return readHello(reader);
      default:
        throw new TypeError('not a frame kind');
    }
  } finally {
    reader.close();
  }
}
