import type { Capture, JsonObject } from '@aepkit/envelope';
import type { SessionSecrets } from '@aepkit/redaction';
import type { CeilingOptions, RequestMemory } from '@aepkit/taxonomy/internal';

import type { HookEvent } from './hook-event.js';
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
   * The home folder of the owner's agents. A request in which `~` stands for any other can only be
   * allowed with its preview.
   */
  readonly home?: string | undefined;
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
   * Whether `HookAdapter.reconcile` will learn when the agent is idle. If so, a hook only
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
  /**
   * Whether another process has the session open, so that the caller's exit doesn't end it.
   *
   * @defaultValue false
   */
  readonly isOpenElsewhere?: boolean | undefined;
  /**
   * Whether any open run is that other process's, and so goes on whatever the caller does.
   *
   * @defaultValue false
   */
  readonly isRunElsewhere?: boolean | undefined;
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
