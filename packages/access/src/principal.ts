import type { Capture } from '@aepkit/envelope';

/**
 * Something a caller is allowed to do. `emit`: send Events. `observe`: read them. `control`: send
 * commands to agents. `metrics`: read the endpoint's metrics, which `observe` includes. `owner`:
 * change the endpoint's settings and stored data.
 */
export type Scope = 'emit' | 'observe' | 'control' | 'metrics' | 'owner';

/**
 * Scopes of a token with all rights. `metrics` is omitted because `observe` includes it, and
 * `owner` because only the `ownerToken` option grants it.
 */
export const SCOPES: readonly Scope[] = Object.freeze(['emit', 'observe', 'control'] as const);

/** The user who runs the endpoint. Only their hooks store Events under this name. */
export const OWNER = 'owner';
/** Sender name for Events from the owner's other programs. See {@link emitsAs}. */
export const LOCAL_PROGRAMS = 'local:agents';
/** Name and sender of all callers without a token. */
export const ANONYMOUS = 'anonymous';
/** Sender of Events that a history stored before it recorded senders. */
export const UNKNOWN = 'unknown';

/** Restricts a caller to certain Events. If both lists are set, an Event must match both. */
export interface Restriction {
  /** Allowed values of `agent`. Default: all. */
  readonly agent?: readonly string[];
  /** Allowed values of `session`. Default: all. */
  readonly session?: readonly string[];
}

/** A token's {@link Restriction}, plus any limit to its own sessions. */
export interface CallerRestriction extends Restriction {
  /** Senders whose sessions the caller can read and control. Default: all. */
  readonly sender?: readonly string[];
}

/** The caller behind a request. It contains no secrets. */
export interface Principal {
  /** Name of the token, or `anonymous`. */
  readonly name: string;
  /** The sender that the caller acts for, as a browser does for its token. Default: `name`. */
  readonly sender?: string | undefined;
  /** The caller's rights. `control` needs a token (AEP-0004 §4.1). */
  readonly scopes: ReadonlySet<Scope>;
  /** Whether the caller sent a known token. */
  readonly authenticated: boolean;
  /** Highest capture level that the caller can read. Default: Events as stored. */
  readonly ceiling?: Capture | undefined;
  /**
   * The only Events that the caller can send, read and control. The hub enforces it. Default: all.
   */
  readonly only?: CallerRestriction | undefined;
  /** Identifies the configured token. A new token with the same name gets a different id. */
  readonly tokenId?: string;
  /** Events or requests per second that this token may send. Default: the endpoint's limit. */
  readonly rate?: number | undefined;
  /** Set for the limited owner token. Its holder gets all rights with `proveOwner`. */
  readonly needsProof?: true;
  /**
   * Set for the hooks of the owner's agents, never for a token. Only hooks can append to the
   * owner's sessions or refer to files and processes on this machine.
   */
  readonly isHook?: true;
}

/** Identifies a caller across restarts. It contains no secrets. */
export type CallerId = Pick<Principal, 'name' | 'tokenId'>;

/**
 * Returns whether a caller's restriction allows an Event, or any other object with `agent` and
 * `session`.
 */
export function mayAccess(
  { only }: Principal,
  {
    agent = '',
    session = '',
  }: { readonly agent?: string | undefined; readonly session?: string | undefined },
): boolean {
  return (only?.agent?.includes(agent) ?? true) && (only?.session?.includes(session) ?? true);
}

/**
 * Returns who a caller acts for: {@link OWNER}, the name of a token, or {@link ANONYMOUS}. Its
 * limits count under this name, and its commands are stored with it. For its Events, see
 * {@link emitsAs}.
 */
export function senderOf({ sender, name }: Principal): string {
  return sender ?? name;
}

/**
 * Returns the sender that is stored with a caller's Events, and so owns their sessions.
 *
 * Many callers act for the owner, including a token that any agent can read. Unless they are hooks,
 * their Events come from {@link LOCAL_PROGRAMS}. A stored {@link OWNER} therefore always means the
 * owner's own agents.
 */
export function emitsAs(principal: Principal): string {
  const sender = senderOf(principal);
  return sender === OWNER && principal.isHook !== true ? LOCAL_PROGRAMS : sender;
}

/** Returns a stored sender, unless it's the owner. Secrets are remembered under this name. */
export function toStranger(sender: string | undefined): string | undefined {
  return sender === OWNER || sender === UNKNOWN ? undefined : sender;
}

/**
 * Returns the sender of untrusted Events that another sender forwards, such as `anonymous@laptop`.
 */
export function toKeylessSender(passedOnBy: string): string {
  return `${ANONYMOUS}@${passedOnBy}`;
}

/** Returns who delivered a sender's Events: `laptop` for `anonymous@laptop`. */
export function findDeliverer(sender: string): string {
  return sender.slice(sender.indexOf('@') + 1);
}

const TOKEN_NAME = /^[A-Za-z0-9._-]{1,64}$/;

/**
 * Returns whether a value is a valid name for a token or a person. Reserved sender names aren't.
 */
export function isTokenName(name: unknown): boolean {
  const isReserved = name === OWNER || name === ANONYMOUS || name === UNKNOWN;
  return typeof name === 'string' && TOKEN_NAME.test(name) && !isReserved;
}

/**
 * Returns whether a sender has authenticated with this endpoint: the owner, their programs, or a
 * token. Anyone could be behind any other sender, such as a log file or an upstream, so its
 * sessions must not reach a phone, a model or a shell.
 */
export function isTrusted(sender: string): boolean {
  return sender === OWNER || sender === LOCAL_PROGRAMS || isTokenName(sender);
}

/**
 * Returns whether a caller may read and control a sender's sessions. If the sender is unknown, a
 * caller restricted to its own sessions may not.
 */
export function mayAccessSender({ only }: Principal, sender: string | undefined): boolean {
  return only?.sender === undefined || (sender !== undefined && only.sender.includes(sender));
}

/** Returns whether a caller's `current` rights still include everything it was `granted`. */
export function hasRightsOf(current: Principal | undefined, granted: Principal): boolean {
  if (current === undefined) return false;
  if (current === granted) return true;
  return (
    [...granted.scopes].every((scope) => current.scopes.has(scope)) &&
    includesAll(current.only?.agent, granted.only?.agent) &&
    includesAll(current.only?.session, granted.only?.session) &&
    includesAll(current.only?.sender, granted.only?.sender)
  );
}

/** Compares two lists of a {@link Restriction}. A missing list stands for all values. */
function includesAll(
  outer: readonly string[] | undefined,
  inner: readonly string[] | undefined,
): boolean {
  if (outer === undefined) return true;
  return inner?.every((value) => outer.includes(value)) ?? false;
}

/**
 * Returns whether text is withheld from a caller only because it has no token, so that a binding
 * can say so.
 * @param capture the level that the caller asked for, if any
 */
export function isTextWithheld({ authenticated, ceiling }: Principal, capture: unknown): boolean {
  return !authenticated && ceiling === 'metadata' && capture !== 'metadata' && capture !== 'none';
}
