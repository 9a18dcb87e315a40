import { own, textOf } from '@aepkit/emitter/hooks';
import type { JsonValue } from '@aepkit/envelope';
import { ignoreErrors } from '@aepkit/envelope/internal';

/** A call of a tool, with the name and input that hooks report. */
export interface ToolUse {
  readonly name: string;
  readonly input: JsonValue;
}

/** How a call ended, as far as it is known. */
export interface Ended {
  readonly status?: 'success' | 'error' | 'declined' | 'unknown';
  /** Duration in milliseconds. */
  readonly ms?: number;
}

const SHELLS = new Set(['exec_command', 'shell_command', 'shell', 'local_shell', 'container.exec']);

/** Returns the call that an item of the conversation starts. Undefined for other items. */
export function callIn(item: JsonValue | undefined): ToolUse | undefined {
  const type = textOf(item, 'type');
  if (type === 'local_shell_call') return { name: 'Bash', input: { command: commandOf(own(own(item, 'action'), 'command')) } };
  const name = textOf(item, 'name');
  if (name === undefined || (type !== 'function_call' && type !== 'custom_tool_call')) return undefined;
  const input = type === 'function_call' ? parse(own(item, 'arguments')) : (own(item, 'input') ?? null);
  if (SHELLS.has(name)) return { name: 'Bash', input: { command: commandOf(own(input, 'cmd') ?? own(input, 'command')) } };
  if (name === 'apply_patch') return { name, input: { command: own(input, 'input') ?? input } };
  const server = textOf(item, 'namespace');
  return { name: server?.startsWith('mcp__') === true && !name.startsWith('mcp__') ? `${server.replace(/_+$/, '')}__${name}` : name, input };
}

/** Hooks report the command without the shell that runs it. */
function commandOf(command: JsonValue | undefined): string {
  if (!Array.isArray(command)) return typeof command === 'string' ? command : '';
  const words = command.filter((word) => typeof word === 'string');
  return words.length === 3 && /^-\w*c$/.test(words[1] ?? '') ? (words[2] ?? '') : words.join(' ');
}

/** Returns how a call ended, from the item that later versions write when it is done. */
export function endedIn(item: JsonValue | undefined): Ended {
  const [status, duration] = [textOf(item, 'status'), own(item, 'duration')];
  const [seconds, nanos] = [own(duration, 'secs'), own(duration, 'nanos')];
  return {
    ...(status === 'failed' ? { status: 'error' } : status === 'completed' ? { status: 'success' } : status === 'declined' ? { status } : {}),
    ...(typeof seconds === 'number' && typeof nanos === 'number' ? { ms: Math.round(seconds * 1000 + nanos / 1e6) } : {}),
  };
}

// The report comes before the output of the command.
const REPORT = /^(?:[A-Z][\w ]{0,30}: .{0,100}\n){0,3}(?:Process exited with code|Exit code:) (-?\d{1,10})\n/;

/** Returns how a call ended, from the output for the model. */
export function outputOf(output: JsonValue): Ended {
  const success = own(output, 'success');
  if (typeof success === 'boolean') return { status: success ? 'success' : 'error' };
  const text = typeof output === 'string' ? output : (textOf(output, 'content') ?? '');
  const code = REPORT.exec(text)?.[1] ?? own(own(text.startsWith('{"output":') ? parse(text) : undefined, 'metadata'), 'exit_code');
  return { status: code === undefined ? 'unknown' : Number(code) === 0 ? 'success' : 'error' };
}

/** Arguments are JSON in a string. */
function parse(text: JsonValue | undefined): JsonValue {
  return typeof text === 'string' ? (ignoreErrors(() => JSON.parse(text) as JsonValue) ?? text) : (text ?? null);
}
