// The view "Find". Its headings call a hit a "result". The condition `place` is the part of an
// Event that has the words, such as its prompt.
import type { HitCounts } from '@aepkit/api';
import { describePending } from '@aepkit/api/import-text';
import { after, formatCount, systemTimers } from '@aepkit/utils';
import { computed, type Signal, useSignal } from '@preact/signals';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { CopyButton, withValues } from '../controls.js';
import { Icon } from '../drawing.js';
import { formatTime, visible } from '../format.js';
import { agents, now, sessions } from '../live.js';
import { LoadError, useAction } from '../load.js';
import { Menu } from '../menu.js';
import { address, setQuery } from '../route.js';
import { type Condition, CONDITIONS, ENDS, PLACES, TIMES, toCommand } from './conditions.js';
import { Facets, Histogram } from './counts.js';
import { HitList } from './hits.js';
import { type Found, saveHits, useSearch } from './search.js';

/** The search starts after this pause in typing. */
const TYPING_MS = 250;

/**
 * Finds words and calls in all sessions. The address has all conditions, so it can be kept and
 * shared.
 */
export function Find() {
  const { search } = address.value;
  const isFollowing = useSignal(false);
  // Any change of `revision` repeats the search and drops the older hits. So it is not reset when a
  // person stops following new hits.
  const revision = useRef<unknown>(undefined);
  if (isFollowing.value) revision.current = sessions.value;
  const { found, loadOlder, countOlder, retry } = useSearch(search, revision.current);
  const counts = found?.counts?.hits === 0 ? undefined : found?.counts;
  return (
    <main class="find stack">
      <Conditions named={counts?.sessions ?? {}} />
      <section class="hits stack" aria-label="Found" aria-busy={found?.search !== search}>
        <Summary found={found} isFollowing={isFollowing} onCountOlder={countOlder} />
        <LoadError error={found?.error} reload={retry} />
        {counts && <Histogram counts={counts} />}
        {found && <Results found={found} onLoadOlder={loadOlder} />}
      </section>
      {counts && <Facets counts={counts} />}
    </main>
  );
}

function Results({ found, onLoadOlder }: { found: Found; onLoadOlder: () => void }) {
  const hasMore = found.next !== undefined;
  const isEmpty = found.hits.length === 0 && !hasMore && found.error === undefined;
  return (
    <>
      {found.pendingSessions !== undefined && (
        <p class="note">{describePending(found.pendingSessions)}</p>
      )}
      <HitList found={found} />
      {hasMore && (
        <button class="btn" onClick={onLoadOlder}>
          Show older ones
        </button>
      )}
      {isEmpty && (
        <p class="quiet">
          Nothing fits. Words can be parts of others, and capitals do not matter.{' '}
          {address.value.searchParams.size > 1 && <a href="find">Remove all conditions</a>}
        </p>
      )}
    </>
  );
}

/** The number of hits, and the buttons that work on all of them. */
function Summary({
  found,
  isFollowing,
  onCountOlder,
}: {
  found: Found | undefined;
  isFollowing: Signal<boolean>;
  onCountOlder: () => void;
}) {
  const { search, searchParams } = address.value;
  const { run, isBusy, alert } = useAction();
  const { hits = 0, from } = found?.counts ?? {};
  const chosenId = searchParams.get('session');
  const chosen = found?.sessions.find(({ sessionId }) => String(sessionId) === chosenId);
  const countButton = (
    <button class="text-btn" onClick={onCountOlder}>
      Count further back
    </button>
  );
  return (
    <>
      <div class="wrap apart">
        <h1>{found === undefined ? 'Searching …' : describeFound(found)}</h1>
        {from !== undefined && (
          <span class="quiet">
            since {formatTime(from, now.value)} {countButton}
          </span>
        )}
        <button
          class="text-btn push"
          aria-pressed={isFollowing.value}
          onClick={() => {
            isFollowing.value = !isFollowing.value;
          }}
        >
          {isFollowing.value ? 'Following new ones' : 'Follow new ones'}
        </button>
        {(searchParams.has('text') || searchParams.has('changed')) && (
          <CopyButton text={toCommand(search, chosen?.session)} label="Copy as command" />
        )}
        {hits > 0 && (
          <button class="text-btn" onClick={() => run(() => saveHits(search))}>
            {isBusy ? 'Saving …' : 'Save'}
          </button>
        )}
      </div>
      {alert}
    </>
  );
}

