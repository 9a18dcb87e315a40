// Search results: each session once, with its best hits.
import { findToolAction } from '@aepkit/model/activity';
import type { SearchResult, SessionFilter, SessionSearch } from '@aepkit/model/api';
import { type Output, PLACE_NAMES, PLACES } from '@aepkit/model/api/client';
import { formatCount } from '@aepkit/utils';
import { useEffect } from 'preact/hooks';

import { agents } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { usePages } from '../../data/pages.js';
import { api } from '../../data/source.js';
import { formatNumber, visible } from '../../lib/format.js';
import { isPhone } from '../../lib/hooks.js';
import { readChoice, readNumber, readQuery, sessionHref, setQuery } from '../../lib/route.js';
import { settingHref } from '../../shell/settings-tabs.js';
import { Button } from '../../ui/button.js';
import { Await, Empty, Failure } from '../../ui/states.js';
import { isFiltered, NO_FILTERS, readList } from './filter.js';
import { getVisibleColumns, SessionLine } from './line.js';
import { useScrollRestoration } from './scroll-restoration.js';
import type { Selection } from './selection.js';

const CODE_PLACES: readonly string[] = ['command', 'path', 'output', 'error'];
/** A phone has room for about 30 characters of a hit, so few may precede the match. */
const PHONE_LEAD = /.{10}$/su;

interface ResultsProps {
  readonly filter: SessionFilter;
  readonly selection: Selection;
  readonly onSummary: (summary: string | undefined) => void;
}

export function Results({ filter, selection, onSummary }: ResultsProps) {
  const text = readQuery('q');
  const input = {
    ...filter,
    text,
    changed: readQuery('changed'),
    place: PLACES.filter((place) => readList('place').includes(place)),
    sort: readChoice('sort', ['best', 'latest']),
  };
  // A search is costly, and results shouldn't change while they're being read.
  const key = JSON.stringify(input);
  const pages = usePages(key, (before) => api.call('GET /api/search', { ...input, before }), true);
  const [firstPage] = pages.data ?? [];
  const results = pages.data?.flatMap((page) => page.results) ?? [];
  const siblings = results.map(({ session }) => session);

  const columns = getVisibleColumns(siblings);
  const scroll = useScrollRestoration(pages.isStale ? undefined : key);

  const summary = results.length > 0 ? firstPage && formatTotal(firstPage.total) : undefined;
  useEffect(() => onSummary(summary), [onSummary, summary]);
  return (
    <div class="scroll" aria-busy={pages.isStale} {...scroll}>
      <Await what="results" loaded={pages}>
        {() => (
          <>
            {results.length === 0 && !pages.loadMore && <NoResults text={text} />}
            <ol class="results" aria-label="Results" data-list>
              {results.map((result) => (
                <li key={result.session.sessionId}>
                  <SessionLine
                    session={result.session}
                    {...{ siblings, selection, columns }}
                    showsDay
                  >
                    <Highlight text={result.session.name} matches={result.titleMatches} />
                  </SessionLine>
                  <Hits result={result} search={input} />
                </li>
              ))}
            </ol>
            {pages.loadMore && <Failure what="more results" {...pages} />}
            {pages.loadMore && (
              <p class="list-note">
                <Button onClick={pages.loadMore}>
                  {pages.data?.at(-1)?.total.hasOlder ? 'Include older' : 'Show more'}
                </Button>
              </p>
            )}
          </>
        )}
      </Await>
    </div>
  );
}

function formatTotal({ hits, sessions, hasOlder }: Output<'GET /api/search'>['total']) {
  const matches = hits === 0 ? '' : `${formatNumber(hits)} ${hits === 1 ? 'match' : 'matches'} in `;
  return `${hasOlder ? 'At least ' : ''}${matches}${formatCount(sessions, 'session')}`;
}

function Hits({ result, search }: { result: SearchResult; search: SessionSearch }) {
  const { session, count, isCapped } = result;
  const { sessionId } = session;
  // This is in the URL, so that the list is still open after a visit to one of its hits.
  const isOpen = readNumber('hits') === sessionId;
  const all = useLoad(
    'GET /api/search',
    isOpen ? { ...search, sessionId: [sessionId] } : undefined,
  );
  const { hits } = (all.isStale ? undefined : all.data?.results[0]) ?? result;
  if (hits.length === 0) return null;
  const hiddenCount = count - result.hits.length;
  return (
    <div class="hits">
      {hits.map(({ event, place, tool, text, matches }) => {
        const isEdit =
          (place === 'path' || place === 'output') && findToolAction(tool ?? '') === 'edit';
        const word = matches[0] && text.slice(...matches[0]);
        const query = { tab: 'conversation', at: event, word, place: isEdit ? undefined : place };
        const from = isPhone.value ? text.slice(0, matches[0]?.[0] ?? 0).search(PHONE_LEAD) : 0;
        const Text = CODE_PLACES.includes(place) ? 'code' : 'bdi';
        return (
          <a key={`${event} ${place}`} href={sessionHref(sessionId, query)} data-row>
            <span class="small dim">{isEdit ? 'Edit' : PLACE_NAMES[place]}</span>{' '}
            <Text class="cut">
              {from > 0 && '…'}
              <Highlight text={text} matches={matches} from={Math.max(0, from)} />
            </Text>
          </a>
        );
      })}
      {isOpen && <Failure what="more hits" {...all} />}
      {isOpen && isCapped && <p class="small dim">Only the latest {count} hits are listed.</p>}
      {hiddenCount > 0 && (
        <Button variant="ghost" onClick={() => setQuery({ hits: isOpen ? null : sessionId })}>
          {isOpen ? 'Show fewer' : `${hiddenCount}${isCapped ? '+' : ''} more in this session`}
        </Button>
      )}
    </div>
  );
}

interface HighlightProps {
  readonly text: string;
  readonly matches: SearchResult['titleMatches'];
  readonly from?: number;
}

function Highlight({ text, matches, from = 0 }: HighlightProps) {
  const parts = matches.map(([start, end], index) => [
    visible(text.slice(matches[index - 1]?.[1] ?? from, start)),
    <mark>{visible(text.slice(start, end))}</mark>,
  ]);
  return <>{[parts, visible(text.slice(matches.at(-1)?.[1] ?? 0))]}</>;
}

function NoResults({ text }: { text: string | undefined }) {
  const input = isFiltered() && text !== undefined ? { text, limit: 1 } : undefined;
  const unfilteredCount = useLoad('GET /api/search', input).data?.total.sessions ?? 0;
  const capture = [...agents.value.values()].find(({ hooks }) => hooks)?.hooks?.capture;
  const savesText = capture === undefined || ['redacted', 'full'].includes(capture);
  const clear = isFiltered() && <Button onClick={() => setQuery(NO_FILTERS)}>Clear filters</Button>;
  return (
    <Empty
      title={text === undefined ? 'No results' : `No results for “${visible(text.trim())}”`}
      action={clear}
    >
      {input &&
        unfilteredCount > 0 &&
        `Without filters, there ${unfilteredCount === 1 ? 'is' : 'are'} ${formatCount(unfilteredCount, 'session')}.`}{' '}
      {!savesText && (
        <>
          Conversations aren’t being saved, so only titles can be searched. You can change that in{' '}
          <a class="address" href={settingHref('Save conversations')}>
            Privacy
          </a>
          .
        </>
      )}
    </Empty>
  );
}
