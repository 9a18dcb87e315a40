import { OWNER } from '@aepkit/access/internal/principal';
import type { Startup } from '@aepkit/adapters/kit';
import { type Agent, isPlainId } from '@aepkit/agents';
import { isConnected } from '@aepkit/agents/hooks';
import { type Environment, findProgram } from '@aepkit/agents/installation/programs';
import type { SessionSummary } from '@aepkit/history';

import { loadAgents } from '../shared/agents.js';
import { openPrivateTerminal, type TerminalPurpose } from '../terminal/private-terminal.js';

/** These describe the outer terminal, where an agent would then send its keys and images. */
const TERMINAL_VARIABLE = /^(?:TMUX_PANE|ZELLIJ.*|KITTY_.*|WEZTERM_.*)$/;

/** An agent that aepkit knows how to start. */
export interface StartableAgent extends Agent {
  /** Such as `claude-code`. */
  readonly name: string;
  /** The display name. */
  readonly title: string;
  readonly startup: Startup;
  /** The executable's absolute path, or undefined unless it's installed in a trusted location. */
  readonly file: string | undefined;
}

/** Returns the agents that aepkit knows how to start, installed or not. */
export async function loadStartableAgents(): Promise<StartableAgent[]> {
  const agents = await loadAgents();
  return agents.flatMap(({ startup, ...agent }) => {
    if (startup === undefined) return [];
    const names = { name: agent.adapter.agent, title: agent.hookSettings.title };
    return { ...agent, ...names, startup, file: findProgram(startup.program) };
  });
}

/** Returns the connected agents that `aep resume --in` could hand a session to. */
export async function listOtherAgents({ agent, sender }: SessionSummary): Promise<string[]> {
  if (sender !== OWNER) return [];
  const names: string[] = [];
  for (const { adapter, startup } of await loadAgents()) {
    const name = adapter.agent;
    if (name !== agent && startup !== undefined && (await isConnected(name))) names.push(name);
  }
  return names;
}

interface StartOptions extends Omit<TerminalPurpose, 'agent'> {
  /** The agent's id for the session to resume. Omit it to start a new one. */
  readonly session?: string | undefined;
  /** The agent's own flags, from the person's command line. */
  readonly args?: readonly string[] | undefined;
  readonly env: Environment;
}

/**
 * Starts an agent in a private terminal, and returns the terminal's socket. Only commands call
 * this, never the monitor.
 * @param data the data folder
 * @throws TypeError if the agent isn't installed or the id isn't plain.
 * @throws {@link ProgramError} if tmux fails.
 */
export async function startAgent(
  data: string,
  { name, file, startup }: StartableAgent,
  { session, args = [], env, ...purpose }: StartOptions,
): Promise<string> {
  if (file === undefined) throw new TypeError(`${startup.program} isn't installed`);
  if (session !== undefined && !isPlainId(session)) throw new TypeError('invalid session id');
  const command = [file, ...(session === undefined ? [] : startup.resumeArgs(session)), ...args];
  const variables = Object.entries(env).filter(([variable]) => !TERMINAL_VARIABLE.test(variable));
  return await openPrivateTerminal(data, {
    ...purpose,
    agent: name,
    command,
    session,
    env: { ...startup.env, ...Object.fromEntries(variables) },
  });
}
