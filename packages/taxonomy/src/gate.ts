import {
  type AepEvent,
  type Capture,
  captureOf,
  type JsonObject,
  type JsonValue,
  type OutgoingEvent,
  type WireEvent,
} from '@aepkit/envelope';
import { toWireEvent } from '@aepkit/envelope/internal';
import { elementsOf, isObject, JsonEditor, own } from '@aepkit/utils';

import { GateError } from './errors.js';
import {
  buildLabel,
  buildPrompt,
  findNode,
  FULL,
  type GateNode,
  type GateTree,
  levelRank,
  METADATA,
  NONE,
} from './gate-tree.js';
import { gates } from './generated/gates.js';

/**
 * Lowers an Event to a ceiling, the highest capture level that its receiver may see (AEP-0001 §8.2,
 * AEP-0002 §5.1).
 *
 * - An Event at or below the ceiling is returned as is, unless it contains members that its schema
 *   only allows above the ceiling. Those are removed.
 * - An Event above the ceiling loses such members at any depth, and its `capture` is updated.
 *   Prompts become `{agent} requests {kind}: {subject}`, labels become their ids, and answers keep
 *   only numbers and booleans. If the type has no schema (as with vendor types), or its schema
 *   lists no members, all of `data` is removed.
 * - This function doesn't redact, so under a `redacted` ceiling, `full` drops to `metadata`.
 *
 * Where the schema expects content, values of the wrong type are removed too. Everything else keeps
 * its exact text, including large numbers, escapes and member order. Gating is idempotent.
 *
 * A vendor type that's labeled `metadata` passes unchanged, as do members that a schema doesn't
 * list (AEP-0002 §5.1.4). A piece of a message (`x.aepkit.message.delta`) has text only at `full`,
 * since a secret can span two.
 *
 * @throws {@link GateError} `unknown-level` if the ceiling is invalid, or `text-mismatch` if `json`
 * isn't a JSON object
 * @throws EnvelopeError if the Event is invalid
 * @throws TypeError if an item's `event` and `json` disagree
 *
 * @example
 * ```ts
 * const { json } = gate(wire, 'metadata');
 * ```
 */
export function gate(event: OutgoingEvent, ceiling: Capture): WireEvent {
  return gateTrusted(toWireEvent(event, { maxBytes: Infinity }), ceiling);
}

/** {@link gate} for an Event that no user's code can have changed. */
export function gateTrusted(wire: WireEvent, ceiling: Capture): WireEvent {
  const limit = levelRank(ceiling);
  if (limit === FULL) return wire;
  const { event } = wire;
  const tree = gates.get(event.type);
  // We cannot redact here, so an Event is only ever lowered to `metadata` or `none`.
  if (levelRank(captureOf(event)) > limit) {
    return limit === NONE
      ? lowerEvent(wire, undefined, NONE, 'none')
      : lowerEvent(wire, tree, METADATA, 'metadata');
  }

  // The Event claims an allowed level, but its payload may contain more than that.
  if (event.data === undefined) return wire;
  if (limit === NONE) return lowerEvent(wire, undefined, NONE);
  return tree !== undefined && hasMemberAbove(tree, event.data, limit)
    ? lowerEvent(wire, tree, limit)
    : wire;
}

/**
 * Whether an object contains a member that its schema allows only above a rank. Recursion follows
 * the schema, not the data.
 */
function hasMemberAbove(tree: GateTree, data: JsonValue, rank: number): boolean {
  return (
    isObject(data) &&
    tree.some(([name, node]) => Object.hasOwn(data, name) && isAbove(node, data[name], rank))
  );
}

function isAbove(node: GateNode, value: JsonValue | undefined, rank: number): boolean {
  // A string node marks a prompt, a label or answers. Their text does not show its level, so we
  // trust `capture`.
  if (value === undefined || typeof node === 'string') return false;
  if (typeof node === 'number') return node > rank;
  return 'members' in node
    ? hasMemberAbove(node.members, value, rank)
    : elementsOf(value).some((element) => hasMemberAbove(node.elements, element, rank));
}

