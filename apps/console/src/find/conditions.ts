// Conditions of a search: in the address of the page, as a query of the API, and as a command.
import type { TextPlace } from '@aepkit/activity';
import type { SearchConditions } from '@aepkit/api';

import { aep } from '../aep-command.js';
import { DAY_MS, visible } from '../format.js';

/** Names of the conditions in the address of the page. */
export const CONDITIONS = [
  'time',
  'since',
  'until',
  'session',
  'agent',
  'place',
  'tool',
  'changed',
  'outcome',
] as const;
/** One of {@link CONDITIONS}. */
export type Condition = (typeof CONDITIONS)[number];

/** Where words were found, in words for people. */
export const PLACES: Readonly<Record<TextPlace, string>> = {
  prompt: 'Prompt',
  command: 'Command',
  path: 'File',
  output: 'Output',
  answer: 'Answer',
  thinking: 'Thought',
  error: 'Error',
  question: 'Question',
};

/**
 * How calls and turns ended. The keys are values of `outcome`. Where calls and turns use different
 * words, a key has both.
 */
export const ENDS: Readonly<Record<string, string>> = {
  'completed,finished': 'succeeded',
  failed: 'failed',
  limited: 'limit reached',
  crashed: 'crashed',
  denied: 'denied',
  'running,working': 'still open',
  cancelled: 'stopped',
  unfinished: 'no end reported',
};

/** Time ranges that a click offers. A key is a number of days. */
export const TIMES: Readonly<Record<string, string>> = {
  '1d': 'last 24 hours',
  '7d': 'last 7 days',
  '30d': 'last 30 days',
};

/**
 * Returns the parameters of `GET /api/find` for the address of the view. A search without words
 * finds prompts, questions and the start of each call.
 */
export function toApiQuery(search: string, now: number): SearchConditions {
  const query = new URLSearchParams(search);
  const given: Partial<Record<string, string>> = Object.fromEntries(query);
  const { text, agent, tool, place, changed } = given;
  const days = Number.parseInt(given.time ?? '', 10);
  const type =
    tool === undefined
      ? ['run.started', 'tool.requested', 'attention.requested']
      : ['tool.requested'];

  return {
    text,
    agent,
    tool,
    place,
    changed,
    sessionId: toNumber(given.session),
    folder: query.getAll('folder'),
    outcome: given.outcome?.split(','),
    since: days > 0 ? now - days * DAY_MS : toNumber(given.since),
    until: toNumber(given.until),
    filter: (text ?? changed) === undefined ? JSON.stringify({ type }) : given.filter,
  };
}

function toNumber(value: string | undefined): number | undefined {
  return value === undefined ? undefined : Number(value);
}

/**
 * Returns the `aep search` command that finds the same. `session` is that of the Events, if the
 * address names a session.
 */
export function toCommand(search: string, session: string | undefined): string {
  const query = new URLSearchParams(search);
  const given = Object.fromEntries(query);
  const { agent, tool, outcome, place, changed } = given;
  const values = {
    agent,
    tool,
    outcome,
    place,
    changed,
    session: session ?? given.session,
    since: given.time ?? toIsoTime(given.since),
    until: toIsoTime(given.until),
  };
  // Any site can link to this page with values of its choice, so each value must be safe to paste
  // into a shell.
  const flags = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, quote(value)],
  );
  // As in the search itself, words in double quotes are a phrase. The command takes a phrase as one
  // argument.
  const matches = (given.text ?? '').matchAll(/"([^"]+)"?|[^\s"]+/g);
  const words = Array.from(matches, ([word, phrase]) => quote(phrase ?? word));

  const looksLikeFlag = words.some((word) => word.startsWith('-'));
  const args = looksLikeFlag ? [...flags, '--', ...words] : [...words, ...flags];
  return [`${aep.value} search`, ...args].join(' ');
}

/**
 * Returns milliseconds as ISO 8601, or undefined for any other string. Up to 14 digits are always a
 * valid date.
 */
function toIsoTime(ms = ''): string | undefined {
  return /^\d{1,14}$/.test(ms) ? new Date(Number(ms)).toISOString() : undefined;
}

/**
 * Quotes a word for a shell, where it needs quotes. A control character would act in the terminal,
 * so it becomes a code.
 */
function quote(text: string): string {
  return /^[\w.,:/-]+$/.test(text) ? text : `'${visible(text).replaceAll("'", "'\\''")}'`;
}
