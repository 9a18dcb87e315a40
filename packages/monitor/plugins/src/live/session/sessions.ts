import type { Gauges } from '@aepkit/adapters/kit';
import type { History } from '@aepkit/history';
import type { Hub } from '@aepkit/hub';
import { defineService, type Logger } from '@aepkit/plugin';

import type { HookIngest } from '../ingest/ingest.js';
import { type SessionName, toSessionKey } from '../shared/session-name.js';
import { claimOpenTurn } from './claim.js';
import { ControlTargets } from './control-targets.js';
import { LiveSession, type PartDefinition, type SessionContext } from './live-session.js';
import type { SessionPart } from './part.js';
import type { SavedSession } from './saved-sessions.js';
import type { GaugeListener, LiveSessionInfo, LiveSessions } from './services.js';

const MAX_SESSIONS = 256;

/** The package's own view of `LIVE_SESSIONS`, which also lets a plugin add a part. */
export const SESSIONS = defineService<Sessions>('@aepkit/monitor/sessions');

export type CheckoutReport = SessionName & Partial<Pick<SavedSession, 'folder' | 'levels'>>;

export interface SessionsDeps {
  readonly hub: Pick<Hub, 'connect'>;
  readonly hookIngest: Pick<HookIngest, 'add'>;
  readonly history: Pick<History, 'events'>;
  /** This monitor's id. */
  readonly instance: string;
  /** Tells hook commands whether any pause point is armed, in case the monitor responds late. */
  readonly markArmed: (isAnyArmed: boolean) => void;
  readonly logger: Logger;
}

/**
 * The table of live sessions. A session stays until it's evicted or deleted, so that an unsent
 * reply can still be returned to its author after the agent has exited.
 */
export class Sessions implements LiveSessions {
  readonly targets: ControlTargets;
  /** Least recently opened first. */
  readonly #sessions = new Map<string, LiveSession>();
  readonly #parts: PartDefinition[] = [];
  readonly #gaugeListeners: GaugeListener[] = [];
  readonly #checkoutListeners: ((report: CheckoutReport) => Promise<void>)[] = [];
  readonly #context: SessionContext;
  #isRecovered = false;
  #isClosed = false;

  constructor({ hub, hookIngest, history, instance, markArmed, logger }: SessionsDeps) {
    this.targets = new ControlTargets({ hub, sessions: this, instance, logger });
    this.#context = {
      parts: this.#parts,
      hookIngest,
      claim: (session) => claimOpenTurn(session, history, this.targets),
      onArmedChange: () => markArmed(this.all().some((each) => each.pausePoints !== undefined)),
      logger,
    };
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Adds a part to every session. Call this in `setup`, since commands are only declared once. */
  addPart<Part extends SessionPart>(definition: PartDefinition<Part>): PartDefinition<Part> {
    this.#parts.push(definition);
    return definition;
  }

  /** Returns the command types that any part accepts for an agent. */
  accepts(agent: string): readonly string[] {
    return [...new Set(this.#parts.flatMap(({ commands }) => commands?.accepts(agent) ?? []))];
  }

  get(name: SessionName): LiveSession | undefined {
    return this.#sessions.get(toSessionKey(name));
  }

  /** Like {@link get}, for a hook that may have reconnected before its session has recovered. */
  async findRecovered(name: SessionName): Promise<LiveSession | undefined> {
    if (!this.#isRecovered) await this.get(name)?.recover();
    return this.get(name);
  }

  all(): readonly LiveSession[] {
    return [...this.#sessions.values()];
  }

  /**
   * Returns a session, and adds it if it's new.
   *
   * @param isOwn whether it's opened for one of the owner's agents
   */
  open(name: SessionName, { isOwn = false } = {}): LiveSession {
    const key = toSessionKey(name);
    const session = this.#sessions.get(key) ?? new LiveSession(name, this.#context);
    if (!this.#sessions.delete(key)) this.#makeRoom(isOwn);
    this.#sessions.set(key, session);
    if (this.#isClosed && !session.isClosed) void session.close('stopping');
    return session;
  }

  /** Drops a session that was deleted from the history. Its next hook call opens it again. */
  forget(name: SessionName): void {
    const session = this.get(name);
    this.#sessions.delete(toSessionKey(name));
    void session?.delete();
  }

  /** Takes over from the previous monitor, once hook commands can reconnect. Never rejects. */
  async recover(): Promise<void> {
    const recoveries = this.all().map((session) => session.recover());
    try {
      for (const part of this.#parts) {
        for await (const name of part.findUnfinished?.() ?? []) {
          recoveries.push(this.open(name).recover());
        }
      }
    } catch (error) {
      if (!this.#isClosed) {
        this.#context.logger.error({ err: error }, 'cannot recover all sessions');
      }
    }
    await Promise.all(recoveries);
    this.#isRecovered = true;
  }

  /** Leaves held calls to the next monitor. Never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.targets.close();
    await Promise.all(this.all().map((session) => session.close('stopping')));
  }

  find(name: SessionName): LiveSessionInfo | undefined {
    return this.get(name)?.running;
  }

  list(): readonly SessionName[] {
    return this.all().flatMap(({ name, running }) => (running === undefined ? [] : [name]));
  }

  onGauges(listener: GaugeListener): void {
    this.#gaugeListeners.push(listener);
  }

  reportGauges(name: SessionName, gauges: Gauges): void {
    for (const listener of this.#gaugeListeners) listener(name, gauges);
  }

  /** Calls `listener` when a session starts or enters another worktree. It must not reject. */
  onCheckout(listener: (report: CheckoutReport) => Promise<void>): void {
    this.#checkoutListeners.push(listener);
  }

  async reportCheckout(report: CheckoutReport): Promise<void> {
    for (const listener of this.#checkoutListeners) await listener(report);
  }

  /**
   * Other senders must not evict the owner's agents, so their sessions may exceed the limit
   * instead. Those are only active while a prompt is pending, and `Approvals` caps pending prompts.
   */
  #makeRoom(isOwn: boolean): void {
    while (this.#sessions.size >= MAX_SESSIONS) {
      const sessions = this.all();
      const dormant = sessions.find(({ isDormant }) => isDormant);
      const evicted = dormant ?? (isOwn ? pickEvictee(sessions) : undefined);
      if (evicted === undefined) return;
      this.#sessions.delete(toSessionKey(evicted.name));
      void evicted.close('dropped');
      // Evict at most one active session, even if the table is over its limit.
      if (dormant === undefined) return;
    }
  }
}

function pickEvictee(oldestFirst: readonly LiveSession[]): LiveSession | undefined {
  return oldestFirst.find(({ isBusy }) => !isBusy) ?? oldestFirst[0];
}
