import { type Principal, senderOf } from '@aepkit/access';
import type { EndpointValues } from '@aepkit/config';
import type { JsonObject, OutgoingEvent, WireEvent } from '@aepkit/envelope';
import { attributesOf, seal } from '@aepkit/envelope/internal';
import { type EventLog, Hub, HubError, type IngestReceipt, type Ingress } from '@aepkit/hub';
import { toBatch } from '@aepkit/hub/internal';
import type { Ignored, Logger } from '@aepkit/plugin';
import { hubOptions } from '@aepkit/server/internal/wiring';
import { RouteError } from '@aepkit/utils/http';

import type { EndpointAccess } from './endpoint-access.js';
import { describeStoreError } from './errors.js';
import type { Watermarks } from './limits.js';
import { Refusals } from './refusals.js';
import type { ReloadedValues } from './reloaded-settings.js';

/** A resend has the same values, even if the original was redacted before it was stored. */
const IDENTIFYING = ['type', 'session', 'seq'] as const;

/**
 * How long a failed commit marks the endpoint as not ready. It can't wait for the next successful
 * one, because a load balancer stops sending Events.
 */
const FAILURE_COOLDOWN_MS = 10_000;

export type Phase = 'starting' | 'running' | 'stopping';

export interface EndpointDeps {
  /** The settings as they were at startup. */
  readonly values: EndpointValues;
  /** Returns the current values of those that a reload can change. */
  readonly reloaded: () => ReloadedValues;
  readonly access: EndpointAccess;
  readonly watermarks: Watermarks;
  readonly logger: Logger;
}

export interface EndpointHubOptions extends EndpointDeps {
  readonly id: string;
  readonly phase: () => Phase;
  /** Returns `capabilities.experimental`. */
  readonly experimental: () => JsonObject;
  readonly role: 'collector' | 'relay';
  readonly events: EventLog;
  readonly ignored: Ignored;
  /** Whether the endpoint supports tokens, which commands require (AEP-0004 §4.1). */
  readonly authenticates: boolean;
}

/** A hub that also enforces rate limits, and sheds Events when disk or memory runs low. */
export class EndpointHub extends Hub {
  /** Events in batches that were rejected or could not be stored. */
  rejectedEvents = 0;
  /** Called with each batch's commit latency. */
  onStored: ((seconds: number) => void) | undefined;
  /** Error responses by status. Common ones are seeded, so their series exist from the start. */
  readonly rejections: Record<number, number> = {
    400: 0,
    401: 0,
    403: 0,
    409: 0,
    413: 0,
    429: 0,
    500: 0,
    503: 0,
  };
  readonly refusals: Refusals;
  readonly #deps: EndpointHubOptions;
  #isCheckingDuplicate = false;
  #failedAt = -Infinity;
  #failure: unknown;

  constructor(options: EndpointHubOptions) {
    const { id, role, experimental, values } = options;
    super({
      ...hubOptions(options),
      id,
      role,
      experimental,
      maxConnections: values['max-connections'],
      maxSubscriptions: values['max-subscriptions'],
      maxQueuedBytes: values['queue-bytes'],
      shutdownTimeoutMs: values['shutdown-ms'],
    });
    this.#deps = options;
    this.refusals = new Refusals(options.logger);
  }

  /** Why the endpoint isn't ready for Events, if it isn't. */
  get problem(): string | undefined {
    const phase = this.#deps.phase();
    if (phase !== 'running') return `the endpoint is ${phase}`;
    const hasFailed = performance.now() - this.#failedAt < FAILURE_COOLDOWN_MS;
    return (
      this.#deps.watermarks.problem ??
      (hasFailed ? describeStoreError('Events could not be stored', this.#failure) : undefined)
    );
  }

  countRejection(status: number): void {
    this.rejections[status] = (this.rejections[status] ?? 0) + 1;
  }

  override async ingest(input: readonly OutgoingEvent[], from: Ingress): Promise<IngestReceipt> {
    const events = toBatch(input).map(seal);
    try {
      this.#checkCapacity();
      this.#deps.access.rates.countEvents(events.length, from);
      const startedAt = performance.now();
      const receipt = await super.ingest(events, from);
      this.onStored?.((performance.now() - startedAt) / 1000);
      const duplicate = events.find((_, index) => receipt.admissions[index] === 'duplicate');
      const isFromSender = from.via === 'post' || from.via === 'connection';
      if (duplicate !== undefined && isFromSender && !this.#isCheckingDuplicate) {
        void this.#checkDuplicate(duplicate, from);
      }
      return receipt;
    } catch (error) {
      this.rejectedEvents += events.length;
      if (error instanceof HubError && error.isLogFailure) this.#recordFailure(error);
      if (from.via === 'connection') this.#recordPause(error, from.principal);
      throw error;
    }
  }

  override async prepare(
    events: readonly WireEvent[],
    caller: Principal,
  ): Promise<readonly WireEvent[]> {
    this.#checkCapacity();
    return await super.prepare(events, caller);
  }

  /**
   * A resent Event is harmless, but one that reuses an id is lost, and its sender isn't told. This
   * is a spot check, one at a time, and only works with a log that can return the original.
   */
  async #checkDuplicate(duplicate: WireEvent, { principal }: Ingress): Promise<void> {
    this.#isCheckingDuplicate = true;
    const original = await this.#deps.events.findOriginal(duplicate).catch(() => undefined);
    this.#isCheckingDuplicate = false;
    const earlier = original?.wire?.event;
    const later = attributesOf(duplicate);
    if (earlier === undefined || IDENTIFYING.every((name) => earlier[name] === later[name])) return;
    this.#deps.ignored.add({
      sender: senderOf(principal),
      origin: /^[\w.-]{1,40}$/.exec(later.agent)?.[0],
      unit: 'Event',
      reason: 'skipped as a duplicate',
      remedy: '$.id: another Event has the same source and id. Give each its own (AEP-0003 §5)',
    });
  }

  #checkCapacity(): void {
    const { problem } = this.#deps.watermarks;
    // Upstream links retry on `overloaded`, so during shutdown they need `closing` to stop.
    if (problem !== undefined) {
      throw new HubError(this.#deps.phase() === 'stopping' ? 'closing' : 'overloaded', problem);
    }
  }

  /** A duplex connection waits and retries, so its binding has no rejection to report. */
  #recordPause(error: unknown, principal: Principal): void {
    if (!(error instanceof HubError && error.code === 'overloaded')) return;
    const { status, code } = error.cause instanceof RouteError ? error.cause : error;
    const pause = { status, error: code, code: 'paused', detail: error.detail };
    this.refusals.add('websocket', { ...pause, caller: principal.name }, principal);
  }

  #recordFailure(error: HubError): void {
    // Log only the first in a run of failures.
    if (this.problem === undefined) this.#deps.logger.error({ err: error }, 'cannot store Events');
    this.#failedAt = performance.now();
    this.#failure = error.cause;
  }
}
