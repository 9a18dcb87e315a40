// Compares an agent's observed state with what its hooks reported, and emits the difference. See
// docs/contributing/turns.md for how this affects the end of a turn.
import type { WireEvent } from '@aepkit/envelope';
import { vendorType } from '@aepkit/model/activity/vendor-events';
import type { OpenRequest } from '@aepkit/taxonomy/internal';

import type { LinkOptions } from './event-writer.js';
import { type HookEvent, type LowerOptions, recordEvent } from './hook-event.js';
import { RECORD_VERSION } from './hook-record.js';
import { Linker } from './link-events.js';
import type { Observation } from './observation.js';
import { findRequestEnd, type RequestFacts } from './request-end.js';
import { nameEvent } from './transcript.js';

/**
 * How long a state must last before we trust it. Sources lag behind hooks by up to 0.7 s, and an
 * agent can be briefly idle between steps.
 */
const SETTLE_MS = 750;
/** How long a source can take to show that a request's dialog is open. */
const DIALOG_MS = 2000;
/** A source last updated this long before a run started isn't tracking that run. */
const STALE_MS = 5000;
/** How long a `busy` source alone can keep a run open after `Stop`. */
const MAX_PROPOSAL_MS = 600_000;

export interface ReconcileOptions extends LinkOptions {
  readonly sessionName: string;
  readonly lowering: LowerOptions;
  /** Milliseconds since 1970. */
  readonly now: number;
}

/** Emits the Events that bring a session in line with an observation, usually none. */
export function reconcile(
  observation: Observation,
  options: ReconcileOptions,
): readonly WireEvent[] {
  const { session, now } = options;
  const { state, name, isOpenElsewhere } = observation;
  if (!session.isLive) return [];
  if (state === 'gone') return endSession(observation, { ...options, isOpenElsewhere });
  return [
    ...(name === undefined ? [] : linkEvent(nameEvent(options.lowering.agent, name), now, options)),
    ...closeRequests(observation, options),
    ...endRun(observation, options),
    ...reportWorkOutsideRun(observation, options),
  ];
}

/** If the agent exits between turns, we can't tell why. */
function endSession(
  { since, hasMoved }: Observation,
  options: ReconcileOptions,
): readonly WireEvent[] {
  const time = Math.max(since, options.session.lastAt);
  if (hasMoved === true) {
    return linkEvent({ type: 'session.ended', data: { reason: 'normal' } }, time, options);
  }
  const linker = createLinker(time, options);
  const data = linker.crashRun() ? { reason: 'killed' } : {};
  return [...linker.events, ...linkEvent({ type: 'session.ended', data }, time, options)];
}

function closeRequests(observation: Observation, options: ReconcileOptions): readonly WireEvent[] {
  const { session, now } = options;
  if (!hasSettled(observation, now)) return [];
  const linker = createLinker(now, options);
  for (const request of session.requests().filter(isDialog)) {
    const end = inferRequestEnd(observation, request, options);
    // The terminal handled it, so we don't know the actual answer.
    if (end === 'answered') linker.requests.settle(request, {});
    if (end === 'dismissed') linker.requests.dismiss(request);
  }
  return linker.events;
}

/** `answered` also confirms any answer that we sent. */
function inferRequestEnd(
  observation: Observation,
  request: OpenRequest,
  { session, now }: ReconcileOptions,
): ReturnType<typeof findRequestEnd> {
  const facts = session.getRequestFacts(request);
  const sent = session.sentAnswers.get(request.memory.id);
  if (wasAnsweredBeforeHook(observation, facts, now)) return 'answered';
  if (sent === undefined) return findRequestEnd(observation, facts);

  // Once the answer is sent, the hook no longer blocks the agent.
  const effectiveFacts = facts.isHeldBack
    ? { ...facts, isHeldBack: false, askedAt: sent.time }
    : facts;
  const end = findRequestEnd(observation, effectiveFacts);
  // Wait for the end of the run, which shows whether the agent moved on or was interrupted.
  if (end === 'dismissed') return session.run === undefined ? end : undefined;
  // The agent would also be busy if the user had allowed the call in the terminal first.
  return sent.option === 'deny' ? undefined : end;
}

