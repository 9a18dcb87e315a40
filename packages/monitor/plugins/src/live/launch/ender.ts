// Implements "End session" for the page, `aep end`, handoffs and uninstalling.
import { OWNER } from '@aepkit/access';
import { isRunning, parseProcess } from '@aepkit/agents/process';
import type { History, SessionSummary } from '@aepkit/history';
import { RouteError } from '@aepkit/plugin';
import { delay, ignoreErrors, systemTimers } from '@aepkit/utils';

import type { LiveSession } from '../session/live-session.js';
import type { LiveSessionInfo } from '../session/services.js';
import type { Sessions } from '../session/sessions.js';
import { tryLoadAgent } from '../shared/agents.js';
import { markSeen } from '../shared/summaries.js';
import { Channels } from '../steering/channels.js';
import { findPane } from '../terminal/find-pane.js';
import type { FindTerminal } from '../terminal/index.js';
import { closePrivateTerminal, findPrivateTerminal } from '../terminal/private-terminal.js';

const POLL_INTERVAL_MS = 100;
/** How long an agent gets to react to a stop or a signal. */
const REACTION_TIMEOUT_MS = 8000;

interface EnderDeps {
  readonly data: string;
  readonly history: Pick<History, 'sessions' | 'mark'>;
  readonly sessions: Pick<Sessions, 'get'>;
  readonly findTerminal: FindTerminal;
}

/** What a session has to itself. This never includes a background service, which is shared. */
interface Target {
  /** The socket of its private terminal. */
  readonly socket?: string | undefined;
  /** As returned by `findAgentProcess`. */
  readonly process?: string | undefined;
  /** Whether the process ends its own turn when it's told to quit. */
  readonly quitsCleanly: boolean;
}

export class Ender {
  readonly #deps: EnderDeps;

  constructor(deps: EnderDeps) {
    this.#deps = deps;
  }

  async canEnd(summary: SessionSummary): Promise<boolean> {
    return (await this.#findTarget(summary)) !== undefined;
  }

  /**
   * Resolves once the agent has stopped for good.
   * @throws {@link RouteError} `cannot-end` if it may still be running.
   */
  async end(summary: SessionSummary): Promise<void> {
    const target = await this.#findTarget(summary);
    if (target === undefined) {
      if (typeof summary.activity?.endedAt === 'number') return;
      throw cannotEndError("aepkit can't end this session. Quit the agent in its terminal");
    }

    const session = this.#deps.sessions.get(summary);
    const { process, otherProcesses = [] } = session?.running ?? {};
    await this.#endTarget(summary, target);
    if (otherProcesses.length > 0) {
      // The session is open elsewhere too, so go on to the process that takes over.
      const hasLeft = await waitUntil(() => session?.running?.process !== process);
      if (!hasLeft) throw cannotEndError('the session is open in another terminal. Quit it there');
      if (session?.running !== undefined) return this.end(summary);
    }
    if (session?.running !== undefined) await recordEnd(session);
    await markSeen(this.#deps.history, summary);
  }

  async #endTarget(summary: SessionSummary, { socket, process, quitsCleanly }: Target) {
    const session = this.#deps.sessions.get(summary);
    // Stop the turn first, or a service would keep working and a process would appear to crash.
    const isIdle = quitsCleanly || (await this.#stopTurn(summary, session));
    if (socket !== undefined) await closePrivateTerminal(socket);
    const hasStopped = process === undefined ? isIdle : await endProcess(process);
    if (!hasStopped) {
      throw cannotEndError('the agent may still be working in the background. Check its session');
    }
  }

  async #findTarget(summary: SessionSummary): Promise<Target | undefined> {
    // Another sender could reuse one of the owner's session ids.
    if (summary.sender !== OWNER) return undefined;
    const running = this.#deps.sessions.get(summary)?.running;
    const process = running?.process;
    const socket = (await findPrivateTerminal(this.#deps.data, summary))?.socket;
    // A hook call can name any process, so the agent's own status or our terminal must confirm it.
    if (running && (await quitsOnSignal(summary.agent, running))) {
      return { socket, process, quitsCleanly: true };
    }
    if (socket === undefined) return undefined;
    const isInside = process !== undefined && (await findPane(process))?.terminal.socket === socket;
    return { socket, process: isInside ? process : undefined, quitsCleanly: false };
  }

  /** Returns whether the session ended up idle. */
  async #stopTurn({ sessionId, agent }: SessionSummary, session: LiveSession | undefined) {
    const { history, findTerminal } = this.#deps;
    const findOpenRun = async () => {
      const turn = (await history.sessions({ sessionId }))[0]?.activity?.recentTurns.at(-1);
      return turn?.outcome === 'working' ? (turn.run ?? '') : undefined;
    };
    const run = await findOpenRun();
    if (run === undefined || session === undefined) return run === undefined;

    const channels = new Channels({ agent: await tryLoadAgent(agent), session, findTerminal });
    const [interrupt] = (await channels.findStop())?.attempts ?? [];
    if (interrupt === undefined) return false;
    await interrupt(run, () => true).catch(() => undefined);
    return await waitUntil(async () => (await findOpenRun()) === undefined);
  }
}

async function quitsOnSignal(agent: string, running: LiveSessionInfo): Promise<boolean> {
  const isDeclared = (await tryLoadAgent(agent))?.steering?.quitsOnSigterm === true;
  return isDeclared && !['unknown', 'gone'].includes(running.observe().state);
}

/** Returns whether the process is gone. */
async function endProcess(name: string): Promise<boolean> {
  for (const signal of ['SIGTERM', 'SIGKILL']) {
    if (isRunning(name) === true) ignoreErrors(() => process.kill(parseProcess(name).pid, signal));
    if (await waitUntil(() => isRunning(name) === false)) return true;
  }
  return false;
}

/** A background service reports the end a minute later, or never. */
async function recordEnd(session: LiveSession): Promise<void> {
  const payload = { session_id: session.name.session, hook_event_name: 'End' };
  const events = [{ type: 'session.ended', data: { reason: 'normal' } }] as const;
  const options = { ceiling: 'none' as const, ...session.tracker?.saved.levels, events };
  await session.store((adapter) => adapter.handle(payload, options));
  session.tracker?.end();
}

async function waitUntil(isDone: () => boolean | Promise<boolean>): Promise<boolean> {
  const signal = AbortSignal.timeout(REACTION_TIMEOUT_MS);
  while (!(await isDone())) {
    if (!(await delay(systemTimers, POLL_INTERVAL_MS, signal))) return await isDone();
  }
  return true;
}

function cannotEndError(message: string): RouteError {
  return new RouteError(409, 'cannot-end', message);
}
