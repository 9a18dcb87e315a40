import { APPLICATION_CODE } from './codes.js';
import { type FrameKind, type HelloFrame } from './frames.js';
import { beyondCore, firstUnmet, type GuaranteeDimension, type GuaranteeSet } from './guarantees.js';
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
  return {
    ...(acknowledgement === 0 && { acknowledgement }),
    ...((backpressure ?? 0) !== 0 && { backpressure }),
    ...((producerNaming ?? 0) !== 0 && { producerNaming }),
  };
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
  const unmet = firstUnmet(combined.both, beyondCore(theirs.guaranteesRequired ?? {}));
  if (unmet !== undefined) return { ...failure('requirement-not-reached'), dimension: unmet };
  return { ok: true, version, sendMaxHeaderBytes: theirs.maxHeaderBytes, guarantees: combined.effective };
}

function failure(reason: Extract<Negotiation, { ok: false }>['reason']): Extract<Negotiation, { ok: false }> {
  return { ok: false, applicationCode: APPLICATION_CODE.negotiationFailed, reason };
}

/**
 * Returns the weaker of both offers for each dimension, or the dimension that cannot be compared. `effective` also contains durability and
 * replicas that only one side declares; `both` does not (OPEN-10).
 */
function combine(ours: GuaranteeSet, theirs: GuaranteeSet): { effective: GuaranteeSet; both: GuaranteeSet } | GuaranteeDimension {
  const acknowledgement = weaker(ours.acknowledgement ?? 1, theirs.acknowledgement ?? 1);
  const deduplication = weaker(ours.deduplication ?? 0, theirs.deduplication ?? 0);
  const ladders: GuaranteeSet = {
    delivery: weaker(ours.delivery ?? 0, theirs.delivery ?? 0),
    acknowledgement,
    ordering: weaker(ours.ordering ?? 0, theirs.ordering ?? 0),
    deduplication,
    backpressure: ours.backpressure ?? 0,
    producerNaming: ours.producerNaming ?? 0,
    controlIsolated: weaker(ours.controlIsolated ?? 0, theirs.controlIsolated ?? 0),
  };
  // If the acknowledgement is too low for durability or replicas, drop them before comparing.
  const durability = acknowledgement === 3 || acknowledgement === 4 ? axis(ours.durability, theirs.durability) : NO_AXIS;
  if (durability === undefined) return 'durability';
  const replicas = acknowledgement === 4 ? axis(ours.replicas, theirs.replicas) : NO_AXIS;
  if (replicas === undefined) return 'replicas';
  if (ladders.backpressure !== (theirs.backpressure ?? 0)) return 'backpressure';
  if (ladders.producerNaming !== (theirs.producerNaming ?? 0)) return 'producerNaming';
  const window = deduplication === 1 ? shorter(ours.dedupWindowMs, theirs.dedupWindowMs) : undefined;
  const declared = {
    ...ladders,
    ...(durability.value !== undefined && { durability: durability.value }),
    ...(replicas.value !== undefined && { replicas: replicas.value }),
    ...(window !== undefined && { dedupWindowMs: window }),
  };
  return {
    effective: declared,
    both: { ...declared, durability: durability.both ? durability.value : undefined, replicas: replicas.both ? replicas.value : undefined },
  };
}

interface Axis<V extends Uint> {
  readonly value: V | undefined;
  readonly both: boolean;
}

const NO_AXIS: Axis<never> = { value: undefined, both: false };

/** Compares two values without an order. Returns `undefined` if they differ. */
function axis<V extends Uint>(ours: V | undefined, theirs: V | undefined): Axis<V> | undefined {
  if (ours === undefined || theirs === undefined) return { value: ours ?? theirs, both: false };
  return plainUint(ours) === plainUint(theirs) ? { value: ours, both: true } : undefined;
}

function weaker<V extends number>(ours: V, theirs: V): V {
  return ours < theirs ? ours : theirs;
}

/** Returns the shorter of two windows. Durable deduplication has no window. */
function shorter(ours: Uint | undefined, theirs: Uint | undefined): Uint | undefined {
  if (ours === undefined || theirs === undefined) return ours ?? theirs;
  return ours < theirs ? ours : theirs;
}

/** Action for a stream of a known kind: read it, keep it waiting after its preamble, or ignore it. */
export type Arrival = 'process' | 'park' | 'ignore';

/**
 * Tracks whether the HELLO of the peer has arrived (weida §2.2). Streams that arrive earlier must wait. Sockets and timers belong to the
 * transport.
 */
export class HelloGate {
  readonly #ours: HelloFrame;
  #outcome: Negotiation | undefined;

  constructor(ours: HelloFrame) {
    this.#ours = ours;
  }

  /** The result, after the HELLO of the peer was processed. */
  get outcome(): Negotiation | undefined {
    return this.#outcome;
  }

  /**
   * Returns what to do with a stream of this kind. A second HELLO is read, because invalid data must still be detected, but has no other
   * effect (OPEN-12). After a failed negotiation, all streams are ignored.
   */
  arrival(kind: FrameKind): Arrival {
    if (this.#outcome === undefined) return kind === 'HELLO' ? 'process' : 'park';
    return this.#outcome.ok ? 'process' : 'ignore';
  }

  /** Processes the HELLO of the peer. If the result is `ok`, continue with the waiting streams. A second HELLO has no effect. */
  hello(theirs: HelloFrame): Negotiation {
    return (this.#outcome ??= negotiate(this.#ours, theirs));
  }

  /** Call this after `helloTimeoutMs`. Returns the code for closing the connection, or `undefined` if HELLO has arrived. */
  timeout(): typeof APPLICATION_CODE.negotiationFailed | undefined {
    return this.#outcome === undefined ? APPLICATION_CODE.negotiationFailed : undefined;
  }
}
