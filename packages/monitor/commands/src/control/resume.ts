import { OWNER } from '@aepkit/access/internal/principal';
import { AGENTS, isPlainId, resumeCommand as findResumeCommand } from '@aepkit/agents';
import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import { withTilde } from '@aepkit/agents/folders';
import { CliError, escapeText, type FlagsOf, oneLine, UsageError } from '@aepkit/commands';
import type { Session } from '@aepkit/model/api';
import {
  checkTmux,
  findPrivateTerminal,
  findResumeFolder,
  listPrivateTerminals,
  loadStartableAgents,
} from '@aepkit/monitor-plugins/live/launch';
import { Option } from '@commander-js/extra-typings';

import { HistoryClient } from '../client/history-client.js';
import { hasTerminal, type MonitorContext } from '../context.js';
import { choose } from '../prompts.js';
import { askForSession } from '../sessions/named-session.js';
import { findCurrentTurn, hasUnnamedPause } from './current-turn.js';
import { handOff } from './handoff.js';
import { sendToSession, sessionCommand } from './send-command.js';
import { attach, startAndAttach } from './start-agent.js';

/** With one of these flags, `aep resume` always unpauses, so a script never ends up in tmux. */
const UNPAUSE_FLAGS = ['json', 'wait', 'id', 'tokenFile'] as const;

export function resumeCommand(context: MonitorContext) {
  const command = sessionCommand('resume')
    .description(
      "Unpause a session. If it isn't paused, go to its terminal, or reopen it if it has ended.",
    )
    .addOption(
      new Option(
        '--in <agent>',
        'Continue in another agent, after showing you the handoff',
      ).conflicts([...UNPAUSE_FLAGS]),
    )
    .addOption(
      new Option('--print', 'Only print the command that reopens it, or the handoff').conflicts([
        ...UNPAUSE_FLAGS,
      ]),
    )
    .addHelpText(
      'after',
      `\nExamples: aep resume 1281\n          aep resume 1281 --in ${EXAMPLE_AGENT.name}\n          eval "$(aep resume 1281 --print)"`,
    );
  command.action(async (name, flags) => {
    if ((name ?? flags.in) === undefined && (await offerUnusedTerminals(context, flags))) return;
    const problem = 'name the session that you want to resume';
    await resume(context, name ?? (await askForSession(context, flags, problem)), flags);
  });
  return command;
}

type ResumeFlags = FlagsOf<typeof resumeCommand>;

/**
 * Offers the terminals that have no session yet, since some agents only report one with their first
 * prompt. Returns whether the user picked one.
 */
async function offerUnusedTerminals(context: MonitorContext, flags: ResumeFlags): Promise<boolean> {
  if (hasUnpauseFlag(flags) || !mayAttach(context, flags)) return false;
  const terminals = await listPrivateTerminals(context.settings().data);
  const unusedTerminals = terminals.filter(
    (each) => each.session === undefined && !each.isAttached,
  );
  const [first] = unusedTerminals;
  if (first === undefined) return false;

  const labels = Object.fromEntries(
    unusedTerminals.map(({ socket, agent, folder }) => [
      socket,
      oneLine(`${agent} in ${withTilde(folder)}, which is still open`),
    ]),
  );
  const other = { other: 'Another session' };
  const socket = await choose(context, 'Resume which?', { ...labels, ...other }, first.socket);
  if (socket !== 'other') await attach(context, socket);
  return socket !== 'other';
}

/** A remote monitor's terminals and folders aren't on this machine. */
function isLocal(context: MonitorContext, flags: ResumeFlags): boolean {
  return flags.print !== true && context.usesOwnServer(flags);
}

function hasUnpauseFlag(flags: ResumeFlags): boolean {
  return UNPAUSE_FLAGS.some((name) => flags[name] !== undefined);
}

function mayAttach(context: MonitorContext, flags: ResumeFlags): boolean {
  return isLocal(context, flags) && hasTerminal(context);
}

