// Both sides offer and require guarantees, such as message ordering, when a connection starts. Each
// kind of guarantee is a "dimension" with numbered levels, and the default levels are called
// "core".
import { isUint, normalizeUint, type Uint } from './integers.js';
import { LEVEL } from './reports.js';

/** Levels of `delivery`, weakest first (weida §6.5). */
export const DELIVERY: { readonly bestEffort: 0; readonly atMostOnce: 1; readonly atLeastOnce: 2 } =
  Object.freeze({ bestEffort: 0, atMostOnce: 1, atLeastOnce: 2 });
/** Levels of `ordering`, weakest first (weida §6.5). */
export const ORDERING: {
  readonly none: 0;
  readonly perProducerDetect: 1;
  readonly perProducerReassemble: 2;
  readonly perKey: 3;
  readonly total: 4;
} = Object.freeze({ none: 0, perProducerDetect: 1, perProducerReassemble: 2, perKey: 3, total: 4 });
/** Levels of `deduplication`, weakest first (weida §6.5). */
export const DEDUPLICATION: { readonly none: 0; readonly bounded: 1; readonly durable: 2 } =
  Object.freeze({ none: 0, bounded: 1, durable: 2 });
/** Values of `backpressure`, which have no order (weida §6.5). */
export const BACKPRESSURE: {
  readonly block: 0;
  readonly reject: 1;
  readonly drop: 2;
  readonly spill: 3;
  readonly coalesce: 4;
} = Object.freeze({ block: 0, reject: 1, drop: 2, spill: 3, coalesce: 4 });

/**
 * The guarantees of a connection (weida §6.5). A missing dimension has its default level, and
 * encoders leave defaults out.
 */
export interface GuaranteeSet {
  /**
   * Whether messages can be lost or repeated: one of {@link DELIVERY}.
   *
   * @defaultValue `bestEffort`
   */
  readonly delivery?: 0 | 1 | 2 | undefined;
  /**
   * How far a message must get before the receiver confirms it: one of {@link LEVEL}.
   *
   * @defaultValue `transportReceipt`
   */
  readonly acknowledgement?: 0 | 1 | 2 | 3 | 4 | 5 | undefined;
  /**
   * 0 means written, 1 flushed to disk. Requires the `acknowledgement` `stored` or `replicated`.
   */
  readonly durability?: 0 | 1 | undefined;
  /**
   * Number of stored copies including the first, at least 2. Requires the `acknowledgement`
   * `replicated`.
   */
  readonly replicas?: Uint | undefined;
  /**
   * One of {@link ORDERING}. "Detect" finds gaps in numbered messages, and "reassemble" also
   * restores their order.
   *
   * @defaultValue `none`
   */
  readonly ordering?: 0 | 1 | 2 | 3 | 4 | undefined;
  /**
   * Whether the receiver drops duplicates: one of {@link DEDUPLICATION}.
   *
   * @defaultValue `none`
   */
  readonly deduplication?: 0 | 1 | 2 | undefined;
  /**
   * How long the receiver remembers a message, in milliseconds. Required with `bounded`
   * deduplication, and only allowed then.
   */
  readonly dedupWindowMs?: Uint | undefined;
  /**
   * What happens to a slow receiver: one of {@link BACKPRESSURE}.
   *
   * @defaultValue `block`
   */
  readonly backpressure?: 0 | 1 | 2 | 3 | 4 | undefined;
  /**
   * How senders are identified: 0 by the fingerprint of their key, 1 by a stable name.
   *
   * @defaultValue 0
   */
  readonly producerNaming?: 0 | 1 | undefined;
  /**
   * 1 means that large transfers cannot delay control traffic.
   *
   * @defaultValue 0
   */
  readonly controlIsolated?: 0 | 1 | undefined;
}

/** A dimension of a {@link GuaranteeSet}. */
export type GuaranteeDimension = keyof GuaranteeSet;

interface Dimension {
  /** Its key in the header. */
  readonly key: number;
  readonly name: GuaranteeDimension;
  /** Highest defined value. Unlimited for counts and durations. */
  readonly max: number;
  /** The default level, if the dimension has one. */
  readonly core: number | undefined;
  /** The rule for its values in spec/clauses/weida.tsv. */
  readonly clause: string;
}

/** All dimensions, with ascending keys. */
export const DIMENSIONS: readonly Dimension[] = [
  { key: 0, name: 'delivery', max: 2, core: 0, clause: 'W-288' },
  { key: 1, name: 'acknowledgement', max: 5, core: 1, clause: 'W-289' },
  { key: 2, name: 'durability', max: 1, core: undefined, clause: 'W-290' },
  { key: 3, name: 'replicas', max: Infinity, core: undefined, clause: 'W-302' },
  { key: 4, name: 'ordering', max: 4, core: 0, clause: 'W-291' },
  { key: 5, name: 'deduplication', max: 2, core: 0, clause: 'W-292' },
  { key: 6, name: 'dedupWindowMs', max: Infinity, core: undefined, clause: 'W-304' },
  { key: 7, name: 'backpressure', max: 4, core: 0, clause: 'W-293' },
  { key: 8, name: 'producerNaming', max: 1, core: 0, clause: 'W-294' },
  { key: 9, name: 'controlIsolated', max: 1, core: 0, clause: 'W-295' },
];

