import { isBytes } from './bytes.js';
import { CborWriter } from './cbor-writer.js';
import { forbiddenCombination, invalidField, WeidaEncodeError } from './errors.js';
import {
  allowedFrames,
  type CreditFrame,
  type DataFrame,
  type Frame,
  FRAME_KINDS,
  type HelloFrame,
  type StreamRole,
  type SubscriptionFrame,
} from './frames.js';
import {
  DIMENSIONS,
  firstUnmet,
  guaranteeIssue,
  type GuaranteeSet,
  ORDERING,
  withoutDefaults,
} from './guarantees.js';
import { CURSOR_KEY, DATA_KEY, ERROR_KEY, HELLO_KEY, SUBSCRIPTION_KEY } from './header-keys.js';
import { normalizeUint, type Uint } from './integers.js';
import { PRODUCER_BYTES, REPORT_LIMIT } from './limits.js';
import type { Agreed } from './negotiation.js';
import { isLevel, LEVEL, REPORT_MODE } from './reports.js';
import { filterIssue } from './topic-filter.js';

/** Options for {@link encodeFrame}. */
export interface EncodeOptions {
  /**
   * The result of {@link negotiate}, used to enforce the peer's header limit and the negotiated
   * guarantees. If omitted, neither is checked.
   */
  readonly agreed?: Agreed | undefined;
  /** If set, rejects frames that aren't allowed on this kind of stream. */
  readonly stream?: StreamRole | undefined;
}

/** Shared to avoid allocating a scratch buffer per frame. */
const writer = new CborWriter();

/**
 * Encodes a frame's preamble and header (weida §3, §5). Follow DATA with its payload and CURSOR
 * with its records. After any other kind, end the stream.
 *
 * @throws {@link WeidaEncodeError} if the frame is invalid
 * @throws TypeError if it has a `payload`, which would otherwise be dropped
 *
 * @example
 * ```ts
 * encodeFrame({ kind: 'DATA', endpoint: '/t' }); // 57 01 05 a1 00 62 2f 74
 * ```
 */
export function encodeFrame(frame: Frame, options?: EncodeOptions): Uint8Array<ArrayBuffer> {
  if ((frame as { payload?: unknown }).payload !== undefined) {
    throw new TypeError('pass only the frame, and send its payload after the bytes that you get');
  }
  writeHeader(frame, options);
  return writer.toFrame(FRAME_KINDS.indexOf(frame.kind));
}

/** Encodes only the header, so that it can be compared with other CBOR encoders. */
export function encodeHeader(frame: Frame, options?: EncodeOptions): Uint8Array<ArrayBuffer> {
  writeHeader(frame, options);
  return writer.toHeader();
}

function writeHeader(frame: Frame, options: EncodeOptions | undefined): void {
  writer.open();
  writeFields(frame);
  if (options?.stream !== undefined) checkStream(options.stream, frame);
  if (options?.agreed === undefined) return;
  const { sendMaxHeaderBytes: max, guarantees } = options.agreed;
  if (writer.length > max) {
    throw new WeidaEncodeError('too-long', {
      field: 'header',
      clause: 'W-090',
      detail: `the header has ${writer.length} bytes, but the peer accepts at most ${max}`,
    });
  }
  if (frame.kind === 'DATA') checkAgreed(guarantees, frame);
}

function writeFields(frame: Frame): void {
  switch (frame.kind) {
    case 'DATA':
      writeData(frame);
      break;
    case 'HELLO':
      writeHello(frame);
      break;
    case 'CURSOR':
      writeReportId(CURSOR_KEY.reportId, frame.reportId);
      break;
    case 'ERROR':
      writer.uint(ERROR_KEY.code, 'code', frame.code);
      if (frame.message !== undefined) writer.text(ERROR_KEY.message, 'message', frame.message);
      break;
    case 'SUBSCRIBE':
    case 'UNSUBSCRIBE':
    case 'CREDIT':
      writeSubscription(frame);
      break;
    default:
      throw invalidField('kind', 'W-141', `the kind must be one of ${FRAME_KINDS.join(', ')}`);
  }
}

