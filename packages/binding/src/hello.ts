// What peers and endpoints say about themselves in `hello` and discovery (AEP-0003 §3.4, §4).
import type { Capture, JsonObject } from '@aepkit/envelope';
import { MAX_TIMER_MS, own } from '@aepkit/utils';

/** A peer's role on a connection (AEP-0003 §4). */
export type Role = 'emitter' | 'consumer' | 'both';

/** How a peer identifies itself in its `hello`. */
export interface Identity {
  /** The `agent` attribute on the peer's Events. Required for emitters. */
  readonly agent?: string | undefined;
  /** Distinguishes processes of the same agent. */
  readonly instance?: string | undefined;
  /** An optional identity document (AEP-0003 §8.3). */
  readonly card?: unknown;
}

/** A session claimed by a connected emitter, with details from its `hello` (AEP-0003 §4.1). */
export interface RosterEntry {
  readonly session: string;
  readonly agent?: string;
  readonly instance?: string;
  readonly control?: unknown;
  readonly emits?: unknown;
}

/** What an endpoint announces, both in `hello` and in discovery (AEP-0003 §3.4, §4). */
export interface EndpointCapabilities {
  readonly filters: readonly string[];
  /**
   * `buffer` counts Events per session. `all` is present if a subscription may start with
   * `from: 'all'`.
   */
  readonly replay: { readonly buffer: number; readonly all?: true };
  readonly capture: readonly Capture[];
  /** Present if the endpoint routes commands. */
  readonly control?: JsonObject;
  /** Present if the endpoint answers roster requests. */
  readonly roster?: Record<string, never>;
  readonly experimental: JsonObject;
}

/** How an endpoint describes itself in discovery and in `hello`. */
export interface EndpointInfo {
  readonly id: string;
  /** Supported protocol versions. */
  readonly versions: readonly string[];
  readonly role: 'collector' | 'relay';
  readonly capabilities: EndpointCapabilities;
}

/** The ack deadline in milliseconds, unless the target's `hello` states one (AEP-0004 §3). */
export const DEFAULT_ACK_WINDOW_MS = 10_000;

/**
 * Returns the command types that a `hello` lists in `capabilities.control.accepts`, or `undefined`
 * if there is no list.
 */
export function parseAccepts(capabilities: unknown): ReadonlySet<string> | undefined {
  const accepts = own(own(capabilities, 'control'), 'accepts');
  if (!Array.isArray(accepts)) return undefined;
  return new Set((accepts as readonly unknown[]).filter((type) => typeof type === 'string'));
}

/**
 * Returns `control.ack_window_ms` from a `hello` or roster entry, rounded up and clamped to the
 * range of a timer. Falls back to {@link DEFAULT_ACK_WINDOW_MS} if it's missing or invalid
 * (AEP-0004 §3).
 *
 * @param control the `control` object as received
 */
export function parseAckWindow(control: unknown): number {
  const window = own(control, 'ack_window_ms');
  const isValid = typeof window === 'number' && Number.isFinite(window) && window > 0;
  return isValid ? Math.min(Math.ceil(window), MAX_TIMER_MS) : DEFAULT_ACK_WINDOW_MS;
}

/**
 * The member of `capabilities.experimental` with which an endpoint says that its log is in memory.
 * Its `id` changes with each restart (spec/aep-0003-bindings.md, O-56).
 */
export const MEMORY_LOG = 'aepkit.memory';
