import { isUint, plainUint, type Uint } from './integers.js';

/** Levels of `delivery`, weakest first (weida §6.5). */
export const DELIVERY: { readonly bestEffort: 0; readonly atMostOnce: 1; readonly atLeastOnce: 2 } = Object.freeze({ bestEffort: 0, atMostOnce: 1, atLeastOnce: 2 });
/** Levels of `ordering`, weakest first (weida §6.5). */
export const ORDERING: { readonly none: 0; readonly perProducerDetect: 1; readonly perProducerReassemble: 2; readonly perKey: 3; readonly total: 4 } = Object.freeze({ none: 0, perProducerDetect: 1, perProducerReassemble: 2, perKey: 3, total: 4 });
/** Levels of `deduplication`, weakest first (weida §6.5). */
export const DEDUPLICATION: { readonly none: 0; readonly bounded: 1; readonly durable: 2 } = Object.freeze({ none: 0, bounded: 1, durable: 2 });
/** Values of `backpressure`, which have no order (weida §6.5). */
export const BACKPRESSURE: { readonly block: 0; readonly reject: 1; readonly drop: 2; readonly spill: 3; readonly coalesce: 4 } = Object.freeze({ block: 0, reject: 1, drop: 2, spill: 3, coalesce: 4 });

/**
 * The guarantees of a connection (weida §6.5). A missing dimension has its core level, and core levels are never written. Levels of
 * `acknowledgement` are those of {@link LEVEL}.
 */
export interface GuaranteeSet {
  readonly delivery?: 0 | 1 | 2 | undefined;
  readonly acknowledgement?: 0 | 1 | 2 | 3 | 4 | 5 | undefined;
  /** 0 means written, 1 flushed. Requires `acknowledgement` 3 or 4. */
  readonly durability?: 0 | 1 | undefined;
  /** Number of copies including the leader's, at least 2. Requires `acknowledgement` 4. */
  readonly replicas?: Uint | undefined;
  readonly ordering?: 0 | 1 | 2 | 3 | 4 | undefined;
  readonly deduplication?: 0 | 1 | 2 | undefined;
  /** Window in milliseconds. Required with `deduplication` 1, and only allowed then. */
  readonly dedupWindowMs?: Uint | undefined;
  readonly backpressure?: 0 | 1 | 2 | 3 | 4 | undefined;
  /** 0 means by fingerprint, 1 by a stable name. */
  readonly producerNaming?: 0 | 1 | undefined;
  /** 1 means that large transfers cannot delay control traffic. */
  readonly controlIsolated?: 0 | 1 | undefined;
}

/** A dimension of a {@link GuaranteeSet}. */
export type GuaranteeDimension = keyof GuaranteeSet;

interface Dimension {
  readonly name: GuaranteeDimension;
  /** Highest defined value. Unlimited for counts and durations. */
  readonly max: number;
  /** Level of a missing key, or `undefined` if that means something else. */
  readonly core: number | undefined;
  readonly clause: string;
}

/** Dimensions by their keys. */
export const DIMENSIONS: readonly Dimension[] = [
  { name: 'delivery', max: 2, core: 0, clause: 'W-288' },
  { name: 'acknowledgement', max: 5, core: 1, clause: 'W-289' },
  { name: 'durability', max: 1, core: undefined, clause: 'W-290' },
  { name: 'replicas', max: Infinity, core: undefined, clause: 'W-302' },
  { name: 'ordering', max: 4, core: 0, clause: 'W-291' },
  { name: 'deduplication', max: 2, core: 0, clause: 'W-292' },
  { name: 'dedupWindowMs', max: Infinity, core: undefined, clause: 'W-304' },
  { name: 'backpressure', max: 4, core: 0, clause: 'W-293' },
  { name: 'producerNaming', max: 1, core: 0, clause: 'W-294' },
  { name: 'controlIsolated', max: 1, core: 0, clause: 'W-295' },
];

/** A problem in a guarantee set. */
export interface GuaranteeIssue {
  readonly dimension: GuaranteeDimension;
  readonly clause: string;
  readonly combination: boolean;
  readonly detail: string;
}

/** Returns the first undefined value or forbidden combination in a set (weida §6.5). */
export function guaranteeIssue(set: GuaranteeSet): GuaranteeIssue | undefined {
  for (const { name, max, clause } of DIMENSIONS) {
    const value: unknown = set[name];
    if (value === undefined) continue;
    if (!isUint(value) || value > max) return { dimension: name, clause, combination: false, detail: 'the value is not defined' };
  }
  const combination = (dimension: GuaranteeDimension, clause: string, detail: string): GuaranteeIssue => ({ dimension, clause, combination: true, detail });
  const { acknowledgement, durability, replicas, deduplication, dedupWindowMs, backpressure, ordering } = beyondCore(set);
  if (durability !== undefined && acknowledgement !== 3 && acknowledgement !== 4) {
    return combination('durability', 'W-300', 'requires acknowledgement 3 or 4');
  }
  if (replicas !== undefined && acknowledgement !== 4) return combination('replicas', 'W-301', 'requires acknowledgement 4');
  if (replicas !== undefined && replicas < 2) return combination('replicas', 'W-302', 'must be at least 2');
  if (deduplication === 1 && dedupWindowMs === undefined) return combination('dedupWindowMs', 'W-303', 'required with deduplication 1');
  if (dedupWindowMs !== undefined && deduplication !== 1) return combination('dedupWindowMs', 'W-304', 'requires deduplication 1');
  if (backpressure === BACKPRESSURE.coalesce && ordering === ORDERING.perProducerReassemble) {
    return combination('backpressure', 'W-305', '4 is not allowed with ordering 2');
  }
  return undefined;
}

/**
 * Returns the dimensions that differ from their core level, as an encoder writes them (weida §6.5). Converts each `bigint` to a `number` if
 * it fits.
 */
export function beyondCore(set: GuaranteeSet): GuaranteeSet {
  const kept: Record<string, Uint> = {};
  for (const { name, core } of DIMENSIONS) {
    const value = set[name];
    if (value === undefined) continue;
    const plain = plainUint(value);
    if (plain !== core) kept[name] = plain;
  }
  return kept;
}

/**
 * Returns the first dimension in which `effective` does not reach `required` (weida §2.3 step 6). A missing dimension has its core level.
 */
export function firstUnmet(effective: GuaranteeSet, required: GuaranteeSet): GuaranteeDimension | undefined {
  return DIMENSIONS.find(({ name, core }) => {
    const wanted = required[name] ?? core;
    // Durable deduplication has no window, which is better than any window.
    const reached = effective[name] ?? core ?? (name === 'dedupWindowMs' ? Infinity : -1);
    if (name === 'backpressure' || name === 'producerNaming') return reached !== wanted;
    return wanted !== undefined && reached < wanted;
  })?.name;
}
