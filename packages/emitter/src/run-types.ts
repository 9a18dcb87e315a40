import type { PayloadOf } from '@aepkit/taxonomy';

/** Returns what the readers of your Events may learn about an error, if anything. */
export type DescribeError = (error: unknown) => string | undefined;

/** Describes a turn. Passing a string instead is short for `{ prompt }`. */
export interface RunOptions {
  /** What the agent was asked to do. */
  readonly prompt?: string | undefined;
  /**
   * What started the turn.
   *
   * @defaultValue `'user'`
   */
  readonly trigger?: PayloadOf<'run.started'>['trigger'];
  /**
   * The W3C trace context of the turn, such as a request's `traceparent` header. The Events of the
   * turn and its calls carry it unchanged (AEP-0001 §5.1). A malformed one is left out, and
   * reported to `onIssue`.
   *
   * @defaultValue the session's
   */
  readonly traceparent?: string | null | undefined;
  /**
   * Your own way to stop the turn, such as a request's signal or `AbortSignal.timeout(60_000)`. A
   * timeout fails the turn, and any other reason cancels it.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called if its session ends or its emitter closes, as your last chance to report before the
   * turn is cancelled. The signal can't tell you that once it has aborted. Exceptions are ignored.
   */
  readonly onShutdown?: (() => void) | undefined;
  /** Replaces the emitter's `describeError` for this turn and its calls. */
  readonly describeError?: DescribeError | undefined;
  /**
   * Leaves errors' messages out even if there's no `describeError`. It's meant for integrations,
   * which can't know who reads an emitter's Events.
   */
  readonly hideErrors?: true | undefined;
}

/** The question to ask before a tool runs. A string is short for `{ prompt }`. */
export interface ToolQuestion {
  /** @defaultValue the tool's name and all of its arguments */
  readonly prompt?: string | undefined;
  /**
   * How long to wait before the call counts as denied, in milliseconds.
   *
   * @defaultValue Infinity
   */
  readonly timeoutMs?: number | undefined;
  /** Withdraws the question, which denies the call. */
  readonly signal?: AbortSignal | undefined;
}

export interface ToolOptions {
  /** Runs the tool only if a person allows it. `true` shows them its name and arguments. */
  readonly ask?: boolean | string | ToolQuestion | undefined;
  /** The model's id for the call. Without one, or if it was used before, it gets a new id. */
  readonly callId?: string | undefined;
}

export interface TextOptions {
  /**
   * `true` ends the message with this piece, and `false` keeps it open even if a call starts.
   *
   * @defaultValue it ends at the turn's next call or question
   */
  readonly end?: boolean | undefined;
}

export interface EnterOptions {
  /** Stops those questions and turns while this turn carries on, as a tool's own timeout should. */
  readonly signal?: AbortSignal | undefined;
}

/** The token usage of one model response. Omitted counts are treated as 0. */
export interface Usage {
  /** The provider's model id, which the monitor uses to look up its price. */
  readonly model?: string | undefined;
  /**
   * All input tokens, including those read from or written to the cache. If a response leaves a
   * count out, so does the turn's total.
   */
  readonly inputTokens?: number | undefined;
  /** All output tokens, including reasoning. */
  readonly outputTokens?: number | undefined;
  readonly cacheReadTokens?: number | undefined;
  readonly cacheWriteTokens?: number | undefined;
  /** What you were charged, in US dollars. Without it, the monitor estimates from list prices. */
  readonly costUsd?: number | undefined;
}

/**
 * A turn: one prompt and the work that follows (AEP-0002 §5.3). Problems with reporting never reach
 * your code, and go to the emitter's `onIssue`. Only the first of `finish`, `fail` and `cancel`
 * counts.
 *
 * Once a turn is stopped or has ended, its open questions are withdrawn, a later Allow is refused,
 * and no more of its tools start. A stopped turn is reported as cancelled, however you end it.
 */
