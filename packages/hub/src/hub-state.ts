// Options, counters and state that the hub shares with its connections.
import type { Principal } from '@aepkit/access';
import type { JsonObject } from '@aepkit/envelope';
import { checkDuration, isNonEmptyString, resolveLimits } from '@aepkit/utils';

import type { Commands, PeerConnection, Policy } from './contracts.js';
import type { Cursors } from './cursors.js';
import { HubError } from './errors.js';
import type { EventLog, LogOffset } from './event-log.js';
import type { Fanout } from './fanout.js';
import type { Redaction } from './redaction.js';
import type { SessionOwners } from './session-owners.js';
import type { UncommittedBytes } from './uncommitted-bytes.js';

const DEFAULT_LIMITS = {
  /**
   * Maximum number of connections, of emitters and consumers alike. One caller gets three quarters
   * of what the others leave. Default 10,000.
   */
  maxConnections: 10_000,
  /** Maximum number of subscriptions of a connection. Default 100. */
  maxSubscriptions: 100,
  /** Maximum number of positions in one `from`. Default 10,000. */
  maxPositions: 10_000,
  /**
   * Maximum size of the Events that wait for their commit, in bytes. Each character counts as one,
   * and more in an Event that is mostly brackets.
   * One caller gets only a share: see `FairBudget` in `@aepkit/access/fair-budget`.
   * Default 64 MiB.
   */
  maxUncommittedBytes: 67_108_864,
  /** Maximum size of the Events that wait for one connection, in bytes. Default 4 MiB. */
  maxQueueBytes: 4_194_304,
  /**
   * Time after which a replay that makes no progress is closed, in milliseconds. Default 30,000.
   */
  replayStallMs: 30_000,
  /**
   * Approximate size of one write of a replay or of queued Events, in bytes. A binding with small
   * messages needs less. Default 64 KiB.
   */
  replayWriteBytes: 65_536,
};

/**
 * An error that has no caller to be thrown to: a sink throws, a replay fails, or `commands` throws
 * while the hub reports a peer to it.
 */
export interface HubIncident {
  readonly type: 'sink-failed' | 'replay-failed' | 'commands-failed';
  readonly connection: string;
  readonly error: unknown;
}

/** Options of a {@link Hub}. `Infinity` turns a limit off. */
export interface HubOptions extends Partial<Readonly<typeof DEFAULT_LIMITS>> {
  /**
   * Storage of the endpoint. One that leaves senders to the hub can hand it the `owners` that it
   * has restored.
   */
  readonly log: EventLog & { readonly owners?: SessionOwners };
  /**
   * Identity of this endpoint. It must differ from that of every endpoint it's connected to.
   * Default: a new id.
   */
  readonly id?: string;
  /** Role in the discovery document. Default `collector`. */
  readonly role?: 'collector' | 'relay';
  /**
   * Handles commands. Without it, every command is rejected, except those from an upstream, which
   * are stored.
   */
  readonly commands?: Commands;
  /** Offer `from: "all"` (AEP-0003 §5). Default true. */
  readonly replayAll?: boolean;
  /** `capabilities.experimental`, or a function that returns it. Default `{}`. */
  readonly experimental?: JsonObject | (() => JsonObject);
  /** `capabilities.control` (AEP-0004 §7). Default: not announced. */
  readonly control?: JsonObject;
  /** How long `Hub.close` waits for commits and queues, in milliseconds. Default 2,000. */
  readonly closeTimeoutMs?: number;
  /**
   * Returns whether a caller has lost its rights, as `Access.isRevoked` does. The hub then rejects
   * everything that the caller sends or requests. `Hub.closeRevoked` ends its connections. Default:
   * never.
   */
  readonly isRevoked?: (principal: Principal) => boolean;
  /** Called for each incident. Must not throw. `stats()` counts them as well. */
  readonly onIncident?: (incident: HubIncident) => void;
}

/** Every option with its default filled in. */
export type ResolvedOptions = HubOptions &
  Required<
    Omit<HubOptions, 'id' | 'commands' | 'control' | 'experimental' | 'isRevoked' | 'onIncident'>
  >;

