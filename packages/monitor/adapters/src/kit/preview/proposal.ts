// Converts a tool's input to displayable blocks. Any field that a view doesn't cover is shown as an
// argument, so new fields and tools are never hidden.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import type { Block, Obstacle, Rule } from '@aepkit/model/preview';
import { defined, isObject, own, ownString } from '@aepkit/utils';

import { parsePatch } from './patch.js';

/** How to display a tool's input. Every string except `type` is the name of an input field. */
export interface ToolView {
  /** `patch` is text from `*** Begin Patch` to `*** End Patch`. */
  readonly type: 'command' | 'edit' | 'write' | 'patch' | 'plan';
  /** The command, the new text, the patch or the plan. */
  readonly text: string;
  /** For `edit` and `write`: the file. */
  readonly path?: string;
  /** For `edit`: the text that is replaced. */
  readonly before?: string;
  /** For `edit`: whether deleting text also deletes a line break that follows it. */
  readonly deletesLineBreak?: true;
  /** The agent's reason, which the prompt shows and the tool ignores. */
  readonly reason?: string;
  /** Fields that don't change what the call does, such as a timeout. A prompt may omit them. */
  readonly minor?: readonly string[];
  /** The agent's bookkeeping fields, which aren't shown. */
  readonly hidden?: readonly string[];
}

/** A tool call's input, prepared for display. */
export interface Proposal {
  /** Undefined if the agent did not report the input. */
  readonly blocks: readonly Block[] | undefined;
  /** The prompt's text, if nothing else in the input affects what the call does. */
  readonly wholePrompt?: string | undefined;
  readonly leavesSandbox?: boolean | undefined;
  readonly mayHaveWarning?: boolean | undefined;
  readonly obstacle?: Obstacle | undefined;
  readonly rule?: Rule | undefined;
}

/** @param what the part of the input that appears in the prompt */
export function proposeInput(input: JsonValue, what?: string, view?: ToolView): Proposal {
  if (input === null) return { blocks: undefined };
  if (!isObject(input)) return { blocks: [toArgument(['input', input])] };

  const viewBlocks = view === undefined ? undefined : viewInput(input, view);
  if (view === undefined || viewBlocks === undefined) {
    const members = Object.entries(input);
    return { blocks: members.map(toArgument), wholePrompt: findWholePrompt(members, what) };
  }

  // Flags on built-in tools default to off, so `false` isn't worth showing.
  const members = Object.entries(input).filter(
    ([name, value]) => name !== view.reason && value !== false,
  );
  const visibleFields = members.filter(([name]) => view.hidden?.includes(name) !== true);
  const extraFields = visibleFields.filter(
    ([name]) => ![view.text, view.path, view.before].includes(name),
  );
  const significantFields = visibleFields.filter(([name]) => view.minor?.includes(name) !== true);
  return {
    blocks: [...viewBlocks, ...extraFields.map(toArgument)],
    wholePrompt: findWholePrompt(significantFields, what),
  };
}

type Member = readonly [name: string, value: JsonValue];

/** Returns undefined if the input doesn't match the view. */
function viewInput(input: JsonObject, view: ToolView): readonly Block[] | undefined {
  const fieldNames = [view.text, view.path, view.before].filter((name) => name !== undefined);
  if (!fieldNames.every((name) => typeof own(input, name) === 'string')) return undefined;

  const read = (name: string | undefined): string | undefined =>
    name === undefined ? undefined : ownString(input, name);
  const text = read(view.text) ?? '';
  if (view.type === 'patch') return parsePatch(text);
  const name = read(view.path) ?? '';
  const deletesLineBreak = text === '' ? view.deletesLineBreak : undefined;
  return [defined({ type: view.type, name, text, before: read(view.before), deletesLineBreak })];
}

function toArgument([name, value]: Member): Block {
  const text = typeof value === 'string' ? value : JSON.stringify(value, null, 2);
  return { type: 'argument', name, text };
}

function findWholePrompt(members: readonly Member[], what = ''): string | undefined {
  const [first, ...others] = members;
  return others.length === 0 && (first?.[1] ?? '') === what ? what : undefined;
}
