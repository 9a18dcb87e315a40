import { type AepEvent, isCommand, positionOf } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';

import { typeEntry } from '../registry.js';
import { checkAttention, checkAttentionLinks, openRequestIssues } from './check-attention.js';
import { checkAck, checkOrder, checkSessionEnd, checkUnits } from './check-session.js';
import { computeFingerprint } from './fingerprint.js';
import type { StreamIssue } from './stream-issue.js';
import {
  createStreamState,
  findOrCreateSession,
  type Report,
  type RuleContext,
  shorten,
  type StreamOptions,
  type StreamState,
  toMapKey,
} from './stream-state.js';

const SESSION_RULES = [checkOrder, checkUnits, checkAttention, checkAck, checkSessionEnd];

/** Applies the session rules to an Event that has a position, and returns its session. */
function checkInSession(
  state: StreamState,
  event: AepEvent,
  report: Report,
): RuleContext['session'] | undefined {
  const fullPosition = positionOf(event);
  if (fullPosition === undefined) return undefined;

  const session = findOrCreateSession(state, event.source, fullPosition.session);
  // The rules retain the position, so drop the session name, which can be arbitrarily long.
  const position = { epoch: fullPosition.epoch, seq: fullPosition.seq };
  const context = { state, event, session, position, report };
  for (const rule of SESSION_RULES) rule(context);
  return session;
}

/**
 * Checks rules that span several Events: ordering, terminal Events, attention requests, form
 * answers and command acknowledgements (AEP-0001 §7.4, AEP-0002 §2.5 and §7, AEP-0004 §3). For
 * single payloads, see {@link validatePayload} and {@link checkEmission}.
 *
 * An Event that is sent again is valid if it equals the first copy as a JSON value. Sessions are
 * identified by `(source, session)`. A check is skipped if it needs an Event that is not in the
 * stream.
 *
 * Memory use is bounded; see {@link StreamOptions}.
 *
 * @throws RangeError or TypeError if an option is invalid
 *
 * @example
 * ```ts
 * const validator = new StreamValidator();
 * for (const event of events) for (const issue of validator.push(event)) report(issue);
 * for (const issue of validator.end()) report(issue);
 * ```
 */
export class StreamValidator {
  readonly #state: StreamState;

  constructor(options: StreamOptions = {}) {
    this.#state = createStreamState(options);
  }

  /** Adds the next Event of the stream and returns its issues. */
  push(event: AepEvent): readonly StreamIssue[] {
    const state = this.#state;
    const { id, type, source } = event;
    const issues: StreamIssue[] = [];
    const report: Report = (code, message, path, severity = 'error') =>
      issues.push(defined({ code, severity, message, source, eventId: id, path }));

    const key = toMapKey(source, id);
    const fingerprint = computeFingerprint(event, state.options.merged);
    const firstCopy = state.events.touch(key);
    if (firstCopy !== undefined) {
      if (firstCopy.fingerprint !== fingerprint) {
        report('id-collision', 'another Event of this source has the same id', '$.id');
      }
      return issues;
    }

    checkAttentionLinks(event, report);
    const session = checkInSession(state, event, report);

    // Reuse the session's and the registry's strings, rather than retaining a fresh copy per Event.
    const nameKey =
      session?.nameKey ?? (event.session === undefined ? undefined : toMapKey(event.session));
    state.events.set(key, {
      fingerprint,
      type: typeEntry(type)?.type ?? shorten(type),
      isCommand: isCommand(type),
      nameKey,
    });
    if (isCommand(type) && nameKey !== undefined) state.commands.set(toMapKey(nameKey, id), true);
    return issues;
  }

  /**
   * Returns the issues that can only be detected at the end of the stream. It doesn't reset the
   * validator, so use a new one for each stream.
   */
  end(): readonly StreamIssue[] {
    const state = this.#state;
    const issues = state.options.order === 'arrival' ? [...openRequestIssues(state)] : [];
    const { evictedCount } = this;
    if (evictedCount > 0) {
      const message = `some checks were skipped because the validator reached its limits and evicted ${evictedCount} of its entries`;
      issues.push({ code: 'forgotten', severity: 'warning', message, source: '', eventId: '' });
    }
    return issues;
  }

  /** How many entries have been evicted because of the limits in {@link StreamOptions}. */
  get evictedCount(): number {
    const { events, sessions, units, requests, commands, acks, positions } = this.#state;
    return [events, sessions, units, requests, commands, acks, positions].reduce(
      (sum, map) => sum + map.evicted,
      0,
    );
  }
}
