import { type AepEvent, CORE_ATTRIBUTES, digest, type JsonObject } from '@aepkit/envelope';
import { BoundedMap, resolveLimits, type SeqPosition } from '@aepkit/envelope/internal';

import type { FormField } from '../form.js';

/** Options of {@link StreamValidator}. `Infinity` turns a limit off. */
export interface StreamOptions {
  /**
   * Order of the Events. `emission` (default): as they were emitted, for the log of an emitter. `arrival`: as a consumer received them.
   * Late Events are valid then, and open requests are reported at the end.
   */
  readonly order?: 'emission' | 'arrival';
  /** Whether copies of an Event took different paths. Their `capture`, `data` and extension attributes may differ then. Default false. */
  readonly merged?: boolean;
  /** Maximum number of remembered Events. Default: 200,000. If an older one is sent again, it counts as new. */
  readonly maxEvents?: number;
  /** Maximum number of remembered sessions. Default: 20,000. Order and end of older ones are no longer checked. */
  readonly maxSessions?: number;
  /**
   * Maximum number of remembered runs, tool calls, steps, tasks and subagents together, and of commands and acks. Default: 100,000. A second
   * end of an older one is not noticed.
   */
  readonly maxUnits?: number;
  /**
   * Maximum number of remembered requests. Fields and choices of forms count as well. Default: 50,000. Answers to older
   * ones are not checked.
   */
  readonly maxRequests?: number;
}

/** Position of an Event, with the keys of its session. */
export interface KeyedPosition extends SeqPosition {
  /** `(source, session)` as one key. */
  readonly sessionKey: string;
  /** The name of the session as a key. */
  readonly nameKey: string;
}

/** An Event that later ones may refer to. */
export interface KnownEvent {
  readonly fingerprint: number;
  /** Shortened if it is long. */
  readonly type: string;
  readonly command: boolean;
  /** The name of the session as a key. */
  readonly nameKey: string | undefined;
}

interface SessionState {
  /** Highest position so far. */
  epoch: number;
  seq: number;
  /** The name of the session as a key. */
  readonly nameKey: string;
  /** The `session.ended` Event, if there was one. */
  end: { readonly id: string; readonly source: string; readonly at: SeqPosition } | undefined;
  /** Open requests by key. */
  open: Map<string, RequestState> | undefined;
}

/** A request to people. Also created if a later Event refers to it first. */
export interface RequestState {
  readonly key: string;
  readonly id: string;
  readonly sessionKey: string;
  /** Position of the request, or `undefined` while only later Events were seen. */
  raised: SeqPosition | undefined;
  kind: string | undefined;
  form: ReadonlyMap<string, FormField> | undefined;
  terminal: { readonly type: string; readonly at: SeqPosition } | undefined;
}

interface UnitState {
  start: string | undefined;
  ended: boolean;
}

/** Everything that a {@link StreamValidator} remembers. */
export interface StreamState {
  readonly options: Required<StreamOptions>;
  readonly events: BoundedMap<KnownEvent>;
  readonly positions: BoundedMap<true>;
  readonly sessions: BoundedMap<SessionState>;
  readonly units: BoundedMap<UnitState>;
  readonly requests: BoundedMap<RequestState>;
  readonly commands: BoundedMap<true>;
  readonly acks: BoundedMap<true>;
}

/** Creates an empty state. Throws RangeError or TypeError for invalid options. */
export function streamState({ order = 'emission', merged = false, ...limits }: StreamOptions): StreamState {
  if (!['emission', 'arrival'].includes(order)) throw new TypeError('order must be emission or arrival');
  const options = { order, merged, ...resolveLimits(limits, { maxEvents: 200_000, maxSessions: 20_000, maxUnits: 100_000, maxRequests: 50_000 }) };
  const sessions = new BoundedMap<SessionState>(options.maxSessions);
  return {
    options,
    events: new BoundedMap(options.maxEvents),
    positions: new BoundedMap(options.maxEvents),
    sessions,
    units: new BoundedMap(options.maxUnits),
    requests: new BoundedMap(Infinity, { maxSize: options.maxRequests, onEvict: (request) => sessions.touch(request.sessionKey)?.open?.delete(request.key) }),
    commands: new BoundedMap(options.maxUnits),
    acks: new BoundedMap(options.maxUnits),
  };
}

/** Returns the state of a session, and creates it at its first Event. */
export function sessionOf(state: StreamState, { sessionKey, nameKey }: KeyedPosition): SessionState {
  const known = state.sessions.touch(sessionKey);
  if (known !== undefined) return known;
  const session: SessionState = { nameKey, epoch: -1, seq: -1, end: undefined, open: undefined };
  state.sessions.set(sessionKey, session);
  return session;
}

const MAX_KEY_CHARS = 256;
const MAX_QUOTED_CHARS = 64;
/** Attributes that are the same on every path that an Event takes. */
const STABLE_ATTRIBUTES: ReadonlySet<string> = new Set(CORE_ATTRIBUTES.filter((name) => name !== 'capture' && name !== 'data'));

/**
 * Returns one key for several strings. Different strings always have different keys. Long keys are hashed, so that a limit on entries also
 * limits memory.
 */
export function keyOf(...parts: readonly string[]): string {
  let key = '';
  for (const part of parts) key += `${part.length}:${part}`;
  return key.length <= MAX_KEY_CHARS ? key : digest(key);
}

/** Shortens a name from the sender for a report. */
export function cut(name: string): string {
  return name.length <= MAX_KEY_CHARS ? name : `${name.slice(0, MAX_KEY_CHARS)}…`.toWellFormed();
}

/** Returns a name from the sender, quoted for a sentence. */
export function quoted(name: string): string {
  return JSON.stringify((name.length > MAX_QUOTED_CHARS ? `${name.slice(0, MAX_QUOTED_CHARS)}…` : name).toWellFormed());
}

/**
 * Returns a number that is equal for Events that are equal as JSON values, whatever the order of their members (AEP-0001 §7.4). It has 52
 * bits of the digest. It is only compared for the same `(source, id)`, so a difference is missed once in 2^52. A number needs a fifth of
 * the memory of a string.
 */
export function fingerprint(event: AepEvent, merged: boolean): number {
  return Number.parseInt(digestOf(event, merged).slice(0, 13), 16);
}

function digestOf(event: AepEvent, merged: boolean): string {
  const members = Object.entries(event).filter(([name, value]) => value !== undefined && (!merged || STABLE_ATTRIBUTES.has(name)));
  // A list cannot be confused with a value, because extension attributes are never lists.
  const comparable = Object.fromEntries(members.map(([name, value]) => [name, typeof value === 'bigint' ? [String(value)] : value])) as JsonObject;
  try {
    return digest(comparable);
  } catch {
    // A number beyond the range of doubles has no canonical form.
    return digest(JSON.stringify(comparable, (_name, value: unknown) => (typeof value === 'number' ? String(value) : value)));
  }
}
