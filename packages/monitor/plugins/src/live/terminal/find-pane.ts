import { isRunning, parseProcess } from '@aepkit/agents/process';

import { findForegroundDevice, readVariables } from './agent-terminal.js';
import { findKittyWindow } from './kitty.js';
import type { Pane, PaneFinder } from './pane.js';
import { findTmuxPane } from './tmux.js';
import { findZellijPane } from './zellij.js';

/** Terminals can be nested, but only the innermost one owns the agent's device. */
const FINDERS: readonly PaneFinder[] = [findTmuxPane, findZellijPane, findKittyWindow];

/**
 * Returns the pane that currently has a process in the foreground, if any. Never rejects.
 *
 * Variables such as `TMUX_PANE` aren't reliable: background services and editors inherit them, and
 * keep them after another program has taken over the pane.
 *
 * On Linux, an agent in another PID namespace has no pane.
 *
 * @param agentProcess from `findAgentProcess` in `@aepkit/agents/process`
 */
export function findPane(agentProcess: string): Promise<Pane | undefined> {
  return search(agentProcess).catch(() => undefined);
}

async function search(agentProcess: string): Promise<Pane | undefined> {
  if (isRunning(agentProcess) !== true) return undefined;
  const { pid } = parseProcess(agentProcess);
  const variable = await readVariables(pid);
  const device = await findForegroundDevice(pid);
  if (variable === undefined || device === undefined) return undefined;
  for (const find of FINDERS) {
    const pane = await find({ pid, device, variable }).catch(() => undefined);
    if (pane !== undefined) return pane;
  }
  return undefined;
}
