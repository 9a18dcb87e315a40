import type { JsonObject } from '@aepkit/utils';

import type { Capture, Severity } from './levels.js';

/** Envelope version that this package reads and writes. */
export const AEP_VERSION = '0.1' as const;

/**
 * All versions that this package reads. While the major version is 0, minor versions are
 * incompatible (AEP-0001 §11).
 */
export const SUPPORTED_VERSIONS: readonly string[] = Object.freeze([AEP_VERSION]);

/** Whether this package reads a version, from `aep`, `AEP-Version` or `hello.versions`. */
export function isSupportedVersion(version: unknown): version is typeof AEP_VERSION {
  return version === AEP_VERSION;
}

/**
 * Value of an extension attribute (AEP-0001 §5.4). Numbers are integers. Integers beyond ±(2^53−1)
 * are exact `bigint`s.
 */
export type ExtensionValue = string | number | boolean | bigint;

/**
 * An AEP 0.1 Event (AEP-0001 §5): context attributes, `data`, and any extension attributes.
 *
 * Defaults are never written into an Event. Use `severityOf`, `captureOf` and `positionOf` to read
 * attributes with their defaults applied.
 */
export interface AepEvent {
  /** The envelope version. */
  readonly aep: '0.1';
  /** Unique per `source`. See `dedupeKey`. */
  readonly id: string;
  /** Type such as `tool.completed` or `x.acme.session.synced`, registered or not. */
  readonly type: string;
  /** Identifies what the Event is about. Never content. */
  readonly subject?: string;
  /** An RFC 3339 timestamp with a time zone. Don't use it to order a session's Events. */
  readonly time: string;
  /** URI of the emitter. */
  readonly source: string;
  /** Logical name of the emitting agent. */
  readonly agent: string;
  /** The emitter's session: any non-empty string. It's only unique within one emitter. */
  readonly session?: string;
  /** A run within the session: one prompt and everything the agent does for it. */
  readonly run?: string;
  /** A step within the run. */
  readonly step?: string;
  /** Sequence number within the epoch, from 0 to 2^53−1. */
  readonly seq?: number;
  /**
   * Increases whenever `seq` restarts, from 0 to 2^53−1.
   *
   * @defaultValue 0
   */
  readonly epoch?: number;
  /** The `id` of the Event that directly caused this one. */
  readonly cause?: string;
  /** W3C trace context. */
  readonly traceparent?: string;
  /** @defaultValue `'info'` */
  readonly severity?: Severity;
  /** @defaultValue `'metadata'` */
  readonly capture?: Capture;
  /** The payload. Its shape depends on `type`, and this package doesn't validate it. */
  readonly data?: JsonObject;
  /** Extension attributes. Their names match `[a-z0-9]{1,20}`. */
  readonly [extension: string]: ExtensionValue | JsonObject | undefined;
}

/**
 * An Event with its text. Forward `json` instead of reserializing `event`.
 *
 * If the Event was parsed from a part of a larger string, `json` may keep that string in memory.
 */
export interface WireEvent {
  /** The parsed Event. If you change it, pass it on alone: writers refuse a pair that disagrees. */
  readonly event: AepEvent;
  /**
   * The received text as one JSON object on one line. Digits, escapes and the order of members are
   * unchanged.
   */
  readonly json: string;
  /**
   * The text exactly as received, if it differs from `json`. Only on commands, because a command
   * must reach its target unchanged (AEP-0004 §4.4).
   */
  readonly received?: string;
  /** Set by stores that parse {@link WireEvent.event} lazily. */
  readonly head?: EventHead;
}

/**
 * The attributes that an endpoint reads from every Event that it forwards. If a store saves these
 * attributes beside the JSON text, a replay does not need to parse that text.
 */
export interface EventHead {
  readonly type: string;
  readonly source: string;
  /** Absent on agent-scoped Events. */
  readonly session: string | undefined;
  /** 0 if the Event has none. */
  readonly epoch: number;
  /** Absent on Events that aren't sequenced within a session (AEP-0001 §5.2). */
  readonly seq: number | undefined;
}

/**
 * Returns whether an Event comes with its JSON text. An `AepEvent` may have an extension attribute
 * named `event`, but that is never an object.
 */
export function isWireEvent(value: unknown): value is WireEvent {
  const wire = value as Partial<WireEvent> | null | undefined;
  return typeof wire?.event === 'object' && typeof wire.json === 'string';
}

/**
 * Call this when an attribute is missing, because a `WireEvent` looks like an Event without any.
 *
 * @throws TypeError if the value is a `WireEvent`
 */
export function checkUnwrapped(event: unknown): void {
  if (isWireEvent(event)) {
    throw new TypeError('pass the Event itself: the event in { event, json }');
  }
}
