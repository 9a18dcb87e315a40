import type { AepEvent, Capture, JsonObject, Position, WireEvent } from '@aepkit/envelope';
import type { SessionSecrets } from '@aepkit/redaction';
import type { CeilingOptions, Ceilings, RequestMemory } from '@aepkit/taxonomy/producer';

import type { HookEvent } from './hook-event.js';
import type { HookRecord } from './hook-record.js';
import type { Observation } from './observation.js';
import type { SentAnswer } from './sent-answers.js';
import type { SessionRedactor } from './session-secrets.js';

/**
 * When an agent asks in its own terminal: while its hook waits for an answer, or after that. With
 * `either`, the call does not say which.
 */
export type TerminalPrompt = 'meanwhile' | 'afterwards' | 'either';

/** The decision of a person about a request of an agent. */
export interface Decision {
  readonly behavior: 'allow' | 'deny';
  /** With `allow`: the agent also keeps the rule that its request has offered. */
  readonly keepsRule?: true | undefined;
  /** Tells the agent why it was denied. */
  readonly message?: string | undefined;
  /** Answers to a form, by id of the field. */
  readonly values?: JsonObject | undefined;
}

/** Options of every adapter. */
export interface AdapterOptions extends CeilingOptions {
  /** Host part of `source`. The same in every process that may continue a session. */
  readonly host: string;
  /** Redaction pipeline for `redacted`. Default: `createRedactor()` of `@aepkit/redaction`. */
  readonly redactor?: SessionRedactor | undefined;
  /**
   * The secrets found so far, which are removed from the later text of their session. Adapters that
   * read the same sessions should share it. Default: a new one.
   */
  readonly secrets?: SessionSecrets | undefined;
  /**
   * Returns {@link ReadOptions.stranger} for the sender of a stored session. It applies to text
   * that doesn't come from a call, such as an answer. Default: every session is the owner's.
   */
  readonly findStranger?: ((session: string) => string | undefined) | undefined;
  /**
   * Maximum size of the content of one Event in bytes of JSON. Longer strings are cut. Default
   * 262,144.
   */
  readonly maxContentBytes?: number | undefined;
  /**
   * Maximum number of sessions in memory. The one that was quiet for longest is forgotten, and
   * restored for its next call. Default 1000.
   */
  readonly maxSessions?: number | undefined;
  /**
   * If true, a call belongs to the run that it names, as in a transcript. If false, it belongs to
   * the open run first, whatever it names. Default: as the agent's hooks do it.
   */
  readonly namedRuns?: boolean | undefined;
  /** Returns milliseconds since 1970. Default `Date.now`. */
  readonly now?: (() => number) | undefined;
  /** Default: ULIDs. */
  readonly createId?: (() => string) | undefined;
}

/** How a call is read. */
export interface ReadOptions {
  /**
   * ULID of this call. The ids of its Events follow from it, so a duplicate of the call gives the
   * same ids.
   */
  readonly idempotencyKey?: string | undefined;
  /** Whether the agent waits for an answer, so that a command can answer its request (AEP-0008). */
  readonly isWaiting?: boolean | undefined;
  /**
   * End of the agent's wait, in milliseconds since 1970. It becomes `expires_at` of the request,
   * unless the {@link TerminalPrompt} is `meanwhile`.
   */
  readonly expiresAt?: number | undefined;
  /** Highest capture level of this call, if it is lower than that of the adapter. */
  readonly ceiling?: Capture | undefined;
  /** Exceptions to `ceiling` for single categories. Ignored if `ceiling` is not set. */
  readonly ceilings?: CeilingOptions['ceilings'];
  /** When it happened, in milliseconds since 1970. Default: as the agent says, or now. */
  readonly time?: number | undefined;
  /** The agent in whose settings the hook is. Default: the agent that calls. */
  readonly hooksOf?: string | undefined;
  /**
   * The sender, unless that is one of the owner's own hooks. Its secrets are remembered separately,
   * so that it can't blank out words in someone else's session by naming that session.
   */
  readonly stranger?: string | undefined;
  /** Events of this call, in place of those that the adapter maps its hook to. */
  readonly events?: readonly HookEvent[] | undefined;
  /**
   * Leaves out the payload of Events for which `isTurnDetail` is true, which is faster if you won't
   * store them. They still advance their session, and their secrets are still removed from later
   * text. Default false.
   */
  readonly omitsDetails?: boolean | undefined;
}

/** How the Events of a call are made. */
export interface PlaceOptions {
  /**
   * Whether {@link HookAdapter.reconcile} will learn when the agent is idle. `run.finished` is
   * terminal, so a hook then only proposes it. See also `AdapterSpec.unmarkedSubagents`. Default
   * false.
   */
  readonly isObserved?: boolean | undefined;
  /**
   * Whether the transcript will say which run takes a prompt that is typed during a run. The agent
   * may add it to that run, or start the next one with it. Default false: it is added.
   */
  readonly readsQueue?: boolean | undefined;
  /**
   * Whether a new process starts the session, and the previous one is gone. A run that is still
   * open has then crashed. Default false.
   */
  readonly isRestarted?: boolean | undefined;
  /** The commands that ran during the hook call. Default: not known. */
  readonly commands?: Observation['commands'];
}

/** An Event of a session that does not come from a hook. */
export interface EventDraft {
  readonly type: string;
  readonly subject?: string | undefined;
  /** Default: the open run. */
  readonly run?: string | undefined;
  readonly cause?: string | undefined;
  /** For a request: the prompt that replaces its own below `redacted`. It must have no content. */
  readonly prompt?: string | undefined;
  /** The whole payload. */
  readonly data?: JsonObject | undefined;
}

