// Turns the input of a tool call into blocks for people. A member that no view explains becomes an
// argument, so a new member or tool of an agent is never left out.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import type { Block, Obstacle, Rule } from '@aepkit/preview';
import { defined, isObject, own, ownString } from '@aepkit/utils';

import { parsePatch } from './patch.js';

/** How to show the input of a tool. Each string except `type` names a member of the input. */
export interface ToolView {
  /** `patch` is text from `*** Begin Patch` to `*** End Patch`. */
  readonly type: 'command' | 'edit' | 'write' | 'patch' | 'plan';
  /** The command, the new text, the patch or the plan. */
  readonly text: string;
  /** For `edit` and `write`: the file. */
  readonly path?: string;
  /** For `edit`: the text that is replaced. */
  readonly before?: string;
  /** The agent's reason, which the prompt shows and the tool ignores. */
  readonly reason?: string;
  /**
   * Members that do not change what the call does, such as a timeout. A prompt need not have them.
   */
  readonly minor?: readonly string[];
  /** Members that the agent adds for its own records. They are not shown. */
  readonly hidden?: readonly string[];
}

/** The input of a call as blocks. */
export interface Proposal {
  /** Undefined if the agent did not report the input. */
  readonly blocks: readonly Block[] | undefined;
  /** The text in the prompt, if the input has nothing else that can act. */
  readonly wholePrompt?: string | undefined;
  readonly leavesSandbox?: boolean | undefined;
  readonly mayHaveWarning?: boolean | undefined;
  readonly obstacle?: Obstacle | undefined;
  readonly rule?: Rule | undefined;
}

/** Returns the proposal for the input of a tool. `what` is the part of it that the prompt has. */
export function proposeInput(input: JsonValue, what?: string, view?: ToolView): Proposal {
  if (input === null) return { blocks: undefined };
  if (!isObject(input)) return { blocks: [toArgument(['input', input])] };

  const viewed = view === undefined ? undefined : viewInput(input, view);
  if (view === undefined || viewed === undefined) {
    const members = Object.entries(input);
    return { blocks: members.map(toArgument), wholePrompt: findWholePrompt(members, what) };
  }

  // The flags of the agents' own tools are off by default, so `false` says nothing.
  const members = Object.entries(input).filter(
    ([name, value]) => name !== view.reason && value !== false,
  );
  const shown = members.filter(([name]) => view.hidden?.includes(name) !== true);
  const others = shown.filter(([name]) => ![view.text, view.path, view.before].includes(name));
  const major = shown.filter(([name]) => view.minor?.includes(name) !== true);
  return {
    blocks: [...viewed, ...others.map(toArgument)],
    wholePrompt: findWholePrompt(major, what),
  };
}

type Member = readonly [name: string, value: JsonValue];

/** Returns undefined if the input does not have the form of the view. */
function viewInput(input: JsonObject, view: ToolView): readonly Block[] | undefined {
  const named = [view.text, view.path, view.before].filter((name) => name !== undefined);
  if (!named.every((name) => typeof own(input, name) === 'string')) return undefined;

  const read = (name: string | undefined): string | undefined =>
    name === undefined ? undefined : ownString(input, name);
  const text = read(view.text) ?? '';
  if (view.type === 'patch') return parsePatch(text);
  return [
    defined({ type: view.type, name: read(view.path) ?? '', text, before: read(view.before) }),
  ];
}

function toArgument([name, value]: Member): Block {
  const text = typeof value === 'string' ? value : JSON.stringify(value, null, 2);
  return { type: 'argument', name, text };
}

function findWholePrompt(members: readonly Member[], what = ''): string | undefined {
  const [first, ...others] = members;
  return others.length === 0 && (first?.[1] ?? '') === what ? what : undefined;
}
