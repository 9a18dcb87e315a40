import { type Observation, UNKNOWN } from '@aepkit/adapters/kit';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import type { Ingress } from '@aepkit/hub';
import type { Logger } from '@aepkit/plugin';

import type { CreateEvents, HookIngest } from '../ingest/ingest.js';
import type { SessionName } from '../shared/session-name.js';
import { AgentPlugin } from './agent-plugin.js';
import {
  type CloseReason,
  type CommandVerdict,
  type PartCommands,
  type ReceivedCommand,
  rejectCommand,
  type SessionPart,
} from './part.js';
import type { PausePoints } from './pause-points.js';
import type { LiveSessionInfo } from './services.js';
import type { Tracker } from './tracker.js';

/** How long a held call has to reconnect after a restart, when the machine is often busy. */
export const RECONNECT_AFTER_START_MS = 5000;

/** A kind of part. Each session gets its own instance: see {@link LiveSession.part}. */
export interface PartDefinition<Part extends SessionPart = SessionPart> {
  create(session: LiveSession): Part;
  readonly commands?: PartCommands<Part>;
  /** Yields additional sessions to recover, which the previous monitor may not have saved. */
  findUnfinished?(): AsyncIterable<SessionName>;
}

/** Shared by all of a monitor's sessions. */
export interface SessionContext {
  /** In recovery order. */
  readonly parts: readonly PartDefinition[];
  readonly hookIngest: Pick<HookIngest, 'add'>;
  /** Makes the hub route a session's commands to this monitor. */
  readonly claim: (session: LiveSession) => Promise<void>;
  readonly onArmedChange: () => void;
  readonly logger: Logger;
}

/**
 * A session that the monitor is following. Features such as approvals, steering, replies and
 * guardrails keep their state in its parts, and it passes them Events, commands and lifecycle
 * calls. Open turns, calls and requests belong to the agent's adapter.
 */
export class LiveSession {
  readonly name: SessionName;
  readonly plugin: AgentPlugin;
  /** Follows the agent on this machine. Other senders' sessions have no tracker. */
  tracker: Tracker | undefined;
  readonly #context: SessionContext;
  readonly #parts = new Map<PartDefinition, SessionPart>();
  #pausePoints: PausePoints | undefined;
  #recovery: Promise<void> | undefined;
  #isClosed = false;
  #isDeleted = false;

  constructor({ agent, session }: SessionName, context: SessionContext) {
    this.name = { agent, session };
    this.plugin = new AgentPlugin(session, () => this.running?.process);
    this.#context = context;
  }

  /** The agent, if it runs on this machine and the session hasn't ended. */
  get running(): LiveSessionInfo | undefined {
    return this.tracker?.hasEnded === false ? this.tracker : undefined;
  }

  /** Whether an agent or a person is waiting on one of the parts. */
  get isBusy(): boolean {
    return [...this.#parts.values()].some(({ isBusy }) => isBusy === true);
  }

  /** Whether nothing more will happen here before the next hook call. */
  get isDormant(): boolean {
    return this.tracker === undefined && !this.plugin.isListening() && !this.isBusy;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Set while the agent has to check in at its pause points. */
  get pausePoints(): PausePoints | undefined {
    return this.#pausePoints;
  }

  set pausePoints(pausePoints: PausePoints | undefined) {
    this.#pausePoints = pausePoints;
    this.#context.onArmedChange();
  }

  /** Returns this session's instance of a part. */
  part<Part extends SessionPart>(definition: PartDefinition<Part>): Part {
    if (!this.#parts.has(definition)) this.#parts.set(definition, definition.create(this));
    return this.#parts.get(definition) as Part;
  }

  /** Reads the agent's state. Call it once per decision, since two readings can disagree. */
  observe(): Observation {
    return this.tracker?.observe() ?? UNKNOWN;
  }

  /**
   * Atomically stores Events at the session's next positions. `create` never overlaps with one of
   * the session's hook calls. Rejects with the hub's errors.
   */
  async store(create: CreateEvents, from?: Ingress): Promise<readonly WireEvent[]> {
    return this.#isDeleted ? [] : await this.#context.hookIngest.add(this.name, create, from);
  }

  onEvents(events: readonly WireEvent[]): void {
    for (const definition of this.#context.parts) {
      for (const { event } of events) this.part(definition).onEvent?.(event);
    }
  }

  /** Resolves when a command can be decided. Never rejects. */
  async prepare(command: AepEvent): Promise<void> {
    await this.#recovery;
    for (const definition of this.#findHandlers(command)) {
      await definition.commands?.prepare?.(this.part(definition), command);
    }
  }

  /** Call this inside {@link store}, so that no hook call comes between the verdict and its ack. */
  decide(received: ReceivedCommand): CommandVerdict | Promise<CommandVerdict> {
    for (const definition of this.#findHandlers(received.command)) {
      const verdict = definition.commands?.decide(this.part(definition), received);
      if (verdict !== undefined) return verdict;
    }
    return rejectCommand(received, 'invalid', "the agent isn't waiting for this answer");
  }

  /** Takes over from the previous monitor, once. Never rejects. */
  recover(): Promise<void> {
    this.#recovery ??= this.#recover();
    return this.#recovery;
  }

  /** Never rejects. */
  async close(reason: CloseReason): Promise<void> {
    this.#isClosed = true;
    if (reason === 'dropped') this.tracker?.end();
    await Promise.all(Array.from(this.#parts.values(), async (part) => part.close?.(reason)));
    // Last, because a part may be in the middle of sending to it.
    this.plugin.close();
  }

  /** Closes a session that was deleted from the history. Any further Event would bring it back. */
  delete(): Promise<void> {
    this.#isDeleted = true;
    return this.close('dropped');
  }

  /** The claim comes last, so that the first command finds every part ready. */
  async #recover(): Promise<void> {
    const { parts, claim, logger } = this.#context;
    const steps = [...parts.map((each) => () => this.part(each).recover?.()), () => claim(this)];
    for (const step of steps) {
      if (this.#isClosed) return;
      try {
        await step();
      } catch (error) {
        logger.warn({ err: error, agent: this.name.agent }, 'cannot fully recover a session');
      }
    }
  }

  #findHandlers({ type }: AepEvent): readonly PartDefinition[] {
    const { agent } = this.name;
    return this.#context.parts.filter(({ commands }) => commands?.accepts(agent).includes(type));
  }
}
