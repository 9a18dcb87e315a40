import { isRunning, parseProcess } from '@aepkit/agents/process';

import { findForegroundDevice, findTmuxSocket, run } from './agent-terminal.js';

/** A pane of tmux in which an agent ran in the foreground a moment ago. Do not keep it. */
export interface TmuxPane {
  /** Path of the socket of its server. */
  readonly socket: string;
  /** Such as `%3`. Use it as the target of commands. */
  readonly id: string;
  /** Id of its tmux session, such as `$1`. */
  readonly sessionId: string;
  /** Session, window and pane for people, such as `work:2.0`. */
  readonly name: string;
  /** Runs a command of tmux on its server, and returns the output. Rejects if that fails. */
  readonly tmux: (...words: string[]) => Promise<string>;
  /** Fills a paste buffer of its server. Unlike a command, `ps` does not show the text. */
  readonly loadBuffer: (name: string, text: string) => Promise<unknown>;
}

const PANE_FORMAT = '#{pane_dead} #{pane_tty} #{pane_id} #{session_id} #S:#I.#P';
const LIVING_PANE = /^0 (\S+) (%\d+) (\$\d+) (.*)$/gm;

/**
 * Returns the pane whose keys go to a process now. Undefined if there is none. Never rejects.
 *
 * `TMUX_PANE` would not do: a background service or an editor inherits it, and keeps it after
 * another program has taken the pane.
 *
 * @param agentProcess result of `findAgentProcess` in `@aepkit/agents/process`
 */
export function findPane(agentProcess: string): Promise<TmuxPane | undefined> {
  return searchPanes(agentProcess).catch(() => undefined);
}

async function searchPanes(agentProcess: string): Promise<TmuxPane | undefined> {
  if (isRunning(agentProcess) !== true) return undefined;
  const { pid } = parseProcess(agentProcess);
  const socket = await findTmuxSocket(pid);
  if (socket === undefined) return undefined;

  // Without `-u`, tmux replaces other characters than ASCII if the collector has no locale.
  const tmux = (...words: string[]): Promise<string> => run('tmux', ['-u', '-S', socket, ...words]);
  const loadBuffer = (name: string, text: string): Promise<unknown> =>
    run('tmux', ['-S', socket, 'load-buffer', '-b', name, '-'], text);
  const panes = await tmux('list-panes', '-a', '-F', PANE_FORMAT);
  const device = await findForegroundDevice(pid);
  for (const [, paneDevice, id = '', sessionId = '', name = ''] of panes.matchAll(LIVING_PANE)) {
    if (paneDevice === device) return { socket, id, sessionId, name, tmux, loadBuffer };
  }
  return undefined;
}

/**
 * Selects a pane. If no terminal shows its tmux session, the one that was used last switches to it.
 * Returns false if no terminal is attached to the server. Rejects if tmux fails.
 */
export async function focusPane({ id, sessionId, tmux }: TmuxPane): Promise<boolean> {
  await tmux('select-window', '-t', id, ';', 'select-pane', '-t', id);

  const lines = await tmux('list-clients', '-F', '#{client_activity} #{session_id} #{client_name}');
  const clients = Array.from(lines.matchAll(/^(\d+) (\S+) (.+)$/gm), ([, usedAt, shows, name]) => ({
    usedAt: Number(usedAt),
    shows,
    name: name ?? '',
  }));
  if (clients.some(({ shows }) => shows === sessionId)) return true;

  const [latest] = clients.sort((a, b) => b.usedAt - a.usedAt);
  if (latest === undefined) return false;
  await tmux('switch-client', '-c', latest.name, '-t', id);
  return true;
}
