import { type AepEvent, epochOf, isCommand } from '@aepkit/envelope';

import { typeEntry } from '../registry.js';
import { checkAttention, checkAttentionLinks, openRequests } from './check-attention.js';
import { checkAck, checkOrder, checkSessionEnd, checkUnits, noteCommand } from './check-session.js';
import { addIssue, type Finding, type StreamIssue } from './stream-issue.js';
import { cut, fingerprint, type KeyedPosition, keyOf, type KnownEvent, sessionOf, type StreamOptions, streamState, type StreamState } from './stream-state.js';

/**
 * Checks rules that concern several Events: order, ends, requests to people, answers to forms, and acks (AEP-0001 §7.4, AEP-0002 §2.5 and §7,
 * AEP-0004 §3). Parse the Events before. For single payloads, see {@link validatePayload} and {@link checkEmission}.
 *
 * An Event that is sent again is valid if it equals the first copy as a JSON value. Sessions are identified by `(source, session)`. A check is
 * skipped if it needs an Event that is not in the stream.
 *
 * Memory is limited, see {@link StreamOptions}. Throws RangeError or TypeError for invalid options.
 *
 * @example
 * const validator = new StreamValidator();
 * for (const event of events) for (const issue of validator.push(event)) report(issue);
 * for (const issue of validator.end()) report(issue);
 */
export class StreamValidator {
  readonly #state: StreamState;

  constructor(options: StreamOptions = {}) {
    this.#state = streamState(options);
  }

  /** Adds the next Event of the stream and returns its issues. */
  push(event: AepEvent): readonly StreamIssue[] {
    const state = this.#state;
    const finding: Finding = { event, issues: [] };
    const key = keyOf(event.source, event.id);
    const print = fingerprint(event, state.options.merged);
    const known = state.events.touch(key);
    if (known !== undefined) {
      if (known.fingerprint !== print) addIssue(finding, 'id-collision', 'another Event of this source has the same id', '$.id');
      return finding.issues;
    }

    checkAttentionLinks(finding);
    noteCommand(state, finding);
    const position = keyedPositionOf(event);
    if (position !== undefined) {
      checkOrder(state, finding, position);
      checkUnits(state, finding, position);
      checkAttention(state, finding, position);
      checkAck(state, finding, position);
      checkSessionEnd(state, finding, position);
    }
    state.events.set(key, knownEvent(state, event, position, print));
    return finding.issues;
  }

  /** Ends the stream and returns the remaining issues. */
  end(): readonly StreamIssue[] {
    const state = this.#state;
    const issues = state.options.order === 'arrival' ? [...openRequests(state)] : [];
    const forgotten = this.forgotten;
    if (forgotten > 0) {
      const message = `limits were reached: checks that needed ${forgotten} older Events, sessions, units or requests were skipped`;
      issues.push({ code: 'forgotten', severity: 'warning', message, source: '', eventId: '' });
    }
    return issues;
  }

  /** Number of entries that were dropped because of the limits. */
  get forgotten(): number {
    const { events, sessions, units, requests, commands, acks, positions } = this.#state;
    return [events, sessions, units, requests, commands, acks, positions].reduce((sum, map) => sum + map.evicted, 0);
  }
}

function keyedPositionOf(event: AepEvent): KeyedPosition | undefined {
  const { session, seq, source } = event;
  if (session === undefined || seq === undefined) return undefined;
  return { sessionKey: keyOf(source, session), nameKey: keyOf(session), epoch: epochOf(event), seq };
}

/** Stores equal strings only once. A parser creates a new one for every Event. */
function knownEvent(state: StreamState, { type, session }: AepEvent, position: KeyedPosition | undefined, print: number): KnownEvent {
  const nameKey = session === undefined ? undefined : position === undefined ? keyOf(session) : sessionOf(state, position).nameKey;
  return { fingerprint: print, type: typeEntry(type)?.type ?? cut(type), command: isCommand(type), nameKey };
}
