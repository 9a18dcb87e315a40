import { type AepEvent, dedupeKey, type JsonObject, type WireEvent } from '@aepkit/envelope';
import { RUN_ENDS } from '@aepkit/taxonomy/internal';
import { after, BoundedMap, systemTimers } from '@aepkit/utils';

import { isAnswerable, OpenRequests, REQUEST_TYPES } from '../control/open-requests.js';
import type { EventOf } from '../event-of.js';
import type { SubscribeOptions } from '../resume/subscribe-options.js';
import type { DuplexConnection } from './duplex-connection.js';
import type { Feed, FeedState, Follow } from './feed.js';

/** What's open in a subscription's sessions. Each list has the oldest first. */
export interface Pending {
  /** The requests that `client.respond` can answer. */
  readonly requests: readonly EventOf<'attention.requested'>[];
  /** The start of each run that `client.cancel` can stop. */
  readonly runs: readonly EventOf<'run.started'>[];
  /** Requests and runs whose agent has gone. They move back if it reconnects. */
  readonly gone: readonly EventOf<'attention.requested' | 'run.started'>[];
}

/** The `subscribe` options of the WebSocket client. */
export interface SocketSubscribeOptions extends SubscribeOptions {
  /**
   * Called once the subscription has caught up, and then whenever what's pending changes. If the
   * endpoint later ends the subscription, as after a logout, a last call empties the lists. Throw
   * to end the loop.
   *
   * It covers whole sessions, whatever `from` is. Of the `filter`, only `session`, `agent` and
   * `source` apply. An agent has gone once its session has been missing from the roster for a few
   * seconds (AEP-0003 §4.1).
   *
   * An agent that only posts is never in the roster, so it counts as gone. If the endpoint has no
   * roster, no agent ever counts as gone. With a filter on other attributes, or without
   * `from: 'all'`, the client opens a second subscription.
   *
   * Keep reading the subscription, which stalls once its buffer is full. The lists don't change
   * while you're offline, and a request stays until an Event ends it, even past its `expires_at`.
   */
  readonly onPending?: ((pending: Pending) => void) | undefined;
}

/** What a watcher needs of its subscription and client. */
interface Host {
  readonly ended: AbortSignal;
  readonly follow: Follow;
  fail(error: unknown): void;
}

/**
 * What the roster says of a session that has something open. It has gone after three misses, which
 * span four seconds: an agent may take three to reconnect, and its claim must reach other servers.
 *
 * - `unchecked`, `doubtful`, `unlikely`: it's from a replay and may be long dead, so it's hidden.
 * - `present`, `missed`, `overdue`: it's shown.
 */
type Presence = 'unchecked' | 'doubtful' | 'unlikely' | 'present' | 'missed' | 'overdue' | 'gone';

const SHOWN: readonly Presence[] = ['present', 'missed', 'overdue'];
const AFTER_MISS: Readonly<Record<Presence, Presence>> = {
  unchecked: 'doubtful',
  doubtful: 'unlikely',
  unlikely: 'gone',
  present: 'missed',
  missed: 'overdue',
  overdue: 'gone',
  gone: 'gone',
};
const POLL_INTERVAL_MS = 2000;
/** What's gone can stay open for good, so it's checked less often. */
const GONE_POLL_INTERVAL_MS = 5000;
const MAX_RUNS = 10_000;
const PENDING_TYPES = [...REQUEST_TYPES, ...RUN_ENDS, 'run.started'];
/** A filter on these keeps both the start and the end of a request or run, or neither. */
const SESSION_ATTRIBUTES = ['session', 'agent', 'source'];

/**
 * Implements `onPending`, and returns the subscription's feed. If the subscription lacks Events
 * that it needs, it gets them from a second one.
 */
export function watchPending(options: SocketSubscribeOptions, host: Host): Feed {
  const { onPending, from, name, positions, capture, prefix, filter = {} } = options;
  if (onPending === undefined) return {};
  const watcher = new PendingWatcher(onPending, host);
  const clauses = Object.entries(
    (typeof filter === 'string' ? (JSON.parse(filter) ?? {}) : filter) as JsonObject,
  );
  const kept = clauses.filter(([attribute]) => SESSION_ATTRIBUTES.includes(attribute));
  const startsAnew = from === 'all' && (name ?? positions) === undefined;
  if (startsAnew && kept.length === clauses.length) return watcher;

  const wider = { ...Object.fromEntries(kept), type: PENDING_TYPES };
  host
    .follow(
      { filter: wider, prefix, from: 'all', signal: host.ended, ...(capture && { capture }) },
      watcher,
    )
    .catch((error: unknown) => host.fail(error));
  return { rejected: () => watcher.rejected() };
}

class PendingWatcher implements Feed {
  readonly #onPending: (pending: Pending) => void;
  readonly #host: Host;
  readonly #requests = new OpenRequests();
  readonly #runs = new BoundedMap<AepEvent>(MAX_RUNS);
  readonly #endedRuns = new BoundedMap<true>(MAX_RUNS);
  #presence = new Map<string | undefined, Presence>();
  #state: FeedState = 'offline';
  #connection: DuplexConnection | undefined;
  #reported: readonly (readonly AepEvent[])[] | undefined;
  /** The next or current look at the roster. */
  #poll: { readonly delayMs: number; readonly cancel: () => void } | undefined;

