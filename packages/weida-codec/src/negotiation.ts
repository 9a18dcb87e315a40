// A connection starts with a HELLO from each side, listing its versions, protocol extensions
// ("capabilities") and guarantees.
import { APPLICATION_CODE } from './codes.js';
import { type Frame, type HelloFrame } from './frames.js';
import {
  DEDUPLICATION,
  DIMENSIONS,
  firstUnmet,
  type GuaranteeDimension,
  type GuaranteeSet,
  isStored,
  withoutDefaults,
} from './guarantees.js';
import { ascending, normalizeUint, type Uint } from './integers.js';
import { DEFAULT_MAX_HEADER_BYTES } from './limits.js';
import { LEVEL } from './reports.js';

const WIRE_VERSION = 0;
const DEFAULT_MAX_TRANSFERS = 1024;
/** Dimensions in which two offers must be equal, because neither counts as the weaker one. */
const UNORDERED: readonly GuaranteeDimension[] = [
  'durability',
  'replicas',
  'backpressure',
  'producerNaming',
];

/** The ALPN token for weida over QUIC. */
export const ALPN = 'weida/0';

/** Options for {@link hello}. */
export interface HelloOptions {
  /**
   * Largest header that this side accepts, in bytes.
   *
   * @defaultValue 16_384
   */
  readonly maxHeaderBytes?: Uint | undefined;
  /**
   * Suggested number of concurrent incoming transfers.
   *
   * @defaultValue 1024
   */
  readonly maxTransfers?: Uint | undefined;
  /**
   * The strongest guarantees that this side can give.
   *
   * @defaultValue each dimension's default
   */
  readonly offered?: GuaranteeSet | undefined;
  /**
   * The weakest guarantees that this side accepts.
   *
   * @defaultValue each dimension's default, or the offered value if it doesn't satisfy that default
   * (NOTE-11)
   */
  readonly required?: GuaranteeSet | undefined;
}

/** Creates the HELLO of a peer that supports weida 0 and no capabilities. */
export function hello(options: HelloOptions = {}): HelloFrame {
  const { offered } = options;
  const required = completeRequirements(options);
  return {
    kind: 'HELLO',
    versions: [WIRE_VERSION],
    maxHeaderBytes: options.maxHeaderBytes ?? DEFAULT_MAX_HEADER_BYTES,
    maxTransfers: options.maxTransfers ?? DEFAULT_MAX_TRANSFERS,
    capabilities: [],
    requiredCapabilities: [],
    ...(offered === undefined ? {} : { guaranteesOffered: offered }),
    ...(required === undefined ? {} : { guaranteesRequired: required }),
  };
}

/**
 * A HELLO must offer everything it requires, and an omitted requirement means the default. This
 * fills in the three dimensions in which an offer can fail to satisfy the default.
 */
function completeRequirements({ offered = {}, required }: HelloOptions): GuaranteeSet | undefined {
  const lowerAcknowledgement = offered.acknowledgement === LEVEL.none ? LEVEL.none : undefined;
  const filledIn = withoutDefaults({
    acknowledgement: required?.acknowledgement ?? lowerAcknowledgement,
    backpressure: required?.backpressure ?? offered.backpressure,
    producerNaming: required?.producerNaming ?? offered.producerNaming,
  });
  return Object.keys(filledIn).length === 0 ? required : { ...required, ...filledIn };
}

/** The negotiated properties of a connection. */
export interface Agreed {
  readonly version: Uint;
  /**
   * Maximum size of a header that this side may send. For received headers, our own limit applies.
   */
  readonly sendMaxHeaderBytes: Uint;
  /**
   * Contains all dimensions that have a default. The others are present only if they apply to the
   * agreed levels and have a common value.
   */
  readonly guarantees: GuaranteeSet;
}

