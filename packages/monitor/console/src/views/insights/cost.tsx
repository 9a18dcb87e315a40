import { GUESS_NOTE, nameModel, percentChange } from '@aepkit/model/activity';
import type { Cost, CostFinding, Insights } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';

import { findProject } from '../../data/projects.js';
import { formatCost, formatUsedTokens, visible } from '../../lib/format.js';
import { readChoice, setQuery } from '../../lib/route.js';
import { classes, sum } from '../../lib/utils.js';
import { Segmented } from '../../ui/button.js';
import { projectName } from '../../ui/labels.js';
import { Meter } from '../../ui/marks.js';
import { Chart, type Series, SeriesLabel } from './chart.js';
import { Section, sessionsHref, Table, useMoreRows } from './section.js';

const GROUPINGS = {
  project: { label: 'Project', table: 'byProject' },
  model: { label: 'Model', table: 'byModel' },
  branch: { label: 'Branch', table: 'byBranch' },
} as const;
type Grouping = keyof typeof GROUPINGS;

interface Row extends Series {
  readonly tokens: number;
  readonly cost: Cost;
  readonly previous: Cost | null;
  readonly finding: string;
  readonly sessions: number;
}

export function CostSection({ data }: { data: Insights }) {
  const { days, previous, byProject } = data.cost;
  const hasProjects = byProject.rows.some(({ project }) => project !== null);
  const grouping = hasProjects ? readChoice('by', ['project', 'model', 'branch']) : 'model';
  const { rows: topRows, others } = data.cost[GROUPINGS[grouping].table];
  const [report, moreButton] = useMoreRows(data, 'cost', others?.groups ?? 0);
  // The chart still lumps the expanded rows into "others", so give them that color.
  const rows = toRows(report.cost, grouping).map((row, index) =>
    index < topRows.length ? row : { ...row, color: undefined, isPale: false },
  );
  const maxUsd = Math.max(...rows.map(({ cost }) => cost.usd ?? 0));
  const choices = Object.entries(GROUPINGS).map(([id, { label }]) => [id, label] as const);
  const control = hasProjects && (
    <Segmented
      label="Cost by"
      choices={choices}
      value={grouping}
      onChoose={(by) => setQuery({ by: by === 'project' ? null : by })}
    />
  );
  const finding = [<Finding {...data.cost} />, ' ', describeTokens(data.cost)];
  const comparison = [
    { title: 'Previous', kind: 'extra', cell: (row: Row) => formatCost(row.previous) },
    { title: 'Change', cell: (row: Row) => formatChange(percentChange(row.cost, row.previous)) },
  ] as const;

  return (
    <Section title="Cost" finding={finding} control={control}>
      <div class="columns">
        {data.cost.total.usd !== null && (
          <Chart
            days={days}
            series={toRows(data.cost, grouping)}
            average={previous?.usd ? previous.usd / days.length : undefined}
            href={(period) =>
              sessionsHref(period, { finding: data.cost.finding, about: 'Had costs' })
            }
          />
        )}
        <div>
          <Table
            label={`Cost by ${grouping}`}
            rows={rows}
            href={({ finding, name, sessions }) =>
              sessions === 0 ? undefined : sessionsHref(data, { finding, about: `Cost of ${name}` })
            }
            columns={[
              { title: GROUPINGS[grouping].label, cell: (row) => <SeriesLabel {...row} /> },
              {
                title: 'Share',
                kind: 'bar',
                cell: ({ cost, color, isPale }) => (
                  <span class={classes('series', isPale && 'pale')} data-color={color}>
                    <Meter percent={(100 * (cost.usd ?? 0)) / (maxUsd || 1)} />
                  </span>
                ),
              },
              { title: 'Tokens', cell: ({ tokens }) => formatUsedTokens(tokens) },
              { title: 'Cost', cell: ({ cost }) => formatCost(cost) },
              ...(previous === null ? [] : comparison),
            ]}
          />
          {moreButton}
        </div>
      </div>
    </Section>
  );
}

function toRows(cost: Insights['cost'], grouping: Grouping): Row[] {
  const { rows, others } = cost[GROUPINGS[grouping].table];
  const colors = rows.map(({ project }, index) =>
    grouping === 'project' ? findProject(project ?? '')?.color : index,
  );
  const topRows = rows.map((row, index) => ({
    ...row,
    name: getRowName(row, grouping),
    color: colors[index],
    isPale: colors.indexOf(colors[index]) < index,
    values: row.dailyUsd,
  }));
  if (others === null) return topRows;
  const values = cost.days.map((day, index) => {
    const topRowsUsd = sum(rows.map((row) => row.dailyUsd[index] ?? 0));
    return Math.max(0, (day.cost.usd ?? 0) - topRowsUsd);
  });
  return [...topRows, { ...others, name: formatCount(others.groups, 'other'), values }];
}

function getRowName({ project, branch, model }: CostFinding, grouping: Grouping): string {
  if (grouping === 'model') return model === null ? 'Unknown model' : visible(nameModel(model));
  const name = project === null ? 'No project' : projectName(project);
  return grouping === 'branch' && branch !== null ? `${name} · ${visible(branch)}` : name;
}

function formatChange(percent: number | undefined): string {
  if (percent === undefined) return '–';
  return percent < 0 ? `−${-percent}%` : `+${percent}%`;
}

function describeTokens({ tokens, turnsWithoutTokens }: Insights['cost']): string {
  const used = tokens === 0 ? '' : `Agents reported ${formatUsedTokens(tokens)} tokens. `;
  if (turnsWithoutTokens === 0) return used;
  return `${used}No token counts were reported for ${formatCount(turnsWithoutTokens, 'turn')}.`;
}

function Finding({ total, previous }: Insights['cost']) {
  if (total.usd === null) return <>aepkit has no prices for these models.</>;
  const change = percentChange(total, previous);
  return (
    <>
      {total.unpricedTokens > 0 && total.guessedUsd === 0 && 'At least '}
      <b>{formatCost({ ...total, unpricedTokens: 0 })}</b>
      {!!change &&
        `, ${change > 0 ? 'up' : 'down'} ${Math.abs(change)}% from ${formatCost(previous)}`}
      . {total.estimatedUsd > 0 && 'Estimated at API prices; subscriptions are billed differently.'}{' '}
      {total.guessedUsd > 0 && GUESS_NOTE}
    </>
  );
}
