// Entry `@aepkit/agents/running-agent`: finds out whether an agent has started this process. It
// loads no adapter, because every command asks. It also knows agents that have no adapter.
import { isatty } from 'node:tty';

import { ignoreErrors } from '@aepkit/utils';
import { readProcessEnvironment, readProcessFolder, readProcessStat } from '@aepkit/utils/proc';

type Environment = Readonly<Record<string, string | undefined>>;

/** How to recognise the commands of an agent. */
interface Marks {
  readonly title: string;
  /** Variables that the agent sets for its commands. */
  readonly variables: readonly string[];
  /** A variable that editors also set in the terminals of people. It counts without a terminal. */
  readonly weakVariable?: string;
  /** Variables of the terminal that the agent offers to people. There the others do not count. */
  readonly exceptions?: readonly string[];
  /** Names of its process on Linux. */
  readonly programs?: readonly string[];
  /** Whether one process can serve several projects, so that its own folder says nothing. */
  readonly isServer?: true;
}

const MARKS: readonly Marks[] = [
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
  // Kilo also sets the variable of OpenCode, so it comes first.
  { title: 'Kilo', variables: ['KILO'], exceptions: ['KILO_TERMINAL'] },
  {
    title: 'OpenCode',
    variables: ['OPENCODE'],
    exceptions: ['OPENCODE_TERMINAL', 'KILO_TERMINAL'],
  },
  // It sets no variable.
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

/** All variables by which an agent is recognised. Tests that play a person remove them. */
export const AGENT_VARIABLES: readonly string[] = MARKS.flatMap(({ variables, weakVariable }) =>
  variables.concat(weakVariable ?? []),
);

/** An agent that has started this process. */
export interface RunningAgent {
  /** Its name for people. */
  readonly title: string;
  /** How it was recognised, such as `CODEX_THREAD_ID is set`. */
  readonly evidence: string;
}

/**
 * Returns the agent that has started this process, by its variables. On Linux it also looks at the
 * parent processes, so removing a variable is not enough. Never throws.
 *
 * This is not a sandbox: an agent that may run any program can detach from its parents.
 */
export function findRunningAgent(): RunningAgent | undefined {
  return findAgentByVariables() ?? findAgentAmongAncestors();
}

/** Returns the working folder of the agent's process, if that shows its project. Linux only. */
export function findAgentFolder(): string | undefined {
  for (const { pid, program } of listAncestors()) {
    const marks = MARKS.find(({ programs }) => programs?.includes(program));
    if (marks !== undefined) return marks.isServer === true ? undefined : readProcessFolder(pid);
  }
  return undefined;
}

function findAgentByVariables(): RunningAgent | undefined {
  const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
  for (const marks of MARKS) {
    const weak = hasTerminal ? [] : (marks.weakVariable ?? []);
    const variable = findVariable(process.env, marks, marks.variables.concat(weak));
    if (variable !== undefined) return { title: marks.title, evidence: `${variable} is set` };
  }
  return undefined;
}

function findVariable(env: Environment, { exceptions = [] }: Marks, names: readonly string[]) {
  const isSet = (name: string): boolean => (env[name] ?? '') !== '';
  return exceptions.some(isSet) ? undefined : names.find(isSet);
}

function findAgentAmongAncestors(): RunningAgent | undefined {
  for (const { pid, program, env } of listAncestors()) {
    const marks = MARKS.find(
      (each) =>
        each.programs?.includes(program) === true ||
        findVariable(env, each, each.variables) !== undefined,
    );
    if (marks !== undefined) {
      return { title: marks.title, evidence: `the parent process ${pid} belongs to it` };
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
    // With another home folder, this is not the aepkit that watches the agent. Tests run so.
    if (env.HOME === process.env.HOME) yield { pid, program, env };
    pid = parent;
  }
}
