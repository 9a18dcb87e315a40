// Starts an agent in a private tmux server and attaches to it. This works without a monitor.
import { once } from 'node:events';

import { explainIgnoredProgram, startProgram } from '@aepkit/agents/installation/programs';
import { accountVariables, findSessionAccount } from '@aepkit/agents/transcripts';
import { CliError, EXIT, oneLine, UsageError } from '@aepkit/commands';
import {
  checkPrompt,
  checkTmux,
  closePrivateTerminal,
  isStaleLink,
  loadStartableAgents,
  readPrivateTerminal,
  type StartableAgent,
  startAgent,
  typePrompt,
} from '@aepkit/monitor-plugins/live/launch';
import { errorMessage } from '@aepkit/utils';
import { realPath } from '@aepkit/utils/files';

import { hasTerminal, type MonitorContext } from '../context.js';
import { choose } from '../prompts.js';

interface StartOptions {
  /** Its name or executable. If omitted, the user picks, unless only one agent is installed. */
  readonly agent: string | undefined;
  /** Absolute path. */
  readonly folder: string;
  readonly prompt?: string | undefined;
  /** The agent's own flags. */
  readonly args?: readonly string[];
  /** The session to reopen, by the agent's own id. If omitted, a new session starts. */
  readonly session?: string;
  /** The number of the session that is handing off to the new one. */
  readonly continues?: number;
}

/** Resolves when the agent exits or the user detaches. */
export async function startAndAttach(context: MonitorContext, start: StartOptions): Promise<void> {
  const { session, continues, args } = start;
  const agent = await findAgent(context, start.agent);
  const prompt = start.prompt === undefined ? undefined : readPrompt(start.prompt, agent);
  if (!hasTerminal(context)) throw new UsageError('starting an agent needs a terminal');
  const advice = await checkTmux();
  if (advice !== undefined) throw new CliError(advice);

  const folder = realPath(start.folder);
  const account = session && (await findSessionAccount(agent.name, session));
  const env = { ...context.env, ...accountVariables(agent.hookSettings, account) };
  const options = { folder, session, continues, args, env };
  const socket = await startAgent(context.settings().data, agent, options);
  const detachController = new AbortController();
  const { signal } = detachController;
  const promptDelivery =
    prompt && typePrompt(socket, agent.startup, { prompt, signal }).catch(() => false);
  await attach(context, socket).finally(() => detachController.abort());
  if (promptDelivery !== undefined && !(await promptDelivery)) {
    context.say(`${agent.title} didn't get your prompt.`);
  }
}

/** Attaches to a tmux pane. If its agent fails, this prints why and adopts its exit code. */
export async function attach(context: MonitorContext, socket: string, pane = '%0'): Promise<void> {
  if (await isStaleLink(socket)) throw new CliError('the agent has already exited');
  // tmux only detects true color in a few terminals.
  const hasTrueColor = ['truecolor', '24bit'].includes(context.getEnv('COLORTERM') ?? '');
  const args = [...(hasTrueColor ? ['-T', 'RGB'] : []), '-u', '-S', socket, 'attach', '-t', pane];
  const env = { ...context.env, TMUX: undefined };
  const tmux = startProgram('tmux', args, { env, stdio: 'inherit' });
  await once(tmux, 'exit');
  context.exitCode = tmux.exitCode ?? EXIT.failure;

  const terminal = await readPrivateTerminal(socket);
  if (terminal?.exitCode === undefined) return;
  const { lines } = await terminal.pane.read();
  await closePrivateTerminal(socket);
  const texts = lines.map((cells) => oneLine(cells.map(({ char }) => char).join('')));
  for (const text of texts.filter((each) => each.trim() !== '')) context.say(text);
  context.exitCode = terminal.exitCode;
}

/** Finds an installed agent by its name or executable. */
export async function findAgent(context: MonitorContext, name?: string): Promise<StartableAgent> {
  const agents = await loadStartableAgents();
  const agentName = name ?? (await pickAgent(context, agents));
  const agent = agents.find((each) => [each.name, each.startup.program].includes(agentName));
  if (agent === undefined) {
    const names = agents.map((each) => each.name).join(', ');
    throw new UsageError(`aepkit can't start ${oneLine(agentName)}. Choose from ${names}`);
  }
  if (agent.file !== undefined) return agent;
  const { program } = agent.startup;
  throw new CliError(
    explainIgnoredProgram(program) ?? `can't find ${program}. Install it, or run: aep doctor`,
  );
}

async function pickAgent(context: MonitorContext, agents: readonly StartableAgent[]) {
  const installedAgents = agents.filter(({ file }) => file !== undefined);
  const [first] = installedAgents;
  if (first === undefined) {
    const titles = agents.map(({ title }) => title).join(', ');
    const [reason] = agents.flatMap(({ startup }) => explainIgnoredProgram(startup.program) ?? []);
    throw new CliError(reason ?? `can't find an agent to start. Install one of ${titles}`);
  }
  if (installedAgents.length === 1) return first.name;
  if (!hasTerminal(context)) throw new UsageError('choose an agent with --agent');
  const titles = Object.fromEntries(installedAgents.map(({ name, title }) => [name, title]));
  return await choose(context, 'Which agent?', titles, first.name);
}

function readPrompt(prompt: string, { startup }: StartableAgent): string {
  try {
    return checkPrompt(prompt, startup);
  } catch (error) {
    throw new UsageError(errorMessage(error), { cause: error });
  }
}
