// The results of the view "Find". A hit is an Event that matches the search.
import type { Hit } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { Icon } from '../drawing.js';
import { formatCallDuration, formatTime, timeWithSeconds, visible, withQuery } from '../format.js';
import { now, questions } from '../live.js';
import { toPlainLine } from '../text.js';
import { ENDS, PLACES } from './conditions.js';
import type { Found } from './search.js';

/** Rows of a turn that show before a click. */
const FIRST_HITS = 4;
const CODE_PLACES = new Set(['command', 'path', 'output', 'error']);

/**
 * Hits, grouped by turn. The groups keep the order in which the collector sent the hits, so loading
 * older hits moves no group.
 */
export function HitList({ found }: { found: Found }) {
  // The key must match the keys of `found.counts.by.turn`, which the collector creates.
  const byTurn = Map.groupBy(
    found.hits,
    ({ sessionId, turn }) => `${sessionId ?? ''} ${turn?.number ?? ''}`,
  );
  return [...byTurn].map(([key, hits]) => (
    <HitGroup
      key={key}
      hits={hits}
      sessions={found.sessions}
      count={found.counts?.by.turn[key] ?? 0}
    />
  ));
}

/** Hits of a turn. `count` includes those that are not loaded. */
function HitGroup({
  hits,
  sessions,
  count,
}: {
  hits: readonly Hit[];
  sessions: Found['sessions'];
  count: number;
}) {
  const [isOpen, setOpen] = useState(false);
  // A group has at least one hit, and the latest comes first.
  const [{ sessionId, turn, time: latestAt }] = hits as [Hit];
  const session = sessions.find((each) => each.sessionId === sessionId);
  const title = turn === undefined ? 'Outside of turns' : (turn.prompt ?? `Turn ${turn.number}`);
  const hitInPrompt = hits.find(({ place }) => place === 'prompt');
  const shown = isOpen ? hits : hits.slice(0, FIRST_HITS);
  return (
    <section class="hit-group sheet">
      <header class="line">
        <h2 class="cut">{visible(session?.name ?? 'No session')}</h2>
        <a class="link quiet cut" href={hitAddress({ sessionId, turn })}>
          {hitInPrompt ? <Marked hit={hitInPrompt} /> : toPlainLine(title)}
        </a>
        <small class="push desktop">{formatCount(Math.max(count, hits.length), 'result')}</small>
        <time class="num desktop">{formatTime(latestAt, now.value)}</time>
      </header>
      <ul>
        {shown.map((hit) => (
          <li key={`${hit.event} ${hit.place ?? ''}`}>
            <HitRow hit={hit} />
          </li>
        ))}
      </ul>
      {hits.length > shown.length && (
        <button class="more" onClick={() => setOpen(true)}>
          {hits.length - shown.length} more here
        </button>
      )}
    </section>
  );
}

/** Returns the address of the call of a hit, or else of its Event in the conversation. */
function hitAddress({ sessionId, turn, call, event }: Partial<Hit>): string {
  if (sessionId === undefined) return 'find';
  const at = call === undefined ? event : undefined;
  return withQuery(`s/${sessionId}`, { turn: turn?.number, call: call?.number, at });
}

function HitRow({ hit }: { hit: Hit }) {
  const { label, text, isCode } = describeHit(hit);
  return (
    <a class="hit cells" data-row href={hitAddress(hit)}>
      <time class="desktop">{timeWithSeconds(hit.time)}</time>
      <small class="cut">{label}</small>
      <span class={isCode ? 'cut mono' : 'cut'}>{text}</span>
      <small class="desktop">{describeEnding(hit)}</small>
    </a>
  );
}

/**
 * Returns the words that were found. In a search without words, returns the question, the call or
 * the prompt.
 */
function describeHit(hit: Hit) {
  if (hit.place !== undefined) {
    return {
      label: PLACES[hit.place],
      text: <Marked hit={hit} />,
      isCode: CODE_PLACES.has(hit.place),
    };
  }
  if (hit.type === 'attention.requested') {
    return { label: PLACES.question, text: 'The agent asked you' };
  }
  if (hit.call !== undefined) {
    return { label: visible(hit.call.tool), text: visible(hit.call.text ?? ''), isCode: true };
  }
  return { label: PLACES.prompt, text: toPlainLine(hit.turn?.prompt ?? '') };
}

/**
 * Returns how the call of a hit ended. Returns nothing for a hit in the output or error, so that
 * the ending does not repeat for one call.
 */
function describeEnding({ place, event, call }: Hit): VNode | string {
  if (questions.value.some((question) => question.event === event)) {
    return (
      <span class="line ask">
        <Icon shape="asks-you" />
        waits
      </span>
    );
  }
  if (call === undefined || place === 'output' || place === 'error') return '';
  // `timesSeen` counts the recent calls with the same input, including this one.
  if (call.outcome === 'failed') {
    return (
      <span class="line fail">
        <Icon shape="failed" />
        {call.timesSeen > 1 && `attempt ${call.timesSeen} `}failed
      </span>
    );
  }
  if (call.outcome === 'running') {
    return (
      <span class="line">
        <Icon shape="working" />
        runs
      </span>
    );
  }
  // `completed` alone is not a key of `ENDS`, so such a call shows its duration.
  return ENDS[call.outcome] ?? (call.ms === null ? '' : formatCallDuration(call.ms));
}

/** The text around the words that were found, with these marked. */
function Marked({ hit: { text = '', matches = [] } }: { hit: Hit }) {
  // Between these cuts, every second part is a match.
  const cuts = [0, ...matches.flat()];
  const parts = cuts.map((start, index) => visible(text.slice(start, cuts[index + 1])));
  return parts.map((part, index) => (index % 2 === 1 ? <mark>{part}</mark> : part));
}
