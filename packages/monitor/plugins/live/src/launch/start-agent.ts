import type { Startup } from '@aepkit/adapter-kit';
import { type Agent, AGENTS, isPlainId } from '@aepkit/agents';
import { findProgram } from '@aepkit/installation/programs';

import { openPrivateTerminal, type TerminalPurpose } from '../terminal/private-terminal.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** These describe the terminal around ours. An agent would send its keys and images there. */
const TERMINAL_VARIABLE = /^(?:TMUX_PANE|ZELLIJ.*|KITTY_.*|WEZTERM_.*)$/;

/** An agent that aepkit knows how to start. */
export interface StartableAgent extends Agent {
  /** Such as `claude-code`. */
  readonly name: string;
  /** Its name for people. */
  readonly title: string;
  readonly startup: Startup;
  /** Absolute path of its program. Undefined unless it's installed in a trusted place. */
  readonly file: string | undefined;
}

/** Returns the agents that aepkit knows how to start, installed or not. */
export async function loadStartableAgents(): Promise<StartableAgent[]> {
  const agents = await Promise.all([...AGENTS.values()].map((load) => load()));
  return agents.flatMap(({ startup, ...agent }) => {
    if (startup === undefined) return [];
    const about = { name: agent.adapter.agent, title: agent.hookSettings.title };
    return { ...agent, ...about, startup, file: findProgram(startup.program) };
  });
}

interface StartOptions extends Omit<TerminalPurpose, 'agent'> {
  /** The agent's id of the session to reopen. Default: a new session. */
  readonly session?: string | undefined;
  /** The agent's own flags, from the person's command line or from `prepareStart`. */
  readonly args?: readonly string[] | undefined;
  readonly env: Environment;
}

/**
 * Starts an agent in a private terminal, and returns its socket. Nothing that a remote caller has
 * written becomes an argument, except a plain session id.
 *
 * @param data the data folder
 * @throws TypeError if the agent isn't installed or the id isn't plain, and ProgramError
 */
export async function startAgent(
  data: string,
  { name, file, startup }: StartableAgent,
  { session, args = [], env, ...purpose }: StartOptions,
): Promise<string> {
  if (file === undefined) throw new TypeError(`${startup.program} isn't installed`);
  if (session !== undefined && !isPlainId(session)) throw new TypeError('invalid session id');
  const command = [file, ...(session === undefined ? [] : startup.resumeArgs(session)), ...args];
  const passed = Object.entries(env).filter(([variable]) => !TERMINAL_VARIABLE.test(variable));
  return await openPrivateTerminal(data, {
    ...purpose,
    agent: name,
    command,
    session,
    env: { ...startup.env, ...Object.fromEntries(passed) },
  });
}