/**
 * A dialog can open and be answered before the hook even starts. In that case, the agent became
 * busy again between the start of the call and the request.
 */
function wasAnsweredBeforeHook(
  { state, since }: Observation,
  { askedAt, calledAt = Infinity, isHeldBack }: RequestFacts,
  now: number,
): boolean {
  if (state !== 'busy' || isHeldBack || now - askedAt < DIALOG_MS) return false;
  return since > calledAt && since <= askedAt;
}

/** Excludes plain input requests, since an idle agent really is waiting for input. */
function isDialog({ memory, call }: OpenRequest): boolean {
  return call !== undefined || memory.kind === 'permission' || memory.kind === 'form';
}

function endRun(observation: Observation, options: ReconcileOptions): readonly WireEvent[] {
  const { session, now } = options;
  const { run, proposedEnd } = session;
  if (run === undefined) return [];

  if (proposedEnd === undefined) {
    const { state, since, refusal } = observation;
    // If another hook rejects the prompt, the agent doesn't wait for ours, so the run may be
    // reported late.
    if (refusal !== undefined && now - run.time >= SETTLE_MS) {
      const data = { reason: 'rejected', error: { message: refusal } };
      return linkEvent({ type: 'run.failed', data }, session.lastAt, options);
    }
    const isInterrupted = state === 'idle' && since > run.time && hasSettled(observation, now);
    if (!isInterrupted) return [];
    return linkEvent({ type: 'run.cancelled', data: {} }, Math.max(since, session.lastAt), options);
  }

  if (!isEndConfirmed(observation, options)) return [];
  const linker = createLinker(now, options);
  linker.confirmEnd();
  return linker.events;
}

/** Reports work outside of any run, including work whose run hasn't been reported yet. */
function reportWorkOutsideRun(
  observation: Observation,
  options: ReconcileOptions,
): readonly WireEvent[] {
  const { state, since } = observation;
  const { session, now, lowering } = options;
  if (session.run !== undefined || !hasSettled(observation, now)) return [];

  const isBusy = state === 'busy' && (session.isBusy || since > session.boundaryAt);
  if (isBusy === session.isBusy) return [];
  const type = vendorType(lowering.agent, isBusy ? 'session.busy' : 'session.idle');
  return linkEvent({ type, data: {}, outsideRun: true }, Math.max(since, session.lastAt), options);
}

/** Returns whether the last `Stop` really ended the run. */
function isEndConfirmed(observation: Observation, options: ReconcileOptions): boolean {
  const { state, since } = observation;
  const { session, now } = options;
  const { run, proposedEnd } = session;
  if (run === undefined || proposedEnd === undefined) return false;
  // The agent is briefly idle before it picks up a queued prompt or a subagent's notice.
  if (state === 'idle' && since >= proposedEnd.time) return hasSettled(observation, now);
  if (proposedEnd.hasBackgroundWork || observation.hasBackgroundWork === true) return false;

  // From here on, trust the hook unless a source contradicts it.
  const ageMs = now - proposedEnd.time;
  if (ageMs < SETTLE_MS) return false;
  // A slow start can delay a run's first hook by more than `STALE_MS`, so a matching id wins.
  const isStale = since < run.time - STALE_MS && observation.run !== run.id;
  if (state === 'busy') return isStale || ageMs > MAX_PROPOSAL_MS;
  if (state === 'waiting' && session.requests().some(isDialog)) return false;
  return hasSettled(observation, now);
}

function hasSettled({ since }: Observation, now: number): boolean {
  return now - since >= SETTLE_MS;
}

function linkEvent(
  event: HookEvent,
  time: number,
  options: ReconcileOptions,
): readonly WireEvent[] {
  const linker = createLinker(time, options);
  const context = { defaultType: () => '', request: {}, subagent: undefined };
  linker.add(recordEvent(event, context, options.lowering));
  return linker.events;
}

/** Creates a linker for a synthetic hook call. */
function createLinker(time: number, options: ReconcileOptions): Linker {
  const { agent, ceilings } = options.lowering;
  const call = { agent, hook: '', session: options.sessionName, time, events: [] };
  return new Linker({ v: RECORD_VERSION, ...call, ...ceilings }, options);
}
