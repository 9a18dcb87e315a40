import { formatCount } from '@aepkit/activity';
import { useSignal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

import { CopyButton, save } from '../copy.js';
import { time, visible } from '../format.js';
import { Icon } from '../icons.js';
import { agentName, agents, now, sessions } from '../live.js';
import { LoadError } from '../load.js';
import { address, go } from '../route.js';
import { type Condition, CONDITIONS, commandOf, ENDS, PLACES, TIMES, withCondition } from './conditions.js';
import { Facets } from './facets.js';
import { Histogram } from './histogram.js';
import { byTurn, HitGroup, turnKey } from './hits.js';
import { allHits, type Counts, type Found, useSearch } from './search.js';

const TYPING_MS = 250;

/** Finds words and calls in all sessions. The address has all conditions, so it can be kept and shared. */
export function Find(): VNode {
  const { search, searchParams } = address.value;
  const follow = useSignal(false);
  const { found, more, countMore, retry } = useSearch(search, follow.value);
  const hasMore = found?.next !== undefined;
  return (
    <main class="find">
      <Conditions named={found?.counts?.sessions ?? {}} />
      {found?.counts !== undefined && found.counts.hits > 0 ? <Facets counts={found.counts} /> : <aside class="facets" aria-label="Narrow down" />}
      <section class="hits" aria-label="Found" aria-busy={found?.search !== search}>
        <div class="sum">
          <h1>{found === undefined ? 'Searching …' : sumOf(found)}</h1>
          {found?.counts?.from !== undefined && <span class="quiet">since {time(found.counts.from, now.value)} <button type="button" class="say" onClick={countMore}>Count further back</button></span>}
          <span class="acts">
            <button type="button" class="say" aria-pressed={follow.value} onClick={() => (follow.value = !follow.value)}>{follow.value ? 'Following new ones' : 'Follow new ones'}</button>
            {searchParams.has('text') && <CopyButton text={commandOf(search, found?.sessions.get(Number(searchParams.get('session')))?.session)} label="Copy as command" />}
            {found !== undefined && found.hits.length > 0 && <button type="button" class="say" onClick={() => void allHits(search).then((lines) => save('found.jsonl', lines), () => undefined)}>Save</button>}
          </span>
        </div>
        <LoadError error={found?.error} reload={retry} />
        {found?.counts !== undefined && found.counts.hits > 0 && <Histogram counts={found.counts} />}
        {found !== undefined && byTurn(found.hits).map(([key, hits]) => (
          <HitGroup key={key} hits={hits} session={found.sessions.get(hits[0]?.session ?? -1)} count={found.counts?.by.turn[turnKey(hits[0]?.session, hits[0]?.turn?.number)]} />
        ))}
        {hasMore && <button type="button" class="btn" onClick={more}>Show older ones</button>}
        {found?.hits.length === 0 && !hasMore && found.error === undefined && (
          <p class="nothing">Nothing fits. Words can be parts of others, and capitals do not matter. {searchParams.size > 1 && <a href="/find">Remove all conditions</a>}</p>
        )}
      </section>
    </main>
  );
}

function sumOf({ counts, hits, error }: Found): string {
  if (error !== undefined) return 'The search failed';
  if (counts === undefined) return hits.length === 0 ? 'Searching …' : 'Counting …';
  const turns = Object.keys(counts.by.turn).length;
  return counts.hits === 0 ? 'Nothing found' : `${formatCount(counts.hits, 'place')} in ${formatCount(turns, 'turn')}`;
}

function Conditions({ named }: { readonly named: Counts['sessions'] }): VNode {
  const { searchParams } = address.value;
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const input = useRef<HTMLInputElement>(null);
  const text = searchParams.get('text') ?? '';
  useEffect(() => {
    // While you type, the address follows the input, not the other way round.
    if (input.current !== null && document.activeElement !== input.current) input.current.value = text;
  }, [text]);
  const apply = (): void => {
    clearTimeout(timer.current);
    go(withCondition(address.value, { text: input.current?.value.trim() ?? '' }), { replace: true });
  };
  const labelOf = (name: Condition, value: string): string => {
    if (name === 'session') return sessions.value.get(Number(value))?.name ?? named[value]?.name ?? value;
    if (name === 'agent') return agentName(value);
    if (name === 'since' || name === 'until') return time(Number(value), now.value);
    return (name === 'place' ? PLACES[value as keyof typeof PLACES] : name === 'outcome' ? ENDS[value] : name === 'time' ? TIMES[value]?.[0] : undefined) ?? value;
  };
  return (
    <form class="ask-line" role="search" onSubmit={(event) => { event.preventDefault(); apply(); }}>
      <Icon shape="find" />
      <label class="sr" for="words">Words</label>
      <input id="words" ref={input} defaultValue={text} autoComplete="off" spellcheck={false} placeholder="Prompt, command, file, error" onInput={() => { clearTimeout(timer.current); timer.current = setTimeout(apply, TYPING_MS); }} />
      {CONDITIONS.flatMap((name) => {
        const value = searchParams.get(name);
        return value === null ? [] : [<button key={name} type="button" class="cond" aria-label={`Remove ${name} ${labelOf(name, value)}`} onClick={() => go(withCondition(address.value, { [name]: null }))}>{name === 'outcome' ? 'ended' : name} <b>{visible(labelOf(name, value))}</b><span aria-hidden="true">×</span></button>];
      })}
      <AddCondition />
    </form>
  );
}

function AddCondition(): VNode {
  const groups: readonly (readonly [name: Condition, title: string, values: readonly (readonly [value: string, label: string])[]])[] = [
    ['time', 'Time', Object.entries(TIMES).map(([value, [label]]) => [value, label])],
    ['agent', 'Agent', [...agents.value]],
    ['place', 'Found in', Object.entries(PLACES)],
    ['outcome', 'How it ended', Object.entries(ENDS)],
  ];
  return (
    <details class="menu" onClick={(event) => (event.target as Element).closest('button') !== null && event.currentTarget.removeAttribute('open')}>
      <summary class="say">Add a condition</summary>
      <div class="sheet">
        {groups.map(([name, title, values]) => (
          <section key={name}>
            <h2>{title}</h2>
            {values.map(([value, label]) => <button key={value} type="button" onClick={() => go(withCondition(address.value, { [name]: value, ...(name === 'time' ? { since: null, until: null } : {}) }))}>{label}</button>)}
          </section>
        ))}
      </div>
    </details>
  );
}
