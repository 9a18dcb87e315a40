import { OWNER } from '@aepkit/access';
import { findResume } from '@aepkit/agents';
import type { SessionSummary } from '@aepkit/history';
import { DATA_FOLDER, HISTORY } from '@aepkit/history/storage';
import { ROUTES } from '@aepkit/model/api';
import { definePlugin, defineService, RouteError } from '@aepkit/plugin';

import { API } from '../../core/index.js';
import { LIVE_SESSIONS, type LiveSessionInfo } from '../session/services.js';
import { tryLoadAgent } from '../shared/agents.js';
import type { SessionName } from '../shared/session-name.js';
import { findOwnSummary, requireSummary } from '../shared/summaries.js';
import { findPane } from './find-pane.js';
import type { Pane, SessionPane } from './pane.js';
import { findPrivateTerminal } from './private-terminal.js';
import { readShownState } from './shown-session.js';

export type { Pane, SessionPane, Snapshot } from './pane.js';

/**
 * Returns a live session's pane, if its agent is in the foreground there. That can change at any
 * time, so call this right before you use the pane. Never rejects.
 *
 * @param options.isForTurn leaves out the panes of other processes that have the session open
 */
export type FindTerminal = (
  name: SessionName,
  options?: { readonly isForTurn: boolean },
) => Promise<SessionPane | undefined>;

/**
 * Finds a session's pane in tmux, Zellij or kitty. An agent can switch sessions in one terminal, so
 * before you type, check that `pane.readState(await pane.read())` isn't undefined.
 *
 * @example
 * ```js
 * import { definePlugin, json } from '@aepkit/plugin';
 * import { FIND_TERMINAL } from '@aepkit/monitor-plugins/live';
 *
 * export default definePlugin({
 *   name: 'screen',
 *   needs: { findTerminal: FIND_TERMINAL },
 *   setup(host, _values, { findTerminal }) {
 *     host.route('/screen/:session', ['GET'], 'owner', async (c) => {
 *       const session = c.req.param('session') ?? '';
 *       const pane = await findTerminal({ agent: 'claude-code', session });
 *       return json({ screen: (await pane?.read())?.lines });
 *     });
 *   },
 * });
 * ```
 */
export const FIND_TERMINAL = defineService<FindTerminal>('@aepkit/monitor/terminal');

/**
 * Provides {@link FIND_TERMINAL}, and adds the routes under `/api/sessions/{sessionId}/terminal`.
 */
export const terminalPlugin = definePlugin({
  name: 'terminal',
  needs: { api: API, history: HISTORY, live: LIVE_SESSIONS, data: DATA_FOLDER },
  provides: [FIND_TERMINAL],
  setup(host, _values, { api, history, live, data }) {
    const findTerminal: FindTerminal = async (name, options) => {
      const running = live.find(name);
      const found = running && (await findSessionPane(running, options));
      if (found === undefined) return undefined;
      const { pane, process } = found;
      const showsSession = (await tryLoadAgent(name.agent))?.showsSession;
      const summary = await findOwnSummary(history, name).catch(() => undefined);
      const storedName = summary?.activity?.label ?? undefined;
      const readState: SessionPane['readState'] = (screen) =>
        readShownState(screen, {
          observation: live.find(name)?.observeProcess(process),
          showsSession,
          storedName,
        });
      return { ...pane, readState };
    };
    host.provide(FIND_TERMINAL, findTerminal);

    const findOwnTerminal = async (summary: SessionSummary): Promise<Pane | undefined> => {
      // Another sender could reuse one of the owner's session ids.
      if (summary.sender !== OWNER) return undefined;
      // If a background service runs the session, only our own record links it to a terminal.
      // That's good enough for showing the terminal, but not for typing into it.
      const privateTerminal = await findPrivateTerminal(data, summary);
      if (privateTerminal === undefined) return await findTerminal(summary);
      return { ...privateTerminal.pane, attachCommand: `aep resume ${summary.sessionId}` };
    };

    api(
      ROUTES['GET /api/sessions/{sessionId}/terminal'],
      async ({ sessionId }, caller) => {
        const summary = await requireSummary(history, sessionId, caller);
        // Only reveal the terminal, and spawn processes to find it, for callers who can use it.
        const pane = caller.scopes.has('control') ? await findOwnTerminal(summary) : undefined;
        const terminal = pane?.terminal ?? null;
        const folder = summary.activity?.folder ?? null;
        const { command = null, ...background } = (await findResume({ ...summary, folder })) ?? {};
        return { terminal, resumeCommand: command, ...background };
      },
      { obeysSenders: true },
    );

    api(
      ROUTES['POST /api/sessions/{sessionId}/terminal/focus'],
      async ({ sessionId }, caller) => {
        const pane = await findOwnTerminal(await requireSummary(history, sessionId, caller));
        const shown = pane && (await pane.focus().catch(() => undefined));
        if (pane === undefined || shown === undefined) {
          const advice = "the agent isn't in tmux, Zellij or kitty now. Use the resume command";
          throw new RouteError(409, 'no-terminal', advice);
        }
        return { shown, attachCommand: pane.attachCommand };
      },
      { obeysSenders: true },
    );
  },
});

/** Prefers the process with the latest turn, unless it has no pane that takes keys. */
async function findSessionPane(running: LiveSessionInfo, { isForTurn = false } = {}) {
  if (running.process === undefined) return undefined;
  const processes = [running.process, ...(isForTurn ? [] : running.otherProcesses)];
  for (const process of processes) {
    const pane = await findPane(process);
    if (pane === undefined) continue;
    if (processes.length === 1 || (await pane.acceptsKeys())) return { pane, process };
  }
  return undefined;
}