function writeSubscription(frame: SubscriptionFrame | CreditFrame): void {
  const { endpoint, filter } = frame;
  writer.text(SUBSCRIPTION_KEY.endpoint, 'endpoint', endpoint);
  writer.text(SUBSCRIPTION_KEY.filter, 'filter', filter);
  const issue = filterIssue(filter);
  if (issue !== undefined) throw invalidField('filter', issue.clause, issue.detail);
  if (frame.kind === 'CREDIT') writer.uint(SUBSCRIPTION_KEY.limit, 'limit', frame.limit);
}

function writeHello(frame: HelloFrame): void {
  writer.uints(HELLO_KEY.versions, 'versions', frame.versions);
  writer.uint(HELLO_KEY.maxHeaderBytes, 'maxHeaderBytes', frame.maxHeaderBytes);
  writer.uint(HELLO_KEY.maxTransfers, 'maxTransfers', frame.maxTransfers);
  writer.uints(HELLO_KEY.capabilities, 'capabilities', frame.capabilities);
  writer.uints(HELLO_KEY.requiredCapabilities, 'requiredCapabilities', frame.requiredCapabilities);
  const offered = writeGuarantees(
    HELLO_KEY.guaranteesOffered,
    'guaranteesOffered',
    frame.guaranteesOffered,
  );
  const required = writeGuarantees(
    HELLO_KEY.guaranteesRequired,
    'guaranteesRequired',
    frame.guaranteesRequired,
  );
  const excess = firstUnmet(offered, required);
  if (excess !== undefined) {
    throw forbiddenCombination(
      `guaranteesRequired.${excess}`,
      'W-190',
      'a HELLO must offer all that it requires',
    );
  }
}

/**
 * Writes and returns only the non-default guarantees, so that a set of defaults encodes the same as
 * an absent one.
 */
function writeGuarantees(key: number, field: string, set: GuaranteeSet = {}): GuaranteeSet {
  const issue = guaranteeIssue(set);
  if (issue !== undefined) {
    throw new WeidaEncodeError(issue.isCombination ? 'forbidden-combination' : 'invalid-field', {
      field: `${field}.${issue.dimension}`,
      clause: issue.clause,
      detail: issue.detail,
    });
  }
  const nonDefaults = withoutDefaults(set);
  const entries = new Map<number, Uint>();
  for (const { key: dimensionKey, name } of DIMENSIONS) {
    if (nonDefaults[name] !== undefined) entries.set(dimensionKey, nonDefaults[name]);
  }
  writer.map(key, entries);
  return nonDefaults;
}

function writeData(frame: DataFrame): void {
  const { endpoint, contentLen, contentType, traceparent, tracestate, topic, sequence } = frame;
  const { producer, achieved, reportMode, deliveryAttempt = 1 } = frame;
  checkProducer(producer);
  checkAchieved(achieved);
  checkReportMode(reportMode);
  checkDeliveryAttempt(deliveryAttempt);

  if (endpoint !== undefined) writer.text(DATA_KEY.endpoint, 'endpoint', endpoint);
  if (contentLen !== undefined) writer.uint(DATA_KEY.contentLen, 'contentLen', contentLen);
  if (contentType !== undefined) writer.text(DATA_KEY.contentType, 'contentType', contentType);
  if (traceparent !== undefined) writer.text(DATA_KEY.traceparent, 'traceparent', traceparent);
  if (tracestate !== undefined) writer.text(DATA_KEY.tracestate, 'tracestate', tracestate);
  if (topic !== undefined) writer.text(DATA_KEY.topic, 'topic', topic);
  if (sequence !== undefined) writer.uint(DATA_KEY.sequence, 'sequence', sequence);
  if (producer !== undefined) writer.bytes(DATA_KEY.producer, producer);
  if (achieved !== undefined) writer.uint(DATA_KEY.achieved, 'achieved', achieved);
  if (frame.reportId !== undefined || frame.report !== undefined) writeReport(frame);
  // Defaults are never written.
  if (reportMode === REPORT_MODE.final) writer.uint(DATA_KEY.reportMode, 'reportMode', reportMode);
  if (normalizeUint(deliveryAttempt) !== 1) {
    writer.uint(DATA_KEY.deliveryAttempt, 'deliveryAttempt', deliveryAttempt);
  }
}

