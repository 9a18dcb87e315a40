import type { Capture, JsonObject } from '@aepkit/envelope';

import type { CloseReason } from './contracts.js';
import type { CommittedBatch } from './event-log.js';

/** Counters and current sizes of a hub. Counters never decrease. */
export interface HubStats {
  /** Committed Events, duplicates included. */
  readonly ingested: number;
  /** This and the next three count committed Events by their `Admission`. */
  readonly admitted: number;
  readonly duplicates: number;
  readonly late: number;
  readonly unbuffered: number;
  /** Batches that were rejected or could not be stored. */
  readonly refused: number;
  /** Events written to sinks, replays included. An Event counts once per connection. */
  readonly delivered: number;
  /** `debug` and `info` Events dropped because a consumer was slow. */
  readonly dropped: number;
  readonly replays: number;
  /** Gap markers that were sent: a consumer has missed Events that cannot be replayed. */
  readonly gaps: number;
  /** Closed connections by reason. `peer`: the binding has closed it. */
  readonly closed: Readonly<Record<CloseReason | 'peer', number>>;
  readonly incidents: number;
  readonly connections: number;
  readonly subscriptions: number;
  /** Bytes that wait for consumers. Shared Events count once per consumer. */
  readonly queuedBytes: number;
  readonly uncommittedBytes: number;
}

/** The numbers that are counted as things happen. The others are added up on request. */
export type Counters = Record<Exclude<keyof HubStats, 'closed' | 'connections' | 'subscriptions' | 'queuedBytes'>, number> & {
  readonly closed: Record<CloseReason | 'peer', number>;
};

/** Creates counters that are all 0. */
export function newCounters(): Counters {
  return {
    ingested: 0,
    admitted: 0,
    duplicates: 0,
    late: 0,
    unbuffered: 0,
    refused: 0,
    delivered: 0,
    dropped: 0,
    replays: 0,
    gaps: 0,
    incidents: 0,
    uncommittedBytes: 0,
    closed: {
      shutdown: 0,
      'slow-consumer': 0,
      'replay-stalled': 0,
      'replay-evicted': 0,
      unavailable: 0,
      'replay-done': 0,
      'internal-error': 0,
      peer: 0,
    },
  };
}

/** Adds a committed batch to the counters. */
export function countCommit(counters: Counters, batch: CommittedBatch): void {
  counters.ingested += batch.events.length;
  for (const admission of batch.admissions) counters[admission === 'duplicate' ? 'duplicates' : admission]++;
}

/** Capabilities that the endpoint announces, both in `hello` and in discovery (AEP-0003 §3.4, §4). */
export interface EndpointCapabilities {
  readonly filters: readonly string[];
  /** `buffer` counts Events per session. */
  readonly replay: { readonly buffer: number; readonly all?: true };
  readonly capture: readonly Capture[];
  /** Present if the endpoint routes commands. */
  readonly control?: JsonObject;
  /** Present if the endpoint answers roster requests. */
  readonly roster?: Record<string, never>;
  readonly experimental: JsonObject;
}

/** Description of an endpoint for the discovery document and for `hello`. */
export interface EndpointInfo {
  readonly id: string;
  /** Supported protocol versions. */
  readonly versions: readonly string[];
  readonly role: 'collector' | 'relay';
  readonly capabilities: EndpointCapabilities;
}
