// Works out which session a private terminal shows.
import { isPlainId } from '@aepkit/agents';
import { isRunning, parseProcess } from '@aepkit/agents/process';
import { realPath } from '@aepkit/utils/files';

import type { LiveSession } from '../session/live-session.js';
import type { Sessions } from '../session/sessions.js';
import { type SessionName, toSessionKey } from '../shared/session-name.js';
import { findForegroundDevice } from '../terminal/agent-terminal.js';
import { findPane } from '../terminal/find-pane.js';
import {
  listPrivateTerminals,
  type PrivateTerminal,
  recordSession,
} from '../terminal/private-terminal.js';

/** How long after its first prompt a terminal's session can appear. */
const FIRST_SESSION_MS = 90_000;
/** Shorter for later sessions, since the user may have moved on to another window. */
const NEXT_SESSION_MS = 5000;

interface MatcherDeps {
  readonly data: string;
  readonly sessions: Pick<Sessions, 'all' | 'get'>;
  /** Called before a terminal gets its first session. */
  readonly onFirstSession: (terminal: PrivateTerminal, name: SessionName) => Promise<void>;
}

export class Matcher {
  readonly #deps: MatcherDeps;
  /** Keys of the session and process pairs that have been examined. */
  #examined: ReadonlySet<string>;

  constructor(deps: MatcherDeps) {
    this.#deps = deps;
    this.#examined = new Set(this.#listLive().keys());
  }

  /** Examines the sessions that have started since the last call. */
  async poll(): Promise<void> {
    const live = this.#listLive();
    const started = [...live].filter(([key]) => !this.#examined.has(key));
    for (const [, session] of started) await this.#examine(session);
    this.#examined = new Set(live.keys());
  }

  #listLive(): Map<string, LiveSession> {
    const live = this.#deps.sessions.all().filter(({ running }) => running !== undefined);
    return new Map(
      live.map((each) => [`${toSessionKey(each.name)} ${each.running?.process}`, each]),
    );
  }

  async #examine(session: LiveSession): Promise<void> {
    const { name } = session;
    const allTerminals = await listPrivateTerminals(this.#deps.data);
    const terminals = allTerminals.filter(({ agent }) => agent === name.agent);
    if (terminals.length === 0 || !isPlainId(name.session)) return;
    const match = terminals.find((each) => each.session === name.session);
    const terminal = match ?? (await findTerminal(session, terminals));
    if (terminal === undefined) return;
    if (terminal.session === undefined) await this.#deps.onFirstSession(terminal, name);
    else if (match === undefined) this.#leave({ agent: name.agent, session: terminal.session });
    await recordSession(terminal.socket, name.session);
  }

  /** An agent that never reported a session doesn't report leaving it either. */
  #leave(name: SessionName): void {
    const tracker = this.#deps.sessions.get(name)?.tracker;
    if (tracker?.isReopened === true) tracker.replace();
  }
}

async function findTerminal(
  { tracker }: LiveSession,
  terminals: readonly PrivateTerminal[],
): Promise<PrivateTerminal | undefined> {
  const { process, folder } = tracker?.saved ?? {};
  if (process === undefined || isRunning(process) !== true) return undefined;
  const device = await findForegroundDevice(parseProcess(process).pid).catch(() => undefined);
  if (device !== undefined) {
    const pane = await findPane(process);
    return terminals.find(({ socket }) => socket === pane?.terminal.socket);
  }

  // A background service runs the session, and doesn't say which terminal it's for. Pick the one in
  // the same folder where a prompt was just submitted.
  const candidates = terminals.filter((each) => folder && each.folder === realPath(folder));
  const isRecent = (time: number | undefined, { session }: PrivateTerminal): boolean =>
    Date.now() - (time ?? 0) < (session === undefined ? FIRST_SESSION_MS : NEXT_SESSION_MS);
  const findLatest = (time: 'typedAt' | 'usedAt'): PrivateTerminal | undefined =>
    candidates
      .filter((each) => isRecent(each[time], each))
      .sort((a, b) => (b[time] ?? 0) - (a[time] ?? 0))[0];
  return findLatest('typedAt') ?? findLatest('usedAt');
}
