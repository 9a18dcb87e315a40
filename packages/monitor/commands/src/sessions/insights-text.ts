// Each section is a heading, a sentence with the finding, and the evidence.
import { escapeText, oneLine, paint } from '@aepkit/commands';
import { formatCost, formatDate, GUESS_NOTE, percentChange } from '@aepkit/model/activity';
import type { Cost, CostFinding, FailureFinding, Insights } from '@aepkit/model/api';
import { capitalize, formatCount } from '@aepkit/utils';

import { type Column, layOut, type Squeeze } from './table.js';

const INDENT = '  ';
const BAR_COLUMNS = 16;
const SPARKS = '▁▂▃▄▅▆▇█';
const MAX_SPARKS = 60;
const SPARK_LABEL_COLUMNS = 46;
const VERBS = { command: '', tool: '', edit: 'Edit ', read: 'Read ' };
const MISSING = {
  failures: 'recurring failures',
  projects: 'cost by project',
};

interface Options {
  readonly width: number;
  readonly isFiltered: boolean;
  /** Flags for `aep sessions`. */
  readonly filter: string;
}

/** Renders insights for a terminal, omitting empty sections. */
export function insightLines(insights: Insights, { width, isFiltered, filter }: Options): string[] {
  const sections = [failureLines(insights, width), costLines(insights, width)].filter(
    (lines) => lines.length > 0,
  );
  const notes = describeIncomplete(insights);
  if (sections.length === 0) {
    const advice = isFiltered
      ? 'Nothing to report for these sessions. Try a longer period or fewer filters.'
      : 'Not enough history yet. To import earlier sessions, run: aep history import --from all';
    return notes.length > 0 ? notes : [advice];
  }

  const links = insights.failures.rows
    .slice(0, 1)
    .flatMap(({ finding }) => [
      `To list the calls that failed: aep insights --finding ${finding}`,
      `To list their sessions: aep sessions --finding ${finding}`,
    ])
    .map((link) => paint.dim(escapeText(`${link} ${filter}`)));
  const footer = [...notes, ...links];
  return [[paint.dim(formatPeriod(insights))], ...sections, footer]
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]));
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

function failureLines({ failures: { rows, groups, failedCalls } }: Insights, width: number) {
  if (rows.length === 0) return [];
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
  return [
    paint.bold('Recurring failures'),
    `${subject} for ${coveredCalls} of ${formatCount(failedCalls, 'failed tool call')}.`,
    ...tableLines(rows, columns, width, squeezes),
    ...moreRowsLines(groups - rows.length),
  ];
}

function formatFailure({ action, name, otherNames }: FailureFinding): string {
  return `${VERBS[action]}${oneLine(name ?? '')}${otherNames > 0 ? ` +${otherNames}` : ''}`;
}

function formatError({ error, otherErrors }: FailureFinding): string {
  return error === null ? '' : `${oneLine(error)}${otherErrors > 0 ? ` +${otherErrors}` : ''}`;
}

function costLines({ cost }: Insights, width: number): string[] {
  const { total, previous, days } = cost;
  if (total.usd === null && total.unpricedTokens === 0) return [];
  const amount = formatCostInWords(total).replace('at least', 'At least');
  const basis =
    total.estimatedUsd > 0 ? ' Estimated at API prices; subscriptions are billed differently.' : '';
  const finding =
    total.usd === null
      ? 'No model has a known price. To add prices, see: aep usage --explain'
      : `${amount}${formatTrend(total, previous)}.${basis}`;
  const tables = [
    costTable('PROJECT', cost.byProject, width, ({ projectName }) => projectName ?? 'No project'),
    costTable('MODEL', cost.byModel, width, ({ model }) => model ?? 'Unknown model'),
    costTable('BRANCH', cost.byBranch, width, formatBranch),
  ];
  return [
    paint.bold('Cost'),
    finding,
    ...(total.guessedUsd > 0 ? [GUESS_NOTE] : []),
    ...sparkline(days, width),
    ...tables.filter((lines) => lines.length > 0).flatMap((lines) => ['', ...lines]),
  ];
}

function formatBranch({ projectName, branch }: CostFinding): string {
  return [projectName, branch ?? 'no branch'].filter((part) => part !== null).join(' · ');
}

