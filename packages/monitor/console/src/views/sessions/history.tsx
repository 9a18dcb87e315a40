// A virtual list of every session that matches the filter, grouped by day or project.
import type { Cost, Facets, Session, SessionFilter } from '@aepkit/model/api';
import { NO_PROJECT } from '@aepkit/model/api/client';
import { formatCount } from '@aepkit/utils';
import { useEffect, useMemo, useRef } from 'preact/hooks';

import { minute, sessions as liveSessions } from '../../data/live.js';
import { uniqueSessions, usePages } from '../../data/pages.js';
import { findProject } from '../../data/projects.js';
import { api, isPaired } from '../../data/source.js';
import { formatCost, formatDate, formatNumber, startOfDay, visible } from '../../lib/format.js';
import { isNarrow, useHoverOrFocus } from '../../lib/hooks.js';
import { currentUrl, readChoice, setQuery, withQuery } from '../../lib/route.js';
import { settingHref } from '../../shell/settings-tabs.js';
import { Button, LinkButton } from '../../ui/button.js';
import { ProjectLabel } from '../../ui/labels.js';
import { Await, Empty, Failure } from '../../ui/states.js';
import { VirtualList } from '../../ui/virtual-list.js';
import { isFiltered, NO_FILTERS, readList } from './filter.js';
import { getVisibleColumns, SessionLine } from './line.js';
import { useScrollRestoration } from './scroll-restoration.js';
import type { Selection } from './selection.js';

const PAGE_SESSIONS = 200;
const PER_PROJECT = 5;
/** The next page loads when the end of the list is this many rows away. */
const PREFETCH_ROWS = 60;
const ROW_PX = 36;
const NARROW_ROW_PX = 58;
const WEEKDAY = new Intl.DateTimeFormat('en', { weekday: 'long' });

type Entry =
  | { kind: 'session'; session: Session }
  | { kind: 'day'; name: string; count: number }
  | { kind: 'project'; path: string | null; count: number; cost?: Cost | undefined }
  | { kind: 'more'; path: string; count: number };

interface HistoryProps {
  readonly query: SessionFilter & { finding: string | undefined };
  readonly facets: Facets | undefined;
  readonly selection: Selection;
  readonly isImporting: boolean;
  readonly onSummary: (summary: string | undefined) => void;
}

export function History({ query, facets, selection, isImporting, onSummary }: HistoryProps) {
  const isByProject = isPaired() && readChoice('group', ['day', 'project']) === 'project';
  const input = {
    ...query,
    limit: PAGE_SESSIONS,
    perProject: isByProject ? PER_PROJECT : undefined,
  };
  const key = JSON.stringify(input);
  const { isHoveredOrFocused, handlers } = useHoverOrFocus();
  const isEmpty = useRef(true);
  const pages = usePages(
    key,
    (before) => api.call('GET /api/sessions', { ...input, before }),
    // Never hold an empty list, or it would stay empty for as long as it's hovered.
    isHoveredOrFocused && !isEmpty.current,
  );
  isEmpty.current = !pages.data?.[0]?.sessions.length;

  const today = startOfDay(minute.value);
  const rows = useMemo(() => {
    // Deduplicate, since a session that becomes active while paging can appear twice.
    return uniqueSessions(pages.data?.flatMap((page) => page.sessions) ?? []);
  }, [pages.data]);
  const total = pages.data?.[0]?.total;
  const entries = useMemo(
    () =>
      isByProject ? groupByProject(rows, facets, total?.sessions) : groupByDay(rows, facets, today),
    [rows, facets, total, isByProject, today],
  );

  const projects = total?.projects ? ` in ${formatCount(total.projects, 'project')}` : '';
  const summary = total?.sessions ? formatCount(total.sessions, 'session') + projects : undefined;
  useEffect(() => onSummary(summary), [onSummary, summary]);

  const scroll = useScrollRestoration(pages.isStale ? undefined : key);
  const columns = useMemo(
    () => getVisibleColumns(rows).filter((column) => !isByProject || column !== 'in-project'),
    [rows, isByProject],
  );
  const listedSessions = entries.flatMap((entry) =>
    entry.kind === 'session' ? entry.session : [],
  );
  const renderRow = (index: number) => {
    const entry = entries[index];
    if (entry?.kind !== 'session') return entry && <Heading entry={entry} />;
    // A held list keeps its order, but its rows stay up to date.
    const live = liveSessions.value.get(entry.session.sessionId);
    const session = live && live.lastAt >= entry.session.lastAt ? live : entry.session;
    return (
      <SessionLine
        session={session}
        siblings={listedSessions}
        selection={selection}
        columns={columns}
        showsDay={isByProject || session.pinned}
      />
    );
  };
  return (
    <div
      class="scroll history"
      data-by-project={isByProject || undefined}
      aria-busy={pages.isStale}
      {...scroll}
    >
      <div {...handlers}>
        <Await what="sessions" loaded={pages}>
          {([first]) => (
            <>
              {!!first?.rebuilding && (
                <p class="list-note">
                  {formatCount(first.rebuilding, 'older session')} will appear once the upgrade has
                  read them.
                </p>
              )}
              {entries.length === 0 && <NoSessions isImporting={isImporting} />}
              <VirtualList
                label="Sessions"
                scroller={scroll.ref}
                total={entries.length}
                rowHeight={isNarrow.value ? NARROW_ROW_PX : ROW_PX}
                row={renderRow}
                onLastVisible={(last) => {
                  if (last > entries.length - PREFETCH_ROWS) pages.loadMore?.();
                }}
              />
              {pages.loadMore && <Failure what="older sessions" {...pages} />}
            </>
          )}
        </Await>
      </div>
    </div>
  );
}

