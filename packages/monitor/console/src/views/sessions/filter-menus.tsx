// The filters above Sessions and Insights. They offer only values that exist, with counts.
import './filter-menus.css';

import type { Facets } from '@aepkit/model/api';
import { isOwnSender, NO_PROJECT, PLACE_NAMES, PLACES } from '@aepkit/model/api/client';
import { ownString } from '@aepkit/utils';
import type { ComponentChildren } from 'preact';

import { agentName, minute } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { team } from '../../data/senders.js';
import { formatDate, formatNumber, visible } from '../../lib/format.js';
import { type QueryChanges, readNumber, readQuery, setQuery } from '../../lib/route.js';
import { sum } from '../../lib/utils.js';
import { Button } from '../../ui/button.js';
import { Icon } from '../../ui/icon.js';
import * as icons from '../../ui/icons.js';
import { projectName } from '../../ui/labels.js';
import { STATE_NAMES } from '../../ui/marks.js';
import { Menu, MenuItem } from '../../ui/menu.js';
import { PERIODS, readFilter, readList, startOfPeriod, ZONE } from './filter.js';

const FACETS = {
  project: {
    label: 'Project',
    name: (value: string) => (value === NO_PROJECT ? 'None' : projectName(value)),
  },
  branch: { label: 'Branch', name: visible },
  agent: { label: 'Agent', name: agentName },
  outcome: {
    label: 'Outcome',
    name: (value: string) => ownString(STATE_NAMES, value) ?? value,
  },
  person: { label: 'Person', name: (value: string) => team.value?.nameSender(value) ?? value },
};

interface FilterProps {
  readonly label: string;
  /** The current selection's label, or an empty string if there's none. */
  readonly value: string;
  readonly clear: QueryChanges;
  /** The menu items. Without any, the filter can only be cleared. */
  readonly children?: ComponentChildren;
}

function Filter({ label, value, clear, children }: FilterProps) {
  const summary = (
    <>
      <span class="dim">{label}</span> <span class="cut">{value}</span>
    </>
  );
  const placeholder = [label, <Icon svg={icons.chevronDown} />];
  return (
    <div class="filter" data-chosen={value !== '' || undefined}>
      {children === undefined ? (
        <p>{summary}</p>
      ) : (
        <Menu label={label} button={{ children: value === '' ? placeholder : summary }}>
          {children}
        </Menu>
      )}
      {value !== '' && (
        <Button
          variant="ghost"
          icon={icons.x}
          label={`Clear ${label}`}
          onClick={() => setQuery(clear)}
        />
      )}
    </div>
  );
}

interface ListFilterProps {
  readonly name: string;
  readonly label: string;
  readonly choices: readonly { value: string; sessions?: number }[];
  readonly toName: (value: string) => string;
}

function ListFilter({ name, label, choices, toName }: ListFilterProps) {
  const values = readList(name);
  // With one value, there's nothing to choose.
  if (values.length === 0 && choices.length < 2) return null;
  const toggle = (value: string): void => {
    const others = name === 'person' ? [] : values.filter((each) => each !== value);
    setQuery({ [name]: values.includes(value) ? others : [...others, value] });
  };
  const unlistedValues = values.filter((value) => !choices.some((each) => each.value === value));
  return (
    <Filter label={label} value={values.map(toName).join(', ')} clear={{ [name]: null }}>
      {[...choices, ...unlistedValues.map((value) => ({ value, sessions: undefined }))].map(
        ({ value, sessions }) => (
          <MenuItem key={value} isChecked={values.includes(value)} onChoose={() => toggle(value)}>
            <span class="cut">{toName(value)}</span>{' '}
            {sessions !== undefined && <span class="end number dim">{formatNumber(sessions)}</span>}
          </MenuItem>
        ),
      )}
    </Filter>
  );
}

interface FacetProps {
  readonly facets: Facets | undefined;
  /** Pass false during a search, since the counts ignore the search terms. */
  readonly hasCounts?: boolean;
}

export function FacetFilter(props: FacetProps & { name: keyof typeof FACETS }) {
  const { name, facets, hasCounts = true } = props;
  const { label, name: toName } = FACETS[name];
  const choices = (facets?.[name] ?? []).map((each) => (hasCounts ? each : { value: each.value }));
  const isAlone = name === 'person' && choices.every(({ value }) => isOwnSender(value));
  return <ListFilter name={name} label={label} toName={toName} choices={isAlone ? [] : choices} />;
}

export function PlaceFilter() {
  const toName = (value: string): string => ownString(PLACE_NAMES, value) ?? value;
  return (
    <ListFilter
      name="place"
      label="Found in"
      choices={PLACES.map((value) => ({ value }))}
      toName={toName}
    />
  );
}

export function DateFilter({ facets, hasCounts = true }: FacetProps) {
  const clear = { days: null, since: null, until: null };
  const value = formatDateRange();
  // Like the other filters, this one doesn't narrow its own choices.
  const undatedFilter = { ...readFilter(), since: undefined, until: undefined, zone: ZONE };
  const undatedFacets = useLoad('GET /api/facets', value === '' ? undefined : undatedFilter).data;
  const days = (value === '' ? facets : undatedFacets)?.day ?? [];
  const count = (period: number): number =>
    sum(days.filter((day) => day.lastAt >= startOfPeriod(period)).map((day) => day.sessions));
  const periods = [...PERIODS].filter(([period]) => count(period) > 0);
  if (value === '' && periods.length === 0) return null;
  return (
    <Filter label="Date" value={value} clear={clear}>
      {periods.map(([period, name]) => (
        <MenuItem key={period} onChoose={() => setQuery({ ...clear, days: period })}>
          {name} {hasCounts && <span class="end number dim">{formatNumber(count(period))}</span>}
        </MenuItem>
      ))}
    </Filter>
  );
}

function formatDateRange(): string {
  const days = readNumber('days');
  if (days !== undefined) return PERIODS.get(days) ?? `Last ${days} days`;
  const [since, until] = ['since', 'until'].map(readNumber);
  const from = since && formatDate(since, minute.value);
  const to = until && formatDate(until - 1, minute.value);
  if (!to) return from ? `Since ${from}` : '';
  if (!from) return `Until ${to}`;
  return from === to ? to : `${from} – ${to}`;
}

/** Filters that can only be set by following a link: an Insights finding, or a changed file. */
export function LinkedFilters() {
  const changed = readQuery('changed');
  return (
    <>
      {readQuery('finding') !== undefined && (
        <Filter
          label="Insight"
          value={visible(readQuery('about') ?? 'Selected')}
          clear={{ finding: null, about: null }}
        />
      )}
      {changed !== undefined && (
        <Filter label="Changed" value={visible(changed)} clear={{ changed: null }} />
      )}
    </>
  );
}