interface EditContext {
  readonly editor: JsonEditor;
  readonly event: AepEvent;
  /** Members above this rank are removed. */
  readonly rank: number;
  /**
   * Whether `capture` changes. Then prompts, labels and answers are replaced, and content that
   * cannot be classified is removed.
   */
  readonly isLevelLowered: boolean;
}

/**
 * Edits the text of an Event. If `tree` is undefined, all of `data` is removed. If `capture` is
 * undefined, the Event keeps its level.
 */
function lowerEvent(
  { event, json }: WireEvent,
  tree: GateTree | undefined,
  rank: number,
  capture?: Capture,
): WireEvent {
  const editor = new JsonEditor(json);
  let data: JsonObject | undefined;
  try {
    editor.filter('{', (name) => {
      if (name === 'capture' && capture !== undefined) editor.replace(`"${capture}"`);
      if (name !== 'data') return true;
      if (tree === undefined) return false;
      const context = { editor, event, rank, isLevelLowered: capture !== undefined };
      const edited = editor.edited(() => lowerMembers(context, tree, event.data, 0));
      data = JSON.parse(edited) as JsonObject;
      return true;
    });
  } catch {
    throw new GateError('text-mismatch', 'json must be the text of one JSON object');
  }

  // A missing `capture` means `metadata`, so `none` has to be written explicitly.
  if (capture === 'none' && own(event, 'capture') === undefined) editor.append('capture', '"none"');

  const lowered: AepEvent & { capture?: Capture } =
    data === undefined ? withoutData(event) : { ...event, data };
  if (capture !== undefined) lowered.capture = capture;
  // `WireEvent.received`, the original text of a command, is left out because it may contain
  // content above the ceiling.
  return { event: lowered, json: editor.result() };
}

function withoutData({ data: _, ...attributes }: AepEvent): AepEvent {
  return attributes;
}

/** Lowers the next object in the text. `parsed` and its list `index` are used to build labels. */
function lowerMembers(
  context: EditContext,
  tree: GateTree,
  parsed: JsonValue | undefined,
  index: number,
): void {
  const { editor, event, rank, isLevelLowered } = context;
  editor.filter('{', (name) => {
    const node = findNode(tree, name);
    if (typeof node === 'number') return node <= rank;
    if (typeof node === 'object') return lowerContainer(context, node, own(parsed, name), 0);
    if (node === undefined || !isLevelLowered) return true;
    if (node === 'values') return lowerContainer(context, node, undefined, 0);
    const replacement = node === 'label' ? buildLabel(parsed, index) : buildPrompt(event, parsed);
    editor.replace(JSON.stringify(replacement));
    return true;
  });
}

/** Lowers the next value, which should be an object or a list, and returns whether to keep it. */
function lowerContainer(
  context: EditContext,
  node: Extract<GateNode, object | 'values'>,
  parsed: JsonValue | undefined,
  index: number,
): boolean {
  const { editor, isLevelLowered } = context;
  const open = node !== 'values' && 'elements' in node ? '[' : '{';
  // A string or container of the wrong type can't be classified. Other scalars are safe to keep.
  if (editor.peek() !== open) return !isLevelLowered || !'"{['.includes(editor.peek());

  // Without the form, any string answer could be free text (AEP-0006). Keep only numbers and
  // booleans, which start with a minus sign, a digit, `t` or `f`.
  if (node === 'values') editor.filter(open, () => /[-\dtf]/.test(editor.peek()));
  else if ('members' in node) lowerMembers(context, node.members, parsed, index);
  else {
    editor.filter(open, (_, elementIndex) =>
      lowerContainer(
        context,
        { members: node.elements },
        elementsOf(parsed)[elementIndex],
        elementIndex,
      ),
    );
  }
  return true;
}
