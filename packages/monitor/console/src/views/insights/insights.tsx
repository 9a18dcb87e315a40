// The Insights view: what keeps failing, and where the money goes.
import './insights.css';

import type { Insights as Data } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';
import { useRef } from 'preact/hooks';

import { aep } from '../../data/aep-command.js';
import { useImport } from '../../data/import.js';
import { deletions, minute } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { useChangeCount, useReconnections } from '../../data/pages.js';
import { formatDate, formatList } from '../../lib/format.js';
import { readChoice, setQuery } from '../../lib/route.js';
import { PageHeader } from '../../shell/page.js';
import { settingHref } from '../../shell/settings-tabs.js';
import { Button, LinkButton, Segmented } from '../../ui/button.js';
import { Await, Empty } from '../../ui/states.js';
import { readFilter, startOfPeriod, ZONE } from '../sessions/filter.js';
import { FacetFilter } from '../sessions/filter-menus.js';
import { ImportStatus } from '../sessions/import-banner.js';
import { CostSection } from './cost.js';
import { Failures } from './failures.js';

const PERIODS = [
  ['7', '7d'],
  ['30', '30d'],
  ['90', '90d'],
  ['all', 'All'],
] as const;
const ROWS_PER_SECTION = 5;

export function Insights() {
  const period = readChoice('period', ['30', '7', '90', 'all']);
  const { project, agent, person } = readFilter();
  const filter = {
    project,
    agent,
    person,
    since: period === 'all' ? 0 : startOfPeriod(Number(period)),
  };
  const latestImport = useImport(useChangeCount());
  const isImporting = latestImport.job?.state === 'running';
  // Only refresh an empty or incomplete report, so that it doesn't change while it's being read.
  const isComplete = useRef(true);
  const changes = useChangeCount(isComplete.current);
  const reconnections = useReconnections();
  const revision = `${changes} ${deletions.value} ${reconnections} ${isImporting}`;
  const input = { ...filter, zone: ZONE, limit: ROWS_PER_SECTION };
  const insights = useLoad('GET /api/insights', input, { revision });
  const facets = useLoad('GET /api/facets', filter, { revision }).data;
  const { data } = insights;
  isComplete.current = !data || (!isImporting && listSections(data).length > 0);

  const { since, until } = data ?? {};
  const dates =
    !!since &&
    !!until &&
    `${formatDate(since, minute.value)} – ${formatDate(until - 1, minute.value)}`;
  return (
    <>
      <PageHeader title="Insights" summary={dates}>
        <div class="insights-controls wrap">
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
      {isImporting && <ImportStatus {...latestImport} />}
      <div class="scroll" aria-busy={insights.isStale}>
        <Await what="insights" loaded={insights}>
          {(loaded) => <Sections data={loaded} period={period} />}
        </Await>
      </div>
    </>
  );
}

/** Sections without data are left out. */
function listSections({ failures, cost }: Data) {
  return [
    failures.rows.length > 0 && Failures,
    (!!cost.total.usd || cost.tokens > 0) && CostSection,
  ].filter((section) => section !== false);
}

function Sections({ data, period }: { data: Data; period: string }) {
  const { incomplete } = data;
  const sections = listSections(data);
  return (
    <div class="insights">
      {sections.length === 0 && <NoData period={period} />}
      {sections.map((Section) => (
        <Section key={Section} data={data} />
      ))}
      {incomplete && <IncompleteNote {...incomplete} />}
    </div>
  );
}

function NoData({ period }: { period: string }) {
  const { project = [], agent = [], person } = readFilter();
  if (project.length + agent.length > 0 || person !== undefined) {
    const clear = () => setQuery({ project: null, agent: null, person: null });
    return (
      <Empty
        title="No insights for these filters"
        action={<Button onClick={clear}>Clear filters</Button>}
      />
    );
  }
  const actions = (
    <div class="wrap">
      <LinkButton href={settingHref('Import history')}>Import history</LinkButton>
      {period !== 'all' && (
        <Button variant="ghost" onClick={() => setQuery({ period: 'all' })}>
          Include older
        </Button>
      )}
    </div>
  );
  return (
    <Empty title="No insights for this period" action={actions}>
      Insights appear once your agents report token usage or recurring failures.
    </Empty>
  );
}

const FINDING_NAMES = {
  failures: 'recurring failures',
  projects: 'cost by project',
};

function IncompleteNote({ reason, sessions, findings }: NonNullable<Data['incomplete']>) {
  const names = formatList(findings.map((name) => FINDING_NAMES[name]));
  if (reason === 'key') {
    return (
      <p class="dim">
        To see {names}, pair this browser with <code>{aep.value} open</code>.
      </p>
    );
  }
  return (
    <p class="dim">
      <a class="address" href={settingHref('Save conversations')}>
        Saving conversations
      </a>{' '}
      would add {names} for {formatCount(sessions, 'more session')}.
    </p>
  );
}
