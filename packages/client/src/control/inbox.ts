import { assertFunction, assertOptions, DEFAULT_ACK_WINDOW_MS } from '@aepkit/binding/internal';
import {
  type AepEvent,
  type Capture,
  dedupeKey,
  isCommand,
  type WireEvent,
} from '@aepkit/envelope';
import { captureRank, isAck } from '@aepkit/envelope/internal';
import {
  after,
  BoundedMap,
  checkInteger,
  checkOptionNames,
  isInstance,
  MAX_TIMER_MS,
  type OptionNames,
  systemTimers,
} from '@aepkit/utils';

import type { RejectReason } from './acks.js';
import { checkCommand } from './command.js';

export const MAX_DECISIONS = 10_000;
/** Maximum combined length of the remembered keys and acks, in UTF-16 code units. */
export const MAX_DECISION_LENGTH: number = 16 * 1024 * 1024;
export const MAX_PENDING = 100;
/** Decisions are remembered for at least this many ack windows. */
const RETENTION_WINDOWS = 6;
/** The fraction of the ack window available for deciding. The rest is for delivering the ack. */
const DECISION_SHARE = 0.8;

/** A target's decision on a command (AEP-0004 §3). */
export type Decision =
  /**
   * The target will try to execute the command. `execute` runs once, after the ack was sent. The
   * Events that it emits name the command or the ack as their cause.
   *
   * `confirm` is called in the same tick as the ack. It can return a rejection if the decision no
   * longer holds, for example because another client has answered the request.
   */
  | {
      readonly type: 'accepted';
      readonly confirm?: () => Rejection | undefined;
      readonly execute?: (ack: WireEvent) => void | Promise<void>;
    }
  | Rejection;

/**
 * The target will not execute the command. `detail` is content, so it is sent only at `redacted` or
 * above.
 */
export interface Rejection {
  readonly type: 'rejected';
  readonly reason: Exclude<RejectReason, 'unsupported'>;
  readonly detail?: string;
}

/** A partial ack. The target adds `id`, `time`, `source`, `agent` and the position. */
export interface AckDraft {
  readonly type: 'control.accepted' | 'control.rejected';
  readonly session: string;
  /** The command's `id`. */
  readonly cause: string;
  /** @defaultValue 'metadata' */
  readonly capture?: Capture;
  readonly data?: { readonly reason: RejectReason; readonly detail?: string };
}

/** What the inbox did with a command. */
export type Received =
  /** The target decided immediately, and the ack was sent. */
  | 'decided'
  /** The target has not decided yet. One ack will answer all copies of the command. */
  | 'pending'
  /** The command was received before. Its ack was sent again. */
  | 'duplicate'
  /** The session belongs to another target, so there is no position for an ack (AEP-0004 §3). */
  | 'not-owned'
  | 'not-a-command'
  /** The inbox is full, so there's no ack. Evicting a decision could run its command twice. */
  | 'overloaded'
  | 'closed';

/** An exception from one of the inbox's callbacks. */
export interface InboxIncident {
  readonly type: 'decide-failed' | 'ack-failed' | 'emit-failed' | 'execute-failed';
  /** The command's `id`. */
  readonly command: string;
  readonly error: unknown;
}

export interface InboxOptions {
  /** The command types to accept. Others are rejected as `unsupported` (AEP-0004 §4.2). */
  readonly accepts: readonly string[];
  /**
   * The deadline for an ack, in milliseconds.
   * @defaultValue 10_000
   */
  readonly ackWindowMs?: number | undefined;
  /** Returns whether a session belongs to this target. */
  readonly owns: (session: string) => boolean;
  /**
   * Return false to reject a command as `unauthorized`.
   * @defaultValue allows every sender
   */
  readonly authorize?: ((command: AepEvent) => boolean) | undefined;
  /**
   * Decides on a command. It must have no side effects: if it takes more than 80% of the ack
   * window, its result is ignored and the command is rejected as `busy`.
   */
  readonly decide: (command: AepEvent, sender?: string) => Decision | Promise<Decision>;
  /** Turns a draft into an Event at its session's next position. */
  readonly createAck: (draft: AckDraft) => WireEvent;
  /** Sends an ack unchanged. If a command arrives again, this is called again with the same ack. */
  readonly emit: (ack: WireEvent) => void | Promise<void>;
  /**
   * The highest capture level for acks.
   * @defaultValue 'metadata'
   */
  readonly capture?: Capture | undefined;
  /** Removes secrets from a `detail`. Without it, no `detail` is sent at `redacted`. */
  readonly redact?: ((text: string) => string) | undefined;
  /** Called for each incident. Must not throw. */
  readonly onIncident?: ((incident: InboxIncident) => void) | undefined;
}

