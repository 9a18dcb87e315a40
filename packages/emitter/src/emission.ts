// Public types for sessions, commands and emissions. An emission is the second argument of `emit`.
import type { EffectiveAnswer, Rejection } from '@aepkit/client/control';
import type { AepEvent, Capture, ExtensionValue, Severity } from '@aepkit/envelope';
import type { PayloadOf, PayloadType } from '@aepkit/taxonomy';
import type { AgentType, RequestMemory, SessionType, VendorType } from '@aepkit/taxonomy/internal';
import { type Optional } from '@aepkit/utils';

import type { FlushOptions, FlushOutcome } from './flush.js';
import type { Run, RunOptions } from './run-types.js';

/** Any object but a collection. It's converted as `JSON.stringify` would convert it. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- only `any` admits an interface
type AnyObject = Readonly<Record<string, any>> & object & { readonly [Symbol.iterator]?: never };

/** A payload as a caller writes it: with objects of any type, and `undefined` if optional. */
type Input<T> = T extends object
  ? string extends keyof T
    ? AnyObject
    : { [Name in keyof T]: Input<T[Name]> | (undefined extends T[Name] ? undefined : never) }
  : T;

/** Optional attributes for any Event. */
export interface EmissionAttributes {
  /**
   * What the Event is about, such as a tool's name, but never content. When answering or closing a
   * request, this is the request's id.
   */
  readonly subject?: string | undefined;
  readonly run?: string | undefined;
  readonly step?: string | undefined;
  /**
   * The id of the Event that led to this one.
   *
   * @defaultValue the matching start Event, when ending a run, step, tool call or request
   */
  readonly cause?: string | undefined;
  /** @defaultValue `'notice'` for `attention.*` Events, otherwise `'info'` */
  readonly severity?: Severity | undefined;
  /**
   * Capture level of this Event. It can't exceed the emitter's ceiling. In a vendor type, strings
   * are content unless this is `metadata`: then they're redacted, and every reader sees them.
   */
  readonly capture?: Capture | undefined;
  readonly traceparent?: string | undefined;
  /**
   * An RFC 3339 string or a `Date`.
   *
   * @defaultValue the current time
   */
  readonly time?: string | Date | undefined;
  /** Extension attributes (AEP-0001 §5.4). If one is invalid, the Event is rejected. */
  readonly extensions?: Readonly<Record<string, ExtensionValue | undefined>> | undefined;
  /**
   * Your own members for `data`. They're redacted, but every reader sees them, so they must not
   * contain content (AEP-0002 §5.1.4).
   */
  readonly members?: AnyObject | undefined;
  /**
   * Allows the Event after `session.ended`, for example the end of a tool that was still running.
   */
  readonly late?: boolean | undefined;
}

/** Makes `data` optional if an empty object would be valid. */
type DataProperty<Data> =
  Record<string, never> extends Data
    ? { readonly data?: Data | undefined }
    : { readonly data: Data };

/** A type's `data`. Vendor types accept any object. */
type EmissionData<Type extends PayloadType | VendorType> = Type extends PayloadType
  ? DataProperty<Input<PayloadOf<Type>>>
  : DataProperty<AnyObject>;

/** Attributes that a type requires. */
type RequiredAttributes<Type extends string> = (Type extends `run.${string}`
  ? { readonly run: string }
  : unknown) &
  (Type extends `run.step.${string}` ? { readonly step: string } : unknown) &
  (Type extends 'attention.answered' | 'attention.resolved' | 'attention.timeout'
    ? { readonly subject: string }
    : unknown) &
  (Type extends 'control.accepted' | 'control.rejected' ? { readonly cause: string } : unknown);

/** Attributes and `data` of an Event. */
export type Emission<Type extends PayloadType | VendorType> = EmissionAttributes &
  EmissionData<Type> &
  RequiredAttributes<Type>;

/** Makes the argument optional if all of its properties are. */
type OptionalIfEmpty<Value> = object extends Value ? [emission?: Value] : [emission: Value];

/** Arguments of `emit` after the type. */
export type EmissionArguments<Type extends PayloadType | VendorType> = OptionalIfEmpty<
  Emission<Type>
>;

/** Arguments of `emitAgent` after the type. An Event about an agent has no session, run or step. */
export type AgentEmissionArguments<Type extends AgentType> = OptionalIfEmpty<
  Omit<EmissionAttributes, 'run' | 'step' | 'late'> & EmissionData<Type>
>;

/** Default attributes for all Events of a session. */
export type SessionAttributes = Pick<EmissionAttributes, 'extensions' | 'traceparent'>;

