import type { JsonObject, JsonValue } from '@aepkit/envelope';
import type { Obstacle, Rule } from '@aepkit/model/preview';
import { ownString } from '@aepkit/utils';

import type { AdapterSpec, HookMapping } from './adapter-spec.js';
import type { Decision } from './adapter-types.js';
import { exitEvent } from './command-exit.js';
import { questionFields } from './forms.js';
import type { HookCall } from './hook-call.js';
import { BY_RULE, type HookEvent, type ToolCall } from './hook-event.js';
import { mapMessage } from './messages.js';
import { proposeInput, type ToolView } from './preview/proposal.js';
import { noticeEvent, promptEvent } from './prompts.js';
import { objects } from './read-json.js';
import { rewindEvent } from './rewinds.js';
import { answerEvent, failureEvent, stopEvent } from './run-events.js';
import { usageEvent } from './tokens.js';
import { nameEvent } from './transcript.js';

/**
 * The hooks that plugins and transcript readers report through `SessionCalls`. Many agents use the
 * same names and fields for their native hooks.
 */
export type CommonHook =
  | 'SessionStart'
  | 'SessionEnd'
  | 'SessionName'
  | 'PostCompact'
  | 'UserPromptSubmit'
  | 'Stop'
  | 'StopFailure'
  | 'Interrupt'
  | 'Rewind'
  | 'BackgroundNotice'
  | 'EarlierAnswer'
  | 'Message'
  | 'Usage'
  | 'PreToolUse'
  | 'PostToolUse'
  | 'PostToolUseFailure'
  | 'CommandExit'
  | 'PermissionReply'
  | 'SubagentStart'
  | 'SubagentStop';

/** An adapter spec that maps every common hook. */
export interface CommonSpec extends AdapterSpec {
  readonly hooks: Readonly<Record<CommonHook, HookMapping>>;
}

/**
 * Returns a spec for everything that `SessionCalls` reports. Pass it to `defineAdapter`, or pick
 * individual mappings with {@link commonHooks}.
 */
export function commonSpec(agent: string): CommonSpec {
  return {
    agent,
    hooks: {
      SessionStart: (call) => startEvent(agent, call, 'trigger', call.token('model')),
      SessionEnd: (call) => ({
        type: 'session.ended',
        data: { reason: 'normal', trigger: call.token('trigger') },
      }),
      SessionName: (call) => nameEvent(agent, call.required('name')),
      PostCompact: (call) => ({
        type: 'session.compacted',
        data: { trigger: call.token('trigger') },
      }),
      UserPromptSubmit: (call) => promptEvent(call.text('prompt')),
      Stop: (call) => ({ ...stopEvent(call), endsCalls: true }),
      StopFailure: (call) => failureEvent(call.text('error_details'), call.token('error')),
      Interrupt: () => ({ type: 'run.cancelled', data: {} }),
      Rewind: (call) =>
        rewindEvent(agent, { since: call.count('since') ?? 0, until: call.count('until') ?? 0 }),
      BackgroundNotice: (call) => noticeEvent(call.text('summary')),
      EarlierAnswer: (call) => answerEvent(agent, call.text('last_assistant_message')),
      Message: (call) => mapMessage(agent, call),
      Usage: (call) => mapUsage(agent, call),
      PreToolUse: (call) => ({ type: 'tool.requested', tool: commonTool(call) }),
      PostToolUse: (call) => ({
        type: 'tool.completed',
        tool: commonTool(call),
        data: { result: call.value('tool_response'), duration_ms: call.count('duration_ms') },
      }),
      PostToolUseFailure: (call) => ({
        type: 'tool.failed',
        tool: commonTool(call),
        data: { error: { message: call.text('error') }, duration_ms: call.count('duration_ms') },
      }),
      CommandExit: (call) =>
        exitEvent(agent, {
          task: call.required('task'),
          exit_code: Number(call.value('exit_code') ?? -1),
          result: call.text('result'),
        }),
      PermissionReply: (call) =>
        permissionAnswer(commonTool(call), call.flag('allowed') ? 'allow' : 'deny', {
          reason: call.text('reason'),
        }),
      SubagentStart: (call) => subagentEvent('delegation.subagent.started', call),
      SubagentStop: (call) => subagentEvent('delegation.subagent.stopped', call),
    },
    run: (call) => call.token('turn_id'),
    subagent: (call) => call.identifier('agent_id'),
    time: (call) => call.count('time'),
  };
}

/** Picks mappings from {@link commonSpec}, for native hooks with the same names and fields. */
export function commonHooks(agent: string, ...names: readonly CommonHook[]): AdapterSpec['hooks'] {
  const { hooks } = commonSpec(agent);
  return Object.fromEntries(names.map((name) => [name, hooks[name]]));
}

/** Returns `session.started`. `triggerField` is the payload's field that says why it started. */
export function startEvent(
  agent: string,
  call: HookCall,
  triggerField: string,
  model?: string,
): HookEvent {
  const trigger = call.token(triggerField);
  const data = {
    client: { name: agent },
    trigger,
    'gen_ai.request.model': model,
    cwd: call.text('cwd'),
  };
  return { type: 'session.started', data };
}

/** Returns the form for a question tool's `input`, with its first question as the prompt. */
export function questionRequest(agent: string, tool: ToolCall, input?: JsonObject): HookEvent {
  const prompt = ownString(objects(input?.questions)[0], 'question');
  const data = { kind: 'form', prompt, fields: questionFields(input) };
  return { type: 'attention.requested', tool, prompt: `${agent} asks a question`, data };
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

/**
 * Reads the tool call from a common hook.
 *
 * @throws {@link AdapterError} `invalid-payload` if the tool has no name
 */
export function commonTool(call: HookCall): ToolCall {
  // Agents use either name for the id. Qwen Code sends both, and its transcripts have
  // `tool_call_id`.
  return {
    name: call.required('tool_name'),
    call: call.identifier('tool_call_id') ?? call.identifier('tool_use_id'),
    input: call.value('tool_input'),
  };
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

function mapUsage(agent: string, call: HookCall): HookEvent {
  return usageEvent(agent, {
    model: call.token('model'),
    tier: call.token('tier'),
    requests: call.value('requests') === null ? null : call.count('requests'),
    input: call.count('input') ?? 0,
    output: call.count('output') ?? 0,
    cacheRead: call.count('cacheRead'),
    cacheWrite: call.count('cacheWrite'),
    cacheWrite1h: call.count('cacheWrite1h'),
    usd: Number(call.value('usd')) || undefined,
  });
}

function subagentEvent(
  type: `delegation.subagent.${'started' | 'stopped'}`,
  call: HookCall,
): HookEvent {
  return {
    type,
    subject: call.identifier('agent_id'),
    data: { agent_type: call.token('agent_type') },
  };
}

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