  constructor(onPending: (pending: Pending) => void, host: Host) {
    this.#onPending = onPending;
    this.#host = host;
  }

  receive(wire: WireEvent): void {
    const { event } = wire;
    if (!PENDING_TYPES.includes(event.type) || event.session === undefined) return;
    this.#requests.push(wire);
    if (event.type === 'session.ended') {
      for (const run of [...this.#runs.values()]) {
        if (run.session === event.session && run.source === event.source) this.#endRun(run);
      }
    } else if (event.run !== undefined) {
      if (event.type === 'run.started') this.#runs.set(runKey(event), event);
      if (RUN_ENDS.has(event.type) || this.#endedRuns.has(runKey(event))) this.#endRun(event);
    }
    this.#update('present');
  }

  setState(state: FeedState, connection: DuplexConnection): void {
    if (state === this.#state) return;
    this.#state = state;
    this.#connection = connection;
    // Misses on either side of an outage don't add up.
    for (const [session, presence] of this.#presence) {
      if (SHOWN.includes(presence)) this.#presence.set(session, 'present');
      else if (presence !== 'gone') this.#presence.set(session, 'unchecked');
    }
    this.#schedulePoll(Infinity);
    this.#update('unchecked');
  }

  /** Nothing can be answered any more, and the page may now be in front of someone else. */
  rejected(): void {
    if (this.#reported !== undefined) this.#report([[], [], []]);
  }

  #endRun(event: AepEvent): void {
    this.#runs.delete(runKey(event));
    this.#endedRuns.set(runKey(event), true);
  }

  /** @param initial the presence of sessions that had nothing open before */
  #update(initial: Presence): void {
    // The rest of a replay may close what's open now.
    if (this.#state !== 'live' || this.#host.ended.aborted) return;
    // A visitor's clock may be wrong, so it's left to the agent to report a timeout.
    const requests = this.#requests
      .listUnended()
      .map(({ event }) => event)
      .filter((event) => isAnswerable(event) !== false && !this.#endedRuns.has(runKey(event)));
    const runs = [...this.#runs.values()];
    const open = [...runs, ...requests];
    this.#presence = new Map(
      open.map(({ session }) => [session, this.#presence.get(session) ?? initial]),
    );

    const states = new Set(this.#presence.values());
    this.#schedulePoll(pollDelayMs(states));
    if (states.has('unchecked')) return;
    const having = (events: AepEvent[], ...wanted: (Presence | undefined)[]): AepEvent[] =>
      events.filter(({ session }) => wanted.includes(this.#presence.get(session)));
    this.#report([
      having(requests, ...SHOWN),
      having(runs, ...SHOWN),
      having(open, 'gone').sort((a, b) => Date.parse(a.time) - Date.parse(b.time)),
    ]);
  }

  #report(lists: readonly (readonly AepEvent[])[]): void {
    if (lists.every((list, index) => isSameList(list, this.#reported?.[index]))) return;
    this.#reported = lists;
    const [requests, runs, gone] = lists.map((list) => [...list]);
    try {
      this.#onPending({ requests, runs, gone } as unknown as Pending);
    } catch (error) {
      this.#host.fail(error);
    }
  }

  /** Leaves a poll with the same delay alone, so that a busy session can't put it off forever. */
  #schedulePoll(delayMs: number): void {
    if (delayMs === this.#poll?.delayMs) return;
    this.#poll?.cancel();
    this.#poll = { delayMs, cancel: after(systemTimers, delayMs, () => void this.#checkRoster()) };
  }

  async #checkRoster(): Promise<void> {
    const poll = this.#poll;
    // The roster may be older than a session that appears while we wait.
    const sessions = [...this.#presence];
    const roster = await this.#connection?.roster().catch(() => undefined);
    if (poll !== this.#poll) return;
    // A roster that's missing or incomplete says nothing about who has gone.
    const entries = roster?.isTruncated === false ? roster.entries : undefined;
    const claimed = entries && new Set(entries.map(({ session }) => session));
    for (const [session = '', presence] of sessions) {
      const isClaimed = claimed?.has(session) ?? presence !== 'gone';
      this.#presence.set(session, isClaimed ? 'present' : AFTER_MISS[presence]);
    }
    this.#poll = undefined;
    this.#update('present');
  }
}

function pollDelayMs(states: ReadonlySet<Presence>): number {
  if (states.size === 0) return Infinity;
  if (states.has('unchecked')) return 0;
  return states.size === 1 && states.has('gone') ? GONE_POLL_INTERVAL_MS : POLL_INTERVAL_MS;
}

/** Includes the source, so that one emitter can't end another's run. */
function runKey({ source, session, run }: AepEvent): string {
  return dedupeKey({ source, id: JSON.stringify([session, run]) });
}

function isSameList(a: readonly AepEvent[], b: readonly AepEvent[] | undefined): boolean {
  return a.length === b?.length && a.every((event, index) => event === b[index]);
}
