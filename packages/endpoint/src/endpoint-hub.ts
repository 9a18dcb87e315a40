import type { Principal } from '@aepkit/access';
import type { EndpointValues } from '@aepkit/config';
import type { JsonObject, WireEvent } from '@aepkit/envelope';
import { Hub, HubError, type IngestReceipt, type Ingress } from '@aepkit/hub';
import type { Log } from '@aepkit/plugin';
import { hubOptions } from '@aepkit/server/wiring';

import type { EndpointEvents } from './definition.js';
import type { EndpointAccess } from './endpoint-access.js';
import { describeStoreError } from './errors.js';
import type { Watermarks } from './limits.js';

/**
 * How long a failed commit makes the endpoint not ready, in milliseconds. It has to expire by time:
 * a load balancer sends no Events to an endpoint that is not ready.
 */
const FAILED_MS = 10_000;

/** Dependencies of an endpoint that most others need. */
export interface EndpointDeps {
  /** Settings in force. A reload changes this object. */
  readonly values: EndpointValues;
  readonly access: EndpointAccess;
  /** Watches whether disk or memory are almost full. */
  readonly watermarks: Watermarks;
  readonly log: Log;
}

/** Options of {@link EndpointHub}. */
export interface EndpointHubOptions extends EndpointDeps {
  readonly id: string;
  /** Returns `capabilities.experimental`. */
  readonly experimental: () => JsonObject;
  readonly role: 'collector' | 'relay';
  readonly events: EndpointEvents;
  /** Whether there can be tokens. Without authentication, no command is routed (AEP-0004 §4.1). */
  readonly authenticates: boolean;
}

/**
 * The hub of an endpoint, which also rejects Events beyond a rate limit, or if disk or memory are
 * almost full.
 */
export class EndpointHub extends Hub {
  state: 'starting' | 'running' | 'stopping' = 'starting';
  /** Events in batches that were rejected or could not be stored. */
  rejectedEvents = 0;
  /**
   * Connections and subscriptions that the plugins made at the start. The metrics leave them out.
   */
  ofPlugins = { connections: 0, subscriptions: 0 };
  /** Called with the time from accepting a batch to its commit. */
  onStored: ((seconds: number) => void) | undefined;
  /**
   * Number of error responses, by HTTP status. The usual ones start at 0, so that the metrics have
   * them before the first error.
   */
  readonly rejections: Record<number, number> = {
    400: 0,
    401: 0,
    403: 0,
    413: 0,
    429: 0,
    500: 0,
    503: 0,
  };
  readonly #deps: EndpointDeps;
  #failedAt = -Infinity;
  #failure: unknown;

  constructor({
    id,
    experimental,
    role,
    events,
    access,
    authenticates,
    watermarks,
    values,
    log,
  }: EndpointHubOptions) {
    super({
      ...hubOptions({ events, access, authenticates, log }),
      id,
      role,
      experimental,
      maxConnections: values['max-connections'],
      maxQueueBytes: values['queue-bytes'],
      closeTimeoutMs: values['shutdown-ms'],
    });
    this.#deps = { values, access, watermarks, log };
  }

  /** Why the endpoint is not ready for Events. Undefined if it is. */
  get problem(): string | undefined {
    if (this.state !== 'running') return `the endpoint is ${this.state}`;
    const hasFailed = performance.now() - this.#failedAt < FAILED_MS;
    return (
      this.#deps.watermarks.problem ??
      (hasFailed ? describeStoreError('Events could not be stored', this.#failure) : undefined)
    );
  }

  /** Counts an error response. */
  countRejection(status: number): void {
    this.rejections[status] = (this.rejections[status] ?? 0) + 1;
  }

  override async ingest(events: readonly WireEvent[], from: Ingress): Promise<IngestReceipt> {
    try {
      this.#checkRoom();
      this.#deps.access.rates.countEvents(events.length, from);
      const started = performance.now();
      const receipt = await super.ingest(events, from);
      this.onStored?.((performance.now() - started) / 1000);
      return receipt;
    } catch (error) {
      this.rejectedEvents += events.length;
      if (error instanceof HubError && error.code === 'unavailable') this.#noteFailure(error);
      throw error;
    }
  }

  override async prepare(
    events: readonly WireEvent[],
    caller: Principal,
  ): Promise<readonly WireEvent[]> {
    this.#checkRoom();
    return await super.prepare(events, caller);
  }

  #checkRoom(): void {
    const { problem } = this.#deps.watermarks;
    // A link to an upstream retries after `overloaded`. During a shutdown it must get `closing`, or
    // it would never stop.
    if (problem !== undefined) {
      throw new HubError(this.state === 'stopping' ? 'closing' : 'overloaded', problem);
    }
  }

  #noteFailure(error: HubError): void {
    // Logs only the first of a series of failures.
    if (this.problem === undefined) this.#deps.log.error({ err: error }, 'cannot store Events');
    this.#failedAt = performance.now();
    this.#failure = error.cause;
  }
}