/** A command that answers a request. */
export interface AnswerDraft {
  /** Id of the request. */
  readonly request: string;
  /** Id of the command. */
  readonly command: string;
  /** The member `answer` of `attention.answered`. */
  readonly answer: JsonObject;
  /** Name of the sender of the command. */
  readonly by: string;
}

/** A request that is not closed. `sent`: its answer, until the agent confirms it. */
export type RequestState = RequestMemory & { readonly sent?: SentAnswer };

/**
 * Turns the hook calls of one agent into Events (AEP-0002 Annex A, AEP-0003 §9).
 *
 * The adapter knows the position of each session, and its open runs, calls and requests. This state
 * follows from the Events that the adapter made, so {@link HookAdapter.restore} can continue a
 * session after a restart.
 */
export interface HookAdapter {
  readonly agent: string;
  /**
   * Types of the Events that {@link restore} needs. It also needs the last Event of the session, of
   * any type.
   */
  readonly stateTypes: readonly string[];
  /** Whether a session is in memory. If not, restore it before its next call. */
  knows(session: string): boolean;
  /**
   * Restores a session from its Events of one source, in order of position: all, or those of
   * {@link stateTypes} and then the last one. Events of other agents are skipped. Wait for the
   * promise before the next call of the session. If `events` fails, it rejects and changes nothing.
   *
   * `deleted` is the highest position of Events that are not stored any more. The session continues
   * after it.
   */
  restore(
    session: string,
    events: Iterable<AepEvent> | AsyncIterable<AepEvent>,
    deleted?: Pick<Position, 'epoch' | 'seq'>,
  ): Promise<void>;
  /** Forgets a session, because its Events could not be stored. */
  forget(session: string): void;
  /**
   * Reads a hook call at its capture level. The record can be stored and sent. Throws
   * {@link AdapterError} `invalid-payload`, `invalid-key`.
   */
  read(payload: unknown, options?: ReadOptions): HookRecord;
  /** Returns the working folder that a hook call names. Never throws. */
  findFolder(payload: unknown): string | undefined;
  /**
   * Returns whether a record has a hook that this adapter does not know, and its session has no
   * Events. Such a call may come from another program. Restore the session first.
   */
  isStray(record: HookRecord): boolean;
  /**
   * Checks a record from a disk or a network, and lowers it to the levels of this adapter. Throws
   * {@link AdapterError} `invalid-record`. The strings in its member `secrets` are remembered for
   * its session, and are not part of the result.
   */
  parse(record: unknown, options?: Pick<ReadOptions, 'stranger'>): HookRecord;
  /** Remembers the secrets in a JSON value from a session, and removes them from its later text. */
  learn(session: string, content: unknown): void;
  /**
   * Makes the Events of a record, with their positions. A duplicate may give no Event. If it
   * throws, the session is forgotten.
   */
  place(record: HookRecord, options?: PlaceOptions): readonly WireEvent[];
  /**
   * Makes the Events that hooks have not reported, but an observation shows: the end of a request,
   * a run or the session, and its name. Restore the session first. `levels` can lower the capture
   * levels of the adapter.
   */
  reconcile(session: string, observation: Observation, levels?: Ceilings): readonly WireEvent[];
  /** Returns the id of the open run. Undefined if none is open. */
  openRun(session: string): string | undefined;
  /** Returns the start of the open run, in milliseconds since 1970. Undefined if none is open. */
  runStartedAt(session: string): number | undefined;
  /** Returns whether a tool call has started, and nothing has ended it yet. */
  hasOpenCall(session: string): boolean;
  /** Returns the Events of a hook call. It calls {@link read}, and then {@link place}. */
  handle(payload: unknown, options?: ReadOptions): readonly WireEvent[];
  /**
   * Returns source and id of the first Event of a record. If a log has it, the call was stored
   * before. Restore its session first. Undefined without an idempotency key.
   */
  identify(record: HookRecord): { readonly source: string; readonly id: string } | undefined;
  /**
   * Adds Events from the past of a session, which another adapter of this agent made. They get the
   * source and the next positions of the session. A run that is open stays open.
   */
  append(session: string, events: readonly AepEvent[]): readonly WireEvent[];
  /**
   * Makes an Event at the next position of a session, such as an ack. Throws {@link AdapterError}
   * `unknown-session`.
   */
  createEvent(session: string, draft: EventDraft): WireEvent;
  /**
   * Makes the `control.accepted` for a command that answers a request. The request stays open until
   * a hook call shows what the agent has done. {@link place} then makes `attention.answered`: with
   * this answer, or with the one from the terminal if that came first. Throws {@link AdapterError}
   * `unknown-session`.
   */
  acceptAnswer(session: string, draft: AnswerDraft): WireEvent;
  /** Returns the open requests of a session. */
  requests(session: string): readonly RequestState[];
  /**
   * Returns when the agent's terminal asks the request of a call; undefined if the hook cannot
   * answer it. Throws {@link AdapterError} `invalid-payload`.
   */
  terminalPrompt(payload: unknown): TerminalPrompt | undefined;
  /**
   * Returns what the hook prints for the agent. Throws {@link AdapterError} `invalid-payload` if
   * the decision does not answer the call.
   */
  output(payload: unknown, decision: Decision): string;
}
