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
} from '@aepkit/adapter-kit';

import { inProject } from '../shared.js';
import { permissions } from './permissions.js';

/** Name of the agent on every Event, and in its own Event types: `x.gemini-cli.…`. */
export const AGENT = 'gemini-cli';

/** Limits of what aepkit sees of Gemini CLI. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '0.61.0',
  partly: {
    turns:
      'With `gemini -p`, Gemini CLI does not report an error of the model. Such a turn counts as cancelled, not as failed.',
    permissions:
      'Gemini CLI does not report when you deny a tool call. The session shows "Needs you" until its next prompt.',
  },
  missing: {
    answers: 'Answer permission prompts in the terminal. No hook of Gemini CLI can do that.',
    subagents: 'Calls of subagents are not marked as theirs. Their tokens count.',
  },
  signals: { transcript: 'tokens, errors' },
};

/** Folders with the settings of the system, on platforms other than Linux. */
const SYSTEM_FOLDERS: Readonly<Record<string, string>> = {
  darwin: '/Library/Application Support/GeminiCli',
  win32: 'C:/ProgramData/gemini-cli',
};

/** How Gemini CLI runs hooks. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'Gemini CLI',
  resumeCommand: 'gemini --resume',
  permissions,
  file: '.gemini/settings.json',
  folderVariable: 'GEMINI_CLI_HOME',
  subfolder: '.gemini',
  timeoutUnitMs: 1,
  // Gemini CLI calls these hooks around each request to the model and for each piece of an answer,
  // with the whole conversation.
  optionalHooks: ['PreCompress', 'BeforeModel', 'BeforeToolSelection', 'AfterModel'],
  entry: { name: 'aepkit' },
  // Gemini CLI accepts comments in the file, and skips an invalid entry.
  isLenient: true,
  // Files that can turn hooks off, in rising order of precedence.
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
  // `/hooks disable aepkit` turns off all our hooks, since they share the name. A list in any file
  // counts, whatever the precedence of the file.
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
 * The hooks of Gemini CLI as Events (AEP-0002 Annex A.3). A run lasts from `BeforeAgent` to
 * `AfterAgent`.
 *
 * @example
 * const gemini = adapter.create({ host: 'laptop' });
 * const events = gemini.handle({ session_id: 's1', hook_event_name: 'SessionStart' });
 */
export const adapter: AdapterDefinition = defineAdapter({
  agent: AGENT,
  hooks: {
    SessionStart: (call) => ({
      type: 'session.started',
      data: { client: { name: AGENT }, trigger: call.token('source'), cwd: call.text('cwd') },
    }),
    SessionEnd: () => ({ type: 'session.ended', data: { reason: 'normal' } }),
    BeforeAgent: (call) => ({
      type: 'run.started',
      data: { trigger: 'user', prompt: call.text('prompt') },
    }),
    AfterAgent: () => ({ type: 'run.finished', data: {}, endsCalls: true }),
    // No hook has the id of a call, so an end finds its start by name and input.
    BeforeTool: (call) => ({ type: 'tool.requested', tool: commonTool(call) }),
    AfterTool: toolEnded,
    BeforeModel: modelEvent,
    BeforeToolSelection: modelEvent,
    // Called for every piece of an answer.
    AfterModel: (call) => ({ ...modelEvent(call), severity: 'debug' }),
    PreCompress: compressed,
    Notification: notification,
  },
  // Hooks do not name their turn. Only the calls that `transcript.ts` creates have `run`.
  run: (call) => call.token('run'),
  time: (call) => parseTime(call.text('timestamp') ?? ''),
});

function notification(call: HookCall): HookEvent {
  const subject = call.token('notification_type');
  if (subject === 'ToolPermission') return permission(call);
  return { type: 'progress.status', subject, data: { message: call.text('message') } };
}

/** The agent asks in its terminal. The hook can neither grant nor deny. */
function permission(call: HookCall): HookEvent {
  const details = call.object('details');
  const prompt = permissionPrompt(
    firstString(details, 'title') ?? 'a tool',
    firstString(details, 'command', 'filePath', 'toolName'),
  );
  return { type: 'attention.requested', data: { kind: 'permission', prompt } };
}

/**
 * An `error` in the response means that the tool itself failed. A failed shell command has no
 * `error`, so it gives `tool.completed`. Its `status` comes from `llmContent`, the text for the
 * model.
 */
function toolEnded(call: HookCall): HookEvent {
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

/**
 * Returns an Event without a type. It gets one from the name of its hook:
 * `x.gemini-cli.session.before_model`.
 */
function modelEvent(call: HookCall): HookEvent {
  const name = call.object('llm_request')?.model;
  return { data: { model: isToken(name) ? name : undefined } };
}

/**
 * The hook is called before every request to the model, even if nothing is compressed. Only a
 * manual call certainly compresses.
 */
function compressed(call: HookCall): HookEvent {
  const trigger = call.token('trigger');
  return trigger === 'auto'
    ? { severity: 'debug', data: { trigger } }
    : { type: 'session.compacted', data: { trigger } };
}

/**
 * When the agent called, in milliseconds since 1970; NaN if it does not say so in its usual form.
 */
function parseTime(timestamp: string): number {
  return /^\d{4}-\d\d-\d\dT[\d:.]{8,16}Z$/.test(timestamp) ? Date.parse(timestamp) : Number.NaN;
}

/** Tool that reports the end of its command only in the text for the model. */
const SHELL = 'run_shell_command';

/**
 * Number of characters at the end of the text that are searched. A report has a few short lines.
 */
const REPORT_CHARS = 4096;

const FAILED = /^(?:Exit Code: -?[1-9]\d{0,9}|Signal: \S{1,32})$/;
/** Lines that can follow the exit code. */
const TRAILER = /^(?:Background PIDs: [\d, ]*|Process Group PGID: \d+|<\/untrusted_context>|)$/;
/** If the text starts like this, there is no report. */
const CANCELLED = /^(?:<untrusted_context>\n)?Command was (?:automatically )?cancelled /;

/**
 * Returns how the command of the shell tool ended. Only the text for the model says so, in a report
 * after the output of the command. If the output itself ends with a line such as `Exit Code: 1`,
 * that line is mistaken for the report.
 */
function shellStatus(tool: string, text: unknown): 'error' | 'cancelled' | undefined {
  if (tool !== SHELL || typeof text !== 'string') return undefined;
  if (CANCELLED.test(text.slice(0, 100))) return 'cancelled';
  const lastLine = text
    .slice(-REPORT_CHARS)
    .split('\n')
    .findLast((line) => !TRAILER.test(line));
  return FAILED.test(lastLine ?? '') ? 'error' : undefined;
}
