// The table-only sections of Insights: failures, slow commands and cache misses.
import type { FailureFinding, Insights } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';

import { minute } from '../../data/live.js';
import {
  formatAgo,
  formatCallDuration,
  formatCost,
  formatDuration,
  formatNumber,
  HOUR_MS,
  nameTool,
  visible,
} from '../../lib/format.js';
import { currentUrl, readQuery, sessionHref, setQuery, withQuery } from '../../lib/route.js';
import { sum } from '../../lib/utils.js';
import { Dialog } from '../../ui/dialog.js';
import { ProjectLabel, projectName } from '../../ui/labels.js';
import { Meter } from '../../ui/marks.js';
import { Section, sessionsHref, Table, useMoreRows } from './section.js';

const ACTION_VERBS = { command: '', edit: 'Edit ', read: 'Read ', tool: '' };

function getFailureName({ action, name }: FailureFinding): string {
  return action === 'tool' ? nameTool(name ?? '') : visible(name ?? '');
}

function countHidden({ groups, rows }: { groups: number; rows: readonly unknown[] }): number {
  return groups - rows.length;
}

function failureHref({ finding }: FailureFinding): string {
  return withQuery(`insights${currentUrl.value.search}`, { failure: finding });
}

export function Failures({ data }: { data: Insights }) {
  const [report, moreButton] = useMoreRows(data, 'failures', countHidden(data.failures));
  const { rows, failedCalls } = report.failures;
  const selectedRow = rows.find((row) => row.finding === readQuery('failure'));
  const coveredFailures = sum(rows.map((row) => row.failures));
  const finding = (
    <>
      {rows.length === 1 ? 'One error accounts' : `${rows.length} errors account`} for{' '}
      <b>
        {formatNumber(coveredFailures)} of {formatNumber(failedCalls)}
      </b>{' '}
      failed tool calls.
    </>
  );
  return (
    <Section title="Recurring failures" finding={finding} isWide>
      <Table
        label="Recurring failures"
        class="failures"
        rows={rows}
        title={({ error }) => visible(error ?? '')}
        href={failureHref}
        columns={[
          {
            title: 'What failed',
            cell: (row) => (
              <>
                {ACTION_VERBS[row.action]}
                <code>{getFailureName(row)}</code>
                {row.otherNames > 0 && <span class="dim"> and {row.otherNames} more</span>}
              </>
            ),
          },
          {
            title: 'Error',
            kind: 'text',
            cell: ({ error }) => <code class="bad">{visible(error ?? '')}</code>,
          },
          {
            title: 'Mostly in',
            kind: 'text',
            cell: ({ project }) => project !== null && <ProjectLabel path={project} />,
          },
          { title: 'Failures', cell: (row) => formatNumber(row.failures) },
          { title: 'Sessions', kind: 'extra', cell: (row) => formatNumber(row.sessions) },
          {
            title: 'Last seen',
            kind: 'extra',
            cell: ({ lastAt }) => formatAgo(lastAt, minute.value),
          },
        ]}
      />
      {moreButton}
      {selectedRow && <FailedCalls data={data} row={selectedRow} />}
    </Section>
  );
}

function FailedCalls({ data, row }: { data: Insights; row: FailureFinding }) {
  const { finding, error, calls, failures, sessions } = row;
  const about = `${ACTION_VERBS[row.action]}${getFailureName(row)} failed`;
  return (
    <Dialog title={about} class="failed-calls" onClose={() => setQuery({ failure: null })}>
      {error !== null && <code class="bad">{visible(error)}</code>}
      <Table
        label="Failed calls"
        rows={calls}
        href={({ sessionId, call }) => sessionHref(sessionId, { call })}
        columns={[
          {
            title: 'Call',
            cell: ({ text, sessionTitle }) => (
              <>
                <code class="cut">{visible(text ?? getFailureName(row))}</code>
                <span class="cut dim">{visible(sessionTitle ?? '')}</span>
              </>
            ),
          },
          { title: 'When', cell: ({ time }) => formatAgo(time, minute.value) },
        ]}
      />
      <p class="dim">
        {calls.length < failures && `The latest ${calls.length} of ${formatNumber(failures)}. `}
        <a class="address" href={sessionsHref(data, { finding, about })}>
          List the {formatCount(sessions, 'session')}
        </a>
      </p>
    </Dialog>
  );
}

export function Commands({ data }: { data: Insights }) {
  const [report, moreButton] = useMoreRows(data, 'commands', countHidden(data.commands));
  const { rows } = report.commands;
  const { name = '', runs = 0, medianMs = 0, totalMs: maxTotalMs = 0 } = rows[0] ?? {};
  const finding = (
    <>
      <b>{visible(name ?? '')}</b> ran {formatNumber(runs)} times, and typically took{' '}
      {formatCallDuration(medianMs)}.
    </>
  );
  return (
    <Section title="Slowest commands" finding={finding}>
      <Table
        label="Slowest commands"
        rows={rows}
        href={(row) => sessionsHref(data, { finding: row.finding, about: `Ran ${row.name ?? ''}` })}
        columns={[
          { title: 'Command', cell: (row) => <code>{visible(row.name ?? '')}</code> },
          {
            title: 'Share',
            kind: 'bar',
            cell: (row) => <Meter percent={(100 * row.totalMs) / maxTotalMs} />,
          },
          { title: 'Est. total', cell: (row) => formatDuration(row.totalMs) },
          { title: 'Typical', cell: (row) => formatCallDuration(row.medianMs) },
          { title: 'Runs', kind: 'extra', cell: (row) => formatNumber(row.runs) },
        ]}
      />
      {moreButton}
    </Section>
  );
}

export function CacheMisses({ data }: { data: Insights }) {
  const [report, moreButton] = useMoreRows(data, 'cache', countHidden(data.cacheMisses));
  const { rows, extraUsd, unpricedReplies, replies } = report.cacheMisses;
  const maxExtraUsd = Math.max(...rows.map((row) => row.extraUsd));
  const finding = (
    <>
      {replies === 1 ? 'One reply' : `${formatNumber(replies)} replies`} sent after the prompt cache
      had expired cost {unpricedReplies > 0 && 'at least'} an extra <b>{formatCost(extraUsd)}</b>.
    </>
  );
  const getFilterLabel = (project: string | null): string =>
    `Cache misses${project === null ? '' : ` in ${projectName(project)}`}`;
  return (
    <Section title="Cache misses" finding={finding}>
      <Table
        label="Cache misses"
        rows={rows}
        href={(row) =>
          sessionsHref(data, { finding: row.finding, about: getFilterLabel(row.project) })
        }
        columns={[
          {
            title: 'Project',
            cell: (row) =>
              row.project === null ? (
                formatCount(row.sessions, 'session')
              ) : (
                <ProjectLabel path={row.project} />
              ),
          },
          {
            title: 'Share',
            kind: 'bar',
            cell: (row) => <Meter percent={(100 * row.extraUsd) / maxExtraUsd} />,
          },
          { title: 'Extra cost', cell: (row) => formatCost(row.extraUsd) },
          { title: 'Replies', cell: (row) => formatNumber(row.replies) },
          {
            title: 'Typical gap',
            kind: 'extra',
            cell: (row) =>
              row.medianIdleMs !== null &&
              formatDuration(row.medianIdleMs, row.medianIdleMs < HOUR_MS ? 1 : 2),
          },
        ]}
      />
      {moreButton}
    </Section>
  );
}
