import {
  type AdapterDefinition,
  commonHooks,
  commonSpec,
  commonTool,
  type Coverage,
  defineAdapter,
  firstString,
  type HookCall,
  type HookEvent,
  type HookSettings,
  objects,
  ownString,
  permissionAnswer,
  permissionOutput,
  permissionRequest,
  promptEvent,
  questionRequest,
  taskEvent,
  type ToolView,
} from '../kit/index.js';
import { inProject } from '../shared.js';
import { permissions } from './permissions.js';

export const AGENT = 'qwen-code';

export const coverage: Coverage = {
  recordedVersion: '0.24.4',
  partly: {
    turns: 'With -p, Qwen Code reports neither model errors nor the end of the session.',
    answers:
      'To answer permission prompts in aepkit, install the hooks with --hold. Answer other questions in the terminal.',
    past: 'Imported turns include subagent tokens, but not subagent calls.',
  },
  missing: {},
  signals: { transcript: 'tokens' },
};

export const hookSettings: HookSettings = {
  title: 'Qwen Code',
  heldRequests: { permission: 'permission prompts' },
  resumeCommand: 'qwen --resume',
  permissions,
  file: '.qwen/settings.json',
  folderVariable: 'QWEN_HOME',
  // Newer versions use seconds, but still treat 1000 and up as milliseconds, so those always work.
  timeoutUnitMs: 1,
  entry: { name: 'aepkit' },
  isLenient: true,
  switchFiles: ({ folder, project }) => [
    `${folder}/settings.json`,
    ...inProject(project, '.qwen/settings.json'),
  ],
  offSwitches: { disableAllHooks: true },
};

/** The tool whose permission prompt is a list of questions. */
const QUESTION_TOOL = 'ask_user_question';
/** Input fields that summarize a call, in order of preference. */
const SUMMARY_MEMBERS = ['command', 'file_path', 'url', 'path', 'plan', 'prompt'];
const VIEWS: Readonly<Record<string, ToolView>> = {
  run_shell_command: {
    type: 'command',
    text: 'command',
    reason: 'description',
    minor: ['timeout', 'is_background'],
  },
  edit: {
    type: 'edit',
    path: 'file_path',
    before: 'old_string',
    text: 'new_string',
    deletesLineBreak: true,
  },
  write_file: { type: 'write', path: 'file_path', text: 'content' },
};

const common = commonSpec(AGENT);

/** Maps Qwen Code's hooks to Events. */
export const adapter: AdapterDefinition = defineAdapter({
  ...common,
  hooks: {
    ...commonHooks(
      AGENT,
      'SessionEnd',
      'Stop',
      'StopFailure',
      'PostToolUse',
      'SubagentStart',
      'SubagentStop',
      'PostCompact',
    ),
    SessionStart: (call) => withMode(call, common.hooks.SessionStart(call) as HookEvent),
    UserPromptSubmit: startTurn,
    // This fires before `PreToolUse`, so the tool call has to start here.
    PermissionRequest: (call) => [
      { type: 'tool.requested', tool: commonTool(call) },
      mapPermissionRequest(call),
    ],
    // This only fires if the tool may run, so it implies "allow". The answer is dropped if nobody
    // was asked, and `tool.requested` is dropped if the call is already known.
    PreToolUse: (call) => [
      permissionAnswer(commonTool(call), 'allow'),
      { type: 'tool.requested', tool: commonTool(call) },
    ],
    PostToolUseFailure: (call) =>
      call.flag('is_interrupt')
        ? common.hooks.Interrupt(call)
        : common.hooks.PostToolUseFailure(call),
    PostToolBatch: mapDeniedCalls,
    Notification: mapNotification,
    TodoCreated: (call) => changeTodo('planned', call),
    TodoCompleted: (call) => changeTodo('completed', call),
  },
  time: (call) => Date.parse(call.text('timestamp') ?? ''),
  requestHooks: {
    PermissionRequest: {
      terminal: 'afterwards',
      // These tools need more than a yes, so the agent always shows their dialog.
      accepts: (call) => ![QUESTION_TOOL, 'exit_plan_mode'].includes(call.required('tool_name')),
      output: permissionOutput,
    },
  },
});

/** This hook also fires with an empty prompt when tool results are sent, which isn't a new turn. */
function startTurn(call: HookCall): HookEvent | undefined {
  const prompt = call.text('submitted_prompt') ?? call.text('prompt');
  return prompt === undefined ? undefined : withMode(call, promptEvent(prompt));
}

/** Adds the permission mode, such as `default` or `yolo`. */
function withMode(call: HookCall, event: HookEvent): HookEvent {
  return { ...event, data: { ...event.data, permission_mode: call.token('permission_mode') } };
}

/** These hooks fire twice. The first time, another hook can still reject the change. */
function changeTodo(change: 'planned' | 'completed', call: HookCall): HookEvent | undefined {
  if (call.token('phase') !== 'postWrite') return undefined;
  // The model chooses the id, so it could be a sentence.
  return taskEvent(change, call.token('todo_id'), call.text('todo_content'));
}

function mapPermissionRequest(call: HookCall): HookEvent {
  const tool = commonTool(call);
  const input = call.object('tool_input');
  const isQuestion = tool.name === QUESTION_TOOL && objects(input?.questions).length > 0;
  if (isQuestion) return questionRequest(AGENT, tool, input);
  return permissionRequest(tool, {
    what: firstString(input, ...SUMMARY_MEMBERS),
    why: ownString(input, 'description'),
    views: VIEWS,
  });
}

/**
 * No hook reports a denial. A call that has not started by the end of its batch counts as denied.
 */
function mapDeniedCalls(call: HookCall): readonly HookEvent[] {
  return objects(call.value('tool_calls'))
    .filter((item) => ownString(item.tool_response, 'execution_status') === 'not_started')
    .map((item) =>
      permissionAnswer(
        { name: ownString(item, 'tool_name') ?? 'unknown', input: item.tool_input ?? null },
        'deny',
      ),
    );
}

function mapNotification(call: HookCall): HookEvent | undefined {
  const subject = call.token('notification_type');
  const message = call.text('message');
  // `PermissionRequest` already reported the prompt, and `auth_success` fires on every startup.
  if (subject === 'permission_prompt' || subject === 'auth_success') return undefined;
  if (subject !== 'idle_prompt') return { type: 'progress.status', subject, data: { message } };
  return {
    type: 'attention.requested',
    subject,
    data: { kind: 'input', prompt: message },
    unless: ['input'],
    outsideRun: true,
  };
}
