import { DEFAULT_ACK_WINDOW_MS } from '@aepkit/control';
import { type Capture, CATEGORIES, createIdFactory, DEFAULT_MAX_BYTES, sourceUri } from '@aepkit/envelope';
import { backgroundTimers, checkInteger, MAX_TIMER_MS, resolveLimits, systemTimers, type Timers } from '@aepkit/envelope/internal';
import { createRedactor } from '@aepkit/redaction';
import type { Redactor } from '@aepkit/taxonomy';

import { ceilingOf, type CeilingOptions, resolveCeilings } from './ceilings.js';
import { identifier } from './check-input.js';
import type { CommandHandler } from './emission.js';
import { clockEpochs, type EpochStore } from './epoch-store.js';
import type { Loss } from './losses.js';
import type { Transport, TransportFailure } from './transport.js';

/** Host part of `source`, unless `host` is set. */
export const DEFAULT_HOST = 'localhost';
/** How long `flush` and `close` wait, in milliseconds, unless `timeoutMs` is set. */
export const DEFAULT_FLUSH_TIMEOUT_MS = 5_000;

/** Limits of an emitter. `Infinity` turns one off. */
export interface EmitterLimits {
  /** Events in the queue, those in flight included. Default 10,000. */
  readonly maxQueuedEvents: number;
  /** Size of the queue in bytes. Each Event counts as 512 bytes more than its JSON. Default 16 MiB. */
  readonly maxQueuedBytes: number;
  /** Events of a batch. Default 500. */
  readonly maxBatchEvents: number;
  /** Size of a batch in bytes. A larger Event is sent alone. Default 1 MiB. */
  readonly maxBatchBytes: number;
  /** Attempts to send a batch. Default: no limit. */
  readonly maxAttempts: number;
  /** Size of an Event in bytes. Default 1 MiB, the limit of endpoints. */
  readonly maxEventBytes: number;
  /** Size of a payload in characters, with 16 more for each value. Default 16 Mi. */
  readonly maxPayloadUnits: number;
  /** Open sessions. The emitter remembers as many that have ended. Default 10,000. */
  readonly maxSessions: number;
  /** Open requests for attention of a session. Default 1,000. */
  readonly maxRequests: number;
  /** Length of the options and fields of all open requests of a session, as JSON. Default 4 Mi. */
  readonly maxRequestUnits: number;
  /** Runs, tool calls, requests and acks that a session remembers as ended. Default 10,000 each. */
  readonly maxUnits: number;
}

export const LIMITS: EmitterLimits = {
  maxQueuedEvents: 10_000,
  maxQueuedBytes: 16_777_216,
  maxBatchEvents: 500,
  maxBatchBytes: 1_048_576,
  maxAttempts: Infinity,
  maxEventBytes: DEFAULT_MAX_BYTES,
  maxPayloadUnits: 16_777_216,
  maxSessions: 10_000,
  maxRequests: 1_000,
  maxRequestUnits: 4_194_304,
  maxUnits: 10_000,
};

/** Options of `createEmitter`. */
export interface EmitterOptions extends CeilingOptions, Partial<EmitterLimits> {
  /** Name of the emitting agent. It does not change over time. */
  readonly agent: string;
  /** Default {@link DEFAULT_HOST}. A Node program passes `os.hostname()`. */
  readonly host?: string;
  /**
   * Returns the `source` of a session, or of the agent without one. It must always be the same for the same session. Default
   * `aep://{host}/agent/{agent}/session/{session}`, percent-encoded.
   */
  readonly source?: (session?: string) => string;
  readonly transport: Transport;
  /**
   * Exact types of the commands that this emitter accepts, for a transport such as `webSocketTransport`. Other types are answered
   * `unsupported`, and commands that do not fit their session `invalid`, see {@link CommandHandler}. Default: none.
   */
  readonly accepts?: readonly string[];
  /** Decides about commands for sessions of this emitter. Required with `accepts`. */
  readonly onCommand?: CommandHandler;
  /** Time within which every command is acked, in milliseconds. Default 10,000 (AEP-0004 §3). */
  readonly ackWindowMs?: number;
  /**
   * Redaction pipeline (AEP-0003 §9.4). Default: `createRedactor()` of `@aepkit/redaction`. With `false`, Events at the level `redacted` are sent
   * at `metadata`.
   */
  readonly redactor?: Redactor | false;
  /** Source of epochs for sessions that continue after a restart: a store, or `'clock'`, see `clockEpochs`. Default: every session is a new one. */
  readonly epochs?: EpochStore | 'clock';
  /**
   * Handling of an Event of `notice` or above, or an ack, if the queue is full of such Events. `report`, the default: the Event is lost, counted
   * and reported to `onLoss`. `throw`: `emit` throws {@link EmitterError} `queue-full`.
   */
  readonly whenFull?: 'report' | 'throw';
  /** How long an Event waits for others of its batch, in milliseconds. Default 20. 0: until the end of the tick. */
  readonly batchDelayMs?: number;
  /** First delay before a retry, in milliseconds. It doubles each time. Default 200. */
  readonly retryBaseMs?: number;
  /** Longest delay before a retry, in milliseconds. A transport may ask for more. Default 30,000. */
  readonly retryMaxMs?: number;
  /** Receives every loss of Events, once per tick and reason. Its errors are ignored. */
  readonly onLoss?: (loss: Loss) => void;
  /** Receives every failed attempt to send. Its errors are ignored. */
  readonly onError?: (failure: TransportFailure) => void;
  /**
   * Receives errors of the pipeline, the epoch store and commands. After an error of the pipeline, the Event is sent at `metadata`. If a command gets no
   * decision, it is answered `busy`. Its own errors are ignored.
   */
  readonly onIssue?: (issue: EmitterIssue) => void;
  /** Returns milliseconds since 1970. Default `Date.now`. */
  readonly now?: () => number;
  /** Returns an id that was never used before. Default: ULIDs. */
  readonly createId?: () => string;
  /** Returns a number from 0 up to but not including 1. Default `Math.random`. */
  readonly random?: () => number;
  /** Default: the timers of the platform. */
  readonly timers?: Timers;
}

