import type { JsonObject } from './json.js';
import type { Capture, Severity } from './levels.js';

/** Value of an extension attribute (AEP-0001 §5.4). Numbers are integers. Integers beyond ±(2^53−1) are exact `bigint`s. */
export type ExtensionValue = string | number | boolean | bigint;

/**
 * One Event of AEP 0.1 (AEP-0001 §5): context attributes, `data`, and extension attributes by name.
 *
 * Defaults are never written into an Event. Read `severity`, `capture` and `epoch` with `severityOf`, `captureOf` and `epochOf`.
 */
export interface AepEvent {
  /** Version of the envelope. */
  readonly aep: '0.1';
  /** Unique per `source`. See `dedupeKey`. */
  readonly id: string;
  /** Type such as `tool.completed` or `x.acme.session.synced`, registered or not. */
  readonly type: string;
  /** Identifier of the thing that the Event is about. Never content. */
  readonly subject?: string;
  /** RFC 3339 with a time zone. Do not use it to order a session. */
  readonly time: string;
  /** URI of the emitter. */
  readonly source: string;
  /** Logical name of the emitting agent. */
  readonly agent: string;
  /** Session of the emitter: any string that is not empty. Unique only within one emitter. */
  readonly session?: string;
  /** Run in the session. */
  readonly run?: string;
  /** Step in the run. */
  readonly step?: string;
  /** Position in the epoch, 0 to 2^53−1. */
  readonly seq?: number;
  /** Increases when `seq` starts again, 0 to 2^53−1. Default 0. */
  readonly epoch?: number;
  /** `id` of the Event that caused this one directly. */
  readonly cause?: string;
  /** W3C trace context. */
  readonly traceparent?: string;
  /** Default `info`. */
  readonly severity?: Severity;
  /** Default `metadata`. */
  readonly capture?: Capture;
  /** Payload. Its structure depends on `type`, and this package does not check it. */
  readonly data?: JsonObject;
  /** Extension attributes. Their names match `[a-z0-9]{1,20}`. */
  readonly [extension: string]: ExtensionValue | JsonObject | undefined;
}

/**
 * An Event with its text. Forward `json`, not a new serialisation of `event`.
 *
 * If the Event was parsed from a part of a larger string, `json` may keep that string in memory.
 */
export interface WireEvent {
  /** The parsed Event. Do not change it, because `json` would no longer match. */
  readonly event: AepEvent;
  /** The received text as one JSON object on one line. Digits, escapes and the order of members are unchanged. */
  readonly json: string;
  /** The text exactly as received, if it differs from `json`. Only on commands, because a command must reach its target unchanged (AEP-0004 §4.4). */
  readonly received?: string;
  /** Set by a store that parses {@link WireEvent.event} only when it is read. Read it with `headOf`. */
  readonly head?: EventHead;
}

/**
 * The attributes that an endpoint reads of every Event that it forwards. A store that has them beside the text does not need to parse it
 * for a replay.
 */
export interface EventHead {
  readonly type: string;
  readonly source: string;
  /** Absent on agent-scoped Events. */
  readonly session: string | undefined;
  /** 0 if the Event has none. */
  readonly epoch: number;
  /** Absent on Events without a place in the order of their session (AEP-0001 §5.2). */
  readonly seq: number | undefined;
}
