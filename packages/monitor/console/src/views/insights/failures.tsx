import type { FailureFinding, Insights } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';

import { minute } from '../../data/live.js';
import { formatAgo, formatNumber, nameTool, visible } from '../../lib/format.js';
import { currentUrl, readQuery, sessionHref, setQuery, withQuery } from '../../lib/route.js';
import { sum } from '../../lib/utils.js';
import { Dialog } from '../../ui/dialog.js';
import { ProjectLabel } from '../../ui/labels.js';
import { Section, sessionsHref, Table, useMoreRows } from './section.js';

const ACTION_VERBS = { command: '', edit: 'Edit ', read: 'Read ', tool: '' };

function getFailureName({ action, name }: FailureFinding): string {
  return action === 'tool' ? nameTool(name ?? '') : visible(name ?? '');
}

function failureHref({ finding }: FailureFinding): string {
  return withQuery(`insights${currentUrl.value.search}`, { failure: finding });
}

export function Failures({ data }: { data: Insights }) {
  const hiddenCount = data.failures.groups - data.failures.rows.length;
  const [report, moreButton] = useMoreRows(data, 'failures', hiddenCount);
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
    <Section title="Recurring failures" finding={finding}>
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
