import { FilterError, parseFilter } from '@aepkit/attr-match';
import { formatEventId, parseEventId } from '@aepkit/binding-sse/internal/client';
import { comparePositions, digest, EnvelopeError, parseEvent, positionOf } from '@aepkit/envelope';
import { checkExtensions, parseJson } from '@aepkit/envelope/internal';
import { createRedactor } from '@aepkit/redaction';
import {
  checkEmission,
  gate,
  type StreamIssueCode,
  StreamValidator,
  validatePayload,
} from '@aepkit/taxonomy';

import type { StreamFinding } from './case.js';
import type { Implementation, Verdict } from './implementation.js';

interface Issue {
  readonly severity: 'error' | 'warning';
}

// Unlisted codes are either warnings or about the validator's own limits.
const FINDINGS: Readonly<Partial<Record<StreamIssueCode, StreamFinding>>> = {
  'id-collision': 'id-collision',
  'position-taken': 'order',
  'position-not-increasing': 'order',
  'epoch-return': 'order',
  'second-run-terminal': 'run-terminal',
  'second-session-end': 'session-end',
  'second-attention-terminal': 'attention-terminal',
  'open-attention': 'attention-open',
  'missing-subject': 'attention-subject',
  'wrong-subject': 'attention-subject',
  'missing-cause': 'ack',
  'wrong-cause': 'ack',
  'second-ack': 'ack',
  'not-a-choice': 'answer',
  'wrong-answer': 'answer',
  'unknown-field': 'answer',
  'not-a-form': 'answer',
  'ungated-answer': 'answer',
};

/** aepkit's own packages, adapted for `runCorpus`. */
export const aepkit: Implementation = {
  name: 'aepkit',
  envelope: (bytes) => verdictFromError(() => parseEvent(bytes), EnvelopeError),
  payload: (event) => verdictFromIssues(validatePayload(parseEvent(event).event)),
  emission: (event) => verdictFromIssues(checkEmission(parseEvent(event).event)),
  extensions: (attributes) => {
    const issue = checkExtensions(parseJson(attributes, { bigints: true }));
    return issue === undefined ? 'accept' : 'reject';
  },
  attrMatch: (text, event) => {
    const parsedEvent = parseEvent(event).event;
    if (verdictFromError(() => parseFilter(text), FilterError) === 'reject') return 'reject';
    return parseFilter(text).matches(parsedEvent) ? 'match' : 'no-match';
  },
  capture: (event, ceiling) => gate(parseEvent(event), ceiling).json,
  redaction: (text, { home, ...settings }) =>
    createRedactor({ ...settings, homes: home === undefined ? [] : [home] }).text(text),
  stream: (events) => {
    const validator = new StreamValidator();
    const issues = events.flatMap((event) => validator.push(parseEvent(event).event));
    return [...issues, ...validator.end()]
      .filter(isError)
      .flatMap(({ code }) => FINDINGS[code] ?? []);
  },
  digest: (value) => digest(parseJson(value)),
  order: (a, b) => {
    const difference = comparePositions(a, b);
    if (difference === 0) return 'same';
    return difference < 0 ? 'a' : 'b';
  },
  sseId: (event) => {
    const position = positionOf(parseEvent(event).event);
    if (position === undefined) return null;
    return formatEventId(position) ?? null;
  },
  lastEventId: (text) => parseEventId(text) ?? null,
};

function verdictFromIssues(issues: readonly Issue[]): Verdict {
  return issues.some(isError) ? 'reject' : 'accept';
}

function verdictFromError(
  run: () => unknown,
  errorClass: new (...args: never[]) => Error,
): Verdict {
  try {
    run();
    return 'accept';
  } catch (error) {
    if (error instanceof errorClass) return 'reject';
    throw error;
  }
}

function isError(issue: Issue): boolean {
  return issue.severity === 'error';
}
