// Remembers the sessions that a reboot or a crash has ended, so that they can be reopened.
import { uptime } from 'node:os';

import { OWNER } from '@aepkit/access';
import { type AepEvent, timeMs } from '@aepkit/envelope';
import type { HistoryReader, SessionSummary } from '@aepkit/history';
import { type Data, standardSchema } from '@aepkit/model/api/server';
import type { State, StateDefinition } from '@aepkit/plugin';
import * as Type from 'typebox';

import type { Sessions } from '../session/sessions.js';
import { type SessionName, toSessionKey } from '../shared/session-name.js';

/** During a system shutdown, agents exit at most this long before the monitor. */
const SHUTDOWN_MS = 15_000;
const KEEP_MS = 7 * 86_400_000;
const MAX_SESSIONS = 50;

const SAVED = Type.Object({
  /** The last time that a monitor is known to have been running. */
  ranAt: Type.Number(),
  /** Whether it stopped then. If the power failed, it may have run for days longer. */
  hasStopped: Type.Optional(Type.Boolean()),
  sessions: Type.Array(
    Type.Object({
      agent: Type.String(),
      session: Type.String(),
      foundAt: Type.Number(),
      isRebooted: Type.Boolean(),
    }),
  ),
});
type InterruptedState = Data<typeof SAVED>;

export const INTERRUPTED: StateDefinition<InterruptedState> = {
  name: 'launch-interrupted',
  schema: standardSchema(SAVED),
  ifLost: 'Sessions that a reboot interrupted can still be resumed one by one.',
};

interface InterruptedDeps {
  readonly state: State<InterruptedState>;
  readonly history: HistoryReader;
  readonly sessions: Pick<Sessions, 'all' | 'find'>;
  readonly findSummary: (name: SessionName) => Promise<SessionSummary | undefined>;
}

export class Interrupted {
  readonly #deps: InterruptedDeps;

  constructor(deps: InterruptedDeps) {
    this.#deps = deps;
  }

  /** Call this before the reconciler starts, since that ends sessions whose agents are gone. */
  async load(): Promise<void> {
    const { state, history, sessions } = this.#deps;
    const now = Date.now();
    const { ranAt = now, hasStopped = false, sessions: earlier = [] } = state.value ?? {};
    const isRebooted = now - uptime() * 1000 > ranAt;
    const orphans = sessions.all().filter(({ running }) => running?.observe().state === 'gone');
    // In a graceful shutdown, agents report a normal end, as if the user had quit them.
    const summaries = isRebooted && hasStopped ? await history.sessions({ senders: [OWNER] }) : [];
    const shutDown = summaries.filter(
      ({ activity }) => (activity?.endedAt ?? 0) > ranAt - SHUTDOWN_MS,
    );

    const names = [...orphans.map(({ name }) => name), ...shutDown];
    const details = { foundAt: now, isRebooted };
    const newEntries = names.map(({ agent, session }) => ({ agent, session, ...details }));
    const entries = [...earlier.filter(({ foundAt }) => now - foundAt < KEEP_MS), ...newEntries];
    const entriesByKey = new Map(entries.map((entry) => [toSessionKey(entry), entry]));
    await state.save({ ranAt: now, sessions: [...entriesByKey.values()].slice(-MAX_SESSIONS) });
  }

  /** Returns the interrupted sessions that had a turn and haven't been used since. */
  async list(): Promise<SessionSummary[]> {
    const summaries: SessionSummary[] = [];
    for (const { foundAt, isRebooted, ...name } of this.#deps.state.value?.sessions ?? []) {
      if (this.#deps.sessions.find(name) !== undefined) continue;
      const summary = await this.#deps.findSummary(name);
      const turn = summary?.activity?.recentTurns.at(-1);
      if (summary === undefined || turn === undefined || turn.startedAt > foundAt) continue;
      if (isRebooted || !(await this.#wasQuit(summary))) summaries.push(summary);
    }
    return summaries;
  }

  /** Stops offering a session once it has been reopened. */
  async onEvent(name: SessionName, { type, time }: AepEvent): Promise<void> {
    if (type !== 'session.started') return;
    const entries = this.#deps.state.value?.sessions ?? [];
    // An earlier start has been waiting in the spool.
    const sessions = entries.filter(
      (entry) => toSessionKey(entry) !== toSessionKey(name) || timeMs(time) < entry.foundAt,
    );
    if (sessions.length === entries.length) return;
    await this.#deps.state.save({ ranAt: Date.now(), sessions });
  }

  dismiss(): Promise<void> {
    return this.#deps.state.save({ ranAt: Date.now(), sessions: [] });
  }

  stop(): Promise<void> {
    const sessions = this.#deps.state.value?.sessions ?? [];
    return this.#deps.state.save({ ranAt: Date.now(), hasStopped: true, sessions });
  }

  /** If the user quit the agent while no monitor was running, its spooled end has a reason. */
  async #wasQuit({ source, session, agent }: SessionSummary): Promise<boolean> {
    const types = ['session.ended', `x.${agent}.session.ended`];
    const ends = await Array.fromAsync(this.#deps.history.events({ source, session, types }));
    const reason = ends.at(-1)?.event.data?.reason;
    return reason !== undefined && reason !== 'killed';
  }
}
