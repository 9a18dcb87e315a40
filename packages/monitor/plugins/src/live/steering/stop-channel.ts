// The mechanisms that end a turn, and the order in which they're tried.
import type { Agent } from '@aepkit/agents';

import { findServer } from '../session/agent-server.js';
import type { SessionPane } from '../terminal/index.js';

/** How often a plugin or server is tried before moving on to the next mechanism. */
const MESSAGE_ATTEMPTS = 2;
/** Enough to leave a view or two, stop subagents, and stop the turn that reports their end. */
const KEY_ATTEMPTS = 8;

/**
 * Asks the agent to end a turn. Only its later Events show whether it does. May reject.
 *
 * @param isOpen checked at the last moment, because a key or a message cannot name its turn
 */
type Interrupt = (run: string, isOpen: () => boolean) => Promise<unknown>;

export interface StopChannel {
  /** `after-call` means at the next pause point, once the current call has finished. */
  readonly when: 'now' | 'after-call';
  /** What to try, one after another, until the turn has ended. */
  readonly attempts: readonly Interrupt[];
}

export interface StopTarget {
  readonly agent: Agent;
  /** The agent's id for the session. */
  readonly session: string;
  /** The settings folder of the session's account. */
  readonly account?: string | undefined;
  /** Tells the agent's plugin to stop. Undefined if no plugin is listening. */
  readonly stopPlugin: (() => Promise<unknown>) | undefined;
  readonly findPane: () => Promise<SessionPane | undefined>;
}

/** Returns every mechanism that can end the turn, fastest first. Never rejects. */
export async function findStopChannel(target: StopTarget): Promise<StopChannel | undefined> {
  const fallbacks = await Promise.all([throughServer(target), throughKeys(target)]);
  const attempts = [...throughPlugin(target), ...fallbacks.flat()];
  if (attempts.length > 0) return { when: 'now', attempts };
  const pausePoints = Object.values(target.agent.steering?.pausePoints ?? {});
  const hasOutput = pausePoints.some(({ stop }) => stop !== undefined);
  return hasOutput ? { when: 'after-call', attempts } : undefined;
}

function throughPlugin({ stopPlugin }: StopTarget): Interrupt[] {
  if (stopPlugin === undefined) return [];
  return repeat(async (_run, isOpen) => isOpen() && (await stopPlugin()));
}

async function throughServer({ agent, session, account }: StopTarget): Promise<Interrupt[]> {
  const server = agent.steering?.server;
  const useServer = await findServer(agent, session, account);
  if (server === undefined || useServer === undefined) return [];
  return repeat((run) => useServer((call) => server.stop(call, session, run)));
}

async function throughKeys({ agent, findPane }: StopTarget): Promise<Interrupt[]> {
  const stopKeys = agent.steering?.stopKeys;
  const findShown = async () => {
    const pane = await findPane();
    if (pane === undefined || !(await pane.acceptsKeys())) return undefined;
    const screen = await pane.read().catch(() => undefined);
    const state = screen && pane.readState(screen);
    return screen && state && { pane, screen, state };
  };
  if (stopKeys === undefined || (await findShown()) === undefined) return [];

  return Array.from({ length: KEY_ATTEMPTS }, (_, attempt) => async (_run, isOpen) => {
    // Recheck, since the pane may now run something else, and keys open menus in an idle agent.
    const shown = await findShown();
    if (shown?.state !== 'active' || !isOpen()) return;
    await shown.pane.press(stopKeys(shown.screen, attempt));
  });
}

function repeat(interrupt: Interrupt): Interrupt[] {
  return Array.from({ length: MESSAGE_ATTEMPTS }, () => interrupt);
}
