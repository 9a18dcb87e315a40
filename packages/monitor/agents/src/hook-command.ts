// Builds and parses the command line that an agent runs to reach aepkit.
import { homedir } from 'node:os';
import { join } from 'node:path';

import type { HookSettings } from '@aepkit/adapters/kit';
import { quoteWord } from '@aepkit/utils';

import { HookError } from './errors.js';
import { PROGRAM_NAME } from './hook-folder.js';
import { nodePath } from './installation/index.js';

/**
 * Drains stdin. Hooks run outside the sandbox, so they must not use the agent's PATH, which can
 * include its project. NixOS has no `/bin/cat`, and fish has no `command -p`.
 */
export const DISCARD_INPUT = "/bin/sh -c 'command -p cat' >/dev/null";

/**
 * If the launcher is broken, dash (Debian's `sh`) exits with 2, which agents take to mean "block
 * this call". This exits with 0 instead. It also drains stdin, since agents report a hook as broken
 * if they can't write its payload.
 */
const FALLBACK = ` 2>/dev/null || ${DISCARD_INPUT}`;

/**
 * The default hook folder, for any user. It avoids `~` because, if HOME is unset, dash would look
 * for a folder of that name in the project.
 */
const SHARED_FOLDER = '$HOME/.local/share/aepkit/hook';

export interface HookCommandOptions {
  readonly agent: string;
  /** A folder prepared by `writeHookFolder`. */
  readonly folder: string;
  /** Whether other machines use these settings, as in a project. Requires the default `folder`. */
  readonly shared: boolean;
  /** How the agent runs shared settings on Windows. */
  readonly onWindows?: HookSettings['onWindows'];
  /** How long to wait for a decision on a permission prompt, if at all, in seconds. */
  readonly approvalWaitS?: number | undefined;
  /**
   * The wait for a subagent's prompts, which the terminal may not show until it's over. Requires
   * `approvalWaitS`. If omitted, subagents don't wait.
   */
  readonly subagentApprovalWaitS?: number | undefined;
  /** Whether the payload may arrive as a here-document. */
  readonly getsHereDocument?: boolean | undefined;
}

/**
 * Returns the command line that an agent runs for each hook call.
 *
 * @throws {@link HookError} `unsupported` if a Windows path can't be quoted safely
 */
export function hookCommand(
  options: HookCommandOptions,
  system: Pick<NodeJS.Process, 'platform' | 'env' | 'execPath'> = process,
): string {
  const { folder, shared, onWindows } = options;
  const call = formatCall(options);

  // The launcher needs `sh`, so Windows runs the hook command directly.
  if (system.platform === 'win32' && (!shared || onWindows === undefined)) {
    const [node, program] = [nodePath(system), join(folder, PROGRAM_NAME)].map(quoteForWindows);
    return `${node} ${program} hook ${call}`;
  }

  const launcher = shared ? `"${SHARED_FOLDER}/launch"` : quoteWord(`${folder}/launch`);
  // An empty launcher would succeed without reading the call. `test` is a builtin, so it's cheap.
  const line = `test -s ${launcher} && /bin/sh ${launcher} ${call}${FALLBACK}`;
  // Without the braces, only `cat` would get the here-document. They're omitted for other agents,
  // which may run the line in fish.
  return options.getsHereDocument === true ? `{ ${line}; }` : line;
}

/** Returns the extra fields that a hook in shared settings needs on Windows. */
export function windowsMembers(options: HookCommandOptions): Readonly<Record<string, string>> {
  const { shared, onWindows } = options;
  if (!shared || typeof onWindows !== 'object') return {};

  const node = '"$HOME/.local/lib/aepkit/node.exe"';
  const program = `"${SHARED_FOLDER}/${PROGRAM_NAME}"`;
  const run = `& ${node} ${program} hook ${formatCall(options)}`;
  // If aepkit isn't installed, just drain stdin, as on other platforms.
  const line = `if (Test-Path -LiteralPath ${program}) { ${run} } else { $null = [Console]::In.ReadToEnd() }`;
  return { [onWindows.powerShellMember]: line };
}

