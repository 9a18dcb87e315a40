import { type AdapterDefinition, commonHooks, defineAdapter, firstString, type HookCall, type HookEvent, permissionOutput, permissionRequest, type ToolCall } from '@aepkit/emitter/hooks';

import { AGENT } from './agent.js';

/**
 * The hooks of Codex as Events (AEP-0002 Annex A.2). A turn of the agent is a run.
 *
 * @example
 * const codex = adapter.create({ host: 'laptop' });
 * const events = codex.handle({ session_id: 's1', hook_event_name: 'SessionStart', source: 'startup' });
 */
export const adapter: AdapterDefinition = defineAdapter({
  agent: AGENT,
  hooks: {
    SessionStart: (call) => ({
      type: 'session.started',
      data: { client: { name: AGENT }, trigger: call.token('source'), 'gen_ai.request.model': call.token('model'), cwd: call.text('cwd') },
    }),
    ...commonHooks(AGENT, 'SessionEnd', 'UserPromptSubmit', 'SubagentStart', 'SubagentStop', 'PostCompact'),
    // A call that was refused has no other end.
    Stop: () => ({ type: 'run.finished', data: {}, endsCalls: true }),
    Interrupt: () => ({ type: 'run.cancelled', data: { by: 'user' } }),
    PreToolUse: (call) => ({ type: 'tool.requested', tool: toolOf(call) }),
    PostToolUse: (call) => ({ type: 'tool.completed', tool: toolOf(call), data: { result: call.value('tool_response'), status: statusOf(call) } }),
    PermissionRequest: permission,
    // Compaction is reported once, when it is done.
    PreCompact: () => undefined,
  },
  // The calls of a helper belong to the turn that waits for it. Only transcripts name that turn.
  run: (call) => call.token(helper(call) === undefined ? 'turn_id' : 'root_turn_id'),
  namedRuns: true,
  helper,
  questions: { PermissionRequest: { terminal: 'afterwards', reply: permissionOutput } },
});

/** Returns the id of the helper that called a hook. Its hooks have the session of the agent that started it, and a turn of their own. */
function helper(call: HookCall): string | undefined {
  return call.hook === 'SubagentStart' || call.hook === 'SubagentStop' ? undefined : call.identifier('agent_id');
}

function toolOf(call: HookCall): ToolCall {
  return { name: call.required('tool_name'), call: call.identifier('tool_use_id'), input: call.value('tool_input') };
}

/** The dialog has no call id, and Codex adds a reason to the input. Without it the input is that of the call. */
function permission(call: HookCall): HookEvent {
  const tool = toolOf(call);
  const { command, description, ...others } = call.object('tool_input') ?? {};
  // For other tools, `description` is a real part of the input.
  const isReason = typeof command === 'string' && description !== undefined && Object.keys(others).length === 0;
  return permissionRequest(isReason ? { ...tool, input: { command } } : tool, firstString(tool.input, 'command'), firstString(tool.input, 'description'));
}

/** Codex does not report how a call ended: the output of a failed command looks like any other. Without a status it would count as a success (AEP-0002 §8). */
function statusOf(call: HookCall): 'success' | 'error' | 'unknown' {
  // An MCP server says so itself.
  const failed = call.object('tool_response')?.isError;
  return failed === true ? 'error' : failed === false ? 'success' : 'unknown';
}
