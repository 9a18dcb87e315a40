import { escapeText, oneLine, paint } from '@aepkit/commands';
import { formatDate } from '@aepkit/model/activity';
import type { FailureFinding, Insights } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';

import { type Column, layOut, type Squeeze } from './table.js';

const INDENT = '  ';
const VERBS = { command: '', tool: '', edit: 'Edit ', read: 'Read ' };

interface Options {
  readonly width: number;
  readonly isFiltered: boolean;
  /** Flags for `aep sessions`. */
  readonly filter: string;
}

/** Renders the recurring failures for a terminal. */
export function insightLines(insights: Insights, { width, isFiltered, filter }: Options): string[] {
  const notes = describeIncomplete(insights);
  const [first] = insights.failures.rows;
  if (first === undefined) {
    const advice = isFiltered
      ? 'Try a longer period or fewer filters.'
      : 'To import earlier sessions, run: aep history import --from all';
    return notes.length > 0 ? notes : [`No recurring failures found. ${advice}`];
  }

  const links = [
    `To list the calls that failed: aep insights --finding ${first.finding}`,
    `To list their sessions: aep sessions --finding ${first.finding}`,
  ].map((link) => paint.dim(escapeText(`${link} ${filter}`)));
  return [...failureLines(insights, width), '', ...notes, ...links];
}

/** Returns the latest calls of a recurring failure. */
export function failedCallLines(finding: FailureFinding, width: number): string[] {
  const { calls, failures, error } = finding;
  const [latest] = calls;
  const columns: Column<(typeof calls)[number]>[] = [
    numberColumn('SESSION', ({ sessionId }) => String(sessionId)),
    numberColumn('TURN', ({ turn }) => String(turn ?? '')),
    { heading: 'WHEN', text: ({ time }) => formatDay(time) },
    { heading: 'TITLE', text: ({ sessionTitle }) => oneLine(sessionTitle ?? ''), maxWidth: 40 },
    { heading: 'CALL', text: ({ text }) => oneLine(text ?? ''), maxWidth: 80 },
  ];
  const squeezes: Squeeze[] = [
    ['CALL', 30],
    ['TITLE', 14],
    ['CALL', 14],
  ];
  const { heading, lines } = layOut(calls, columns, { width, squeezes });
  const part = calls.length < failures ? `These are the latest ${calls.length}. ` : '';
  return [
    paint.bold(`${formatFailure(finding)} failed ${formatNumber(failures)} times`),
    ...(error === null ? [] : [paint.red(oneLine(error))]),
    '',
    heading,
    ...lines,
    paint.dim(
      `${part}To read one: aep show ${latest?.sessionId}${latest?.turn ? ` --turn ${latest.turn}` : ''}`,
    ),
  ];
}

function failureLines(insights: Insights, width: number): string[] {
  const { rows, groups, failedCalls } = insights.failures;
  const coveredCalls = formatNumber(rows.reduce((sum, { failures }) => sum + failures, 0));
  const subject = rows.length === 1 ? 'One error accounts' : `${rows.length} errors account`;
  const columns: Column<FailureFinding>[] = [
    { heading: 'FINDING', text: ({ finding }) => finding, paint: paint.dim },
    { heading: 'WHAT FAILED', text: formatFailure, maxWidth: 50 },
    { heading: 'ERROR', text: formatError, paint: paint.red, maxWidth: 80 },
    { heading: 'MOSTLY IN', text: ({ projectName }) => oneLine(projectName ?? ''), maxWidth: 20 },
    numberColumn('FAILURES', ({ failures }) => formatNumber(failures)),
    numberColumn('SESSIONS', ({ sessions }) => formatNumber(sessions)),
    numberColumn('LAST SEEN', ({ lastAt }) => formatDay(lastAt)),
  ];
  const squeezes: Squeeze[] = [
    ['ERROR', 48],
    ['LAST SEEN', 0],
    ['WHAT FAILED', 28],
    ['MOSTLY IN', 0],
    ['SESSIONS', 0],
    ['ERROR', 30],
    ['WHAT FAILED', 14],
    ['ERROR', 14],
  ];
  const { heading, lines } = layOut(rows, columns, { width: width - INDENT.length, squeezes });
  return [
    `${paint.bold('Recurring failures')} ${paint.dim(`· ${formatPeriod(insights)}`)}`,
    `${subject} for ${coveredCalls} of ${formatCount(failedCalls, 'failed tool call')}.`,
    ...[heading, ...lines].map((line) => INDENT + line),
    ...moreRowsLines(groups - rows.length),
  ];
}

function formatFailure({ action, name, otherNames }: FailureFinding): string {
  return `${VERBS[action]}${oneLine(name ?? '')}${otherNames > 0 ? ` +${otherNames}` : ''}`;
}

function formatError({ error, otherErrors }: FailureFinding): string {
  return error === null ? '' : `${oneLine(error)}${otherErrors > 0 ? ` +${otherErrors}` : ''}`;
}

function describeIncomplete({ incomplete }: Insights): string[] {
  if (incomplete === null) return [];
  const { reason, sessions } = incomplete;
  if (reason === 'key') {
    return ['To see recurring failures, use a token that can read conversations.'];
  }
  return [
    `Recurring failures leave out ${formatCount(sessions, 'session')} stored without text.`,
    'To save conversations, run: aep setup. For past ones, run: aep history import --from all --capture',
  ];
}

function numberColumn<Row>(heading: string, text: (row: Row) => string): Column<Row> {
  return { heading, text, alignRight: true };
}

function moreRowsLines(rows: number): string[] {
  return rows > 0 ? [INDENT + paint.dim(`${formatNumber(rows)} more: use --limit`)] : [];
}

function formatNumber(value: number): string {
  return value.toLocaleString('en');
}

function formatPeriod({ since, until }: Insights): string {
  return [...new Set([since, until - 1].map(formatDay))].join(' – ');
}

function formatDay(time: number): string {
  return formatDate(time, Date.now());
}
