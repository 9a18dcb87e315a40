import { UNREPORTED } from '@aepkit/model/activity/vendor-events';
import { findMcpError } from '@aepkit/utils';

import type { AdapterSpec, HookMapping } from './adapter-spec.js';
import { exitEvent } from './command-exit.js';
import type { HookCall } from './hook-call.js';
import type { HookEvent, ToolCall } from './hook-event.js';
import { mapMessage } from './messages.js';
import { permissionAnswer } from './permissions.js';
import { noticeEvent, promptEvent } from './prompts.js';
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
      Interrupt: (call) => ({
        type: 'run.cancelled',
        subject: call.flag('is_unknown') ? UNREPORTED : undefined,
        data: {},
      }),
      Rewind: (call) =>
        rewindEvent(agent, { since: call.count('since') ?? 0, until: call.count('until') ?? 0 }),
      BackgroundNotice: (call) => noticeEvent(call.text('summary')),
      EarlierAnswer: (call) => answerEvent(agent, call.text('last_assistant_message')),
      Message: (call) => mapMessage(agent, call),
      Usage: (call) => mapUsage(agent, call),
      PreToolUse: (call) => ({ type: 'tool.requested', tool: commonTool(call) }),
      PostToolUse(call) {
        const tool = commonTool(call);
        const result = call.value('tool_response');
        const duration_ms = call.count('duration_ms');
        const message = findMcpError(result);
        const status = call.flag('is_unknown') ? 'unknown' : undefined;
        return message === undefined
          ? { type: 'tool.completed', tool, data: { result, status, duration_ms } }
          : { type: 'tool.failed', tool, data: { error: { message }, duration_ms } };
      },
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
