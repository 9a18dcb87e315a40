// Permission prompts and questions: their Events, and the hook output that answers them.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import type { Obstacle, Rule } from '@aepkit/model/preview';
import { ownString } from '@aepkit/utils';

import type { Decision } from './adapter-types.js';
import { questionFields } from './forms.js';
import type { HookCall } from './hook-call.js';
import { BY_RULE, type HookEvent, type ToolCall } from './hook-event.js';
import { proposeInput, type ToolView } from './preview/proposal.js';
import { objects } from './read-json.js';

/** What an adapter knows about a permission prompt. */
export interface PermissionDetails {
  /** The command, path or URL to include in the stored prompt. */
  readonly what?: string | undefined;
  /** The agent's reason for the call. */
  readonly why?: string | undefined;
  /** Views by tool name. Any other tool's input is shown as a list of arguments. */
  readonly views?: Readonly<Record<string, ToolView>>;
  /**
   * The input to show.
   *
   * @defaultValue the tool call's input
   */
  readonly input?: JsonValue;
  /** Set if the call can run outside the agent's sandbox. */
  readonly leavesSandbox?: boolean;
  /** Set if the agent's dialog probably shows a warning that the hook call doesn't include. */
  readonly mayHaveWarning?: boolean;
  /** Why the call can only be allowed in the terminal, if that's the case. */
  readonly obstacle?: Obstacle | undefined;
  /** The rule that the agent saves if the decision sets `keepsRule`. */
  readonly rule?: Rule | undefined;
}

/** Returns a permission request for a tool call, with the options `allow` and `deny`. */
export function permissionRequest(tool: ToolCall, details: PermissionDetails = {}): HookEvent {
  const { what, why, views = {}, input = tool.input, ...annotations } = details;
  const view = Object.hasOwn(views, tool.name) ? views[tool.name] : undefined;
  const options = [
    { id: 'allow', label: 'Allow' },
    { id: 'deny', label: 'Deny' },
  ];
  return {
    type: 'attention.requested',
    tool,
    data: { kind: 'permission', prompt: permissionPrompt(tool.name, what, why), options },
    proposal: { ...proposeInput(input, what, view), ...annotations },
  };
}

/**
 * Formats a permission prompt as `Permission requested: {name} — {why}`, followed by what the agent
 * wants to run, open or change. Missing parts are omitted. `what` goes on its own line, so that
 * part of a command can't be mistaken for the reason.
 */
export function permissionPrompt(name: string, what?: string, why?: string): string {
  const reason = why?.replace(/\s+/g, ' ').trim() ?? '';
  let prompt = `Permission requested: ${name}`;
  if (reason !== '') prompt += ` — ${reason}`;
  if (what !== undefined) prompt += `\n${what}`;
  return prompt;
}

/** Returns the form for a question tool's `input`, with its first question as the prompt. */
export function questionRequest(agent: string, tool: ToolCall, input?: JsonObject): HookEvent {
  const prompt = ownString(objects(input?.questions)[0], 'question');
  const data = { kind: 'form', prompt, fields: questionFields(input) };
  return { type: 'attention.requested', tool, prompt: `${agent} asks a question`, data };
}

/**
 * Returns the Event for a decision made in the agent's terminal. It closes any request for the
 * call, and a denial also ends the call.
 */
export function permissionAnswer(
  tool: ToolCall,
  option: 'allow' | 'deny',
  { reason = '', isByRule = false }: Denial = {},
): HookEvent {
  const answer = { option, text: reason.trim() === '' ? undefined : reason.trim() };
  // `oob` means out of band: the decision didn't go through aepkit.
  const data = { answer, by: isByRule ? BY_RULE : undefined, via: 'oob' };
  return { type: 'attention.answered', tool, data };
}

/** What an agent says about a call that was denied. */
export interface Denial {
  /** The reason given, if any. */
  readonly reason?: string | undefined;
  /** Set if a rule or one of the user's hooks denied the call, rather than a person. */
  readonly isByRule?: boolean;
}

/** Formats a hook's response to a request, following Claude Code's convention. */
export function hookOutput(call: HookCall, members: object): string {
  return JSON.stringify({ hookSpecificOutput: { hookEventName: call.hook, ...members } });
}

/** Formats a decision on a permission prompt. Agents only accept a message with `deny`. */
export function permissionOutput(call: HookCall, { behavior, message = '' }: Decision): string {
  return hookOutput(call, {
    decision: behavior === 'deny' && message !== '' ? { behavior, message } : { behavior },
  });
}
