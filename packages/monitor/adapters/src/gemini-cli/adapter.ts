import {
  type AdapterDefinition,
  commonTool,
  type Coverage,
  defineAdapter,
  firstString,
  type HookCall,
  type HookEvent,
  type HookSettings,
  isToken,
  own,
  permissionPrompt,
  startEvent,
} from '../kit/index.js';
import { inProject } from '../shared.js';
import { permissions } from './permissions.js';

export const AGENT = 'gemini-cli';

export const coverage: Coverage = {
  recordedVersion: '0.61.0',
  partly: {
    turns:
      'With `gemini -p`, Gemini CLI does not report model errors. Such a turn counts as cancelled, not as failed.',
    permissions:
      'Gemini CLI does not report when you deny a tool call. The session shows "Needs you" until its next prompt.',
  },
  missing: {
    answers: 'Answer permission prompts in the terminal. Gemini CLI hooks cannot answer them.',
    subagents: 'Subagent calls are not labeled, but their tokens are counted.',
  },
  signals: { transcript: 'tokens, errors' },
};

/** Where system settings live on platforms other than Linux. */
const SYSTEM_FOLDERS: Readonly<Record<string, string>> = {
  darwin: '/Library/Application Support/GeminiCli',
  win32: 'C:/ProgramData/gemini-cli',
};

export const hookSettings: HookSettings = {
  title: 'Gemini CLI',
  resumeCommand: 'gemini --resume',
  permissions,
  file: '.gemini/settings.json',
  folderVariable: 'GEMINI_CLI_HOME',
  subfolder: '.gemini',
  timeoutUnitMs: 1,
  // These fire around every model request or streamed chunk, and carry the whole conversation.
  optionalHooks: ['PreCompress', 'BeforeModel', 'BeforeToolSelection', 'AfterModel'],
  entry: { name: 'aepkit' },
  isLenient: true,
  switchFiles: ({ folder, project, platform, env }) => {
    const system = SYSTEM_FOLDERS[platform] ?? '/etc/gemini-cli';
    return [
      env.GEMINI_CLI_SYSTEM_DEFAULTS_PATH ?? `${system}/system-defaults.json`,
      `${folder}/settings.json`,
      ...inProject(project, '.gemini/settings.json'),
      env.GEMINI_CLI_SYSTEM_SETTINGS_PATH ?? `${system}/settings.json`,
    ];
  },
  // `tools.enableHooks`, and `hooks.disabled` below, are the names in older versions.
  offSwitches: { 'hooksConfig.enabled': false, 'tools.enableHooks': false },
  // `/hooks disable aepkit` disables all our hooks, since they share that name. The list applies
  // from any file, regardless of precedence.
  problems: ({ findValues }) =>
    ['hooksConfig.disabled', 'hooks.disabled'].flatMap((name) => {
      const lists = findValues(name).filter(
        ({ value }) => Array.isArray(value) && value.includes('aepkit'),
      );
      return lists.map(({ file }) => ({
        code: 'turned-off',
        message: `hooks are turned off: "${name}" in ${file}`,
      }));
    }),
};

/**
 * Maps Gemini CLI's hooks to Events (AEP-0002 Annex A.3). A run lasts from `BeforeAgent` to
 * `AfterAgent`.
 */
export const adapter: AdapterDefinition = defineAdapter({
  agent: AGENT,
  hooks: {
    SessionStart: (call) => startEvent(AGENT, call, 'source'),
    // The agent fires this three to five times, but a session only ends once.
    SessionEnd: () => ({ type: 'session.ended', data: { reason: 'normal' } }),
    BeforeAgent: (call) => ({
      type: 'run.started',
      data: { trigger: 'user', prompt: call.text('prompt') },
    }),
    AfterAgent: () => ({ type: 'run.finished', data: {}, endsCalls: true }),
    // Hooks have no call ids, so starts and ends are matched by name and input.
    BeforeTool: (call) => ({ type: 'tool.requested', tool: commonTool(call) }),
    AfterTool: mapToolResult,
    BeforeModel: mapModelHook,
    BeforeToolSelection: mapModelHook,
    // Fires for every streamed chunk.
    AfterModel: (call) => ({ ...mapModelHook(call), severity: 'debug' }),
    PreCompress: mapPreCompress,
    Notification: mapNotification,
  },
  // Hooks have no turn id. Only transcript steps set `run`.
  run: (call) => call.token('run'),
  time: (call) => parseTime(call.text('timestamp') ?? ''),
});