/** Why a set of guarantees is invalid. */
export interface GuaranteeIssue {
  readonly dimension: GuaranteeDimension;
  readonly clause: string;
  /** True if the value conflicts with another dimension, false if it's invalid in itself. */
  readonly isCombination: boolean;
  readonly detail: string;
}

/** Returns the first unknown level or forbidden combination in a set (weida §6.5). */
export function guaranteeIssue(set: GuaranteeSet): GuaranteeIssue | undefined {
  for (const { name, max, clause } of DIMENSIONS) {
    const value: unknown = set[name];
    if (value === undefined) continue;
    if (!isUint(value) || value > max) {
      return { dimension: name, clause, isCombination: false, detail: 'the value is out of range' };
    }
  }
  const normalized = withoutDefaults(set);
  return (
    storageIssue(normalized) ?? deduplicationIssue(normalized) ?? backpressureIssue(normalized)
  );
}

/** Whether messages are stored before they're acknowledged, so that `durability` applies. */
export function isStored({ acknowledgement }: GuaranteeSet): boolean {
  return acknowledgement === LEVEL.stored || acknowledgement === LEVEL.replicated;
}

function storageIssue(set: GuaranteeSet): GuaranteeIssue | undefined {
  const { acknowledgement, durability, replicas } = set;
  if (durability !== undefined && !isStored(set)) {
    return combinationIssue('durability', 'W-300', 'requires acknowledgement stored or replicated');
  }
  if (replicas !== undefined && acknowledgement !== LEVEL.replicated) {
    return combinationIssue('replicas', 'W-301', 'requires acknowledgement replicated');
  }
  if (replicas !== undefined && replicas < 2) {
    return combinationIssue('replicas', 'W-302', 'must be at least 2');
  }
  return undefined;
}

function deduplicationIssue(set: GuaranteeSet): GuaranteeIssue | undefined {
  const { deduplication, dedupWindowMs } = set;
  if (deduplication === DEDUPLICATION.bounded && dedupWindowMs === undefined) {
    return combinationIssue('dedupWindowMs', 'W-303', 'required with bounded deduplication');
  }
  if (dedupWindowMs !== undefined && deduplication !== DEDUPLICATION.bounded) {
    return combinationIssue('dedupWindowMs', 'W-304', 'requires bounded deduplication');
  }
  return undefined;
}

function backpressureIssue({ backpressure, ordering }: GuaranteeSet): GuaranteeIssue | undefined {
  if (backpressure === BACKPRESSURE.coalesce && ordering === ORDERING.perProducerReassemble) {
    return combinationIssue('backpressure', 'W-305', 'coalesce rules out perProducerReassemble');
  }
  return undefined;
}

function combinationIssue(
  dimension: GuaranteeDimension,
  clause: string,
  detail: string,
): GuaranteeIssue {
  return { dimension, clause, isCombination: true, detail };
}

/**
 * Returns the dimensions that differ from their defaults (weida §6.5). Converts each `bigint` to a
 * `number` if it fits.
 */
export function withoutDefaults(set: GuaranteeSet): GuaranteeSet {
  const result: Record<string, Uint> = {};
  for (const { name, core } of DIMENSIONS) {
    const value = set[name];
    if (value !== undefined && normalizeUint(value) !== core) result[name] = normalizeUint(value);
  }
  return result;
}

/**
 * Returns the first dimension in which `effective` does not reach `required` (weida §2.3 step 6).
 */
export function firstUnmet(
  effective: GuaranteeSet,
  required: GuaranteeSet,
): GuaranteeDimension | undefined {
  return DIMENSIONS.find(({ name, core }) => {
    const requiredLevel = required[name] ?? core;
    const effectiveLevel = effective[name] ?? core;
    if (requiredLevel === undefined) return false;
    // Durable deduplication has no window, so it satisfies any. Every other missing value satisfies
    // nothing.
    if (effectiveLevel === undefined) return name !== 'dedupWindowMs';
    // These two have no order, so they must match exactly. `durability` and `replicas` must only
    // match between two offers: a higher value satisfies a lower requirement (NOTE-10).
    if (name === 'backpressure' || name === 'producerNaming') {
      return effectiveLevel !== requiredLevel;
    }
    return effectiveLevel < requiredLevel;
  })?.name;
}
