// Writes and recognises the command line that an agent runs to reach aepkit.
import { homedir } from 'node:os';
import { join } from 'node:path';

import type { HookSettings } from '@aepkit/adapter-kit';
import { nodePath } from '@aepkit/installation';
import { quoteWord } from '@aepkit/utils';

import { HookError } from './errors.js';
import { PROGRAM_NAME } from './hook-folder.js';

/**
 * Reads standard input to its end. Hooks run outside the sandbox, so they look nothing up on the
 * agent's PATH, which can include its project. NixOS has no `/bin/cat`, and fish no `command -p`.
 */
export const DISCARD_INPUT = "/bin/sh -c 'command -p cat' >/dev/null";

/**
 * End of a command line. If the launcher is broken, dash (the `sh` of Debian) ends with 2. For
 * agents that means "block this call". `cat` ends with 0 instead. It also reads standard input,
 * since an agent that cannot write the hook call there reports a broken hook.
 */
const FALLBACK = ` 2>/dev/null || ${DISCARD_INPUT}`;

/**
 * The default hook folder, for every user. With `~` for `$HOME` and no HOME set, dash would look
 * for a folder named `~` in the project.
 */
const SHARED_FOLDER = '$HOME/.local/share/aepkit/hook';

/** Options for {@link hookCommand}. */
export interface HookCommandOptions {
  /** Name of the agent. */
  readonly agent: string;
  /** Folder that `writeHookFolder` has written. */
  readonly folder: string;
  /**
   * Whether other machines get the same settings, as with those of a project. Then `folder` has to
   * be the default one.
   */
  readonly shared: boolean;
  /** How the agent runs shared settings on Windows. */
  readonly onWindows?: HookSettings['onWindows'];
  /** Longest wait for the decision about a permission prompt, in seconds. Default: no wait. */
  readonly approvalWaitS?: number | undefined;
  /**
   * Replaces `approvalWaitS` if a subagent asks, because the terminal may show that prompt only
   * after the wait. Needs `approvalWaitS`. Default: no wait.
   */
  readonly subagentApprovalWaitS?: number | undefined;
  /** See `HookSettings.getsHereDocument`. Default false. */
  readonly getsHereDocument?: boolean | undefined;
}

/**
 * Returns the command line that an agent runs for each hook call. Throws {@link HookError}
 * `unsupported` for a path on Windows that no shell can be given.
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
  // An empty launcher would succeed without reading the call. `test` is part of the shell, so it
  // starts no process.
  const line = `test -s ${launcher} && /bin/sh ${launcher} ${call}${FALLBACK}`;
  // Without the braces, only `cat` would get the here-document. Other agents do not get them,
  // because they may run the line in fish.
  return options.getsHereDocument === true ? `{ ${line}; }` : line;
}

/** Returns the members that a hook in shared settings needs for Windows, besides its command. */
export function windowsMembers(options: HookCommandOptions): Readonly<Record<string, string>> {
  const { shared, onWindows } = options;
  if (!shared || typeof onWindows !== 'object') return {};

  const node = '"$HOME/.local/lib/aepkit/node.exe"';
  const program = `"${SHARED_FOLDER}/${PROGRAM_NAME}"`;
  const run = `& ${node} ${program} hook ${formatCall(options)}`;
  // Without aepkit, the line reads the call and does nothing, as on other systems.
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
 * Returns a path that cmd, PowerShell and Git Bash all read alike. PowerShell does not run a line
 * that starts with a quote, so only single parts are quoted: `C:/Users/"Jo Ann"/node.exe`.
 */
function quoteForWindows(path: string): string {
  // One of the shells would replace these, even inside of quotes.
  if (/[$`%“”„]/.test(path)) {
    const advice = 'Choose a folder without $, ` and % in its path';
    throw new HookError('unsupported', `hooks on Windows cannot run ${path}. ${advice}`);
  }
  const parts = path.split(/[\\/]/);
  return parts.map((part) => (/^[\w.:-]*$/.test(part) ? part : `"${part}"`)).join('/');
}

/** Parts of a command line that runs our hook. */
export interface ParsedHookCommand {
  /** Programs and files that it needs. */
  readonly files: readonly string[];
  /** Folder of the launcher that it runs. Missing if it runs the hook command directly. */
  readonly folder?: string;
  readonly approvalWaitS: number | undefined;
}

/**
 * Parses a command line that runs our hook for this agent. It also accepts handwritten ones.
 * Undefined for all others.
 */
export function parseHookCommand(command: string, agent: string): ParsedHookCommand | undefined {
  // Remove the braces, the check before the call, and the fallback after it.
  const line = /^\{ (.*); \}$/s.exec(command)?.[1] ?? command;
  const checked = line.endsWith(FALLBACK) ? line.slice(0, -FALLBACK.length) : line;
  const call = checked.replace(/^test -s (.+) && (?=\/bin\/sh \1 )/s, '');
  const words = splitWords(call.replace('"$HOME/', `"${homedir()}/`));
  const agentIndex = words.indexOf(agent);
  const program = words.slice(0, agentIndex);
  const options = words.slice(agentIndex + 1).join(' ');

  const hold = /^(?:--hold[ =](\d{1,6})(?: --hold-subagents \d+)?)?$/.exec(options);
  if (hold === null) return undefined;
  const approvalWaitS = hold[1] === undefined ? undefined : Number(hold[1]);

  // The usual form: `/bin/sh FOLDER/hook/launch`. Line feeds join the words, since a path may
  // contain spaces.
  const folder = /^(?:\/bin\/)?sh\n(.*\/hook)\/launch$/.exec(program.join('\n'))?.[1];
  if (folder !== undefined) {
    return { files: [join(folder, 'launch'), join(folder, PROGRAM_NAME)], folder, approvalWaitS };
  }
  // The other forms: `aep hook`, with at most one word before it, such as `node`.
  const isProgram =
    program.length <= 3 &&
    program.at(-1) === 'hook' &&
    /(^|[\\/])aep(\.(m?js|cmd|exe|ps1))?$/i.test(program.at(-2) ?? '');
  return isProgram ? { files: program.slice(0, -1), approvalWaitS } : undefined;
}

/** Returns the words of a command line, or none if it does more than run one program. */
export function splitWords(line: string): string[] {
  // A word consists of quoted and plain parts. Any other character, such as `|` or an open quote,
  // matches alone.
  const words = line.match(/(?:'[^']*'|"[^"$`]*"|\\['\\]|[^\s'"|&;<>()$`])+|\S/g) ?? [];
  if (words.some((word) => /^['"|&;<>()$`]$/.test(word))) return [];
  return words.map((word) => word.replace(/'([^']*)'|"([^"]*)"|\\(['\\])/g, '$1$2$3'));
}
