import { APPLICATION_CODE } from './codes.js';
import { type HelloFrame } from './frames.js';
import { beyondCore, DIMENSIONS, firstUnmet, type GuaranteeDimension, type GuaranteeSet } from './guarantees.js';
import { ascending, plainUint, type Uint } from './integers.js';
import { DEFAULT_CONNECTION_LIMITS, DEFAULT_MAX_HEADER_BYTES } from './limits.js';

/** The wire version. */
export const WIRE_VERSION = 0;

/** The ALPN token of weida over QUIC. */
export const ALPN = 'weida/0';

/** Options of {@link hello}. */
export interface HelloOptions {
  /** Maximum size of an accepted header in bytes. Default: {@link DEFAULT_MAX_HEADER_BYTES}. */
  readonly maxHeaderBytes?: Uint | undefined;
  /** Suggested number of simultaneous incoming transfers. Default: 1024. */
  readonly maxTransfers?: Uint | undefined;
  readonly offered?: GuaranteeSet | undefined;
  /**
   * Guarantees that the peer must reach. A missing set requires core levels. So by default, offered values of `backpressure` and
   * `producerNaming` outside core, and `acknowledgement` 0, are also required (OPEN-11).
   */
  readonly required?: GuaranteeSet | undefined;
}

/** Creates the HELLO of a peer that supports weida 0 and no capabilities. */
export function hello(options: HelloOptions = {}): HelloFrame {
  const { offered } = options;
  const least = leastRequired(offered ?? {});
  const required: GuaranteeSet | undefined = options.required === undefined && Object.keys(least).length === 0 ? undefined : { ...least, ...options.required };
  return {
    kind: 'HELLO',
    versions: [WIRE_VERSION],
    maxHeaderBytes: options.maxHeaderBytes ?? DEFAULT_MAX_HEADER_BYTES,
    maxTransfers: options.maxTransfers ?? DEFAULT_CONNECTION_LIMITS.maxConcurrentBidiStreams,
    capabilities: [],
    requiredCapabilities: [],
    ...(offered && { guaranteesOffered: offered }),
    ...(required && { guaranteesRequired: required }),
  };
}

/** Returns the minimum that a peer with this offer must require. An empty set would require core levels, which it does not offer (OPEN-11). */
function leastRequired({ acknowledgement, backpressure, producerNaming }: GuaranteeSet): GuaranteeSet {
  return beyondCore({ acknowledgement: acknowledgement === 0 ? 0 : undefined, backpressure, producerNaming });
}

/** The negotiated properties of a connection. */
export interface Agreed {
  readonly version: Uint;
  /** Maximum size of a header that this side may send. For received headers, our own limit applies. */
  readonly sendMaxHeaderBytes: Uint;
  /** Contains all dimensions with a core level. Others are only present if both sides agree. */
  readonly guarantees: GuaranteeSet;
}

/** Result of {@link negotiate}. After a failure, close the connection with `applicationCode`. */
export type Negotiation =
  | ({ readonly ok: true } & Agreed)
  | {
      readonly ok: false;
      readonly applicationCode: typeof APPLICATION_CODE.negotiationFailed;
      readonly reason: 'no-common-version' | 'required-capability' | 'incomparable' | 'requirement-not-reached';
      /** For `incomparable` and `requirement-not-reached`. */
      readonly dimension?: GuaranteeDimension;
      /** For `required-capability`: the first unsupported code. */
      readonly capability?: Uint;
    };

/**
 * Negotiates a connection from both HELLOs (weida §2.3). Both sides run it, and the connection continues if both succeed. All requirements
 * of `theirs` must be met; the peer checks ours.
 */
export function negotiate(ours: HelloFrame, theirs: HelloFrame): Negotiation {
  const known = new Set(ours.versions.map(plainUint));
  const version = theirs.versions.map(plainUint).filter((each) => known.has(each)).sort(ascending).at(-1);
  if (version === undefined) return failure('no-common-version');
  // No capabilities are defined, so none can be supported.
  const [capability] = theirs.requiredCapabilities;
  if (capability !== undefined) return { ...failure('required-capability'), capability };
  const combined = combine(beyondCore(ours.guaranteesOffered ?? {}), beyondCore(theirs.guaranteesOffered ?? {}));
  if (typeof combined === 'string') return { ...failure('incomparable'), dimension: combined };
  const unmet = firstUnmet(combined, beyondCore(theirs.guaranteesRequired ?? {}));
  if (unmet !== undefined) return { ...failure('requirement-not-reached'), dimension: unmet };
  return { ok: true, version, sendMaxHeaderBytes: theirs.maxHeaderBytes, guarantees: combined };
}

function failure(reason: Extract<Negotiation, { ok: false }>['reason']): Extract<Negotiation, { ok: false }> {
  return { ok: false, applicationCode: APPLICATION_CODE.negotiationFailed, reason };
}

/** Returns the weaker of both offers in each dimension, or the first dimension that cannot be compared (OPEN-10). */
function combine(ours: GuaranteeSet, theirs: GuaranteeSet): GuaranteeSet | GuaranteeDimension {
  const effective: Record<string, Uint> = {};
  for (const { name, core } of DIMENSIONS) {
    if (!applies(name, effective)) continue;
    const [weaker, stronger] = [ours[name] ?? core, theirs[name] ?? core].filter((value) => value !== undefined).sort(ascending);
    if (weaker === undefined) continue;
    if (!UNORDERED.includes(name) || weaker === stronger) effective[name] = weaker;
    else if (stronger !== undefined) return name;
  }
  return effective;
}

/** Dimensions that only have a value if both sides declare the same one. */
const UNORDERED: readonly GuaranteeDimension[] = ['durability', 'replicas', 'backpressure', 'producerNaming'];

/** Returns false for a dimension that qualifies a level which was not reached. */
function applies(name: GuaranteeDimension, { acknowledgement, deduplication }: GuaranteeSet): boolean {
  if (name === 'durability') return acknowledgement === 3 || acknowledgement === 4;
  if (name === 'replicas') return acknowledgement === 4;
  return name !== 'dedupWindowMs' || deduplication === 1;
}