/** The counters of a hub, with their initial values. */
export const INITIAL_COUNTERS = {
  /** Committed Events, duplicates included. */
  ingested: 0,
  /** This and the next three count committed Events by their `Admission`. */
  admitted: 0,
  duplicates: 0,
  /** Events that are too old for the replay of their session. */
  late: 0,
  /** Events that have no place in the replay of a session, such as those without a session. */
  unbuffered: 0,
  /** Batches that were rejected or could not be stored. */
  rejected: 0,
  /** Events written to sinks, replays included. An Event counts once per connection. */
  delivered: 0,
  /** `debug` and `info` Events dropped because a consumer was slow. */
  dropped: 0,
  /** Subscriptions that asked for stored Events. */
  replays: 0,
  /** Gap markers that were sent: a consumer has missed Events that cannot be replayed. */
  gaps: 0,
  /** Number of {@link HubIncident}s. */
  incidents: 0,
  /**
   * Size of the Events that wait for their commit. It is the only one of these numbers that can
   * decrease.
   */
  uncommittedBytes: 0,
  /** Closed connections by `CloseReason`. `peer`: the binding has closed it. */
  closed: {
    shutdown: 0,
    'slow-consumer': 0,
    'replay-stalled': 0,
    'replay-evicted': 0,
    unavailable: 0,
    'replay-complete': 0,
    revoked: 0,
    'internal-error': 0,
    peer: 0,
  },
};

/** See {@link INITIAL_COUNTERS}. */
export type Counters = typeof INITIAL_COUNTERS;

/** Counters and current sizes of a hub. */
export interface HubStats extends Readonly<Counters> {
  readonly connections: number;
  readonly subscriptions: number;
  /** Bytes queued for consumers. Shared Events count once per consumer. */
  readonly queuedBytes: number;
}

/** The state that all parts of a hub share. */
export interface HubState {
  readonly options: ResolvedOptions;
  readonly counters: Counters;
  readonly uncommitted: UncommittedBytes;
  readonly fanout: Fanout;
  readonly cursors: Cursors;
  readonly policies: Policy[];
  redaction?: Redaction;
  /**
   * Offset after the latest batch that was passed to the fan-out. Later Events have not been handed
   * to any consumer.
   */
  offset: LogOffset;
  /** Set when the shutdown has started. */
  closing: Promise<void> | undefined;
}

/** Counts an incident and passes it to `onIncident`. */
export function reportIncident({ counters, options }: HubState, incident: HubIncident): void {
  counters.incidents++;
  options.onIncident?.(incident);
}

/** Runs `call`, unless `peer` or the option `commands` is missing. An error becomes an incident. */
export function notifyCommands(
  hub: HubState,
  peer: PeerConnection | undefined,
  call: (commands: Commands, peer: PeerConnection) => void,
): void {
  if (peer === undefined || hub.options.commands === undefined) return;
  try {
    call(hub.options.commands, peer);
  } catch (error) {
    reportIncident(hub, { type: 'commands-failed', connection: peer.id, error });
  }
}

/** Fills in the defaults. Throws a `TypeError` or `RangeError` for invalid options. */
export function resolveOptions(options: HubOptions): ResolvedOptions {
  if (options.id !== undefined && !isNonEmptyString(options.id)) {
    throw new TypeError('id must be a string that is not empty');
  }
  return {
    ...options,
    ...resolveLimits(options, DEFAULT_LIMITS),
    closeTimeoutMs: checkDuration('closeTimeoutMs', options.closeTimeoutMs ?? 2_000, 0),
    role: options.role ?? 'collector',
    replayAll: options.replayAll ?? true,
  };
}

/** Throws HubError `closing` if the shutdown has started. */
export function checkNotClosing({ closing }: HubState): void {
  if (closing !== undefined) {
    throw new HubError('closing', 'the endpoint is shutting down. Try again later');
  }
}

/** Throws HubError `unauthorized` if a caller has lost its rights since it was admitted. */
export function checkNotRevoked({ options }: HubState, principal: Principal): void {
  if (options.isRevoked?.(principal) === true) {
    throw new HubError('unauthorized', 'the token was revoked. Connect again with a valid token');
  }
}