const OPTIONS: OptionNames<InboxOptions> = {
  accepts: true,
  owns: true,
  authorize: true,
  decide: true,
  createAck: true,
  emit: true,
  capture: true,
  redact: true,
  onIncident: true,
  ackWindowMs: true,
};

/** Only the inbox itself can reject a command as `unsupported`. */
type AnyDecision =
  | Decision
  | { readonly type: 'rejected'; readonly reason: 'unsupported'; readonly detail?: undefined };

const BUSY: Rejection = { type: 'rejected', reason: 'busy' };

/** `at` is on the `performance.now()` clock. */
type Entry = { readonly ack: WireEvent; readonly at: number } | 'pending';

/**
 * Creates an inbox for an agent that receives commands (AEP-0004 §3). Each `(source, id)` gets one
 * decision and one ack, and duplicates get that ack again, byte for byte.
 *
 * The inbox is in memory, so after a restart, a resent command runs again. Beyond 100 pending
 * decisions, it answers `busy`. It remembers 10,000 decisions or 16 Mi characters, each for at
 * least six ack windows, and gives new commands no answer while it's full.
 *
 * If the hub is in the same process, wait for a microtask before you pass on a command, so that
 * it's stored before its ack.
 *
 * @throws RangeError if `ackWindowMs` is invalid
 * @throws TypeError if `accepts` contains anything but command types
 * @example
 * ```ts
 * const inbox = createInbox({
 *   accepts: ['control.cancel'],
 *   owns: (session) => session === mine,
 *   decide: () => ({ type: 'accepted', execute: (ack) => cancel(ack.event.id) }),
 *   createAck,
 *   emit,
 * });
 * ```
 */
export function createInbox(options: InboxOptions): Inbox {
  assertOptions('createInbox({ accepts, decide })', options);
  checkOptionNames('createInbox', options, OPTIONS);
  assertFunction('decide', options.decide);
  if (!Array.isArray(options.accepts)) {
    throw new TypeError("accepts must be a list, such as ['control.pause']");
  }
  return new Inbox(options);
}

/** Deduplicates, acknowledges and executes a target's commands. */
export class Inbox {
  /** The `capabilities.control` to declare in the target's `hello`. */
  readonly control: { readonly accepts: readonly string[]; readonly ack_window_ms: number };
  readonly #options: InboxOptions;
  readonly #entries: BoundedMap<Entry>;
  /** For each pending decision, the function that cancels its timeout. */
  readonly #pending = new Set<() => void>();
  #closed = false;

  /** @internal */
  constructor(options: InboxOptions) {
    const windowMs = checkInteger(
      'ackWindowMs',
      options.ackWindowMs ?? DEFAULT_ACK_WINDOW_MS,
      1,
      MAX_TIMER_MS,
    );
    if (!options.accepts.every((type) => isCommand(type))) {
      throw new TypeError('accepts: must contain only command types');
    }
    const canEvict = (entry: Entry): boolean =>
      entry !== 'pending' && performance.now() - entry.at >= RETENTION_WINDOWS * windowMs;
    this.control = { accepts: [...new Set(options.accepts)], ack_window_ms: windowMs };
    this.#options = options;
    this.#entries = new BoundedMap(MAX_DECISIONS, { maxSize: MAX_DECISION_LENGTH, canEvict });
  }

