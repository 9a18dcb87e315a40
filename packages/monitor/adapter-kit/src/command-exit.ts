// The end of a command that has outlasted its call. No agent's hooks report that.
import { type VendorData, vendorEvent } from '@aepkit/activity/vendor-events';

import type { HookEvent } from './hook-event.js';
import { unescapeXml } from './prompts.js';

/** How a background command has ended. `result` is its output, if the agent has that. */
export type CommandExit = VendorData['tool.exited'];

/** Returns `x.{agent}.tool.exited`. */
export function exitEvent(agent: string, exit: CommandExit): HookEvent {
  return vendorEvent(agent, 'tool.exited', exit);
}

/**
 * Returns a {@link CommandExit}, or undefined unless `task` is an id and `code` a number.
 *
 * @param isTail whether `output` lacks its beginning. Default false
 */
export function toCommandExit(
  task: unknown,
  code: unknown,
  output?: string,
  isTail = false,
): CommandExit | undefined {
  if (typeof task !== 'string' || !/^[\w-]{1,100}$/.test(task) || typeof code !== 'number') {
    return undefined;
  }
  return { task, exit_code: code, result: isTail ? `[output truncated]\n${output ?? ''}` : output };
}

const TASK = /^\s*<task-notification>\s*<task-id>([^<]*)/;
const EXIT_CODE =
  /<exit-code>(\d+)|<summary>Background command .{0,2000}exit code (\d+)\)?<\/summary>/;
const OUTPUT = /<output-tail truncated="(\w+)">([^<]*)/;

/** Reads the `<task-notification>` of Claude Code or Qwen Code. Undefined for other texts. */
export function findTaskExit(notice: string): CommandExit | undefined {
  const task = TASK.exec(notice)?.[1];
  const code = task === undefined ? null : EXIT_CODE.exec(notice);
  if (code === null) return undefined;
  const [, isTail, output] = OUTPUT.exec(notice) ?? [];
  return toCommandExit(
    task,
    Number(code[1] ?? code[2]),
    output && unescapeXml(output),
    isTail === 'true',
  );
}
