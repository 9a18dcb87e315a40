import { OWNER } from '@aepkit/binding/internal';
import type { Capture } from '@aepkit/envelope';
import { hasSessionPrefix } from '@aepkit/envelope/internal';

/**
 * What a caller is allowed to do.
 *
 * - `emit`: send Events.
 * - `observe`: read Events and metrics.
 * - `control`: send commands to agents.
 * - `metrics`: read only metrics.
 * - `owner`: change the endpoint's settings and stored data.
 */
export type Scope = 'emit' | 'observe' | 'control' | 'metrics' | 'owner';

/**
 * Scopes of a token with all rights. `metrics` is omitted because `observe` includes it, and
 * `owner` because only the `ownerToken` option grants it.
 */
export const SCOPES: readonly Scope[] = Object.freeze(['emit', 'observe', 'control'] as const);

/** The user who runs the endpoint. Only their hooks store Events under this name. */
export { OWNER };
/** Sender name for Events from the owner's other programs. See {@link emitsAs}. */
export const LOCAL_PROGRAMS = 'local:agents';
/** Sender name for emitters in a server's own process. It's the same on every server. */
export const SERVER_PROCESS = 'local:server';
/** Name and sender of all callers without a token. */
export const ANONYMOUS = 'anonymous';
/** The sender of Events that were stored before the history recorded senders. */
export const UNKNOWN = 'unknown';

/** Restricts a caller to certain Events. An Event must match every list that's set. */
export interface Restriction {
  /** If set, the only allowed values of `agent`. */
  readonly agent?: readonly string[];
  /** If set, the only allowed values of `session`. */
  readonly session?: readonly string[];
  /**
   * If set, the caller is limited to sessions under these prefixes: `kim` covers `kim` and `kim/…`.
   * That excludes Events without a session.
   */
  readonly sessionPrefixes?: readonly string[];
}

/** The lists of a {@link Restriction}. */
export const RESTRICTIONS: readonly (keyof Restriction)[] = ['agent', 'session', 'sessionPrefixes'];

/** A token's {@link Restriction}, plus any limit to its own sessions. */
export interface CallerRestriction extends Restriction {
  /** If set, the caller can only read and control these senders' sessions. */
  readonly sender?: readonly string[];
}

/** The caller behind a request. It contains no secrets. */
export interface Principal {
  /** The name of the token or user, or `anonymous`. */
  readonly name: string;
  /**
   * The sender that the caller acts for, as a browser does for its token.
   * @defaultValue `name`
   */
  readonly sender?: string | undefined;
  /** The caller's rights. `control` needs a token (AEP-0004 §4.1). */
  readonly scopes: ReadonlySet<Scope>;
  /** Whether the caller sent a known token, or has logged in. */
  readonly authenticated: boolean;
  /** The highest capture level the caller can read, if it's limited. */
  readonly ceiling?: Capture | undefined;
  /** @internal Set for a plugin that only offers Allow if it shows all of the stored question. */
  readonly checksShownText?: true;
  /** Restricts which Events the caller can send, read and control. Enforced by the hub. */
  readonly only?: CallerRestriction | undefined;
  /** Identifies the configured token. A new token with the same name gets a different id. */
  readonly tokenId?: string;
  /** @internal Set for a login: when it ends, in milliseconds since 1970, or `Infinity`. */
  readonly loginExpiresAt?: number;
  /** Overrides the endpoint's rate limit, in Events or requests per second. */
  readonly rate?: number | undefined;
  /** @internal Set for the limited owner token. Its holder gets all rights with `proveOwner`. */
  readonly needsProof?: true;
  /** @internal Set for a caller without a token who may not read: why not, and what to do. */
  readonly readRefusal?: string;
  /**
   * Set for the hooks of the owner's agents, never for a token. Only hooks can append to the
   * owner's sessions or refer to files and processes on this machine.
   * @internal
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
  principal: Principal,
  {
    agent = '',
    session = '',
  }: { readonly agent?: string | undefined; readonly session?: string | undefined },
): boolean {
  const { only } = principal;
  return (
    (only?.agent?.includes(agent) ?? true) &&
    (only?.session?.includes(session) ?? true) &&
    !isOutsidePrefixes(principal, session)
  );
}

/** Returns whether a caller is limited to some prefixes, and the session is under none of them. */
export function isOutsidePrefixes({ only }: Principal, session: string | undefined): boolean {
  return only?.sessionPrefixes !== undefined && !hasSessionPrefix(session, only.sessionPrefixes);
}

/**
 * Returns whether a caller has a {@link Restriction}, which code can only honor by checking each
 * Event with {@link mayAccess}. A limit to its own sessions is apart: see {@link mayAccessSender}.
 */
export function isRestricted({ only }: Principal): boolean {
  return RESTRICTIONS.some((list) => only?.[list] !== undefined);
}

/** Returns whether a caller is limited to some sessions, and so has no Events without one. */
export function needsSession({ only }: Principal): boolean {
  return (only?.session ?? only?.sessionPrefixes) !== undefined;
}

/** Returns whether a caller is an app's user, who came in through its login. */
export function isUser({ loginExpiresAt }: Principal): boolean {
  return loginExpiresAt !== undefined;
}

/**
 * Returns who a caller acts for: {@link OWNER}, the name of a token, or `anonymous`. Its limits
 * count under this name, and its commands are stored with it.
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

/**
 * Returns the sender, or undefined if it's the owner or unknown. Redaction uses this to keep the
 * secrets it learns from other senders separate from the owner's.
 */
export function toStranger(sender: string | undefined): string | undefined {
  return sender === OWNER || sender === UNKNOWN ? undefined : sender;
}

/**
 * Returns the sender of untrusted Events that another sender forwards, such as `anonymous@laptop`.
 */
export function toKeylessSender(forwarder: string): string {
  return `${ANONYMOUS}@${forwarder}`;
}

/** Returns who delivered a sender's Events: `laptop` for `anonymous@laptop`. */
export function findDeliverer(sender: string): string {
  return sender.slice(sender.indexOf('@') + 1);
}

/** Returns whether a sender name has a meaning of its own, so that no token or user may have it. */
export function isReservedName(name: string): boolean {
  return (
    [OWNER, ANONYMOUS, UNKNOWN].includes(name) ||
    name.startsWith('local:') ||
    name.startsWith(toKeylessSender(''))
  );
}

const TOKEN_NAME = /^[A-Za-z0-9._-]{1,64}$/;

/**
 * Returns whether a value is a valid name for a token or a person. Reserved sender names aren't.
 */
export function isTokenName(name: unknown): boolean {
  return typeof name === 'string' && TOKEN_NAME.test(name) && !isReservedName(name);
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
    RESTRICTIONS.every((list) => includesAll(current.only?.[list], granted.only?.[list])) &&
    includesAll(current.only?.sender, granted.only?.sender)
  );
}

/** A missing list stands for all values. */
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