function mapNotification(call: HookCall): HookEvent {
  const subject = call.token('notification_type');
  if (subject === 'ToolPermission') return mapPermissionRequest(call);
  return { type: 'progress.status', subject, data: { message: call.text('message') } };
}

/** This is only a notification, so the hook can't allow or deny the call. */
function mapPermissionRequest(call: HookCall): HookEvent {
  const details = call.object('details');
  const prompt = permissionPrompt(
    firstString(details, 'title') ?? 'a tool',
    firstString(details, 'command', 'filePath', 'toolName'),
  );
  return { type: 'attention.requested', data: { kind: 'permission', prompt } };
}

/**
 * `error` means that the tool itself failed. A failed shell command has none, so it becomes
 * `tool.completed`, with a status parsed from the model-facing `llmContent`.
 */
function mapToolResult(call: HookCall): HookEvent {
  const tool = commonTool(call);
  const { error, llmContent } = call.object('tool_response') ?? {};
  if (error === undefined || error === null || error === false || error === '') {
    return {
      type: 'tool.completed',
      tool,
      data: { result: call.value('tool_response'), status: shellStatus(tool.name, llmContent) },
    };
  }
  const type = own(error, 'type');
  const message = typeof error === 'string' ? error : firstString(error, 'message');
  return {
    type: 'tool.failed',
    tool,
    data: { error: { type: isToken(type) ? type : undefined, message } },
  };
}

/** The type is derived from the hook's name, as in `x.gemini-cli.session.before_model`. */
function mapModelHook(call: HookCall): HookEvent {
  const name = call.object('llm_request')?.model;
  return { data: { model: isToken(name) ? name : undefined } };
}

/** This fires before every model request, so only a manual trigger proves a compaction. */
function mapPreCompress(call: HookCall): HookEvent {
  const trigger = call.token('trigger');
  return trigger === 'auto'
    ? { severity: 'debug', data: { trigger } }
    : { type: 'session.compacted', data: { trigger } };
}

/** Returns NaN unless the timestamp is in the agent's usual format. */
function parseTime(timestamp: string): number {
  return /^\d{4}-\d\d-\d\dT[\d:.]{8,16}Z$/.test(timestamp) ? Date.parse(timestamp) : Number.NaN;
}

const SHELL_TOOL = 'run_shell_command';

/** How much of the output's tail to search for the exit report, which is a few short lines. */
const REPORT_CHARS = 4096;

const FAILURE_LINE = /^(?:Exit Code: -?[1-9]\d{0,9}|Signal: \S{1,32})$/;
/** Lines that can follow the exit code. */
const TRAILER = /^(?:Background PIDs: [\d, ]*|Process Group PGID: \d+|<\/untrusted_context>|)$/;
/** Cancelled commands have no exit report. `automatically` means that one has timed out. */
const CANCELLED = /^(?:<untrusted_context>\n)?Command was (automatically )?cancelled /;

/**
 * Parses the exit report that follows a shell command's output in the model-facing text. Output
 * that itself ends with a line like `Exit Code: 1` is mistaken for a report.
 */
function shellStatus(tool: string, text: unknown): 'error' | 'cancelled' | undefined {
  if (tool !== SHELL_TOOL || typeof text !== 'string') return undefined;
  const cancelled = CANCELLED.exec(text);
  if (cancelled !== null) return cancelled[1] === undefined ? 'cancelled' : 'error';
  const lastLine = text
    .slice(-REPORT_CHARS)
    .split('\n')
    .findLast((line) => !TRAILER.test(line));
  return FAILURE_LINE.test(lastLine ?? '') ? 'error' : undefined;
}
