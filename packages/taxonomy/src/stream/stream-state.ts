import { type AepEvent, digest, type JsonObject, type SeqPosition } from '@aepkit/envelope';
import { CORE_ATTRIBUTES } from '@aepkit/envelope/internal';
import { BoundedMap, ignoreErrors, resolveLimits } from '@aepkit/utils';

import type { FormField } from '../form.js';
import type { StreamIssue, StreamIssueCode } from './stream-issue.js';

/** Options of {@link StreamValidator}. `Infinity` turns a limit off. */
export interface StreamOptions {
  /**
   * Order of the Events. `emission` (default): as they were emitted, for the log of an emitter.
   * `arrival`: as a consumer received them. In that case late Events are valid, and open requests
   * are reported at the end.
   */
  readonly order?: 'emission' | 'arrival';
  /**
   * Whether copies of an Event took different paths. Their `capture`, `data` and extension
   * attributes may then differ. Default false.
   */
  readonly merged?: boolean;
  /**
   * Maximum number of remembered Events. Default: 200,000. If an older one is sent again, it counts
   * as new.
   */
  readonly maxEvents?: number;
  /**
   * Maximum number of remembered sessions. Default: 20,000. Order and end of older ones are no
   * longer checked.
   */
  readonly maxSessions?: number;
  /**
   * Maximum number of remembered runs, tool calls, steps, tasks and subagents together. Default:
   * 100,000. An older one that ends twice goes unnoticed. Commands and acks each have a separate
   * limit of the same size.
   */
  readonly maxUnits?: number;
  /**
   * Maximum number of remembered requests. Fields and choices of forms count as well. Default:
   * 50,000. Answers to older ones are not checked.
   */
  readonly maxRequests?: number;
}

/** Adds an issue about the Event that is being checked. Default severity: `error`. */
export type Report = (
  code: StreamIssueCode,
  message: string,
  path?: string,
  severity?: StreamIssue['severity'],
) => void;

/** An Event that has a position, with everything that a rule needs to check it. */
export interface Check {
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
  /** See {@link SessionState.nameKey}. */
  readonly nameKey: string | undefined;
  readonly isCommand: boolean;
}

interface SessionState {
  /** `(source, session)` as one key. */
  readonly key: string;
  /**
   * `session` alone as a key. A command names its session that way, because its own `source` is the
   * sender.
   */
  readonly nameKey: string;
  /** Highest position so far. */
  highest: SeqPosition;
  /** The `session.ended` Event, if there was one. */
  end?: { readonly id: string; readonly source: string; readonly at: SeqPosition };
  /** Requests that are not closed yet. */
  open?: Set<RequestState>;
}

/** A run, tool call, step, task or subagent. */
export interface UnitState {
  /** Map key of the id of the Event that started it. */
  start?: string;
  hasEnded?: boolean;
}

/** A request to a person. Also created if a later Event refers to it first. */
export interface RequestState {
  readonly id: string;
  readonly sessionKey: string;
  /** Position of the request. Missing while only later Events were seen. */
  raised?: SeqPosition;
  /** Whether the request states another `kind` than `form`. */
  isOtherKind?: boolean;
  form?: ReadonlyMap<string, FormField> | undefined;
  /** The Event that closed the request. */
  terminal?: { readonly type: string; readonly at: SeqPosition };
}

/** Everything that a {@link StreamValidator} remembers. All keys come from {@link toMapKey}. */
export interface StreamState {
  readonly options: Required<StreamOptions>;
  readonly events: BoundedMap<KnownEvent>;
  /** Positions that are taken. Only for the order `arrival`. */
  readonly positions: BoundedMap<true>;
  readonly sessions: BoundedMap<SessionState>;
  readonly units: BoundedMap<UnitState>;
  readonly requests: BoundedMap<RequestState>;
  readonly commands: BoundedMap<true>;
  /** Commands that were acknowledged. */
  readonly acks: BoundedMap<true>;
}

/** Creates an empty state. Throws RangeError or TypeError for invalid options. */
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

/** Returns the state of a session, and creates it at its first Event. */
export function findOrCreateSession(
  state: StreamState,
  source: string,
  name: string,
): SessionState {
  const key = toMapKey(source, name);
  const session = state.sessions.get(key) ?? {
    key,
    nameKey: toMapKey(name),
    highest: { epoch: -1, seq: -1 },
  };
  state.sessions.set(key, session);
  return session;
}

const MAX_KEY_CHARS = 256;
const MAX_QUOTED_CHARS = 64;
/** Attributes that are the same on every path that an Event takes. */
const STABLE_ATTRIBUTES: ReadonlySet<string> = new Set(
  CORE_ATTRIBUTES.filter((name) => name !== 'capture' && name !== 'data'),
);

/**
 * Returns one key for several strings. The lengths keep the parts apart. Long keys are hashed, so
 * that a limit on entries also limits memory.
 */
export function toMapKey(...parts: readonly string[]): string {
  let key = '';
  for (const part of parts) key += `${part.length}:${part}`;
  return key.length <= MAX_KEY_CHARS ? key : digest(key);
}

/** Returns a name from the sender, short enough to store. */
export function shorten(name: string, maxLength: number = MAX_KEY_CHARS): string {
  return name.length <= maxLength ? name : `${name.slice(0, maxLength)}…`.toWellFormed();
}

/** Returns a name from the sender, quoted for a sentence. */
export function quote(name: string): string {
  return JSON.stringify(shorten(name, MAX_QUOTED_CHARS));
}

/**
 * Returns a number that is equal for Events that are equal as JSON values, whatever the order of
 * their members (AEP-0001 §7.4).
 *
 * The number is the first 52 bits (13 hex digits) of the digest, and needs a fifth of the memory of
 * a string. It is only compared for the same `(source, id)`, so a difference is missed once in
 * 2^52.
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
  // `digest` throws for a number such as 1e999, which was parsed as Infinity.
  const numberAsString = (_name: string, value: unknown): unknown =>
    typeof value === 'number' ? String(value) : value;
  const hex =
    ignoreErrors(() => digest(comparable)) ?? digest(JSON.stringify(comparable, numberAsString));
  return Number.parseInt(hex.slice(0, 13), 16);
}
