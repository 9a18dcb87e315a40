// The results of the view "Find". A hit is an Event that matches the search.
import { formatCount } from '@aepkit/activity';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import type { Session } from '../api.js';
import { callLength, time, timeWithSeconds, visible, withQuery } from '../format.js';
import { Icon } from '../icons.js';
import { now, questions } from '../live.js';
import type { Hit } from '../schemas/index.js';
import { ENDS, PLACES } from './conditions.js';

/** Rows of one turn that show before a click. */
const FIRST_HITS = 4;

interface GroupProps {
  readonly hits: readonly Hit[];
  readonly session: Session | undefined;
  /** Number of hits in this turn, if it was counted. */
  readonly count: number | undefined;
}

/** Returns hits by turn, the turn with the latest hit first. */
export function byTurn(hits: readonly Hit[]): (readonly [key: string, hits: readonly Hit[]])[] {
  // The search sorts by hour, and by arrival within it.
  const latestFirst = [...hits].sort((a, b) => b.time - a.time);
  return [...Map.groupBy(latestFirst, ({ session, turn }) => turnKey(session, turn?.number))];
}

/** Returns the key of a turn in the counts. */
export function turnKey(session: number | undefined, turn: number | undefined): string {
  return `${session ?? ''} ${turn ?? ''}`;
}

/** Hits of one turn. */
export function HitGroup({ hits, session, count }: GroupProps): VNode {
  const [open, setOpen] = useState(false);
  const [first] = hits;
  const prompt = hits.find(({ place }) => place === 'prompt');
  const shown = open ? hits : hits.slice(0, FIRST_HITS);
  return (
    <section class="hit-group sheet">
      <header class="line">
        <h2 class="cut">{visible(session?.name ?? 'No session')}</h2>
        <a class="link quiet cut" href={first === undefined ? '/find' : addressOf(first, false)}>{prompt === undefined ? visible(first?.turn?.prompt ?? turnName(first)) : <Marked hit={prompt} />}</a>
        <small class="push wide">{formatCount(Math.max(count ?? 0, hits.length), 'place')}</small>
        <time class="num wide">{time(first?.time ?? 0, now.value)}</time>
      </header>
      <ul>{shown.map((hit) => <li key={`${hit.event} ${hit.place ?? ''}`}><Row hit={hit} /></li>)}</ul>
      {hits.length > shown.length && <button class="more" onClick={() => setOpen(true)}>{hits.length - shown.length} more here</button>}
    </section>
  );
}

function turnName(hit: Hit | undefined): string {
  return hit?.turn === undefined ? 'Outside of turns' : `Turn ${hit.turn.number}`;
}

function addressOf({ session, turn, call }: Hit, withCall = true): string {
  return session === undefined ? '/find' : withQuery(`/s/${session}`, { turn: turn?.number, call: withCall ? call?.number : undefined });
}

function Row({ hit }: { readonly hit: Hit }): VNode {
  const { time: at, place, call, turn } = hit;
  const isQuestion = hit.type === 'attention.requested';
  // A search without words has no text of its own.
  const text = isQuestion ? 'The agent asked you' : call === undefined ? turn?.prompt : call.text;
  const isCode = place === undefined ? call !== undefined : place === 'command' || place === 'path' || place === 'output' || place === 'error';
  return (
    <a class="hit cells" data-row href={addressOf(hit)}>
      <time class="wide">{timeWithSeconds(at)}</time>
      <small class="cut">{place === undefined ? visible(call?.tool ?? (isQuestion ? PLACES.question : PLACES.prompt)) : PLACES[place]}</small>
      <span class={`cut${isCode ? ' mono' : ''}`}>{hit.text === undefined ? visible(text ?? '') : <Marked hit={hit} />}</span>
      <small class="wide">{endingOf(hit)}</small>
    </a>
  );
}

/** Returns how the call of a hit ended. Hits in its output or error leave that out, so that it appears once. */
function endingOf({ place, event, call }: Hit): VNode | string {
  if (questions.value.some((question) => question.event === event)) return <span class="line ask"><Icon shape="asks-you" />waits</span>;
  if (call === undefined || place === 'output' || place === 'error') return '';
  if (call.outcome === 'failed') return <span class="line fail"><Icon shape="failed" />{call.timesSeen > 1 ? `attempt ${call.timesSeen} failed` : 'failed'}</span>;
  if (call.outcome === 'running') return <span class="line"><Icon shape="working" />runs</span>;
  return ENDS[call.outcome] ?? (call.ms === null ? '' : callLength(call.ms));
}

/** The text around the words that were found, with these marked. */
function Marked({ hit: { text = '', matches = [] } }: { readonly hit: Hit }): VNode {
  let end = 0;
  const parts = matches.map(([start, next]) => {
    const before = text.slice(end, start);
    end = next;
    return <>{visible(before)}<mark>{visible(text.slice(start, next))}</mark></>;
  });
  return <>{parts}{visible(text.slice(end))}</>;
}
