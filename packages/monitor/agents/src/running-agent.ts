// Detects whether an agent started this process, including agents that have no adapter. Every
// command checks this, so it must not load any adapter.
import { isatty } from 'node:tty';

import { ignoreErrors } from '@aepkit/utils';
import { readProcessEnvironment, readProcessFolder, readProcessStat } from '@aepkit/utils/proc';

type Environment = Readonly<Record<string, string | undefined>>;

/** How to recognize commands run by an agent. */
interface AgentSignature {
  readonly title: string;
  /** Variables that the agent sets for its commands. */
  readonly variables: readonly string[];
  /** A variable that editors also set in users' terminals, so it only counts without a TTY. */
  readonly weakVariable?: string;
  /** Variables that mark the agent's built-in terminal for users. They override the others. */
  readonly exceptions?: readonly string[];
  /** Its process names on Linux. */
  readonly programs?: readonly string[];
  /** Set if one process serves several projects, which makes its working folder meaningless. */
  readonly isServer?: true;
}

const SIGNATURES: readonly AgentSignature[] = [
  {
    title: 'Claude Code',
    variables: ['CLAUDE_CODE_CHILD_SESSION'],
    weakVariable: 'CLAUDECODE',
    programs: ['claude', 'claude.exe'],
  },
  {
    title: 'Codex',
    variables: ['CODEX_THREAD_ID', 'CODEX_SANDBOX', 'CODEX_SANDBOX_NETWORK_DISABLED'],
    programs: ['codex'],
    isServer: true,
  },
  // Kilo also sets OpenCode's variable, so it comes first.
  { title: 'Kilo', variables: ['KILO'], exceptions: ['KILO_TERMINAL'] },
  {
    title: 'OpenCode',
    variables: ['OPENCODE'],
    exceptions: ['OPENCODE_TERMINAL', 'KILO_TERMINAL'],
  },
  // Kimi Code sets no variable.
  { title: 'Kimi Code', variables: [], programs: ['kimi-code'] },
  { title: 'Gemini CLI', variables: ['GEMINI_CLI'] },
  { title: 'Qwen Code', variables: ['QWEN_CODE'] },
  { title: 'Copilot CLI', variables: ['COPILOT_CLI'] },
  { title: 'Cline', variables: ['CLINE_ACTIVE'] },
  { title: 'pi', variables: ['PI_CODING_AGENT'] },
  { title: 'Cursor', variables: ['CURSOR_AGENT'] },
  { title: 'VS Code', variables: ['COPILOT_AGENT'] },
  { title: 'an agent', variables: [], weakVariable: 'AI_AGENT' },
];

const MAX_ANCESTORS = 64;

/** Every variable that identifies an agent. Tests unset these to act as a person. */
export const AGENT_VARIABLES: readonly string[] = SIGNATURES.flatMap(
  ({ variables, weakVariable }) => variables.concat(weakVariable ?? []),
);

export interface RunningAgent {
  /** Its display name. */
  readonly title: string;
  /** How it was detected, such as `CODEX_THREAD_ID is set`. */
  readonly evidence: string;
}

/**
 * Detects the agent that started this process from the environment. On Linux it also checks
 * ancestor processes, so unsetting a variable isn't enough to hide. Never throws.
 *
 * This isn't a sandbox: an agent that can run arbitrary programs can detach from its ancestors.
 */
export function findRunningAgent(): RunningAgent | undefined {
  return findAgentByVariables() ?? findAgentAmongAncestors();
}

/** Returns the agent process's working folder, if that identifies its project. Linux only. */
export function findAgentFolder(): string | undefined {
  for (const { pid, program } of listAncestors()) {
    const signature = SIGNATURES.find(({ programs }) => programs?.includes(program));
    if (signature !== undefined) {
      return signature.isServer === true ? undefined : readProcessFolder(pid);
    }
  }
  return undefined;
}

function findAgentByVariables(): RunningAgent | undefined {
  const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
  for (const signature of SIGNATURES) {
    const weakVariables = hasTerminal ? [] : (signature.weakVariable ?? []);
    const variable = findVariable(
      process.env,
      signature,
      signature.variables.concat(weakVariables),
    );
    if (variable !== undefined) return { title: signature.title, evidence: `${variable} is set` };
  }
  return undefined;
}

function findVariable(
  env: Environment,
  { exceptions = [] }: AgentSignature,
  names: readonly string[],
) {
  const isSet = (name: string): boolean => (env[name] ?? '') !== '';
  return exceptions.some(isSet) ? undefined : names.find(isSet);
}

function findAgentAmongAncestors(): RunningAgent | undefined {
  for (const { pid, program, env } of listAncestors()) {
    const signature = SIGNATURES.find(
      (candidate) =>
        candidate.programs?.includes(program) === true ||
        findVariable(env, candidate, candidate.variables) !== undefined,
    );
    if (signature !== undefined) {
      return { title: signature.title, evidence: `the parent process ${pid} belongs to it` };
    }
  }
  return undefined;
}

function* listAncestors(): Generator<{ pid: number; program: string; env: Environment }> {
  let pid = process.ppid;
  for (let count = 0; pid > 0 && count < MAX_ANCESTORS; count += 1) {
    const { parent = 0, program = '' } = ignoreErrors(() => readProcessStat(pid)) ?? {};
    // A process can't change the environment that it started with.
    const env = Object.fromEntries(readProcessEnvironment(pid));
    // With a different home folder, as in tests, we aren't the aepkit that watches this agent.
    if (env.HOME === process.env.HOME) yield { pid, program, env };
    pid = parent;
  }
}
