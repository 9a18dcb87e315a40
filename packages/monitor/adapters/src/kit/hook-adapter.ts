import type { AepEvent, Capture, JsonObject, Position, WireEvent } from '@aepkit/envelope';
import type { SessionSecrets } from '@aepkit/redaction';
import type { CeilingOptions, Ceilings, RequestMemory } from '@aepkit/taxonomy/producer';

import type { HookEvent } from './hook-event.js';
import type { HookRecord } from './hook-record.js';
import type { Observation } from './observation.js';
import type { SentAnswer } from './sent-answers.js';
import type { SessionRedactor } from './session-secrets.js';

/**
 * When an agent shows its own prompt: while the hook waits for a decision, or after the hook exits.
 * `either` means that the call doesn't say.
 */
export type TerminalPrompt = 'meanwhile' | 'afterwards' | 'either';

/** A person's response to an agent's request. */
export interface Decision {
  readonly behavior: 'allow' | 'deny';
  /** With `allow`, also saves the rule that the request offered. */
  readonly keepsRule?: true | undefined;
  /** Tells the agent why it was denied. */
  readonly message?: string | undefined;
  /** Answers to a form, by field id. */
  readonly values?: JsonObject | undefined;
}

export interface AdapterOptions extends CeilingOptions {
  /** The host part of `source`. Must be the same in every process that may continue a session. */
  readonly host: string;
  /**
   * The redactor for the `redacted` level.
   *
   * @defaultValue `createRedactor()` from `@aepkit/redaction`
   */
  readonly redactor?: SessionRedactor | undefined;
  /**
   * Secrets found so far, which are removed from later text in the same session. Share it between
   * adapters that read the same sessions.
   *
   * @defaultValue a new, empty store
   */
  readonly secrets?: SessionSecrets | undefined;
  /**
   * Returns the {@link ReadOptions.stranger} of a stored session, for text that doesn't come from a
   * hook call, such as a decision. Without it, every session belongs to the owner.
   */
  readonly findStranger?: ((session: string) => string | undefined) | undefined;
  /**
   * The limit on one Event's content, in bytes of JSON. Longer strings are truncated.
   *
   * @defaultValue 262_144
   */
  readonly maxContentBytes?: number | undefined;
  /**
   * How many sessions to keep in memory. The least recently active one is evicted, and has to be
   * restored before its next call.
   *
   * @defaultValue 1000
   */
  readonly maxSessions?: number | undefined;
  /**
   * If true, a call belongs to the run it names, as in a transcript. If false, the open run takes
   * precedence.
   *
   * @defaultValue the spec's `namedRuns`
   */
  readonly namedRuns?: boolean | undefined;
  /**
   * The clock, in milliseconds since 1970.
   *
   * @defaultValue `Date.now`
   */
  readonly now?: (() => number) | undefined;
  /**
   * Generates Event ids.
   *
   * @defaultValue a ULID generator
   */
  readonly createId?: (() => string) | undefined;
}

export interface ReadOptions {
  /** A ULID from which Event ids are derived, so that a repeated call yields the same ids. */
  readonly idempotencyKey?: string | undefined;
  /** Whether the agent is waiting, so that a command can answer its request (AEP-0008). */
  readonly isWaiting?: boolean | undefined;
  /**
   * When the agent stops waiting, in milliseconds since 1970. Becomes the request's `expires_at`,
   * unless the {@link TerminalPrompt} is `meanwhile`.
   */
  readonly expiresAt?: number | undefined;
  /** Lowers the adapter's capture ceiling for this call. */
  readonly ceiling?: Capture | undefined;
  /** Per-category exceptions to `ceiling`. Ignored unless `ceiling` is set. */
  readonly ceilings?: CeilingOptions['ceilings'];
  /**
   * When the call happened, in milliseconds since 1970.
   *
   * @defaultValue the time that the agent reports, or else now
   */
  readonly time?: number | undefined;
  /** The agent whose settings contain the hook, if it isn't the caller. */
  readonly hooksOf?: string | undefined;
  /**
   * The sender, unless it's one of the owner's hooks. Each stranger's secrets are kept separately,
   * so that nobody can blank out words in someone else's session by using its id.
   */
  readonly stranger?: string | undefined;
  /** Overrides the hook's mapping. */
  readonly events?: readonly HookEvent[] | undefined;
  /**
   * Omits the payloads of Events that match `isTurnDetail`, which is faster if you won't store
   * them. They still advance the session, and their secrets are still removed from later text.
   *
   * @defaultValue false
   */
  readonly omitsDetails?: boolean | undefined;
}

/** What other sources know about a session at the time of a hook call. */
export interface PlaceOptions {
  /**
   * Whether {@link HookAdapter.reconcile} will learn when the agent is idle. If so, a hook only
   * proposes `run.finished`, which can't be undone. See also `AdapterSpec.unmarkedSubagents`.
   *
   * @defaultValue false
   */
  readonly isObserved?: boolean | undefined;
  /**
   * Whether the transcript will show if a prompt typed mid-run joins that run or starts the next.
   * Otherwise it's assumed to join.
   *
   * @defaultValue false
   */
  readonly readsQueue?: boolean | undefined;
  /**
   * Whether a new process has replaced a dead one, meaning that any open run crashed.
   *
   * @defaultValue false
   */
  readonly isRestarted?: boolean | undefined;
  /** The commands that were running during the hook call, if known. */
  readonly commands?: Observation['commands'];
}

