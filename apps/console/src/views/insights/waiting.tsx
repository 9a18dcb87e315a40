import { OWNER } from '@aepkit/access/principal';
import type { Insights, OftenAllowed } from '@aepkit/api';
import { useState } from 'preact/hooks';

import { agentName, offlineReason } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { preferences } from '../../data/preferences.js';
import { api } from '../../data/source.js';
import {
  formatDuration,
  formatNumber,
  HOUR_MS,
  MINUTE_MS,
  nameTool,
  visible,
} from '../../lib/format.js';
import { Button } from '../../ui/button.js';
import { Agent } from '../../ui/labels.js';
import { readFilter } from '../sessions/filter.js';
import { ChangeDialog } from '../settings/change-dialog.js';
import { Chart } from './chart.js';
import { ExpandButton, isExpanded, Section, sessionsHref, Table } from './section.js';

const MAX_ROWS = 5;

export function WaitingSection({ data }: { data: Insights }) {
  const { days, waitedMs, previousWaitedMs, medianMs, finding: id } = data.waiting;
  const finding = (
    <>
      Agents waited <b>{formatDuration(waitedMs)}</b> for answers
      {!!previousWaitedMs &&
        previousWaitedMs !== waitedMs &&
        `, ${waitedMs > previousWaitedMs ? 'up' : 'down'} from ${formatDuration(previousWaitedMs)}`}
      .{medianMs !== null && ` You usually answer in ${formatDuration(medianMs)}.`}
    </>
  );
  // Pick the unit that gives round axis ticks.
  const maxWaitedMs = Math.max(...days.map((day) => day.waitedMs));
  const unit = [HOUR_MS, MINUTE_MS].find((each) => maxWaitedMs > 2 * each) ?? 1000;
  const format = (units: number): string => formatDuration(units * unit);
  return (
    <Section title="Time waiting on you" finding={finding} isWide>
      <div class="columns">
        <Chart
          label="Waiting time by day"
          days={days}
          series={[{ name: 'Waited', values: days.map((day) => day.waitedMs / unit) }]}
          format={format}
          formatTick={format}
          href={(period) => sessionsHref(period, { finding: id, about: 'Waited on you' })}
        />
        <AlwaysApprovedTable data={data} />
      </div>
    </Section>
  );
}

/** The requests that the collector's owner has always allowed. */
function AlwaysApprovedTable({ data }: { data: Insights }) {
  const { project, agent = [], person = preferences.value.person } = readFilter();
  const input = ['', OWNER].includes(person) ? { since: data.since, folder: project } : undefined;
  const allRows = useLoad('GET /api/allowed', input).data?.rows ?? [];
  const rows = allRows.filter((row) => agent.length === 0 || agent.includes(row.agent));
  if (input === undefined || rows.length === 0) return null;
  return (
    <div>
      <Table
        label="Approved every time"
        rows={isExpanded('approved') ? rows : rows.slice(0, MAX_ROWS)}
        href={({ text, agent: name }) =>
          text === null
            ? undefined
            : sessionsHref(data, {
                agent: name,
                place: 'request',
                q: `"${text.replaceAll('"', ' ')}"`,
              })
        }
        columns={[
          {
            title: 'Approved every time',
            cell: ({ agent: name, tool, text }) => (
              <>
                <Agent agent={name} /> <code>{text === null ? nameTool(tool) : visible(text)}</code>
              </>
            ),
          },
          { title: 'Asked', cell: ({ times }) => formatNumber(times) },
          { title: 'Waited', kind: 'extra', cell: (row) => formatDuration(row.waitedMs) },
          {
            title: 'Rule',
            kind: 'action',
            cell: (row) => <AlwaysAllow key={`${row.agent} ${row.text}`} row={row} />,
          },
        ]}
      />
      {rows.length > MAX_ROWS && <ExpandButton section="approved" />}
    </div>
  );
}

function AlwaysAllow({ row: { agent, text, offer } }: { row: OftenAllowed }) {
  const [step, setStep] = useState<'asking' | 'added'>();
  if (offer === null || text === null) return null;
  if (step === 'added') return <span role="status">Rule added</span>;
  return (
    <>
      <Button variant="ghost" disabledReason={offlineReason()} onClick={() => setStep('asking')}>
        Always allow…
      </Button>
      {step === 'asking' && (
        <ChangeDialog
          title={`Always allow this in ${agentName(agent)}`}
          action="Save rule"
          preview={() => api.call('GET /api/rules/{agent}', { agent, command: text })}
          apply={() => api.call('POST /api/rules/{agent}', { agent, body: { command: text } })}
          onClose={(isApplied) => setStep(isApplied ? 'added' : undefined)}
        >
          {offer.effect}
        </ChangeDialog>
      )}
    </>
  );
}