  /**
   * Receives a command. Pass only commands that the endpoint has routed to this target. A
   * subscription also replays old commands, which would run again.
   *
   * @param sender who signed in to send it, if you know. It's passed on to `decide`
   */
  receive({ event }: WireEvent, sender?: string): Received {
    const { session, type } = event;
    if (this.#closed) return 'closed';
    if (session === undefined || !isControl(type)) return 'not-a-command';
    const key = dedupeKey(event);
    const entry = this.#entries.get(key);
    // Check known commands first, because a retry may arrive after the session has ended.
    if (entry === 'pending') return 'pending';
    if (entry !== undefined) {
      this.#emit(event, entry.ack);
      return 'duplicate';
    }
    if (!this.#options.owns(session)) return 'not-owned';
    if (!this.#entries.set(key, 'pending', key.length)) return 'overloaded';
    return this.#decide(key, event, sender);
  }

  /**
   * Forgets a completed decision, so that the command's next copy counts as new. Call it if the ack
   * couldn't be stored, and so never reached anyone.
   */
  forget({ event }: WireEvent): void {
    const key = dedupeKey(event);
    if (this.#entries.get(key) !== 'pending') this.#entries.delete(key);
  }

  /** Drops pending decisions without acking or executing them, and stops accepting commands. */
  close(): void {
    this.#closed = true;
    for (const cancelTimeout of this.#pending) cancelTimeout();
  }

  /** Runs a user callback, reporting any failure as an incident. Returns undefined if it throws. */
  #runCallback<T>(type: InboxIncident['type'], { id }: AepEvent, call: () => T): T | undefined {
    const report = (error: unknown): void =>
      this.#options.onIncident?.({ type, command: id, error });
    try {
      const result = call();
      if (isInstance(result, Promise)) result.catch(report);
      return result;
    } catch (error) {
      report(error);
      return undefined;
    }
  }

  #emit(command: AepEvent, ack: WireEvent): void {
    void this.#runCallback('emit-failed', command, () => this.#options.emit(ack));
  }

  /** Gives the target a last chance to withdraw its acceptance. An exception counts as `busy`. */
  #confirm(command: AepEvent, decision: AnyDecision): AnyDecision {
    if (decision.type !== 'accepted') return decision;
    return (
      this.#runCallback('decide-failed', command, () => decision.confirm?.() ?? decision) ?? BUSY
    );
  }

  #settle(key: string, command: AepEvent, proposal: AnyDecision): void {
    const decision = this.#confirm(command, proposal);
    const ack = this.#runCallback('ack-failed', command, () =>
      this.#options.createAck(this.#draftAck(command, decision)),
    );
    if (ack === undefined) {
      // Without an ack, nothing is executed, and a retry is decided afresh.
      this.#entries.delete(key);
      return;
    }
    // Store the ack first, because sending it may lead to another copy of the command.
    this.#entries.set(key, { ack, at: performance.now() }, key.length + ack.json.length);
    this.#emit(command, ack);
    if (decision.type === 'accepted') {
      void this.#runCallback('execute-failed', command, () => decision.execute?.(ack));
    }
  }

  #draftAck(command: AepEvent, decision: AnyDecision): AckDraft {
    const { capture = 'metadata' } = this.#options;
    const draft = {
      type: `control.${decision.type}` as const,
      session: command.session ?? '',
      cause: command.id,
    };
    if (capture === 'none') return { ...draft, capture };
    if (decision.type === 'accepted') return draft;
    // JavaScript callers may omit the reason.
    const { reason = 'refused' } = decision as { readonly reason?: RejectReason };
    const detail = this.#detailAt(capture, decision.detail);
    if (detail === undefined) return { ...draft, data: { reason } };
    return { ...draft, capture, data: { reason, detail } };
  }

  /** A detail is content: unchanged at `full`, redacted at `redacted`, and otherwise not sent. */
  #detailAt(capture: Capture, detail: string | undefined): string | undefined {
    if (detail === undefined || captureRank(capture) < captureRank('redacted')) return undefined;
    const { redact } = this.#options;
    return capture === 'full' ? detail : redact?.(detail);
  }

  /** Returns a rejection for commands that shouldn't reach `decide`. */
  #precheck(command: AepEvent): AnyDecision | undefined {
    if (!this.control.accepts.includes(command.type)) {
      return { type: 'rejected', reason: 'unsupported' };
    }
    const { authorize = () => true } = this.#options;
    if (!this.#runCallback('decide-failed', command, () => authorize(command))) {
      return { type: 'rejected', reason: 'unauthorized' };
    }
    const issue = checkCommand(command);
    if (issue !== undefined) return { type: 'rejected', reason: 'invalid', detail: issue };
    return this.#pending.size >= MAX_PENDING ? BUSY : undefined;
  }

  #decide(key: string, command: AepEvent, sender: string | undefined): Received {
    const decision =
      this.#precheck(command) ??
      this.#runCallback('decide-failed', command, () => this.#options.decide(command, sender)) ??
      BUSY;
    if (!isInstance(decision, Promise)) {
      this.#settle(key, command, decision);
      return 'decided';
    }

    const finish = (result: Decision): void => {
      cancelTimeout();
      if (this.#pending.delete(cancelTimeout) && !this.#closed) this.#settle(key, command, result);
    };
    const timeoutMs = Math.floor(this.control.ack_window_ms * DECISION_SHARE);
    const cancelTimeout = after(systemTimers, timeoutMs, () => finish(BUSY));
    this.#pending.add(cancelTimeout);
    decision.then(finish, () => finish(BUSY));
    return 'pending';
  }
}

/** Includes verbs that AEP 0.1 doesn't define, since those must be rejected too (AEP-0004 §7). */
function isControl(type: string): boolean {
  return isCommand(type) || (type.startsWith('control.') && !isAck(type));
}