/** A session Event that doesn't come from a hook. */
export interface EventDraft {
  readonly type: string;
  readonly subject?: string | undefined;
  /** @defaultValue the open run */
  readonly run?: string | undefined;
  readonly cause?: string | undefined;
  /** For a request, the prompt to use below `redacted`. It must not include content. */
  readonly prompt?: string | undefined;
  /** The full payload, before capture levels are applied. */
  readonly data?: JsonObject | undefined;
}

/** A command that answers a request. */
export interface AnswerDraft {
  /** The request's id. */
  readonly request: string;
  /** The command's id. */
  readonly command: string;
  /** The `answer` field of `attention.answered`. */
  readonly answer: JsonObject;
  /** Who sent the command. */
  readonly by: string;
}

/** An open request. `sent` is an answer that the agent hasn't confirmed yet. */
export type RequestState = RequestMemory & { readonly sent?: SentAnswer };

/**
 * Turns one agent's hook calls into Events (AEP-0002 Annex A, AEP-0003 §9).
 *
 * The adapter tracks each session's position, and its open runs, calls and requests. That state is
 * derived from the Events it emitted, so {@link HookAdapter.restore} can rebuild it after a
 * restart.
 */
export interface HookAdapter {
  readonly agent: string;
  /** The Event types that {@link restore} needs, in addition to the session's last Event. */
  readonly stateTypes: readonly string[];
  /** Whether a session is in memory. If not, restore it before its next call. */
  knows(session: string): boolean;
  /**
   * Rebuilds a session from stored Events, skipping those of other agents. Await it before the
   * session's next call. If iterating `events` fails, it rejects and changes nothing.
   *
   * @param events one source's Events in order: either all, or the {@link stateTypes} and the last
   * @param deleted the highest position of any deleted Events. Numbering continues after it
   */
  restore(
    session: string,
    events: Iterable<AepEvent> | AsyncIterable<AepEvent>,
    deleted?: Pick<Position, 'epoch' | 'seq'>,
  ): Promise<void>;
  /** Evicts a session. Call this if its Events couldn't be stored. */
  forget(session: string): void;
  /**
   * Converts a hook call to a record at its capture level, ready to be stored or sent.
   *
   * @throws {@link AdapterError} `invalid-payload` or `invalid-key` if either is malformed
   */
  read(payload: unknown, options?: ReadOptions): HookRecord;
  /** Returns a hook call's working folder. Never throws. */
  findFolder(payload: unknown): string | undefined;
  /**
   * Returns whether a record is for an unknown hook in a session with no Events, and so may come
   * from another program. Restore the session first.
   */
  isStray(record: HookRecord): boolean;
  /**
   * Validates a record from disk or the network, and lowers it to this adapter's capture levels.
   * Its `secrets` are remembered for the session and stripped from the result.
   *
   * @throws {@link AdapterError} `invalid-record` if the record is malformed
   */
  parse(record: unknown, options?: Pick<ReadOptions, 'stranger'>): HookRecord;
  /** Scans a JSON value for secrets, so that they're removed from the session's later text. */
  learn(session: string, content: unknown): void;
  /**
   * Turns a record into positioned Events. A duplicate may yield none. If this throws, the session
   * is evicted.
   */
  place(record: HookRecord, options?: PlaceOptions): readonly WireEvent[];
  /**
   * Emits what an observation shows but hooks haven't reported: the session's name, or the end of a
   * request, a run or the session. Restore the session first. `levels` can lower the adapter's
   * capture levels.
   */
  reconcile(session: string, observation: Observation, levels?: Ceilings): readonly WireEvent[];
  /** Returns the id of the open run, if any. */
  openRun(session: string): string | undefined;
  /** Returns when the open run started, if there is one, in milliseconds since 1970. */
  runStartedAt(session: string): number | undefined;
  /** Returns whether a tool call is in flight. */
  hasOpenCall(session: string): boolean;
  /** Shorthand for {@link read} followed by {@link place}. */
  handle(payload: unknown, options?: ReadOptions): readonly WireEvent[];
  /**
   * Returns the source and id of a record's first Event, so that you can check whether the call is
   * already stored. Restore the session first. Undefined without an idempotency key.
   */
  identify(record: HookRecord): { readonly source: string; readonly id: string } | undefined;
  /**
   * Backfills Events produced by another instance of this adapter, giving them the session's source
   * and next positions. An open run stays open.
   */
  append(session: string, events: readonly AepEvent[]): readonly WireEvent[];
  /**
   * Creates an Event, such as an ack, at the session's next position.
   *
   * @throws {@link AdapterError} `unknown-session` if the session isn't in memory
   */
  createEvent(session: string, draft: EventDraft): WireEvent;
  /**
   * Creates the `control.accepted` for a command that answers a request. The request stays open
   * until a hook call shows what the agent did. {@link place} then emits `attention.answered` with
   * this answer, or with the terminal's if that came first.
   *
   * @throws {@link AdapterError} `unknown-session` if the session isn't in memory
   */
  acceptAnswer(session: string, draft: AnswerDraft): WireEvent;
  /** Returns a session's open requests. */
  requests(session: string): readonly RequestState[];
  /**
   * Returns when the terminal prompts for this call, or undefined if the hook can't answer it.
   *
   * @throws {@link AdapterError} `invalid-payload` if the payload is malformed
   */
  terminalPrompt(payload: unknown): TerminalPrompt | undefined;
  /**
   * Returns what the hook should print to pass a decision to the agent.
   *
   * @throws {@link AdapterError} `invalid-payload` if the decision doesn't answer the call
   */
  output(payload: unknown, decision: Decision): string;
}