export interface Run {
  /** The `run` attribute of its Events. */
  readonly id: string;
  /** The trace context of its Events, if it was given a valid one. */
  readonly traceparent: string | undefined;
  /**
   * Aborts when the turn is cut short: a person stops it or its session, the `signal` that you
   * passed aborts, the turn that it was started in is cut short, its session ends or its emitter
   * closes. It also aborts if you fail or cancel the turn, or finish it while a tool is running.
   *
   * The reason is your signal's, or else an `AbortError`. After a person's stop, its `by` is
   * `'control'`. If the session ends or the emitter closes, it's `'shutdown'`, and the turn ends at
   * once instead of waiting for you.
   */
  readonly signal: AbortSignal;
  /**
   * Streams the next piece of the agent's message, and ignores an empty one. Pieces are joined into
   * one `x.aepkit.message.delta` about every 100 ms, which never ends in half a character. At the
   * next call or question, or when the turn stops or ends, the whole message follows as
   * `x.aepkit.message.replied` (AEP-0007).
   *
   * A secret can span two pieces, so they only have text if the ceiling for `message` is `full`.
   *
   * The first piece is sent at once, and a blank message is dropped. Both Events have the message's
   * id as `subject`, and their text in `data.text`. If calls can start while the model is still
   * writing, pass `{ end: true }` with the last piece and `{ end: false }` with the others, or a
   * secret could be split where redaction won't find it.
   *
   * @example
   * ```ts
   * for await (const chunk of stream) run.text(chunk.text);
   * ```
   */
  text(piece: string | null | undefined, options?: TextOptions): void;
  /**
   * Calls `execute(args, { signal })`, and reports the call with its duration and outcome. You get
   * exactly the value that `execute` returned or threw. It passes a {@link checkpoint} first.
   *
   * With `ask`, it rejects like {@link ToolCall.ask} unless a person allows the call.
   *
   * @example
   * ```ts
   * const receipt = await run.tool('refund', { order: 4711 }, refund, { ask: true });
   * ```
   */
  tool<Args, Result>(
    name: string,
    args: Args,
    execute: (args: Args, context: { readonly signal: AbortSignal }) => Result,
    options?: ToolOptions,
  ): Promise<Awaited<Result>>;
  /** Reports the start of a call that a framework runs for you. Otherwise, use {@link tool}. */
  startTool(name: string, args: unknown, callId?: string): ToolCall;
  /**
   * Reports `work` as a subagent called `name`, and gives you what it returned or threw. The page
   * shows it as one line with its `task`, the calls made through `subagent`, and a string result.
   *
   * It's sent as a call of the tool `Agent` with a pair of `delegation.subagent.*` Events
   * (AEP-0002 §5.3). Their subject is that call's id, and the `subagent` in the data of its calls.
   *
   * @example
   * ```ts
   * await run.subagent('billing', 'Check order 7', (subagent) => subagent.tool('find', 7, find));
   * ```
   */
  subagent<Result>(
    name: string,
    task: string,
    work: (subagent: Subagent) => Result,
  ): Promise<Awaited<Result>>;
  /**
   * Waits while the session is paused. Rejects with `signal.reason` if the turn has been stopped,
   * and with an `AbortError` if it has ended.
   *
   * It also waits while the emitter's queue is over half full and its endpoint keeps accepting.
   */
  checkpoint(): Promise<void>;
  /**
   * Calls `work` as part of this turn: the questions that it asks and the turns that it starts,
   * however deep down, are stopped with this one. If the turn has already been stopped or has
   * ended, it rejects like {@link checkpoint} instead. `session.run` and {@link tool} do this for
   * you, so you only need it around a tool that you report with {@link startTool}.
   *
   * It relies on `AsyncLocalStorage`. In a browser, pass `signal` on yourself.
   *
   * Also pass `signal` to work that may start after the turn has ended. If several turns share a
   * job queue, wrap each job in `AsyncResource.bind`, or it may be stopped with the wrong turn.
   */
  enter<Result>(work: () => Result, options?: EnterOptions): Promise<Awaited<Result>>;
  /**
   * Reports the tokens of one response as `x.aepkit.run.usage`, so its cost shows at once.
   * `run.finished` carries the totals.
   *
   * @example
   * ```ts
   * run.usage({ model: 'claude-sonnet-4-5', inputTokens: 1200, outputTokens: 80 });
   * ```
   */
  usage(usage: Usage): void;
  /** Ends the turn, optionally with a final message. One that you've streamed isn't repeated. */
  finish(summary?: string): void;
  /** Ends the turn as failed, or as cancelled for an `AbortError`. */
  fail(error: unknown): void;
  /** Ends the turn as cancelled. */
  cancel(): void;
  /** @internal Waits briefly for its Events to be sent, before an error may end the process. */
  deliver(): Promise<void>;
}

/**
 * Reports the calls of a subagent, and can stand in for its turn. Its tokens count toward the turn,
 * and `text` is ignored, since that isn't part of the turn's answer.
 */
export type Subagent = Pick<Run, 'signal' | 'text' | 'tool' | 'startTool' | 'usage'>;

/** A tool call in progress. Only the first outcome you report counts. */
export interface ToolCall {
  /**
   * Resolves if a person allows the call. Otherwise, it ends the call and rejects. After a stop,
   * the rejection is `run.signal.reason`.
   *
   * @throws {@link EmitterError} `denied` if the call isn't allowed, or any error from
   * `session.ask`
   */
  ask(question?: string | ToolQuestion): Promise<void>;
  /** Ends the call as blocked by a rule of your program. */
  deny(): void;
  /** Ends a call that never started, and tells every reader so. */
  cancel(): void;
  /**
   * Ends the call with its result. An MCP error, `{ isError: true, content: […] }`, fails it
   * instead. `durationMs` defaults to the time since the call started, or since it was allowed.
   */
  complete(result?: unknown, durationMs?: number): void;
  /** Ends the call as failed. The emitter's `describeError` decides what its Event says. */
  fail(error: unknown, durationMs?: number): void;
}
