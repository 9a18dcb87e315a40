import type { JsonValue } from '@aepkit/envelope';

import { objects, own, ownString, parseEmbedded } from '../kit/index.js';

/** A tool call, with the name and input that hooks would report. */
export interface ToolUse {
  readonly name: string;
  readonly input: JsonValue;
}

/** How a call ended, as far as it is known. */
export interface CallOutcome {
  /** A value of `STATUSES`. */
  readonly status: string | undefined;
  /** Duration in milliseconds. */
  readonly ms: number | undefined;
}

/** Maps transcript statuses to ours. */
const STATUSES = { failed: 'error', completed: 'success', declined: 'declined' };
const SHELLS = new Set(['exec_command', 'shell_command', 'shell', 'local_shell', 'container.exec']);

/** Returns the call that a conversation item starts, if any. */
export function parseToolUse(item: JsonValue | undefined): ToolUse | undefined {
  const type = ownString(item, 'type');
  if (type === 'local_shell_call') {
    return { name: 'Bash', input: { command: unwrapCommand(own(own(item, 'action'), 'command')) } };
  }
  if (type === 'tool_search_call') {
    return { name: 'tool_search', input: own(item, 'arguments') ?? null };
  }
  const name = ownString(item, 'name');
  if (name === undefined || (type !== 'function_call' && type !== 'custom_tool_call')) {
    return undefined;
  }
  const input =
    type === 'function_call' ? parseIfJson(own(item, 'arguments')) : (own(item, 'input') ?? null);
  return toToolUse(withServer(name, ownString(item, 'namespace')), input);
}

/** Normalizes a call to the name and input that hooks would report. */
export function toToolUse(name: string, input: JsonValue): ToolUse {
  if (SHELLS.has(name)) {
    return {
      name: 'Bash',
      input: { command: unwrapCommand(own(input, 'cmd') ?? own(input, 'command')) },
    };
  }
  if (name !== 'apply_patch') return { name, input };
  const patch = own(input, 'input') ?? input;
  return { name, input: { command: typeof patch === 'string' ? patch.trim() : patch } };
}

/**
 * Hooks call an MCP tool `mcp__{server}__{tool}`, but transcripts may store the parts separately.
 */
function withServer(name: string, server = ''): string {
  if (!server.startsWith('mcp__') || name.startsWith('mcp__')) return name;
  return `${server.replace(/(?<!_)_+$/, '')}__${name}`;
}

/** Returns an item's unencrypted reasoning, or an empty string. */
export function parseReasoning(item: JsonValue | undefined): string {
  if (ownString(item, 'type') !== 'reasoning') return '';
  return [...objects(own(item, 'summary')), ...objects(own(item, 'content'))]
    .flatMap((part) => ownString(part, 'text') ?? [])
    .join('\n\n');
}

/** Hooks report the command without the shell that runs it: `ls` for `["bash", "-lc", "ls"]`. */
export function unwrapCommand(command: JsonValue | undefined): string {
  if (!Array.isArray(command)) return typeof command === 'string' ? command : '';
  const words = command.filter((word) => typeof word === 'string');
  const [program = '', flag = '', script = ''] = words;
  const isShell = /(?:sh|shell)(?:\.exe)?$/.test(program) && /^-\w*c$/.test(flag);
  return words.length === 3 && isShell ? script : words.join(' ');
}

/** Reads a call's outcome from an `item_completed` line, which older versions don't write. */
export function parseOutcome(item: JsonValue | undefined): CallOutcome {
  const duration = own(item, 'duration');
  const seconds = own(duration, 'secs');
  const nanos = own(duration, 'nanos');
  const ms =
    typeof seconds === 'number' && typeof nanos === 'number'
      ? Math.round(seconds * 1000 + nanos / 1e6)
      : undefined;
  return { status: ownString(STATUSES, ownString(item, 'status') ?? ''), ms };
}

/** The exit code precedes a command's output, after up to three `Name: value` lines. */
const EXIT_REPORT =
  /^(?:[A-Z][\w ]{0,30}: .{0,100}\n){0,3}(?:Process exited with code|Exit code:) (-?\d{1,10})\n/;

/** A patch that wasn't applied has no exit code. */
const NOT_APPLIED = /^(?:apply_patch verification failed|patch rejected|unsupported call:)/;

/** Infers a call's status from the output that the model sees. */
export function parseStatus(output: JsonValue): 'success' | 'error' | 'unknown' {
  const success = own(output, 'success');
  if (typeof success === 'boolean') return success ? 'success' : 'error';
  const text = typeof output === 'string' ? output : (ownString(output, 'content') ?? '');
  if (NOT_APPLIED.test(text)) return 'error';
  const report = text.startsWith('{"output":') ? parseIfJson(text) : undefined;
  const code = EXIT_REPORT.exec(text)?.[1] ?? own(own(report, 'metadata'), 'exit_code');
  if (code === undefined) return 'unknown';
  return Number(code) === 0 ? 'success' : 'error';
}

/** Returns how long a command ran in milliseconds, excluding any wait for permission. */
export function parseWallTime(output: JsonValue): number | undefined {
  const match =
    typeof output === 'string' && /^(?:.*\n)?Wall time: (\d{1,9}(?:\.\d+)?) s/.exec(output);
  return match ? Math.round(Number(match[1]) * 1000) : undefined;
}

/** How Codex tells the model that the user, a hook or its automatic review refused a call. */
const REJECTION =
  /^(?:\w+ failed: CreateProcess \{ message: "Rejected\(|(?:Command|Tool call) blocked by PreToolUse hook)/;

export function isRejection(output: JsonValue): boolean {
  return typeof output === 'string' && REJECTION.test(output);
}

/** Arguments and some outputs are JSON strings. Other strings pass through unchanged. */
function parseIfJson(text: JsonValue | undefined): JsonValue {
  return typeof text === 'string' ? (parseEmbedded(text) ?? text) : (text ?? null);
}
