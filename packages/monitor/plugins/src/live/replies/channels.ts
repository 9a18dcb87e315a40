// Picks the channel that delivers a reply to an agent, from those that its adapter declares.
import type { Replies, TerminalInput } from '@aepkit/adapters/kit';
import { type Agent, isPlainId } from '@aepkit/agents';
import { type ProgramError, runProgram } from '@aepkit/agents/installation/programs';
import { parseProcess } from '@aepkit/agents/process';
import type { Logger } from '@aepkit/plugin';

import { findServer } from '../session/agent-server.js';
import type { LiveSession } from '../session/live-session.js';
import type { SessionName } from '../shared/session-name.js';
import { isSuspended } from '../terminal/agent-terminal.js';
import type { ObstacleCode } from './obstacles.js';
import type { Typist } from './typing.js';

const MAX_COMMAND_MS = 20_000;

export interface Channel {
  /** Whether the agent takes a few seconds to notice a reply. */
  readonly isSlow?: boolean;
  /** Matches a reply that would be a command on this channel. */
  readonly commands?: RegExp;
  /** Returns false if the text definitely didn't arrive, and rejects if that's unclear. */
  readonly send: (text: string) => Promise<boolean>;
}

export interface Recipient {
  readonly name: SessionName;
  readonly agent?: Agent | undefined;
  readonly replies: Replies;
  /** Whether a turn is open. If so, the reply is queued and the input line doesn't matter yet. */
  readonly isWorking: boolean;
  /** Whether its latest turn was cancelled. */
  readonly isInterrupted: boolean;
  /** Whether the user asked the latest turn to stop. It may have finished anyway. */
  readonly wasStopped: boolean;
}

export interface ChannelDeps {
  readonly session: Pick<LiveSession, 'running' | 'plugin' | 'tracker'>;
  readonly typist: Typist;
  readonly logger: Logger;
}

/** Returns the best channel, or the reason why there is none. Never rejects. */
export async function findChannel(
  deps: ChannelDeps,
  recipient: Recipient,
): Promise<Channel | ObstacleCode> {
  const { name, replies } = recipient;
  const { plugin, command, terminal } = replies;
  if (deps.session.running === undefined && !deps.session.plugin.isListening()) return 'elsewhere';
  // Until the agent reports a reopened session, it can only be reached through its terminal.
  if (deps.session.running?.isReopened === true) {
    return await throughTerminal(deps, recipient, recipient.agent?.startup?.input);
  }
  if (plugin === true && deps.session.plugin.isListening()) {
    return { send: (text) => deps.session.plugin.send({ type: 'prompt', text }) };
  }
  if (command !== undefined && isPlainId(name.session)) {
    if (replies.stallsAfterStop === true && recipient.isInterrupted) {
      return await findChannelAfterStop(deps, recipient);
    }
    const send: Channel['send'] = (text) => runCommand(command(name.session, text), deps.logger);
    return { isSlow: true, send };
  }
  return await throughTerminal(deps, recipient, terminal);
}

async function findChannelAfterStop(
  deps: ChannelDeps,
  recipient: Recipient,
): Promise<Channel | ObstacleCode> {
  const { agent, name } = recipient;
  const startTurn = agent?.steering?.server?.startTurn;
  const account = deps.session.tracker?.transcript?.account;
  const useServer = agent && (await findServer(agent, name.session, account));
  if (startTurn !== undefined && useServer !== undefined) {
    const send: Channel['send'] = (text) =>
      useServer((call) => startTurn(call, name.session, text));
    return { send };
  }
  const channel = await throughTerminal(deps, recipient, agent?.startup?.input);
  return channel === 'no-way' ? 'interrupted' : channel;
}

async function throughTerminal(
  deps: ChannelDeps,
  recipient: Recipient,
  terminal: TerminalInput | undefined,
): Promise<Channel | ObstacleCode> {
  if (terminal === undefined) return 'no-way';
  // Someone who pressed Esc in the terminal got the prompt back on purpose, so that's a draft.
  const { isWorking, wasStopped } = recipient;
  const restored = wasStopped ? deps.session.tracker?.transcript?.unansweredPrompt : undefined;
  const send: Channel['send'] = (text) => deps.typist.type(text, terminal, restored);
  const obstacle = await deps.typist.findObstacle(terminal, { isWorking, restored });
  if (obstacle === 'no-way') return await explainMissingPane(deps.session.running);
  return obstacle ?? { commands: terminal.commands, send };
}

/** Advice to use tmux is no help to someone who already does. */
async function explainMissingPane(running: LiveSession['running']): Promise<ObstacleCode> {
  if (running?.process === undefined) return 'no-way';
  if (running.observe().isInBackground === true) return 'background';
  return (await isSuspended(parseProcess(running.process).pid)) ? 'suspended' : 'no-way';
}

async function runCommand([program, ...args]: readonly [string, ...string[]], logger: Logger) {
  try {
    await runProgram(program, args, { timeoutMs: MAX_COMMAND_MS });
    return true;
  } catch (error) {
    const { code, message } = error as ProgramError;
    // The agent may already have the reply.
    if (code === 'timeout' || code === 'killed') throw error;
    logger.warn({ program, code, reason: message }, 'the reply command failed');
    return false;
  }
}
