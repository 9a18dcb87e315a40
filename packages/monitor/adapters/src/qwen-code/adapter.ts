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
  questionFields,
  taskEvent,
  type ToolView,
} from '@aepkit/adapter-kit';

import { inProject } from '../shared.js';
import { permissions } from './permissions.js';

/** Name of the agent on every Event, and in its own Event types: `x.qwen-code.…`. */
export const AGENT = 'qwen-code';

/** Limits of what aepkit sees of Qwen Code. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '0.24.4',
  partly: {
    turns: 'With -p, Qwen Code reports neither an error of the model nor the end of the session.',
    answers:
      'To answer permission prompts in aepkit, install the hooks with --hold. Answer other questions in the terminal.',
    past: 'Imported turns have the tokens of subagents, but not their calls.',
  },
  missing: {},
  signals: { transcript: 'tokens' },
};

/** How Qwen Code runs hooks. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'Qwen Code',
  resumeCommand: 'qwen --resume',
  permissions,
  file: '.qwen/settings.json',
  folderVariable: 'QWEN_HOME',
  // Milliseconds work in old and new versions. Newer ones count in seconds, but still read numbers
  // from 1000 on as milliseconds.
  timeoutUnitMs: 1,
  entry: { name: 'aepkit' },
  // The agent accepts comments in its settings, and skips an invalid entry.
  isLenient: true,
  switchFiles: ({ folder, project }) => [
    `${folder}/settings.json`,
    ...inProject(project, '.qwen/settings.json'),
  ],
  offSwitches: { disableAllHooks: true },
};

/** The tool whose permission prompt is a list of questions. */
const QUESTION_TOOL = 'ask_user_question';
/**
 * Members of a tool's input that say what a call is about. A permission prompt shows the first one
 * that the input has.
 */
const SUMMARY_MEMBERS = ['command', 'file_path', 'url', 'path', 'plan', 'prompt'];
/** How to show the inputs of the agent's tools. */
const VIEWS: Readonly<Record<string, ToolView>> = {
  run_shell_command: {
    type: 'command',
    text: 'command',
    reason: 'description',
    minor: ['timeout', 'is_background'],
  },
  edit: { type: 'edit', path: 'file_path', before: 'old_string', text: 'new_string' },
  write_file: { type: 'write', path: 'file_path', text: 'content' },
};

const common = commonSpec(AGENT);

/** The hooks of Qwen Code as Events. */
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
    // The agent calls this hook before `PreToolUse`, so the tool call has to start here.
    PermissionRequest: (call) => [
      { type: 'tool.requested', tool: commonTool(call) },
      request(call),
    ],
    // The agent calls this hook only if the tool may run, so it means "allowed". The answer is
    // dropped if nobody was asked. `tool.requested` is dropped if the call is already known.
    PreToolUse: (call) => [
      permissionAnswer(commonTool(call), 'allow'),
      { type: 'tool.requested', tool: commonTool(call) },
    ],
    PostToolUseFailure: (call) =>
      call.flag('is_interrupt')
        ? common.hooks.Interrupt(call)
        : common.hooks.PostToolUseFailure(call),
    PostToolBatch: deniedCalls,
    Notification: notification,
    TodoCreated: (call) => changeTodo('planned', call),
    TodoCompleted: (call) => changeTodo('completed', call),
  },
  time: (call) => Date.parse(call.text('timestamp') ?? ''),
  requestHooks: {
    PermissionRequest: {
      // `afterwards`: the terminal asks only if the hook ends without an answer.
      terminal: 'afterwards',
      // These tools need more than a yes, so the agent shows their dialog in any case.
      accepts: (call) => ![QUESTION_TOOL, 'exit_plan_mode'].includes(call.required('tool_name')),
      output: permissionOutput,
    },
  },
});

/**
 * The agent also calls this hook, with an empty prompt, when it sends results of tools to the
 * model. That starts no turn.
 */
function startTurn(call: HookCall): HookEvent | undefined {
  const prompt = call.text('submitted_prompt') ?? call.text('prompt');
  return prompt === undefined ? undefined : withMode(call, promptEvent(prompt));
}

/** Adds what the agent may do without a question, such as `default` or `yolo`. */
function withMode(call: HookCall, event: HookEvent): HookEvent {
  return { ...event, data: { ...event.data, permission_mode: call.token('permission_mode') } };
}

/**
 * The agent calls these hooks twice. At the first time, another hook can still reject the change.
 */
function changeTodo(change: 'planned' | 'completed', call: HookCall): HookEvent | undefined {
  if (call.token('phase') !== 'postWrite') return undefined;
  // The model chooses the id, so it could be a sentence.
  return taskEvent(change, call.token('todo_id'), call.text('todo_content'));
}

function request(call: HookCall): HookEvent {
  const tool = commonTool(call);
  const input = call.object('tool_input');
  const fields = tool.name === QUESTION_TOOL ? questionFields(input) : [];
  if (fields.length > 0) {
    const prompt = ownString(objects(input?.questions)[0], 'question');
    return {
      type: 'attention.requested',
      tool,
      prompt: `${AGENT} asks a question`,
      data: { kind: 'form', prompt, fields },
    };
  }
  return permissionRequest(tool, {
    what: firstString(input, ...SUMMARY_MEMBERS),
    why: ownString(input, 'description'),
    views: VIEWS,
  });
}

/**
 * No hook reports a denial. A call that has not started by the end of its batch counts as denied.
 */
function deniedCalls(call: HookCall): readonly HookEvent[] {
  return objects(call.value('tool_calls'))
    .filter((item) => ownString(item.tool_response, 'execution_status') === 'not_started')
    .map((item) =>
      permissionAnswer(
        { name: ownString(item, 'tool_name') ?? 'unknown', input: item.tool_input ?? null },
        'deny',
      ),
    );
}

function notification(call: HookCall): HookEvent | undefined {
  const subject = call.token('notification_type');
  const message = call.text('message');
  // `PermissionRequest` has already reported the prompt. `auth_success` comes at each start, and is
  // not news.
  if (subject === 'permission_prompt' || subject === 'auth_success') return undefined;
  if (subject !== 'idle_prompt') return { type: 'progress.status', subject, data: { message } };
  // `unless` leaves this request out if another one of the kind `input` is open.
  return {
    type: 'attention.requested',
    subject,
    data: { kind: 'input', prompt: message },
    unless: ['input'],
    outsideRun: true,
  };
}
