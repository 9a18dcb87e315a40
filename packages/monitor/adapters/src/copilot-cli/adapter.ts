import {
  type AdapterDefinition,
  commonHooks,
  commonSpec,
  commonTool,
  type Coverage,
  defineAdapter,
  type HookCall,
  type HookEvent,
  type HookSettings,
  type IsCaller,
  ownString,
} from '../kit/index.js';
import { inProject } from '../shared.js';

export const AGENT = 'copilot-cli';

export const coverage: Coverage = {
  recordedVersion: '1.0.102',
  partly: {
    turns:
      'The text of the last answer is missing, except in imported turns. Errors and interruptions need a monitor that runs on the same machine.',
  },
  missing: {
    answers:
      'Answer permission prompts in the terminal. Copilot CLI calls its hook before it knows whether it has to ask.',
  },
  signals: { transcript: 'tokens, errors, Esc, answers in the terminal' },
};

/** The hooks need version 1.0.21 or later. */
export const hookSettings: HookSettings = {
  title: 'Copilot CLI',
  resumeCommand: 'copilot --resume',
  folder: '.copilot',
  folderVariable: 'COPILOT_HOME',
  file: '.copilot/hooks/aepkit.json',
  projectFile: '.github/hooks/aepkit.json',
  onWindows: { powerShellMember: 'powershell' },
  isLenient: true,
  switchFiles: ({ folder, project }) => [
    `${folder}/settings.json`,
    ...inProject(project, '.github/copilot/settings.json', '.github/copilot/settings.local.json'),
  ],
  offSwitches: { disableAllHooks: true },
};

/**
 * Copilot CLI also runs a project's Claude Code hooks. Claude Code's calls have no
 * `timestamp` and always point to its own transcript, while VS Code's start with `timestamp`.
 */
export const isCaller: IsCaller = (payload) => {
  if (!('timestamp' in payload)) return false;
  const transcript = ownString(payload, 'transcript_path');
  if (transcript !== undefined) return /[\\/]events\.jsonl$/.test(transcript);
  return Object.keys(payload)[0] !== 'timestamp';
};

const common = commonSpec(AGENT);

/**
 * Maps GitHub Copilot CLI's hooks to Events. Hook names must be capitalized in the settings, or the
 * payloads won't include them.
 */
export const adapter: AdapterDefinition = defineAdapter({
  ...common,
  hooks: {
    ...commonHooks(
      AGENT,
      'SessionStart',
      'SessionEnd',
      'UserPromptSubmit',
      'Stop',
      'PreToolUse',
      'PostToolUseFailure',
      'SubagentStart',
      'SubagentStop',
    ),
    PostToolUse: mapToolResult,
    Notification: mapNotification,
    // Unlike with other agents, a compaction is reported when it starts.
    PreCompact: common.hooks.PostCompact,
  },
  // In most subagent calls, `session_id` is the subagent and `parent_agent_id` is the session. Some
  // hooks use camel case.
  session: (payload) => payload.parent_agent_id ?? payload.session_id ?? payload.sessionId,
  // The `SubagentStart` payload has no hook name.
  hook: (payload) =>
    payload.hook_event_name ??
    payload.hookName ??
    ('agentName' in payload ? 'SubagentStart' : undefined),
  time: (call) => call.count('timestamp') ?? Date.parse(call.text('timestamp') ?? ''),
});

function mapToolResult(call: HookCall): HookEvent {
  const tool = commonTool(call);
  const result = ownString(call.object('tool_result'), 'text_result_for_llm');
  const type = ownString(call.object('tool_result'), 'result_type');
  const message = type === 'failure' ? (result ?? '') : commandError(result);
  const status = type === 'success' ? undefined : 'unknown';
  return message === undefined
    ? { type: 'tool.completed', tool, data: { result, status } }
    : { type: 'tool.failed', tool, data: { error: { message } } };
}

/** Notifications don't name a tool, so their requests are linked to the most recent call. */
function mapNotification(call: HookCall): HookEvent {
  const notificationType = call.token('notification_type');
  const message = call.text('message');
  if (notificationType === 'permission_prompt') {
    return {
      type: 'attention.requested',
      data: { kind: 'permission', prompt: message?.replace(/^Run command: /, '') },
    };
  }
  if (notificationType === 'elicitation_dialog') {
    return { type: 'attention.requested', data: { kind: 'input', prompt: message } };
  }
  return { type: 'progress.status', subject: notificationType, data: { message } };
}

const EXIT_CODE = /\n?<(?:shellId: \S{1,100} completed|exited) with exit code ([1-9]\d*)>$/;

/**
 * Returns a failed command's error. The agent reports it as a success, with the exit code appended
 * to the output.
 */
export function commandError(result = ''): string | undefined {
  const exit = EXIT_CODE.exec(result);
  return exit === null ? undefined : `Exit code ${exit[1]}\n${result.slice(0, exit.index)}`;
}
