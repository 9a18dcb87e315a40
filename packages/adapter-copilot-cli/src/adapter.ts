import { type AdapterDefinition, commonHooks, commonSpec, commonTool, defineAdapter, type HookCall, type HookEvent, ownString } from '@aepkit/emitter/hooks';

import { AGENT } from './agent.js';
import { commandError } from './tools.js';

const common = commonSpec(AGENT);

/** The hooks of GitHub Copilot CLI as Events. Their names have to start with a capital in the settings: otherwise calls do not name their hook. */
export const adapter: AdapterDefinition = defineAdapter({
  ...common,
  hooks: {
    ...commonHooks(AGENT, 'SessionStart', 'SessionEnd', 'UserPromptSubmit', 'Stop', 'PreToolUse', 'PostToolUseFailure', 'SubagentStart', 'SubagentStop'),
    PostToolUse: toolEnd,
    Notification: notification,
    PreCompact: common.hooks.PostCompact,
  },
  // A helper has a session of its own in most calls.
  session: (payload) => payload.parent_agent_id ?? payload.session_id ?? payload.sessionId,
  hook: (payload) => payload.hook_event_name ?? payload.hookName ?? ('agentName' in payload ? 'SubagentStart' : undefined),
  time: (call) => call.count('timestamp') ?? Date.parse(call.text('timestamp') ?? ''),
});

function toolEnd(call: HookCall): HookEvent {
  const tool = commonTool(call);
  const result = ownString(call.object('tool_result'), 'text_result_for_llm');
  const message = commandError(result);
  return message === undefined ? { type: 'tool.completed', tool, data: { result } } : { type: 'tool.failed', tool, data: { error: { message } } };
}

/** A request without a subject is about the call that was reported last. */
function notification(call: HookCall): HookEvent {
  const subject = call.token('notification_type');
  const message = call.text('message');
  if (subject === 'permission_prompt') return { type: 'attention.requested', data: { kind: 'permission', prompt: message?.replace(/^Run command: /, '') } };
  if (subject === 'elicitation_dialog') return { type: 'attention.requested', data: { kind: 'input', prompt: message } };
  return { type: 'progress.status', subject, data: { message } };
}
