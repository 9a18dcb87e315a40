import { OWNER } from '@aepkit/access';
import { boolean } from '@aepkit/config';
import { definePlugin, optional } from '@aepkit/plugin';
import { ALTERNATIVES, API, OWNER_BROWSERS } from '@aepkit/plugin-core';
import { DATA_FOLDER, HISTORY } from '@aepkit/storage';
import { backgroundTimers, delay } from '@aepkit/utils';

import { recordHandoff } from '../handoff/link.js';
import { USAGE_LIMITS } from '../limits/index.js';
import { REOPEN_SESSION } from '../session/services.js';
import { SESSIONS } from '../session/sessions.js';
import type { SessionName } from '../shared/session-name.js';
import { checkSharedStore } from '../shared/shared-store.js';
import { findOwnSummary } from '../shared/summaries.js';
import { FIND_TERMINAL } from '../terminal/index.js';
import { findAlternative } from './alternative.js';
import { endPredecessor, endStartedBy } from './cleanup.js';
import { Ender } from './ender.js';
import { INTERRUPTED, Interrupted } from './interrupted.js';
import { Launches } from './launches.js';
import { LOCAL_STARTS, LocalStarts } from './local-starts.js';
import { Matcher } from './matcher.js';
import { Planner } from './planner.js';
import { watchReopened } from './reopened.js';
import { optionRoutes, startRoutes } from './routes.js';
import { StartWatcher } from './start-watcher.js';
import { Worktrees } from './worktrees.js';

const MATCH_INTERVAL_MS = 500;

const settings = {
  'start-sessions': boolean({
    default: false,
    live: true,
    editable: true,
    help: 'Whether the page and your paired devices can start and resume agents in your projects. An agent can run any command that you allow.',
  }),
};

/**
 * Starts, resumes and ends the owner's agents on this machine. Like replies, these aren't protocol
 * commands, so neither an uplink nor a notification button can trigger them.
 */
export const launchPlugin = definePlugin({
  name: 'launch',
  settings,
  needs: {
    api: API,
    browsers: optional(OWNER_BROWSERS),
    findTerminal: FIND_TERMINAL,
    history: HISTORY,
    data: DATA_FOLDER,
    sessions: SESSIONS,
    reopen: REOPEN_SESSION,
    readLimits: optional(USAGE_LIMITS),
    setAlternatives: optional(ALTERNATIVES),
  },
  check: (values) => checkSharedStore(settings, values),
  async setup({ access, log, notices, state }, values, services) {
    const { api, history, data, sessions, readLimits, setAlternatives } = services;
    let currentValues = values;
    const isOn = () => currentValues['start-sessions'];
    const isCentral = values.store !== undefined;
    const isLive = (name: SessionName) => sessions.find(name) !== undefined;
    const findSummary = (name: SessionName) => findOwnSummary(history, name);
    const findSessionId = async (name: SessionName) => (await findSummary(name))?.sessionId;
    const warn = (message: string) => (err: unknown) => log.warn({ err }, message);

    const saved = await state.open(INTERRUPTED);
    const interrupted = new Interrupted({ state: saved, history, sessions, findSummary });
    if (!isCentral) await interrupted.load().catch(warn('cannot save the interrupted sessions'));
    const starts = new LocalStarts(await state.open(LOCAL_STARTS));
    sessions.addPart(new StartWatcher({ data, starts, log }));
    const worktrees = new Worktrees(history, data);
    const launches = new Launches({ data, isLive, findSessionId, log });
    const closing = new AbortController();
    const ender = new Ender({ data, history, sessions, findTerminal: services.findTerminal });
    const cleanup = { data, ender, notices, findSummary, closing: closing.signal };
    const matcher = new Matcher({
      data,
      sessions,
      async onFirstSession({ continues }, name) {
        if (continues === undefined) return;
        const [from] = await history.sessions({ sessionId: continues, senders: [OWNER] });
        const to = sessions.get(name);
        if (from === undefined || to === undefined) return;
        await recordHandoff(to, from).catch(warn('cannot save a handoff'));
        void endPredecessor(cleanup, from, name).catch(warn('cannot finish a handoff'));
      },
    });

    const planner = new Planner({ data, access, worktrees, starts, isCentral, isOn, isLive });
    const deps = { data, history, launches, worktrees, interrupted, ender, planner };
    optionRoutes(api, deps);
    startRoutes(api, deps);
    if (isCentral) return undefined;
    setAlternatives?.((sessionId) =>
      findAlternative(sessionId, {
        history,
        worktrees,
        limits: readLimits?.() ?? [],
        isOn: isOn(),
      }),
    );

    // Only on explicit removal, since any local program can get browsers signed out.
    services.browsers?.onRemoved(async (device) => {
      await launches.settle();
      await endStartedBy(cleanup, device).catch(warn('cannot end the sessions of a device'));
    });

    const { reopen } = services;
    const pollReopened = reopen && watchReopened({ data, reopen, closing: closing.signal, log });
    const pollTerminals = async (): Promise<void> => {
      while (await delay(backgroundTimers, MATCH_INTERVAL_MS, closing.signal)) {
        await matcher
          .poll()
          .then(pollReopened)
          .catch((err: unknown) => log.debug({ err }, 'cannot reach a terminal'));
      }
    };
    let polling: Promise<void> | undefined;
    return {
      start() {
        polling = pollTerminals();
      },
      reload(changed) {
        currentValues = changed;
      },
      async stop() {
        closing.abort();
        await interrupted.stop().catch(warn('cannot save the interrupted sessions'));
        await Promise.all([polling, launches.close(), starts.settled()]);
      },
    };
  },
});