function checkProducer(producer: DataFrame['producer']): void {
  if (producer !== undefined && !(isBytes(producer) && producer.length === PRODUCER_BYTES)) {
    throw invalidField('producer', 'W-200', 'the value must be 32 bytes long');
  }
}

function checkAchieved(achieved: DataFrame['achieved']): void {
  if (achieved !== undefined && !Object.values(LEVEL).includes(achieved)) {
    throw invalidField('achieved', 'W-202', 'the level must be from 0 to 5');
  }
}

function checkReportMode(reportMode: DataFrame['reportMode']): void {
  if (reportMode !== undefined && !Object.values(REPORT_MODE).includes(reportMode)) {
    throw invalidField('reportMode', 'W-205', 'the mode must be 0 or 1');
  }
}

function checkDeliveryAttempt(deliveryAttempt: Uint): void {
  if (normalizeUint(deliveryAttempt) === 0) {
    throw invalidField('deliveryAttempt', 'W-244', 'the number must be at least 1');
  }
}

function writeReport({ reportId, report }: DataFrame): void {
  if (report === undefined) {
    throw forbiddenCombination('reportId', 'W-234', 'must be used together with report');
  }
  if (reportId === undefined) {
    throw forbiddenCombination('report', 'W-233', 'must be used together with reportId');
  }
  writeReportId(DATA_KEY.reportId, reportId);
  const levels = writer.uints(DATA_KEY.report, 'report', report, REPORT_LIMIT);
  if (levels.length === 0) throw invalidField('report', 'NOTE-4', 'at least one level is required');
  for (const [i, level] of levels.entries()) {
    if (!isLevel(level)) {
      throw invalidField(`report[${i}]`, 'W-237', 'levels from 6 to 15 are not defined');
    }
    const previous = levels[i - 1];
    if (previous !== undefined && level <= previous) {
      throw invalidField(`report[${i}]`, 'W-235', 'the levels must ascend');
    }
  }
}

function writeReportId(key: number, id: Uint): void {
  if (normalizeUint(id) === 0) throw invalidField('reportId', 'W-242', 'the id must not be 0');
  writer.uint(key, 'reportId', id);
}

/** Rejects members that were not negotiated (weida §6.2). */
function checkAgreed({ ordering, acknowledgement }: GuaranteeSet, frame: DataFrame): void {
  const isPerProducer =
    ordering === ORDERING.perProducerDetect || ordering === ORDERING.perProducerReassemble;
  if (frame.sequence !== undefined && !isPerProducer) {
    throw forbiddenCombination(
      'sequence',
      'W-220',
      'per-producer ordering was not negotiated. Omit sequence',
    );
  }
  // Unlike a missing value, `none` states that no level was reached. The default acknowledgement
  // does not allow that statement.
  const isDefault = acknowledgement === undefined || acknowledgement === LEVEL.transportReceipt;
  if (frame.achieved === LEVEL.none && isDefault) {
    throw forbiddenCombination(
      'achieved',
      'W-231',
      '0 is only allowed with a negotiated acknowledgement',
    );
  }
}

/**
 * Rejects frames that a receiver would reject, and members that are only allowed in replies (weida
 * §4.1, §6.2).
 */
function checkStream(role: StreamRole, frame: Frame): void {
  const { kinds, clause } = allowedFrames(role);
  if (!kinds.includes(frame.kind)) {
    throw forbiddenCombination(
      'kind',
      clause,
      `${frame.kind} is not allowed on a stream of kind ${role}`,
    );
  }
  if (frame.kind !== 'DATA' || role === 'reply') return;
  if (frame.endpoint === undefined) {
    throw invalidField('endpoint', 'W-350', 'a frame that starts a transfer needs an endpoint');
  }
  if (frame.achieved !== undefined) {
    throw forbiddenCombination('achieved', 'W-227', 'only allowed in a reply');
  }
}
