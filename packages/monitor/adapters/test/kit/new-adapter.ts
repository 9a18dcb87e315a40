import {
  type AdapterDefinition,
  defineAdapter,
  type HookCall,
  type HookEvent,
  permissionRequest,
  type ToolCall,
} from '../../src/kit/index.js';

export const adapter: AdapterDefinition = defineAdapter({
  agent: 'qwen-code',
  hooks: {
    SessionStart: (call) => ({
      type: 'session.started',
      data: {
        client: { name: 'qwen-code' },
        'gen_ai.request.model': call.token('model'),
        cwd: call.text('cwd'),
      },
    }),
    SessionEnd: () => ({ type: 'session.ended', data: { reason: 'normal' } }),
    // Without a prompt, results of tools go back to the model, and the turn continues.
    UserPromptSubmit: (call) =>
      call.text('prompt') === undefined
        ? undefined
        : { type: 'run.started', data: { trigger: 'user', prompt: call.text('prompt') } },
    Stop: (call) => ({
      type: 'run.finished',
      data: { summary: call.text('last_assistant_message') },
    }),
    StopFailure: (call) => ({
      type: 'run.failed',
      data: {
        reason: 'error',
        error: { type: call.token('error'), message: call.text('error_details') },
      },
    }),
    PreToolUse: (call) => ({ type: 'tool.requested', tool: toolOf(call) }),
    PostToolUse: (call) => ({
      type: 'tool.completed',
      tool: toolOf(call),
      data: { result: call.value('tool_response') },
    }),
    PostToolUseFailure: (call) => ({
      type: 'tool.failed',
      tool: toolOf(call),
      data: { error: { message: call.text('error') } },
    }),
    PermissionRequest: (call) => permissionRequest(toolOf(call)),
    Notification: notification,
  },
});

function toolOf(call: HookCall): ToolCall {
  return {
    name: call.required('tool_name'),
    call: call.identifier('tool_use_id'),
    input: call.value('tool_input'),
  };
}

function notification(call: HookCall): HookEvent {
  const subject = call.token('notification_type');
  const message = call.text('message');
  if (subject === 'idle_prompt') {
    return {
      type: 'attention.requested',
      subject,
      data: { kind: 'input', prompt: message },
      unless: ['input'],
      outsideRun: true,
    };
  }
  return { type: 'progress.status', subject, data: { message } };
}
