import { type AepEvent, digest, type JsonObject, type SeqPosition } from '@aepkit/envelope';
import { CORE_ATTRIBUTES } from '@aepkit/envelope/internal';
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
  readonly fingerprint: number;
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
  start?: string;
  hasEnded?: boolean;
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
  const session = state.sessions.get(key) ?? {
    key,
    nameKey: toMapKey(name),
    maxPosition: { epoch: -1, seq: -1 },
  };
  state.sessions.set(key, session);
  return session;
}

const MAX_KEY_CHARS = 256;
const FINGERPRINT_HEX_DIGITS = 13;
const MAX_QUOTED_CHARS = 64;
/** Attributes that are the same on every path that an Event takes. */
const STABLE_ATTRIBUTES: ReadonlySet<string> = new Set(
  CORE_ATTRIBUTES.filter((name) => name !== 'capture' && name !== 'data'),
);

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

/**
 * Hashes an Event as a JSON value, ignoring member order (AEP-0001 §7.4).
 *
 * The result is the digest's first 52 bits as a number, which takes a fifth of the memory of a
 * string. It's only compared for the same `(source, id)`, so the chance of a miss is 2^-52.
 */
export function computeFingerprint(event: AepEvent, { merged }: Required<StreamOptions>): number {
  const members = Object.entries(event).filter(
    ([name, value]) => value !== undefined && (!merged || STABLE_ATTRIBUTES.has(name)),
  );
  // A bigint has no digest, so it becomes a list. That is unambiguous, because extension attributes
  // are never lists.
  const comparable = Object.fromEntries(
    members.map(([name, value]) => [name, typeof value === 'bigint' ? [String(value)] : value]),
  ) as JsonObject;
  return Number.parseInt(digest(comparable).slice(0, FINGERPRINT_HEX_DIGITS), 16);
}
