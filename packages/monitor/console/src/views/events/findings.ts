// Runs the checks of `aep validate` on listed Events. The browser does it, so ingest pays nothing.
import { type AepEvent, dedupeKey } from '@aepkit/envelope';
import {
  checkEmission,
  type PayloadIssue,
  type StreamIssue,
  type StreamIssueCode,
  StreamValidator,
  validatePayload,
} from '@aepkit/taxonomy';
import { ignoreErrors } from '@aepkit/utils';

export interface Finding extends Pick<PayloadIssue, 'severity' | 'message'> {
  readonly code: string;
}

/** These say that some other Event is missing, which it may well be from a filtered list. */
const NEED_WHOLE_SESSION: readonly StreamIssueCode[] = ['open-attention', 'unlinked-terminal'];
/** The log is in arrival order, where these may be the network's doing rather than the agent's. */
const LATE_ARRIVALS: readonly StreamIssueCode[] = ['position-not-increasing', 'epoch-return'];
const LIMITS = { maxEvents: 10_000, maxUnits: 10_000, maxSessions: 10_000, maxRequests: 10_000 };

/** Checks one unbroken stretch of the log. After skipping any Events, start a new one. */
export class Checker {
  readonly #arrival = new StreamValidator({ ...LIMITS, order: 'arrival' });
  readonly #emission = new StreamValidator({ ...LIMITS, order: 'emission' });
  readonly #hasWholeSessions: boolean;

  constructor(hasWholeSessions: boolean) {
    this.#hasWholeSessions = hasWholeSessions;
  }

  /** Returns the findings about the next Event. */
  push(event: AepEvent): Finding[] {
    // A payload can be valid JSON and yet have no digest, such as one with 1e999.
    const inStream = ignoreErrors(() => this.#checkInStream(event)) ?? [];
    return [...validatePayload(event), ...checkEmission(event), ...inStream.map(toFinding)];
  }

  /** Returns the findings that a late Event could still settle, by their Event's `dedupeKey`. */
  pending(): Map<string, Finding[]> {
    const issues = this.#arrival.end().filter(this.#isCertain);
    const byEvent = Map.groupBy(issues, ({ source, eventId: id }) => dedupeKey({ source, id }));
    return new Map(Array.from(byEvent, ([key, own]) => [key, own.map(toFinding)]));
  }

  #checkInStream(event: AepEvent): StreamIssue[] {
    const issues = this.#arrival.push(event).filter(this.#isCertain);
    const late = this.#emission.push(event).filter(({ code }) => LATE_ARRIVALS.includes(code));
    if (issues.some(({ code }) => code === 'position-taken')) return issues;
    return [...issues, ...late.map((issue) => ({ ...issue, severity: 'warning' as const }))];
  }

  readonly #isCertain = ({ code }: StreamIssue): boolean =>
    this.#hasWholeSessions || !NEED_WHOLE_SESSION.includes(code);
}

function toFinding({ code, severity, message, path }: StreamIssue): Finding {
  return { code, severity, message: path === undefined ? message : `${path}: ${message}` };
}
