// Gating removes whatever a capture level doesn't allow. A gate tree gives the level that each
// payload member needs, and generated/gates.ts has one for each core type.
import type { Capture, JsonValue } from '@aepkit/envelope';
import { captureRank } from '@aepkit/envelope/internal';
import { own, ownString } from '@aepkit/utils';

import { GateError } from './errors.js';
import type { Degraded } from './table/nodes.js';

/** The capture levels as comparable ranks. */
export const NONE = 0;
export const METADATA = 1;
export const REDACTED = 2;
export const FULL = 3;

/**
 * Returns the rank of a level, 0 to 3. Throws for an unknown level, because guessing could reveal
 * content.
 */
export function levelRank(level: Capture): number {
  const rank = captureRank(level);
  if (rank < 0) {
    throw new GateError(
      'unknown-level',
      'the capture level must be none, metadata, redacted or full',
    );
  }
  return rank;
}

/** Lowest level at which a member may appear, as a rank: 2 `redacted`, 3 `full`. */
type GateRank = 2 | 3;

/**
 * Rule for one member: its level, the kind of text that replaces it below `redacted` (`Degraded`),
 * or rules for the members or elements in it.
 */
export type GateNode =
  GateRank | Degraded | { readonly members: GateTree } | { readonly elements: GateTree };

/** Members of an object that have a rule. All others are at `metadata` (AEP-0002 §5.1.4). */
export type GateTree = readonly (readonly [name: string, node: GateNode])[];

/**
 * Looks up a member's rule. Trees are lists, so an untrusted name such as `constructor` can't match
 * an inherited property.
 */
export function findNode(tree: GateTree, name: string): GateNode | undefined {
  for (const entry of tree) if (entry[0] === name) return entry[1];
  return undefined;
}

/** Builds the content-free prompt used below `redacted` (AEP-0002 §5.3, AEP-0003 §9.2). */
export function buildPrompt(
  { agent, subject }: { readonly agent: string; readonly subject?: string | undefined },
  request: JsonValue | undefined,
): string {
  const summary = `${agent} requests ${ownString(request, 'kind') ?? 'attention'}`;
  return subject === undefined ? summary : `${summary}: ${subject}`;
}

/** Builds the content-free label used below `redacted`: the item's `id`, or its one-based index. */
export function buildLabel(owner: JsonValue | undefined, index: number): string {
  const id = own(owner, 'id');
  return String(typeof id === 'string' || typeof id === 'number' ? id : index + 1);
}
