import { formatCount } from '@aepkit/activity';
import { useSignal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';

import { CopyButton } from '../controls.js';
import { time, visible } from '../format.js';
import { Icon } from '../icons.js';
import { useKeys, useListener } from '../keys.js';
import { agents, now, sessions } from '../live.js';
import { LoadError, useAction } from '../load.js';
import { address, setQuery } from '../route.js';
import { commandOf, type Condition, CONDITIONS, ENDS, PLACES, TIMES } from './conditions.js';
import { Facets } from './facets.js';
import { Histogram } from './histogram.js';
import { byTurn, HitGroup, turnKey } from './hits.js';
import { type Counts, type Found, saveHits, useSearch } from './search.js';

/** The search starts after this pause in typing. */
const TYPING_MS = 250;

/** Finds words and calls in all sessions. The address has all conditions, so it can be kept and shared. */
export function Find(): VNode {
  const { search, searchParams } = address.value;
  const follow = useSignal(false);
  const { found, more, countMore, retry } = useSearch(search, follow.value);
  const hasMore = found?.next !== undefined;
  const counts = found?.counts?.hits === 0 ? undefined : found?.counts;
  const saving = useAction();
  return (
    <main class="find stack">
      <Conditions named={counts?.sessions ?? {}} />
      <section class="hits stack" aria-label="Found" aria-busy={found?.search !== search}>
        <div class="wrap apart">
          <h1>{found === undefined ? 'Searching …' : headingOf(found)}</h1>
          {found?.counts?.from !== undefined && <span class="quiet">since {time(found.counts.from, now.value)} <button class="say" onClick={countMore}>Count further back</button></span>}
          <button class="say push" aria-pressed={follow.value} onClick={() => (follow.value = !follow.value)}>{follow.value ? 'Following new ones' : 'Follow new ones'}</button>
          {searchParams.has('text') && <CopyButton text={commandOf(search, found?.sessions.get(Number(searchParams.get('session')))?.session)} label="Copy as command" />}
          {counts !== undefined && <button class="say" onClick={() => saving.run(() => saveHits(search))}>{saving.isBusy ? 'Saving …' : 'Save'}</button>}
        </div>
        {saving.alert}
        <LoadError error={found?.error} reload={retry} />
        {counts !== undefined && <Histogram counts={counts} />}
        {found !== undefined && byTurn(found.hits).map(([key, hits]) => (
          <HitGroup key={key} hits={hits} session={found.sessions.get(hits[0]?.session ?? -1)} count={found.counts?.by.turn[turnKey(hits[0]?.session, hits[0]?.turn?.number)]} />
        ))}
        {hasMore && <button class="btn" onClick={more}>Show older ones</button>}
        {found?.hits.length === 0 && !hasMore && found.error === undefined && (
          <p class="quiet">Nothing fits. Words can be parts of others, and capitals do not matter. {searchParams.size > 1 && <a href="/find">Remove all conditions</a>}</p>
        )}
      </section>
      {counts !== undefined && <Facets counts={counts} />}
    </main>
  );
}

function headingOf({ counts, hits, error }: Found): string {
  if (error !== undefined) return 'The search failed';
  if (counts === undefined) return hits.length === 0 ? 'Searching …' : 'Counting …';
  const turns = Object.keys(counts.by.turn).length;
  return counts.hits === 0 ? 'Nothing found' : `${formatCount(counts.hits, 'place')} in ${formatCount(turns, 'turn')}`;
}

/** The search field and the chosen conditions. `named` has the names of the sessions that were found. */
function Conditions({ named }: { readonly named: Counts['sessions'] }): VNode {
  const { searchParams } = address.value;
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const input = useRef<HTMLInputElement>(null);
  const text = searchParams.get('text') ?? '';
  useEffect(() => {
    // While you type, the address follows the input, not the other way round.
    if (input.current !== null && document.activeElement !== input.current) input.current.value = text;
  }, [text]);
  useEffect(() => () => clearTimeout(timer.current), []);
  const applySoon = (): void => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => setQuery({ text: input.current?.value.trim() }, { replace: true }), TYPING_MS);
  };
  const labelOf = (name: Condition, value: string): string => {
    if (name === 'session') return sessions.value.get(Number(value))?.name ?? named[value]?.name ?? value;
    if ((name === 'since' || name === 'until') && /^\d{1,14}$/.test(value)) return time(Number(value), now.value);
    return new Map(menuConditions().find((group) => group.name === name)?.choices).get(value) ?? value;
  };
  return (
    <div class="query sheet wrap" role="search">
      <Icon shape="find" />
      <input id="words" aria-label="Words" ref={input} defaultValue={text} autoComplete="off" spellcheck={false} placeholder="Prompt, command, file, error" onInput={applySoon} />
      {CONDITIONS.filter((name) => searchParams.has(name)).map((name) => (
        <button key={name} class="condition chip" onClick={() => setQuery({ [name]: null })}>
          <span class="sr">Remove</span> {name === 'outcome' ? 'ended' : name} <b class="cut">{visible(labelOf(name, searchParams.get(name) ?? ''))}</b><Icon shape="close" />
        </button>
      ))}
      <AddCondition />
    </div>
  );
}

/** Returns the conditions that the menu offers. A choice is a value and its label. */
function menuConditions(): readonly { readonly name: Condition; readonly title: string; readonly choices: readonly (readonly [string, string])[] }[] {
  return [
    { name: 'time', title: 'Time', choices: Object.entries(TIMES) },
    { name: 'agent', title: 'Agent', choices: [...agents.value].map(([id, { title }]) => [id, title]) },
    { name: 'place', title: 'Found in', choices: Object.entries(PLACES) },
    { name: 'outcome', title: 'How it ended', choices: Object.entries(ENDS) },
  ];
}

function AddCondition(): VNode {
  const [isOpen, setOpen] = useState(false);
  const opener = useRef<HTMLButtonElement>(null);
  const close = (): void => {
    setOpen(false);
    opener.current?.focus();
  };
  useKeys({ Escape: isOpen ? close : undefined });
  useListener('pointerdown', ({ target }) => (target as Element).closest('.menu') ?? setOpen(false));
  const add = (name: Condition, value: string): void => {
    setQuery(name === 'time' ? { time: value, since: null, until: null } : { [name]: value });
    close();
  };
  return (
    <div class="menu">
      <button ref={opener} class="say" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>Add a condition</button>
      {isOpen && (
        <div class="overlay box wrap">
          {menuConditions().map(({ name, title, choices }) => (
            <section key={name} class="list">
              <h2 class="note">{title}</h2>
              {choices.map(([value, label]) => <button key={value} class="link" onClick={() => add(name, value)}>{label}</button>)}
            </section>
          ))}
        </div>
      )}
    </div>
  );
}