function formatCall({ agent, approvalWaitS, subagentApprovalWaitS }: HookCommandOptions): string {
  let call = agent;
  if (approvalWaitS !== undefined) call += ` --hold ${approvalWaitS}`;
  if (subagentApprovalWaitS !== undefined) call += ` --hold-subagents ${subagentApprovalWaitS}`;
  return call;
}

/**
 * Quotes a path so that cmd, PowerShell and Git Bash all agree on it. PowerShell won't run a line
 * that starts with a quote, so segments are quoted individually: `C:/Users/"Jo Ann"/node.exe`.
 */
function quoteForWindows(path: string): string {
  // At least one of the shells interprets these even inside quotes.
  if (/[$`%“”„]/.test(path)) {
    const advice = 'Choose a folder without $, ` and % in its path';
    throw new HookError('unsupported', `hooks on Windows cannot run ${path}. ${advice}`);
  }
  const parts = path.split(/[\\/]/);
  return parts.map((part) => (/^[\w.:-]*$/.test(part) ? part : `"${part}"`)).join('/');
}

export interface ParsedHookCommand {
  /** The programs and files that the command depends on. */
  readonly files: readonly string[];
  /** The launcher's folder, unless the hook command is run directly. */
  readonly folder?: string;
  readonly approvalWaitS: number | undefined;
}

/** Parses a command line, generated or handwritten, if it runs our hook for this agent. */
export function parseHookCommand(command: string, agent: string): ParsedHookCommand | undefined {
  // Remove the braces, the check before the call, and the fallback after it.
  const line = /^\{ (.*); \}$/s.exec(command)?.[1] ?? command;
  const guardedCall = line.endsWith(FALLBACK) ? line.slice(0, -FALLBACK.length) : line;
  const call = guardedCall.replace(/^test -s (.+) && (?=\/bin\/sh \1 )/s, '');
  const words = splitWords(call.replace('"$HOME/', `"${homedir()}/`));
  const agentIndex = words.indexOf(agent);
  const program = words.slice(0, agentIndex);
  const options = words.slice(agentIndex + 1).join(' ');

  const hold = /^(?:--hold[ =](\d{1,6})(?: --hold-subagents \d+)?)?$/.exec(options);
  if (hold === null) return undefined;
  const approvalWaitS = hold[1] === undefined ? undefined : Number(hold[1]);

  // The usual form is `/bin/sh FOLDER/hook/launch`. Join with newlines, since paths can have
  // spaces.
  const folder = /^(?:\/bin\/)?sh\n(.*\/hook)\/launch$/.exec(program.join('\n'))?.[1];
  if (folder !== undefined) {
    return { files: [join(folder, 'launch'), join(folder, PROGRAM_NAME)], folder, approvalWaitS };
  }
  // Otherwise accept `aep hook`, optionally preceded by one word such as `node`.
  const isProgram =
    program.length <= 3 &&
    program.at(-1) === 'hook' &&
    /(^|[\\/])aep(\.(m?js|cmd|exe|ps1))?$/i.test(program.at(-2) ?? '');
  return isProgram ? { files: program.slice(0, -1), approvalWaitS } : undefined;
}

/** Splits a simple command into words. Returns none if it does more than run one program. */
export function splitWords(line: string): string[] {
  // A word consists of quoted and plain parts. Any other character, such as `|` or an open quote,
  // matches alone.
  const words = line.match(/(?:'[^']*'|"[^"$`]*"|\\['\\]|[^\s'"|&;<>()$`])+|\S/g) ?? [];
  if (words.some((word) => /^['"|&;<>()$`]$/.test(word))) return [];
  return words.map((word) => word.replace(/'([^']*)'|"([^"]*)"|\\(['\\])/g, '$1$2$3'));
}
