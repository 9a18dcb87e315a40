// An adapter's first step: turning a hook payload into a record.
import type { JsonObject } from '@aepkit/envelope';
import type { SessionSecrets } from '@aepkit/redaction';
import {
  ceilingOf,
  type Ceilings,
  lowerCeilings,
  MAX_IDENTIFIER_LENGTH,
  resolveCeilings,
} from '@aepkit/taxonomy/internal';
import { defined, isNonEmptyString } from '@aepkit/utils';

import type { AdapterSpec } from './adapter-spec.js';
import type { ReadOptions, TerminalPrompt } from './adapter-types.js';
import { withoutAnswerMarkup } from './answer-markup.js';
import { AdapterError } from './errors.js';
import { createIdBudget } from './forms.js';
import { type HookCall, isRunId, parseHookCall } from './hook-call.js';
import {
  type EndedCalls,
  type HookEvent,
  type LowerOptions,
  recordEvent,
  recordOmittedEvent,
} from './hook-event.js';
import { type HookRecord, MAX_CALLS, MAX_TIME_MS, RECORD_VERSION } from './hook-record.js';
import { isIdempotencyKey } from './idempotency-key.js';
import { findDamage } from './parse-payload.js';
import { addPreview } from './preview/record-preview.js';
import { findTerminalPrompt } from './request-hooks.js';
import { forSession } from './session-secrets.js';

const WITHOUT_CONTENT = resolveCeilings({ ceiling: 'metadata' });
const MAX_TYPE_SEGMENT_CHARS = 64;

export interface CallReader {
  readonly spec: AdapterSpec;
  readonly lowering: LowerOptions;
  readonly secrets: SessionSecrets;
  readonly home: string | undefined;
  readonly now: () => number;
}

/** @throws {@link AdapterError} `invalid-payload` or `invalid-key` if either is malformed */
export function readCall(
  payload: unknown,
  options: ReadOptions,
  { spec, lowering, secrets, home, now }: CallReader,
): HookRecord {
  const key = validateIdempotencyKey(options.idempotencyKey);
  const call = parseHookCall(payload, spec);
  const { events, endedCalls } =
    options.events === undefined ? mapCall(spec, call) : { events: options.events };
  const terminal = options.isWaiting === true ? findTerminalPrompt(spec, payload) : undefined;
  const ceilings = limitCeilings(lowering.ceilings, options);
  const isOversized = findDamage(payload) === 'oversized';
  const run = spec.run?.(call);
  const time = options.time ?? spec.time?.(call);
  const context = {
    defaultType: () => toVendorType(spec.agent, call.hook),
    request: buildResponseFields(terminal, options.expiresAt),
    subagent: spec.subagent?.(call),
    isOversized,
  };
  const allowedEvents =
    context.subagent === undefined ? events : events.filter(isAllowedForSubagent);
  const lowerOptions = forSession(
    { ...lowering, ceilings: isOversized ? lowerCeilings(ceilings, WITHOUT_CONTENT) : ceilings },
    secrets.of(call.session, options.stranger),
  );
  const toRecordedEvent = options.omitsDetails === true ? recordOmittedEvent : recordEvent;
  const recordedEvents = allowedEvents.map((event) =>
    toRecordedEvent(withoutAnswerMarkup(event), context, lowerOptions),
  );
  const waitingCall = {
    original: allowedEvents,
    cwd: call.text('cwd'),
    home: options.stranger === undefined ? home : undefined,
  };

  return defined({
    v: RECORD_VERSION,
    agent: spec.agent,
    hook: call.hook,
    hooksOf: options.hooksOf === spec.agent ? undefined : options.hooksOf,
    session: call.session,
    time: Math.floor(isValidTime(time) ? time : now()),
    key,
    ...ceilings,
    run: isRunId(run) ? run : undefined,
    ...(terminal === undefined
      ? { events: recordedEvents }
      : addPreview(recordedEvents, waitingCall, lowerOptions)),
    endedCalls: recordCallIds(endedCalls, ceilings),
  });
}

/** A mapped hook call, before it's lowered or linked. */
export interface CallDescription {
  readonly events: readonly HookEvent[];
  /** The agent's own run id. */
  readonly run: string | undefined;
  /** Id of the subagent that made the call. */
  readonly subagent: string | undefined;
}

export function describeCall(
  spec: AdapterSpec,
  payload: unknown,
  events?: readonly HookEvent[],
): CallDescription {
  const call = parseHookCall(payload, spec);
  return {
    events: events ?? mapCall(spec, call).events,
    run: spec.run?.(call),
    subagent: spec.subagent?.(call),
  };
}

function validateIdempotencyKey(key: string | undefined): string | undefined {
  if (key === undefined || isIdempotencyKey(key)) return key;
  throw new AdapterError('invalid-key', '$', 'the idempotency key must be a ULID');
}

function limitCeilings(adapterCeilings: Ceilings, { ceiling, ceilings }: ReadOptions): Ceilings {
  return ceiling === undefined
    ? adapterCeilings
    : lowerCeilings(adapterCeilings, resolveCeilings({ ceiling, ceilings }));
}

/** A subagent can't start or end the session or its turns. */
function isAllowedForSubagent({ type }: HookEvent): boolean {
  return !/^(?:run|session)\./.test(type ?? '');
}

function isValidTime(time: number | undefined): time is number {
  return time !== undefined && time >= 0 && time <= MAX_TIME_MS;
}

function mapCall(
  { hooks }: AdapterSpec,
  call: HookCall,
): Partial<EndedCalls> & { readonly events: readonly HookEvent[] } {
  // An unknown hook becomes an empty Event of the default type.
  if (!Object.hasOwn(hooks, call.hook)) return { events: [{}] };
  const mapped = hooks[call.hook]?.(call) ?? [];
  return 'endedCalls' in mapped ? { events: [], ...mapped } : { events: [mapped].flat() };
}

/**
 * Describes how and until when a request can be answered. `terminal` is undefined if no hook is
 * waiting.
 */
function buildResponseFields(
  terminal: TerminalPrompt | undefined,
  expiresAt: number | undefined,
): JsonObject {
  // `oob` means out of band: only the agent's terminal can answer.
  if (terminal === undefined) return { respond_via: ['oob'] };
  // A request that's also showing in the terminal doesn't expire.
  if (terminal === 'meanwhile' || expiresAt === undefined) return { respond_via: ['control'] };
  return { respond_via: ['control'], expires_at: new Date(expiresAt).toISOString() };
}

/** Converts `BeforeModel` to `x.{agent}.session.before_model` (AEP-0002 Annex A). */
function toVendorType(agent: string, hook: string): string {
  const words = hook.replace(/(?<!^)(?=[A-Z])/g, '_').toLowerCase();
  return `x.${agent}.session.${words.replace(/[^a-z0-9_]/g, '_').slice(0, MAX_TYPE_SEGMENT_CHARS)}`;
}

/** Returns as many valid call ids as fit in a record. At `none`, records carry no ids. */
function recordCallIds(
  ids: readonly unknown[] | undefined,
  ceilings: Ceilings,
): readonly string[] | undefined {
  if (ids === undefined || ceilingOf(ceilings, 'tool.requested') === 'none') return undefined;
  const validIds = ids.filter(isNonEmptyString).filter((id) => id.length <= MAX_IDENTIFIER_LENGTH);
  return validIds.slice(0, MAX_CALLS).filter(createIdBudget());
}