/** An error of the redaction pipeline, the epoch store or a command. */
export interface EmitterIssue {
  readonly type: 'redaction' | 'memory' | 'command';
  readonly error: unknown;
}

/** {@link EmitterOptions} with their defaults. */
export interface EmitterSettings extends EmitterLimits, Pick<EmitterOptions, 'accepts' | 'onCommand' | 'onLoss' | 'onError' | 'onIssue'>, Required<Pick<EmitterOptions, Defaulted>> {
  readonly ceilingOf: (type: string) => Capture;
  readonly redactor: Redactor | undefined;
  readonly epochs: EpochStore | undefined;
  readonly throwWhenFull: boolean;
  /** Timers that do not keep the program running. */
  readonly idleTimers: Timers;
}

type Defaulted = 'agent' | 'source' | 'transport' | 'ackWindowMs' | 'batchDelayMs' | 'retryBaseMs' | 'retryMaxMs' | 'now' | 'createId' | 'random' | 'timers';

/**
 * Returns the options with their defaults. Throws RangeError for an invalid number, level or category, TypeError for an invalid transport or
 * store, and EmitterError `invalid-identifier` for an invalid agent or host.
 */
export function resolveOptions(options: EmitterOptions): EmitterSettings {
  const agent = identifier('agent', options.agent);
  const host = identifier('host', options.host ?? DEFAULT_HOST);
  const { transport, accepts, onCommand, whenFull = 'report', epochs, now = Date.now, redactor } = options;
  const ceilings = resolveCeilings(options);
  for (const category of Object.keys(options.ceilings ?? {})) if (!CATEGORIES.includes(category)) throw new RangeError(`ceilings: unknown category ${JSON.stringify(category)}`);
  if (typeof (transport as Partial<Transport> | undefined)?.send !== 'function') throw new TypeError('transport must have a send function');
  if (!['report', 'throw'].includes(whenFull)) throw new TypeError('whenFull must be report or throw');
  if ((accepts === undefined) !== (onCommand === undefined)) throw new TypeError('accepts and onCommand go together');
  if (accepts !== undefined && transport.attach === undefined) throw new TypeError('this transport brings no commands; use webSocketTransport');
  if (epochs !== undefined && epochs !== 'clock' && typeof (epochs as Partial<EpochStore>).open !== 'function') throw new TypeError("epochs must be a store, such as fileEpochs returns, or 'clock'");
  return {
    ...options,
    ...resolveLimits(options, LIMITS),
    source: options.source ?? ((session) => sourceUri({ host, agent, ...(session === undefined ? {} : { session }) })),
    ceilingOf: (type) => ceilingOf(ceilings, type),
    ackWindowMs: milliseconds('ackWindowMs', options.ackWindowMs ?? DEFAULT_ACK_WINDOW_MS),
    redactor: redactor === false ? undefined : (redactor ?? createRedactor()),
    epochs: epochs === 'clock' ? clockEpochs(options.now === undefined ? {} : { now }) : epochs,
    throwWhenFull: whenFull === 'throw',
    batchDelayMs: milliseconds('batchDelayMs', options.batchDelayMs ?? 20),
    retryBaseMs: milliseconds('retryBaseMs', options.retryBaseMs ?? 200),
    retryMaxMs: milliseconds('retryMaxMs', options.retryMaxMs ?? 30_000),
    now,
    createId: options.createId ?? createIdFactory({ now }),
    random: options.random ?? Math.random,
    timers: options.timers ?? systemTimers,
    idleTimers: options.timers ?? backgroundTimers,
  };
}

/** Returns a time in milliseconds. Throws RangeError unless a timer can count it. */
export function milliseconds(name: string, value: number): number {
  return checkInteger(name, value, 0, MAX_TIMER_MS);
}