function describeFound({ counts, hits, error }: Found): string {
  if (error !== undefined) return 'The search failed';
  if (counts === undefined) return hits.length === 0 ? 'Searching …' : 'Counting …';
  const turns = Object.keys(counts.by.turn).length;
  return counts.hits === 0
    ? 'Nothing found'
    : `${formatCount(counts.hits, 'result')} in ${formatCount(turns, 'turn')}`;
}

/**
 * The search field and the chosen conditions. `named` has the names of the sessions that were
 * found.
 */
function Conditions({ named }: { named: HitCounts['sessions'] }) {
  const { searchParams } = address.value;
  const describe = (name: Condition, value: string): string => {
    if (name === 'session') {
      return sessions.value.get(Number(value))?.name ?? named[value]?.name ?? value;
    }
    if ((name === 'since' || name === 'until') && /^\d{1,14}$/.test(value)) {
      return formatTime(Number(value), now.value);
    }
    const group = menu.value.find((each) => each.name === name);
    return new Map(group?.choices).get(value) ?? value;
  };
  return (
    <div class="query sheet wrap" role="search">
      <Icon shape="find" />
      <WordsInput text={searchParams.get('text') ?? ''} />
      {CONDITIONS.filter((name) => searchParams.has(name)).map((name) => (
        <button key={name} class="condition chip" onClick={() => setQuery({ [name]: null })}>
          <span class="sr-only">Remove</span> {name === 'place' ? 'found in' : name}
          <b class="cut">{visible(describe(name, searchParams.get(name) ?? ''))}</b>
          <Icon shape="close" />
        </button>
      ))}
      <AddCondition />
    </div>
  );
}

/**
 * The search field. While you type, the address follows the field. Otherwise the field follows the
 * address.
 */
function WordsInput({ text }: { text: string }) {
  const [typed, setTyped] = useState(text);
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (document.activeElement !== input.current) setTyped(text);
  }, [text]);
  const apply = (): void => setQuery({ text: typed.trim() }, { replace: true });
  useLayoutEffect(
    () => (typed === text ? undefined : after(systemTimers, TYPING_MS, apply)),
    [typed],
  );
  return (
    <input
      id="words"
      aria-label="Words"
      placeholder="Prompt, command, file, error"
      autoComplete="off"
      spellcheck={false}
      ref={input}
      value={typed}
      onInput={(event) => setTyped(event.currentTarget.value)}
    />
  );
}

interface MenuGroup {
  readonly name: Condition;
  readonly title: string;
  readonly choices: [value: string, label: string][];
}

/** The conditions that the menu offers. */
const menu = computed((): MenuGroup[] => [
  { name: 'time', title: 'Time', choices: Object.entries(TIMES) },
  {
    name: 'agent',
    title: 'Agent',
    choices: [...agents.value].map(([id, { title }]) => [id, title]),
  },
  { name: 'place', title: 'Found in', choices: Object.entries(PLACES) },
  { name: 'outcome', title: 'Outcome', choices: Object.entries(ENDS) },
]);

function AddCondition() {
  const add = (name: Condition, value: string): void =>
    setQuery(name === 'time' ? { time: value, since: null, until: null } : { [name]: value });
  return (
    <Menu label="Add a condition" className="wrap">
      {(close) => (
        <>
          {menu.value.map(({ name, title, choices }) => (
            <section key={name} class="list">
              <h2 class="note">{title}</h2>
              {choices.map(([value, label]) => (
                <button
                  key={value}
                  class="link"
                  onClick={() => {
                    add(name, value);
                    close();
                  }}
                >
                  {label}
                </button>
              ))}
            </section>
          ))}
          <form
            class="list"
            onSubmit={withValues((values) => {
              add('changed', (values.get('path') as string).trim());
              close();
            })}
          >
            <label class="note" for="changed">
              Changed this file or folder
            </label>
            <div class="line">
              <input id="changed" class="field" name="path" placeholder="src/cart.ts" required />
              <button class="btn">Add</button>
            </div>
          </form>
        </>
      )}
    </Menu>
  );
}