export type SessionEnd = EmissionAttributes & {
  readonly data?: Input<PayloadOf<'session.ended'>> | undefined;
  /**
   * Whether to close open requests with `attention.resolved` or `attention.timeout`.
   *
   * @defaultValue `'dismissed'`
   */
  readonly requests?: 'dismissed' | 'timeout';
};

type Request = PayloadOf<'attention.requested'>;

/** A question for a person (AEP-0002 §5.3). */
export interface Question
  extends
    Pick<Request, 'prompt'>,
    Optional<Pick<Request, 'options' | 'fields'>>,
    Input<Pick<Request, 'context'>> {
  /**
   * A `permission` without `options` offers `allow` and `deny`. An `input` also accepts free text.
   *
   * @defaultValue `'form'` with `fields`, `'input'` with `options`, otherwise `'permission'`
   */
  readonly kind?: Request['kind'] | undefined;
  /** Short name of what the question is about, such as a tool. Never content. */
  readonly subject?: string | undefined;
  /**
   * The run that's waiting for the decision. The question is withdrawn when it's stopped or ends.
   *
   * @defaultValue the turn whose code is asking, except in browsers
   */
  readonly run?: string | undefined;
  /** Id of the Event that led to the question, such as a `tool.requested`. */
  readonly cause?: string | undefined;
  /**
   * How long to wait for the decision, in milliseconds.
   *
   * A new tab can't see a question that has aged out of the log, so set this in a server.
   *
   * @defaultValue Infinity
   */
  readonly timeoutMs?: number | undefined;
  /** Withdraws the question when aborted. */
  readonly signal?: AbortSignal | undefined;
}

/** Result of `session.ask`. Only an `answered` one has `option`, `text` or `values`. */
export interface Decision extends EffectiveAnswer {
  /** `dismissed`: the question was withdrawn, or its turn or session was stopped or has ended. */
  readonly outcome: 'answered' | 'timeout' | 'dismissed';
  /** With `timeout`: why nobody was able to allow it, if part of the question was hidden. */
  readonly detail?: string;
}

/** A session owned by an emitter, which is the only one to assign its positions (AEP-0001 §5.2). */
export interface Session {
  readonly name: string;
  readonly source: string;
  readonly epoch: number;
  /** Whether `session.ended` was emitted, in this process or before. */
  readonly ended: boolean;
  /** Ids of the open attention requests, oldest first. */
  readonly openRequests: readonly string[];
  /**
   * Aborts when someone cancels the whole session, unless the emitter has `onCommand`. When it
   * does, stop working and end the session. To stop with a single turn, use {@link Run.signal}.
   *
   * A run whose Events you emit by hand has no signal of its own, so cancelling it aborts this one.
   * It's replaced by a fresh signal once you've ended that run.
   */
  readonly signal: AbortSignal;
  /**
   * Reports `work` as a turn, which finishes when `work` returns and fails when it throws. You get
   * its result or error unchanged. A string result is reported as the agent's final message. If the
   * turn is stopped from the start, `work` isn't called, and you get the signal's reason.
   *
   * Since an error may end the process, the emitter tries to send its Event before it's rethrown.
   * That takes up to a second, and ends sooner if the endpoint is known to be down.
   *
   * @example
   * ```ts
   * await session.run('Check the backups', (run) => run.tool('verify', { day: 1 }, verify));
   * ```
   */
  run<Result>(
    options: string | RunOptions,
    work: (run: Run) => Result | PromiseLike<Result>,
  ): Promise<Result>;
  /** Starts a turn that you end yourself, for example from the callbacks of a framework. */
  startRun(options?: string | RunOptions): Run;
  /**
   * Asks a person for permission, and rejects unless they allow it. A question with its own
   * `options` or `fields`, or of another `kind`, resolves with any decision. In a stopped turn or
   * session, every question is `dismissed`.
   *
   * @throws {@link EmitterError} `denied`, with the {@link Decision} as its `cause`, if a
   * permission is denied, times out or is dismissed; `cannot-ask` if no answer can arrive;
   * `undelivered` if the question can't be sent; or any error from `emit`
   *
   * @example
   * ```ts
   * try {
   *   await session.ask('Delete the old backups?');
   *   deleteBackups();
   * } catch (error) {
   *   if (!(error instanceof EmitterError && error.code === 'denied')) throw error;
   * }
   * ```
   */
  ask(question: string | Question): Promise<Decision>;
  /**
   * Await this wherever your program can safely pause. If the session is paused, it reports the
   * `paused` phase and waits for a resume or cancel; otherwise it resolves immediately. If the
   * emitter has `onCommand`, those commands go there instead.
   */
  resumed(): Promise<void>;
  /**
   * Queues an Event and returns its id. Transport errors are never thrown.
   *
   * `data` is converted as `JSON.stringify` would convert it. A cycle becomes `'[Circular]'`, a
   * bigint a string of its digits, and a getter that throws `'[Unreadable]'`. Oversized content is
   * truncated, or else left out. Each of these is reported to `onIssue`. Half of a surrogate pair
   * becomes U+FFFD.
   *
   * `session.ended` closes open requests first, as `end` does.
   *
   * `data` can have 16,777,216 characters, with each value counting as 16 more. A second end is
   * rejected for the session's last 10,000 runs, calls, closed requests and acks.
   *
   * A vendor type has no schema, so its strings are content. At `metadata`, it keeps only numbers,
   * booleans and nulls, under names of up to 64 ASCII letters, digits and `_$.-`, and loses any
   * list with a string in it. A secret that's a number is only removed under a name such as
   * `password`. If it's sent at a higher level, a reader who may only see `metadata` gets no `data`
   * at all. Its category can be any word but `control`. Commands and `attention.routed` can't be
   * emitted.
   *
   * @throws {@link EmitterError} if the Event is invalid. Nothing is sent, and no position is used
   *
   * @example
   * ```ts
   * const tool = { name: 'Bash', call_id: 'c1' };
   * const call = session.emit('tool.requested', { run, data: { tool, args } });
   * ```
   */
  emit<Type extends SessionType | VendorType>(
    type: Type,
    ...emission: EmissionArguments<Type>
  ): string;
  /**
   * Ends the session: closes open requests, cancels open turns, marks unfinished tool calls, and
   * emits `session.ended`. Returns the id of that Event (AEP-0002 §7.2).
   *
   * If the session has already ended or the emitter is closed, it only warns and returns
   * `undefined`, so it's safe in a `finally` block.
   */
  end(emission?: SessionEnd): string | undefined;
  /**
   * Releases the session without ending it, so that another process can continue it. Its open turns
   * are cancelled, and afterwards `emit` throws `closed`.
   *
   * Commands only reach that process once this emitter's socket has closed. If your processes take
   * turns while they stay connected, give each turn its own session with `prefix` instead.
   *
   * Until you release it, each reconnect claims the session again. If another process has continued
   * it by then, that claim is in a superseded epoch, which `aep validate` reports as
   * `epoch-return`.
   */
  release(): void;
  /** Flushes the session's emitter. */
  flush(options?: FlushOptions): Promise<FlushOutcome>;
  /** Warns the developer through the session's emitter, as `emitter.warn` does. */
  warn(message: string): void;
}