function groupByDay(rows: readonly Session[], facets: Facets | undefined, today: number): Entry[] {
  const days = new Map(facets?.day.map((day) => [startOfDay(day.lastAt), day]));
  const groups = Map.groupBy(rows, ({ pinned, lastAt }) =>
    pinned ? 'pinned' : startOfDay(lastAt),
  );
  return [...groups].flatMap(([day, sessions], index): Entry[] => {
    const facet = day === 'pinned' ? undefined : days.get(day);
    // The last group may continue on the next page.
    const isPartial = facet !== undefined && index === groups.size - 1;
    const count = isPartial
      ? Math.max(sessions.length, facet.sessions - facet.pinned)
      : sessions.length;
    const name = day === 'pinned' ? 'Pinned' : formatDayHeading(day, today);
    return [{ kind: 'day', name, count }, ...sessions.map(toEntry)];
  });
}

function formatDayHeading(day: number, today: number): string {
  if (day === today) return 'Today';
  if (day === startOfDay(today, -1)) return 'Yesterday';
  return `${WEEKDAY.format(day)}, ${formatDate(day, today)}`;
}

function groupByProject(rows: readonly Session[], facets: Facets | undefined, total = 0): Entry[] {
  const projects = new Map(facets?.project.map((project) => [project.value, project]));
  const selectedProjects = readList('project');
  const sessionsInProjects = [...projects.values()]
    .filter(({ value }) => selectedProjects.length === 0 || selectedProjects.includes(value))
    .reduce((sum, { sessions }) => sum + sessions, 0);
  const noProjectFacet = { sessions: facets && total - sessionsInProjects, cost: undefined };

  return [...Map.groupBy(rows, ({ project }) => project)].flatMap(([path, sessions]): Entry[] => {
    const facet = path === null ? noProjectFacet : projects.get(path);
    const count = Math.max(sessions.length, facet?.sessions ?? 0);
    const more = { kind: 'more', path: path ?? NO_PROJECT, count } as const;
    return [
      { kind: 'project', path, count, cost: facet?.cost },
      ...sessions.map(toEntry),
      ...(count > sessions.length ? [more] : []),
    ];
  });
}

function toEntry(session: Session): Entry {
  return { kind: 'session', session };
}

function Heading({ entry }: { entry: Exclude<Entry, { kind: 'session' }> }) {
  if (entry.kind === 'more') {
    const href = withQuery(`sessions${currentUrl.value.search}`, {
      project: entry.path,
      group: null,
    });
    return (
      <a class="show-all" href={href} data-row>
        Show all {formatNumber(entry.count)}
      </a>
    );
  }
  const path = entry.kind === 'project' ? entry.path : null;
  const cost = entry.kind === 'project' ? entry.cost : undefined;
  const worktrees = path === null ? 0 : (findProject(path)?.worktrees.length ?? 0);
  return (
    <div class="list-heading">
      <h2 class="inline">
        {entry.kind === 'day' && entry.name}
        {entry.kind === 'project' &&
          (path === null ? 'No project' : <ProjectLabel path={path} />)}{' '}
        <span class="dim">{formatNumber(entry.count)}</span>
      </h2>
      <span class="cut small dim not-phone">
        {path !== null && visible(path)}
        {worktrees > 0 && ` · ${formatCount(worktrees, 'worktree')}`}
      </span>
      <span class="end number dim">{!!cost?.usd && formatCost(cost)}</span>
    </div>
  );
}

function NoSessions({ isImporting }: { isImporting: boolean }) {
  if (isFiltered()) {
    const clear = <Button onClick={() => setQuery(NO_FILTERS)}>Clear filters</Button>;
    return <Empty title="No sessions match these filters" action={clear} />;
  }
  if (isImporting) return <Empty title="Your newest sessions are on their way" />;
  return (
    <Empty
      title="No sessions yet"
      action={<LinkButton href={settingHref('Import history')}>Import history</LinkButton>}
    >
      Start a connected agent, or import your past sessions.
    </Empty>
  );
}
