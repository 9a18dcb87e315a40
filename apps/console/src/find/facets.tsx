// The sidebar of the view "Find".
import type { VNode } from 'preact';

import { Meter } from '../drawing.js';
import { time, visible } from '../format.js';
import { agentName, now } from '../live.js';
import { address, setQuery } from '../route.js';
import { type Condition, ENDS, PLACES } from './conditions.js';
import type { Counts, Tally } from './search.js';

const MAX_VALUES = 6;

/** Counts by value. A click on a value makes it a condition, another click removes it. */
export function Facets({ counts }: { readonly counts: Counts }): VNode {
  const { place, session, agent, tool, outcome } = counts.by;
  return (
    <aside class="facets stack" aria-label="Narrow down">
      <Facet title="Found in" name="place" tally={place} label={(key) => `${PLACES[key as keyof typeof PLACES]}s`} />
      <Facet title="Session" name="session" tally={session} label={(key) => sessionName(counts.sessions, key)} />
      <Facet title="Agent" name="agent" tally={agent} label={agentName} />
      <Facet title="Tool" name="tool" tally={tool} />
      <Facet title="How it ended" name="outcome" tally={endsOf(outcome)} label={(key) => ENDS[key] ?? key} />
    </aside>
  );
}

/** Returns the name of a session. If another one has the same name, its start tells them apart. */
function sessionName(sessions: Counts['sessions'], key: string): string {
  const session = sessions[key];
  if (session === undefined) return `Session ${key}`;
  const isOnly = Object.values(sessions).filter(({ name }) => name === session.name).length === 1;
  return isOnly ? session.name : `${session.name}, ${time(session.startedAt, now.value)}`;
}

/** Adds up outcomes that mean the same, such as `completed` of a call and `finished` of a turn. */
function endsOf(tally: Tally): Tally {
  const sums = Object.keys(ENDS).map((key) => [key, key.split(',').reduce((sum, outcome) => sum + (tally[outcome] ?? 0), 0)] as const);
  return Object.fromEntries(sums.filter(([, count]) => count > 0));
}

interface FacetProps {
  readonly title: string;
  readonly name: Condition;
  readonly tally: Tally;
  readonly label?: (key: string) => string;
}

function Facet({ title, name, tally, label = (key) => key }: FacetProps): VNode | null {
  const rows = Object.entries(tally).sort(([, a], [, b]) => b - a).slice(0, MAX_VALUES);
  const chosen = address.value.searchParams.get(name);
  const most = rows[0]?.[1] ?? 0;
  if (rows.length === 0) return null;
  return (
    <section>
      <h2 class="note">{title}</h2>
      <ul>
        {rows.map(([key, count]) => (
          <li key={key}>
            <button class="link" aria-pressed={key === chosen} onClick={() => setQuery({ [name]: key === chosen ? null : key })}>
              <span class="line"><span class="cut">{visible(label(key))}</span><span class="num push">{count.toLocaleString('en')}</span></span>
              <Meter part={count / most} tone={key === chosen ? 'dark' : 'grey'} />
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
