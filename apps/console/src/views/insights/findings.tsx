// The sections that are a table alone.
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
} from '../../ui/format.js';
import { ProjectLabel, projectName } from '../../ui/labels.js';
import { Meter } from '../../ui/marks.js';
import { Section, Table, toSessions } from './section.js';

const ACTION_VERBS = { command: '', edit: 'Edit ', read: 'Read ', tool: '' };

function nameFailure({ action, name }: FailureFinding): string {
  return action === 'tool' ? nameTool(name ?? '') : visible(name ?? '');
}

export function Failures({ data }: { data: Insights }) {
  const { rows, failedCalls } = data.failures;
  const covered = rows.reduce((sum, row) => sum + row.failures, 0);
  const finding = (
    <>
      {rows.length === 1 ? 'One error accounts' : `${rows.length} errors account`} for{' '}
      <b>
        {formatNumber(covered)} of {formatNumber(failedCalls)}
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
        href={(row) =>
          toSessions(data, { finding: row.finding, about: `${nameFailure(row)} failed` })
        }
        columns={[
          {
            title: 'What failed',
            cell: (row) => (
              <>
                {ACTION_VERBS[row.action]}
                <code>{nameFailure(row)}</code>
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
            cell: ({ project }) => <ProjectLabel path={project} />,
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
    </Section>
  );
}

export function Commands({ data }: { data: Insights }) {
  const { rows, totalMs } = data.commands;
  const { name = '', totalMs: longest = 0 } = rows[0] ?? {};
  const finding = (
    <>
      <b>{visible(name ?? '')}</b> took {Math.round((100 * longest) / totalMs)}% of the{' '}
      {formatDuration(totalMs)} spent in commands.
    </>
  );
  return (
    <Section title="Slowest commands" finding={finding}>
      <Table
        label="Slowest commands"
        rows={rows}
        href={(row) => toSessions(data, { finding: row.finding, about: `Ran ${row.name ?? ''}` })}
        columns={[
          { title: 'Command', cell: (row) => <code>{visible(row.name ?? '')}</code> },
          {
            title: 'Share',
            kind: 'bar',
            cell: (row) => <Meter percent={(100 * row.totalMs) / longest} />,
          },
          { title: 'Total', cell: (row) => formatDuration(row.totalMs) },
          { title: 'Typical', cell: (row) => formatCallDuration(row.medianMs) },
          { title: 'Runs', kind: 'extra', cell: (row) => formatNumber(row.runs) },
        ]}
      />
    </Section>
  );
}

export function CacheMisses({ data }: { data: Insights }) {
  const { rows, extraUsd, unpricedReplies, replies } = data.cacheMisses;
  const highest = Math.max(...rows.map((row) => row.extraUsd));
  const finding = (
    <>
      {replies === 1 ? 'One reply' : `${formatNumber(replies)} replies`} sent after the prompt cache
      had expired cost {unpricedReplies > 0 && 'at least'} an extra <b>{formatCost(extraUsd)}</b>.
    </>
  );
  const about = (project: string | null): string =>
    `Cache misses${project === null ? '' : ` in ${projectName(project)}`}`;
  return (
    <Section title="Cache misses" finding={finding}>
      <Table
        label="Cache misses"
        rows={rows}
        href={(row) => toSessions(data, { finding: row.finding, about: about(row.project) })}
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
            cell: (row) => <Meter percent={(100 * row.extraUsd) / highest} />,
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
    </Section>
  );
}