/** Result of {@link negotiate}. After a failure, close the connection with `applicationCode`. */
export type Negotiation =
  | ({ readonly ok: true } & Agreed)
  | {
      readonly ok: false;
      readonly applicationCode: typeof APPLICATION_CODE.negotiationFailed;
      /** `incomparable`: the offers differ in a dimension that has no weaker or stronger levels. */
      readonly reason:
        'no-common-version' | 'required-capability' | 'incomparable' | 'requirement-not-reached';
      /** For `incomparable` and `requirement-not-reached`. */
      readonly dimension?: GuaranteeDimension;
      /** For `required-capability`: the first unsupported code. */
      readonly capability?: Uint;
    };

const FAILED = { ok: false, applicationCode: APPLICATION_CODE.negotiationFailed } as const;

/**
 * Negotiates a connection from both HELLOs (weida §2.3). Both sides run it, and the connection
 * continues if both succeed. All requirements of `theirs` must be met; the peer checks ours.
 *
 * @throws TypeError if either isn't a HELLO frame
 */
export function negotiate(ours: HelloFrame, theirs: HelloFrame): Negotiation {
  if (![ours, theirs].every((frame?: Frame) => frame?.kind === 'HELLO')) {
    throw new TypeError('pass two HELLO frames, such as hello() and decodeFrame(bytes).frame');
  }
  const supportedVersions = new Set(ours.versions.map(normalizeUint));
  const commonVersions = theirs.versions
    .map(normalizeUint)
    .filter((each) => supportedVersions.has(each));
  const version = commonVersions.sort(ascending).at(-1);
  if (version === undefined) return { ...FAILED, reason: 'no-common-version' };

  // No capabilities are defined, so none can be supported.
  const [capability] = theirs.requiredCapabilities;
  if (capability !== undefined) return { ...FAILED, reason: 'required-capability', capability };

  const combined = intersectOffers(
    withoutDefaults(ours.guaranteesOffered ?? {}),
    withoutDefaults(theirs.guaranteesOffered ?? {}),
  );
  if ('incomparable' in combined) {
    return { ...FAILED, reason: 'incomparable', dimension: combined.incomparable };
  }

  const { guarantees } = combined;
  const unmet = firstUnmet(guarantees, withoutDefaults(theirs.guaranteesRequired ?? {}));
  if (unmet !== undefined) {
    return { ...FAILED, reason: 'requirement-not-reached', dimension: unmet };
  }
  return { ok: true, version, sendMaxHeaderBytes: theirs.maxHeaderBytes, guarantees };
}

/**
 * Returns the weaker of both offers in each dimension, or the first dimension that cannot be
 * compared (NOTE-10).
 */
function intersectOffers(
  ours: GuaranteeSet,
  theirs: GuaranteeSet,
): { guarantees: GuaranteeSet } | { incomparable: GuaranteeDimension } {
  const effective: Record<string, Uint> = {};
  for (const { name, core } of DIMENSIONS) {
    if (!applies(name, effective)) continue;
    const ourLevel = ours[name] ?? core;
    const theirLevel = theirs[name] ?? core;
    if (ourLevel !== undefined && theirLevel !== undefined) {
      if (UNORDERED.includes(name) && ourLevel !== theirLevel) return { incomparable: name };
      effective[name] = ourLevel < theirLevel ? ourLevel : theirLevel;
    } else if (name === 'dedupWindowMs') {
      // Durable deduplication has no window, so the other side's applies. In any other dimension, a
      // value that only one side declares is dropped.
      const windowMs = ourLevel ?? theirLevel;
      if (windowMs !== undefined) effective[name] = windowMs;
    }
  }
  return { guarantees: effective };
}

/**
 * Returns whether a dimension matters with the levels agreed so far. For example, `replicas` only
 * matters if messages are replicated.
 */
function applies(name: GuaranteeDimension, agreed: GuaranteeSet): boolean {
  if (name === 'durability') return isStored(agreed);
  if (name === 'replicas') return agreed.acknowledgement === LEVEL.replicated;
  if (name === 'dedupWindowMs') return agreed.deduplication === DEDUPLICATION.bounded;
  return true;
}