async function resume(context: MonitorContext, id: string, flags: ResumeFlags): Promise<void> {
  const history = new HistoryClient(context, flags);
  if (flags.in !== undefined) {
    const isPrintOnly = flags.print === true;
    if (!isPrintOnly && !mayAttach(context, flags)) {
      const problem =
        "--in needs a terminal on the monitor's machine. To read the handoff, add --print";
      throw new UsageError(problem);
    }
    const [session] = await history.find(id);
    return handOff(context, history, { session, to: flags.in, isPrintOnly });
  }
  if (flags.print === true) return reopen(context, history, (await history.find(id))[0], flags);

  const session = await history.lookUp(id);
  // Only coding agents have a terminal to go back to, and only they always report a pause.
  const isUnpaused =
    session !== undefined &&
    AGENTS.has(session.agent) &&
    (history.isOffline || session.phase === undefined || session.phase.name === 'cancelling');
  if (isUnpaused && !hasUnpauseFlag(flags)) {
    const isPaused = !history.isOffline && (await hasUnnamedPause(context, session, flags));
    if (!isPaused) return reopen(context, history, session, flags);
  }
  const target = await findCurrentTurn(context, session?.session ?? id, flags);
  await sendToSession(context, 'control.resume', { ...target, data: {} }, { flags });
}

async function reopen(
  context: MonitorContext,
  history: HistoryClient,
  session: Session,
  flags: ResumeFlags,
): Promise<void> {
  const canAttach = session.sender === OWNER && mayAttach(context, flags);
  if (canAttach && (await attachOrStart(context, session))) return;
  const isReachable = isLocal(context, flags) && !history.isOffline;
  if (isReachable && (await goToTerminal(context, history, session))) return;

  const command = await findResumeCommand(session);
  if (command === undefined) {
    const location = session.folder === null ? '' : ` in ${session.folder}`;
    throw new CliError(oneLine(`aepkit has no resume command for ${session.session}${location}`));
  }
  if (session.sender !== OWNER) context.say(`This session was sent by ${session.sender}.`);
  if (flags.print !== true) {
    context.say(
      session.state === 'ended'
        ? 'This session has ended. To resume it, run:'
        : 'No terminal was found for this session. If its agent has exited, run:',
    );
  }
  await context.print(command);
}

/** Returns false unless the session is in a private terminal, or can be reopened in one. */
async function attachOrStart(context: MonitorContext, summary: Session): Promise<boolean> {
  const { agent, session, state } = summary;
  const { data } = context.settings();
  const terminal = await findPrivateTerminal(data, summary);
  if (terminal !== undefined) {
    await attach(context, terminal.socket);
    return true;
  }

  const file = (await loadStartableAgents()).find(({ name }) => name === agent)?.file;
  const folder = await findResumeFolder(data, summary);
  if (state !== 'ended' || file === undefined || folder === undefined) return false;
  if (!isPlainId(session) || (await checkTmux()) !== undefined) return false;
  await startAndAttach(context, { agent, folder, session });
  return true;
}

/** Returns false if the agent isn't in a terminal that aepkit can reach. */
async function goToTerminal(
  context: MonitorContext,
  history: HistoryClient,
  { sessionId }: Session,
): Promise<boolean> {
  const { terminal } = await history.call('GET /api/sessions/{sessionId}/terminal', { sessionId });
  if (terminal === null) return false;

  if (terminal.program === 'tmux' && context.stdin.isTTY && context.getEnv('TMUX') === undefined) {
    await attach(context, terminal.socket, terminal.pane);
    return true;
  }

  const { shown, attachCommand } = await history.call(
    'POST /api/sessions/{sessionId}/terminal/focus',
    { sessionId },
  );
  const { program } = terminal;
  const name = oneLine(terminal.name);
  if (shown || attachCommand === null) {
    context.say(`${program} shows ${name}.`);
  } else {
    context.say(`The agent is running in ${name}. In a terminal outside ${program}, run:`);
    await context.print(escapeText(attachCommand));
  }
  return true;
}