function costTable(
  heading: string,
  { rows, others }: Insights['cost']['byModel'],
  width: number,
  toName: (row: CostFinding) => string,
): string[] {
  const namedRows = rows.map((row) => ({ ...row, name: oneLine(toName(row)) }));
  const rest = others && { ...others, name: formatCount(others.groups, 'other') };
  const allRows = rest === null ? namedRows : [...namedRows, rest];
  const maxUsd = Math.max(...allRows.map(({ cost }) => cost.usd ?? 0));
  const columns: Column<(typeof allRows)[number]>[] = [
    { heading, text: ({ name }) => name, maxWidth: 50 },
    { heading: '', text: ({ cost }) => formatBar((cost.usd ?? 0) / maxUsd), paint: paint.cyan },
    numberColumn('COST', ({ cost }) => formatCell(cost)),
    numberColumn('PREVIOUS', ({ previous }) => (previous === null ? '' : formatCell(previous))),
    numberColumn('CHANGE', ({ cost, previous }) => formatChange(percentChange(cost, previous))),
  ];
  // In a narrow terminal, drop the bars first and then truncate the names.
  const squeezes: Squeeze[] = [
    ['', 0],
    [heading, 12],
  ];
  return tableLines(allRows, columns, width, squeezes);
}

function formatChange(percent: number | undefined): string {
  if (percent === undefined) return '';
  return percent < 0 ? `−${formatNumber(-percent)}%` : `+${formatNumber(percent)}%`;
}

function formatTrend(total: Cost, previous: Cost | null): string {
  if (previous === null) return '';
  const change = percentChange(total, previous) ?? 0;
  const before = formatCostInWords(previous);
  if (change === 0) return `, compared with ${before} in the previous period`;
  return `, ${change > 0 ? 'up' : 'down'} ${formatNumber(Math.abs(change))}% from ${before}`;
}

/** In a sentence, words replace the `+` that marks a lower bound in tables. */
function formatCostInWords({ usd, guessedUsd, unpricedTokens }: Cost): string {
  return `${unpricedTokens > 0 && guessedUsd === 0 ? 'at least ' : ''}${formatCost({ usd: usd ?? 0, guessedUsd })}`;
}

function formatCell(cost: Cost): string {
  return cost.usd === null && cost.unpricedTokens > 0 ? 'no price' : formatCost(cost);
}

/** Shows the latest days that fit. */
function sparkline(days: Insights['cost']['days'], width: number): string[] {
  const visibleDays = days.slice(-Math.max(2, Math.min(MAX_SPARKS, width - SPARK_LABEL_COLUMNS)));
  const amounts = visibleDays.map(({ cost }) => cost.usd ?? 0);
  const maxUsd = Math.max(...amounts);
  const [first] = visibleDays;
  const peak = visibleDays[amounts.indexOf(maxUsd)];
  if (first === undefined || peak === undefined || visibleDays.length < 2 || maxUsd === 0) {
    return [];
  }
  const sparks = amounts.map((usd) =>
    usd === 0 ? '·' : SPARKS.charAt(Math.ceil((usd / maxUsd) * SPARKS.length) - 1),
  );
  const note = `most on ${formatDay(peak.since)}: ${formatCell(peak.cost)}`;
  const from = paint.dim(formatDay(first.since));
  return [`${INDENT}${from} ${paint.cyan(sparks.join(''))}  ${paint.dim(note)}`];
}

function describeIncomplete({ incomplete }: Insights): string[] {
  if (incomplete === null) return [];
  const { reason, sessions, findings } = incomplete;
  const missing = new Intl.ListFormat('en').format(findings.map((finding) => MISSING[finding]));
  if (reason === 'key') return [`To see ${missing}, use a token that can read conversations.`];
  return [
    `${capitalize(missing)} leave out ${formatCount(sessions, 'session')} stored without text.`,
    'To save conversations, run: aep setup. For past ones, run: aep history import --from all --capture',
  ];
}

function tableLines<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  width: number,
  squeezes: readonly Squeeze[],
): string[] {
  if (rows.length === 0) return [];
  const { heading, lines } = layOut(rows, columns, { width: width - INDENT.length, squeezes });
  return [heading, ...lines].map((line) => INDENT + line);
}

function numberColumn<Row>(heading: string, text: (row: Row) => string): Column<Row> {
  return { heading, text, alignRight: true };
}

function formatBar(share: number): string {
  return '━'.repeat(Math.ceil(share * BAR_COLUMNS) || 0);
}

function moreRowsLines(rows: number): string[] {
  return rows > 0 ? [INDENT + paint.dim(`${formatNumber(rows)} more: use --limit`)] : [];
}

function formatNumber(value: number): string {
  return value.toLocaleString('en');
}

function formatPeriod({ since, until }: Insights): string {
  return `Insights · ${[...new Set([since, until - 1].map(formatDay))].join(' – ')}`;
}

function formatDay(time: number): string {
  return formatDate(time, Date.now());
}
