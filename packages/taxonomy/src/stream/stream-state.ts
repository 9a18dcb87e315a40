import { type AepEvent, digest, type SeqPosition } from '@aepkit/envelope';
import { BoundedMap, resolveLimits } from '@aepkit/utils';

import type { FormField } from '../form.js';
import type { StreamIssue, StreamIssueCode } from './stream-issue.js';

/** How to interpret a stream, and how much of it to remember. `Infinity` disables a limit. */
export interface StreamOptions {
  /**
   * Whether Events are in `emission` order, as in an emitter's log, or in the `arrival` order that
   * a consumer saw. With `arrival`, late Events are valid, and open requests are reported at the
   * end.
   *
   * @defaultValue `'emission'`
   */
  readonly order?: 'emission' | 'arrival';
  /**
   * Whether copies of an Event took different paths. Their `capture`, `data` and extension
   * attributes may then differ.
   *
   * @defaultValue false
   */
  readonly merged?: boolean;
  /**
   * How many Events to remember. An older one that's redelivered counts as new.
   *
   * @defaultValue 200_000
   */
  readonly maxEvents?: number;
  /**
   * How many sessions to remember. Ordering and ends aren't checked for older ones.
   *
   * @defaultValue 20_000
   */
  readonly maxSessions?: number;
  /**
   * How many runs, tool calls, steps, tasks and subagents to remember in total. An older one can
   * end twice unnoticed. The same limit applies separately to commands and to acks.
   *
   * @defaultValue 100_000
   */
  readonly maxUnits?: number;
  /**
   * How many requests to remember, counting each form field and choice too. Answers to older ones
   * aren't checked.
   *
   * @defaultValue 50_000
   */
  readonly maxRequests?: number;
}

/** Reports an issue with the current Event, as an error unless `severity` says otherwise. */
export type Report = (
  code: StreamIssueCode,
  message: string,
  path?: string,
  severity?: StreamIssue['severity'],
) => void;

/** An Event that has a position, with everything that a rule needs to check it. */
export interface RuleContext {
  readonly state: StreamState;
  readonly event: AepEvent;
  readonly session: SessionState;
  readonly position: SeqPosition;
  readonly report: Report;
}

/** An Event that later ones may refer to. */
interface KnownEvent {
  readonly fingerprint: bigint;
  /** Shortened if it is long. */
  readonly type: string;
  readonly nameKey: string | undefined;
  readonly isCommand: boolean;
}

interface SessionState {
  /** `(source, session)` as one key. */
  readonly key: string;
  /**
   * The key for `session` alone, which is all a command has, since its `source` is its sender's.
   */
  readonly nameKey: string;
  /** Highest position so far. */
  maxPosition: SeqPosition;
  /** The `session.ended` Event, if there was one. */
  end?: { readonly id: string; readonly source: string; readonly at: SeqPosition };
  /** Requests that are not closed yet. */
  open?: Set<RequestState>;
}

/** A run, tool call, step, task or subagent. */
export interface UnitState {
  /** The start Event's id, as a map key. */
  start: string | undefined;
  hasEnded: boolean;
}

/** An attention request. It may be created early, by an Event that refers to it. */
export interface RequestState {
  readonly id: string;
  readonly sessionKey: string;
  /** The request's position, once the request itself has been seen. */
  raised?: SeqPosition;
  /** Whether the request has a `kind` other than `form`. */
  isOtherKind?: boolean;
  form?: ReadonlyMap<string, FormField> | undefined;
  /** The Event that closed the request. */
  terminal?: { readonly type: string; readonly at: SeqPosition };
}

/** Everything that a {@link StreamValidator} remembers. All keys come from {@link toMapKey}. */
export interface StreamState {
  readonly options: Required<StreamOptions>;
  readonly events: BoundedMap<KnownEvent>;
  /** Positions already used. Only tracked in `arrival` order. */
  readonly positions: BoundedMap<true>;
  readonly sessions: BoundedMap<SessionState>;
  readonly units: BoundedMap<UnitState>;
  readonly requests: BoundedMap<RequestState>;
  readonly commands: BoundedMap<true>;
  /** Commands that were acknowledged. */
  readonly acks: BoundedMap<true>;
}

export function createStreamState({
  order = 'emission',
  merged = false,
  ...limits
}: StreamOptions): StreamState {
  if (!['emission', 'arrival'].includes(order)) {
    throw new TypeError('order must be emission or arrival');
  }
  const options = {
    order,
    merged,
    ...resolveLimits(limits, {
      maxEvents: 200_000,
      maxSessions: 20_000,
      maxUnits: 100_000,
      maxRequests: 50_000,
    }),
  };
  const sessions = new BoundedMap<SessionState>(options.maxSessions);
  return {
    options,
    events: new BoundedMap(options.maxEvents),
    positions: new BoundedMap(options.maxEvents),
    sessions,
    units: new BoundedMap(options.maxUnits),
    requests: new BoundedMap(Infinity, {
      maxSize: options.maxRequests,
      onEvict: (request) => sessions.touch(request.sessionKey)?.open?.delete(request),
    }),
    commands: new BoundedMap(options.maxUnits),
    acks: new BoundedMap(options.maxUnits),
  };
}

export function findOrCreateSession(
  state: StreamState,
  source: string,
  name: string,
): SessionState {
  const key = toMapKey(source, name);
  const known = state.sessions.touch(key);
  if (known !== undefined) return known;
  const session = { key, nameKey: toMapKey(name), maxPosition: { epoch: -1, seq: -1 } };
  state.sessions.set(key, session);
  return session;
}

const MAX_KEY_CHARS = 256;
const MAX_QUOTED_CHARS = 64;

/**
 * Joins strings into an unambiguous, length-prefixed key. Long keys are hashed, so that limiting
 * the number of entries also limits memory.
 */
export function toMapKey(...parts: readonly string[]): string {
  let key = '';
  for (const part of parts) key += `${part.length}:${part}`;
  return key.length <= MAX_KEY_CHARS ? key : digest(key);
}

/** Truncates an untrusted name for storage. */
export function shorten(name: string, maxLength: number = MAX_KEY_CHARS): string {
  return name.length <= maxLength ? name : `${name.slice(0, maxLength)}…`.toWellFormed();
}

/** Truncates and quotes an untrusted name for a message. */
export function quote(name: string): string {
  return JSON.stringify(shorten(name, MAX_QUOTED_CHARS));
}