/** The validated answer from a `control.attention.respond` command. */
export interface CheckedAnswer {
  /** The open request being answered. */
  readonly request: RequestMemory;
  /**
   * Answer to use. Text that names an option is replaced by that option, and unknown fields of a
   * form are removed (AEP-0002 §5.3, AEP-0008).
   */
  readonly answer: EffectiveAnswer;
}

/** Session for `execute`. Its Events have the command as their default cause (AEP-0004 §6). */
export interface CommandSession extends Session {
  /**
   * Reports that the answer of a `control.attention.respond` has taken effect. Emits
   * `attention.answered` and `attention.resolved` with the subject, cause and run of the request
   * (AEP-0004 §5).
   *
   * The `by` of the answer is whoever signed in if the transport is a server's own, and otherwise
   * the command's `agent`, which is only the sender's own claim.
   *
   * @throws {@link EmitterError} `unknown-request` for a command of another type, and
   * `second-terminal` if the request is already closed
   */
  settle(): void;
}

/** An agent's decision on a command (AEP-0004 §3). */
export type CommandDecision =
  /**
   * The agent is going to try. `execute` runs once, after the ack. Events that it emits on its
   * `session` have the command as their default cause.
   */
  | {
      readonly type: 'accepted';
      readonly execute?: (session: CommandSession, ack: AepEvent) => void | Promise<void>;
    }
  /** The agent declines. `detail` is only sent at the capture levels `redacted` and `full`. */
  | Rejection;

/**
 * Decides on a command for one of the emitter's sessions. It is called once per command, even if
 * the command arrives again. It must only decide: put the work into `execute`. If it takes longer
 * than four fifths of `ackWindowMs`, the emitter answers `busy` and ignores the decision.
 *
 * The emitter itself answers `invalid` in these cases. It checks them again when it creates the
 * ack:
 *
 * - The session has ended.
 * - A `control.attention.respond` does not match an open request (AEP-0002 §5.3, AEP-0008).
 * - A `control.cancel` names a run that has ended or is unknown.
 *
 * `respond` is the checked answer of a `control.attention.respond`.
 */
export type CommandHandler = (
  command: AepEvent,
  session: Session,
  respond?: CheckedAnswer,
) => CommandDecision | Promise<CommandDecision>;
