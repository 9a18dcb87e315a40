// No agent has a hook for the exit of a command that outlives its tool call.
import { type VendorData, vendorEvent } from '@aepkit/model/activity/vendor-events';
import { TRUNCATION_MARKER } from '@aepkit/taxonomy/internal';

import type { HookEvent } from './hook-event.js';
import { unescapeXml } from './prompts.js';

/** How a background command exited. `result` is its output, if the agent kept it. */
export type CommandExit = VendorData['tool.exited'];

/** Returns `x.{agent}.tool.exited`. */
export function exitEvent(agent: string, exit: CommandExit): HookEvent {
  return vendorEvent(agent, 'tool.exited', exit);
}

/**
 * Returns a {@link CommandExit}, or undefined unless `task` is a valid id and `code` a number. Set
 * `isTail` if the start of `output` was truncated.
 */
export function toCommandExit(
  task: unknown,
  code: unknown,
  output?: string,
  { isTail = false }: { readonly isTail?: boolean } = {},
): CommandExit | undefined {
  if (typeof task !== 'string' || !/^[\w-]{1,100}$/.test(task) || typeof code !== 'number') {
    return undefined;
  }
  return {
    task,
    exit_code: code,
    result: isTail ? `${TRUNCATION_MARKER}\n${output ?? ''}` : output,
  };
}

const TASK = /^\s*<task-notification>\s*<task-id>([^<]*)/;
const EXIT_CODE =
  /<exit-code>(\d+)|<summary>Background command .{0,2000}exit code (\d+)\)?<\/summary>/;
const OUTPUT = /<output-tail truncated="(\w+)">([^<]*)/;

/** Parses a `<task-notification>` from Claude Code or Qwen Code, if the text is one. */
export function findTaskExit(notice: string): CommandExit | undefined {
  const task = TASK.exec(notice)?.[1];
  const code = task === undefined ? null : EXIT_CODE.exec(notice);
  if (code === null) return undefined;
  const [, truncated, output] = OUTPUT.exec(notice) ?? [];
  const isTail = truncated === 'true';
  return toCommandExit(task, Number(code[1] ?? code[2]), output && unescapeXml(output), { isTail });
}
