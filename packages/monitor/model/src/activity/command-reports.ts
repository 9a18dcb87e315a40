// Parses how each agent reports the start, output and end of a command that outlives its call.
import type { JsonValue } from '@aepkit/envelope';
import { ownString } from '@aepkit/utils';

import { memberAt } from './activity.js';
import { findResult, findResultText, findString } from './payloads.js';

/** What one Event says about a background command. */
export interface CommandReport {
  readonly exitCode?: number | undefined;
  readonly text?: string | undefined;
  /** Whether `text` is all the output so far, or only what was added since the last report. */
  readonly outputKind?: 'full' | 'delta' | undefined;
}

/** Each pattern captures the task id, which is how the agent refers to the running command. */
const LAUNCH_PATTERNS = [
  // Codex: "Process running with session ID 7"
  /^(?:.*\n){0,3}Process running with session ID (\d{1,20})\n/,
  // Copilot CLI: "<command started in background with shellId: 7>"
  /<command (?:started in [\w ]{1,30})?with (?:shell|session)Id: ([\w-]{1,100})[^<>]*>\s*$/,
  // Kimi Code and Qwen Code: "task_id: bash-7"
  /^(?:task_id:|Background shell started\.\nid:|Foreground command .* to background as) ([\w-]{1,100})/,
  // Claude Code, Gemini CLI and OpenCode: "Command running in background with ID: b7"
  /^Command [\w ]{0,80}background\.? \(?(?:with |shell )?P?ID(?:: |=)([\w-]{1,100})/,
];
const MAX_TASK_ID_CHARS = 100;
const POLL_TOOL =
  /^(?:write_stdin|(?:Bash|Task)Output|(?:read|write)_(?:bash|powershell)|read_background_output)$/;
const TASK_MEMBERS = ['session_id', 'task_id', 'bash_id', 'shellId', 'sessionId', 'pid', 'id'];
/** Newer versions of Claude Code have no tool for polling, and read this file instead. */
const OUTPUT_FILE = /[\\/]tasks[\\/](b\w{1,20})\.output$/;

const REPORT_PATTERNS: readonly (readonly [kind: CommandReport['outputKind'], pattern: RegExp])[] =
  [
    // Codex.
    [
      'delta',
      /^(?:.*\n){0,3}Process (?:exited with code (?<code>-?\d+)|running with .*)\n(?:.*\n){0,2}?Output:\n(?<text>[^]*)/,
    ],
    // Claude Code's subagents.
    [
      'full',
      /^<retrieval_status>(?:.*\n){1,10}?(?:<exit_code>(?<code>\d+)<\/exit_code>\n+)?<output>\n(?<text>[^]*)<\/output>/,
    ],
    // Kimi Code.
    [
      'full',
      /^(?:.*\n)?retrieval_status: (?:(?!exit_code).+\n){1,50}(?:exit_code: (?<code>\d+)\n(?:.+\n){0,50})?\n\[output\]\n(?<text>[^]*)/,
    ],
    // Copilot CLI, whose adapter moves a failure's exit code to the front.
    ['full', /^Exit code (?<code>\d+)\n(?<text>[^]*)/],
    [
      'full',
      /^(?<text>[^]*)<(?:[^<>]{1,130} with exit code (?<code>\d+)|command with [^<>]*)>\s*$/,
    ],
    // Gemini CLI, which doesn't report an exit code.
    ['full', /^(?:Full Log Output:\n|(?=Showing last \d))(?<text>[^]*)/],
  ];
const EXIT_TRAILER = /\n\[exited with code (\d+)\]\s*$/;

/** Returns the task id if a call's result says that its command is still running. */
export function findLaunchedTask(data: JsonValue): string | undefined {
  const task = ownString(findResult(data), 'backgroundTaskId')?.slice(0, MAX_TASK_ID_CHARS);
  const text = findText(data);
  return task ?? LAUNCH_PATTERNS.map((launch) => launch.exec(text)?.[1]).find(Boolean);
}

/** Returns the id of the task whose output a call asks for. */
export function findPolledTask(tool: string, input: JsonValue | undefined): string | undefined {
  if (tool === 'Read') {
    const isWhole = (memberAt(input, 'offset') ?? memberAt(input, 'limit')) === undefined;
    return isWhole ? OUTPUT_FILE.exec(ownString(input, 'file_path') ?? '')?.[1] : undefined;
  }
  if (!POLL_TOOL.test(tool)) return undefined;
  return TASK_MEMBERS.map((name) => memberAt(input, name))
    .find((id) => typeof id === 'string' || typeof id === 'number')
    ?.toString();
}

/** Parses the data of `x.*.tool.exited`, or the result of a launch or poll. */
export function readReport(data: JsonValue | undefined): CommandReport {
  const result = findResult(data);
  const exitCode = parseExitCode(memberAt(data, 'exit_code'));
  if (exitCode !== undefined) {
    return { exitCode, outputKind: 'full', text: typeof result === 'string' ? result : undefined };
  }
  return readStructuredReport(result) ?? parseTextReport(findText(data));
}

/** Claude Code's `Read`, `TaskOutput` and `BashOutput`. */
function readStructuredReport(result: JsonValue | undefined): CommandReport | undefined {
  const file = memberAt(result, 'file');
  const content = ownString(file, 'content');
  if (content !== undefined) {
    const isWhole = memberAt(file, 'numLines') === memberAt(file, 'totalLines');
    const text = content.replace(EXIT_TRAILER, '');
    const exitCode = parseExitCode(EXIT_TRAILER.exec(content)?.[1]);
    return { exitCode, outputKind: isWhole ? 'full' : undefined, text };
  }
  const task = memberAt(result, 'task');
  const exitCode = parseExitCode(memberAt(task ?? result, 'exitCode'));
  if (task !== undefined) return { exitCode, outputKind: 'full', text: ownString(task, 'output') };
  if (memberAt(result, 'shellId') === undefined) return undefined;
  const parts = ['stdout', 'stderr'].map((name) => ownString(result, name)).filter(Boolean);
  const outputKind = memberAt(result, 'filterPattern') === undefined ? 'delta' : undefined;
  return { exitCode, outputKind, text: parts.map((part) => `${part}\n`).join('') };
}

function parseTextReport(text: string): CommandReport {
  for (const [outputKind, pattern] of REPORT_PATTERNS) {
    const groups = pattern.exec(text)?.groups;
    if (groups !== undefined) {
      return { outputKind, text: groups.text, exitCode: parseExitCode(groups.code) };
    }
  }
  return text === '' || text.startsWith('[OMITTED:') ? {} : { text: `${text}\n` };
}

function findText(data: JsonValue | undefined): string {
  const result = findResult(data);
  return (
    ownString(memberAt(data, 'error'), 'message') ??
    findString(result, 'output') ??
    findResultText(result)
  );
}

function parseExitCode(value: JsonValue | undefined): number | undefined {
  const code = typeof value === 'string' ? Number.parseInt(value, 10) : value;
  return typeof code === 'number' && Number.isSafeInteger(code) ? code : undefined;
}

/** Reassembles a command's output from the data of its call's `outputEvents`. */
export function joinOutput(data: readonly (JsonValue | undefined)[]): string | undefined {
  const texts = data.flatMap((each) => readReport(each).text ?? []);
  return texts.length === 0 ? undefined : texts.join('');
}
