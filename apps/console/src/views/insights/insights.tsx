// What keeps failing, what takes the time, and where the money goes.
import './insights.css';

import type { Insights as Data } from '@aepkit/api';
import { describePending } from '@aepkit/api/import-text';
import { formatCount } from '@aepkit/utils';

import { aep } from '../../data/aep-command.js';
import { minute } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { PageHeader } from '../../shell/page.js';
import { readChoice, setQuery } from '../../shell/route.js';
import { Button, LinkButton, Segmented } from '../../ui/button.js';
import { formatDate } from '../../ui/format.js';
import { Await, Empty } from '../../ui/states.js';
import { readFilter, startOfPeriod, ZONE } from '../sessions/filter.js';
import { FacetFilter } from '../sessions/filter-menus.js';
import { CostSection } from './cost.js';
import { CacheMisses, Commands, Failures } from './findings.js';
import { Waiting } from './waiting.js';

const PERIODS = [
  ['7', '7d'],
  ['30', '30d'],
  ['90', '90d'],
  ['all', 'All'],
] as const;
const ROWS = 5;

export function Insights() {
  const period = readChoice('period', ['30', '7', '90', 'all']);
  const { project, agent, person } = readFilter();
  const filter = {
    project,
    agent,
    person,
    since: period === 'all' ? 0 : startOfPeriod(Number(period)),
  };
  const insights = useLoad('GET /api/insights', { ...filter, zone: ZONE, limit: ROWS });
  const facets = useLoad('GET /api/facets', filter).data;

  const { since, until } = insights.data ?? {};
  const dates =
    !!since &&
    !!until &&
    `${formatDate(since, minute.value)} – ${formatDate(until - 1, minute.value)}`;
  return (
    <>
      <PageHeader title="Insights" summary={dates}>
        <div class="insights-controls">
          {(['project', 'agent', 'person'] as const).map((name) => (
            <FacetFilter key={name} name={name} facets={facets} />
          ))}
          <Segmented
            label="Period"
            choices={PERIODS}
            value={period}
            onChoose={(value) => setQuery({ period: value === '30' ? null : value })}
          />
        </div>
      </PageHeader>
      <div class="scroll" aria-busy={insights.isStale}>
        <Await what="insights" loaded={insights}>
          {(data) => <Sections data={data} />}
        </Await>
      </div>
    </>
  );
}

/** Sections without data are left out. */
function Sections({ data }: { data: Data }) {
  const { failures, commands, cost, cacheMisses, waiting, incomplete, pendingSessions } = data;
  const sections = [
    failures.rows.length > 0 && <Failures data={data} />,
    !!cost.total.usd && <CostSection data={data} />,
    commands.totalMs > 0 && commands.rows.length > 0 && <Commands data={data} />,
    cacheMisses.extraUsd > 0 && <CacheMisses data={data} />,
    waiting.waitedMs > 0 && <Waiting data={data} />,
  ];
  if (!sections.some(Boolean)) return <NoData />;
  return (
    <div class="insights">
      {!!pendingSessions && <p class="dim">{describePending(pendingSessions)}</p>}
      {sections}
      {incomplete && <Incomplete {...incomplete} />}
    </div>
  );
}

function NoData() {
  const { project = [], agent = [], person } = readFilter();
  if (project.length + agent.length > 0 || person !== undefined) {
    const clear = () => setQuery({ project: null, agent: null, person: null });
    return (
      <Empty
        title="Nothing matches these filters"
        action={<Button onClick={clear}>Clear filters</Button>}
      />
    );
  }
  return (
    <Empty
      title="Not enough history yet"
      action={<LinkButton href="settings?tab=privacy">Import history</LinkButton>}
    >
      Insights appear once your agents have done some work in this period.
    </Empty>
  );
}

const FINDING_NAMES = {
  failures: 'recurring failures',
  commands: 'slow commands',
  projects: 'cost by project',
};

function Incomplete({ reason, sessions, findings }: NonNullable<Data['incomplete']>) {
  const names = new Intl.ListFormat('en').format(findings.map((name) => FINDING_NAMES[name]));
  if (reason === 'key') {
    return (
      <p class="dim">
        To see {names}, pair this browser with <code>{aep.value} open</code>.
      </p>
    );
  }
  return (
    <p class="dim">
      <a class="address" href="settings?tab=privacy">
        Saving conversations
      </a>{' '}
      would add {names} for {formatCount(sessions, 'more session')}.
    </p>
  );
}
