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
} from '@aepkit/adapter-kit';

import { inProject } from '../shared.js';

/** Name of the agent on every Event, and in its own Event types: `x.copilot-cli.…`. */
export const AGENT = 'copilot-cli';

/** Limits of what aepkit sees of Copilot CLI. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '1.0.102',
  partly: {
    turns:
      'The text of the last answer is missing, except in imported turns. Errors and interruptions need a collector that runs on the same machine.',
  },
  missing: {
    answers:
      'Answer permission prompts in the terminal. Copilot CLI calls its hook before it knows whether it has to ask.',
  },
  signals: { transcript: 'tokens, errors, Esc, answers in the terminal' },
};

/** How Copilot CLI runs hooks. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'Copilot CLI',
  resumeCommand: 'copilot --resume',
  folder: '.copilot',
  folderVariable: 'COPILOT_HOME',
  file: '.copilot/hooks/aepkit.json',
  projectFile: '.github/hooks/aepkit.json',
  onWindows: { powerShellMember: 'powershell' },
  // Copilot CLI accepts comments in the file, and skips an invalid entry.
  isLenient: true,
  switchFiles: ({ folder, project }) => [
    `${folder}/settings.json`,
    ...inProject(project, '.github/copilot/settings.json', '.github/copilot/settings.local.json'),
  ],
  offSwitches: { disableAllHooks: true },
};

/**
 * Copilot CLI also runs the hooks of Claude Code in a project, and those for VS Code. Calls of
 * Claude Code have no `timestamp`, and always name a transcript of its own. Those of VS Code start
 * with `timestamp`.
 */
export const isCaller: IsCaller = (payload) => {
  if (!('timestamp' in payload)) return false;
  const transcript = ownString(payload, 'transcript_path');
  if (transcript !== undefined) return /[\\/]events\.jsonl$/.test(transcript);
  return Object.keys(payload)[0] !== 'timestamp';
};

const common = commonSpec(AGENT);

/**
 * The hooks of GitHub Copilot CLI as Events. Their names have to start with a capital in the
 * settings: otherwise calls do not name their hook.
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
    PostToolUse: toolEnd,
    Notification: notification,
    // The compaction is reported when it starts, with the Event that other agents send at its end.
    PreCompact: common.hooks.PostCompact,
  },
  // In most hook calls of a subagent, `session_id` is the id of the subagent, and `parent_agent_id`
  // is the session. Some hooks use camel case.
  session: (payload) => payload.parent_agent_id ?? payload.session_id ?? payload.sessionId,
  // The call of `SubagentStart` does not name its hook.
  hook: (payload) =>
    payload.hook_event_name ??
    payload.hookName ??
    ('agentName' in payload ? 'SubagentStart' : undefined),
  time: (call) => call.count('timestamp') ?? Date.parse(call.text('timestamp') ?? ''),
});

function toolEnd(call: HookCall): HookEvent {
  const tool = commonTool(call);
  const result = ownString(call.object('tool_result'), 'text_result_for_llm');
  const message = commandError(result);
  return message === undefined
    ? { type: 'tool.completed', tool, data: { result } }
    : { type: 'tool.failed', tool, data: { error: { message } } };
}

/**
 * A notification names no tool. So an `attention.requested` Event has no `subject`, and is linked
 * to the tool call that was reported last.
 */
function notification(call: HookCall): HookEvent {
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
 * Returns the error of a command that has failed. The agent calls that a success, and puts the exit
 * code after the output.
 */
export function commandError(result = ''): string | undefined {
  const exit = EXIT_CODE.exec(result);
  return exit === null ? undefined : `Exit code ${exit[1]}\n${result.slice(0, exit.index)}`;
}
