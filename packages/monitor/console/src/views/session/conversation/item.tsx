// Interactive conversation items. Step details and long texts are loaded on demand.
import { computeOutcome } from '@aepkit/model/activity';
import type { Call, ConversationItem, Cost, Session } from '@aepkit/model/api';
import { MAX_PAGE_ROWS, WHOLE_TEXT_CHARS } from '@aepkit/model/api/client';
import { formatCount } from '@aepkit/utils';
import type { ComponentChildren } from 'preact';
import { useContext, useMemo, useState } from 'preact/hooks';

import {
  CallLine,
  FoldLine,
  isStep,
  ItemText,
  Message,
  StepError,
  type StepItem,
  StepLine,
} from '../../../content/conversation.js';
import { now, openRequests } from '../../../data/live.js';
import { useLoad } from '../../../data/load.js';
import { formatDuration } from '../../../lib/format.js';
import { sessionHref } from '../../../lib/route.js';
import { describeApprover } from '../../../requests/wording.js';
import { Button } from '../../../ui/button.js';
import { Await, Failure } from '../../../ui/states.js';
import { IsWhole, ShowMore, sizeAfter, truncate } from '../../../ui/text.js';
import { CallDetails } from '../shared/call-details.js';
import { Hit } from './hit.js';
import { CONVERSATION, FIRST_CHARS, type ItemWindow } from './window.js';

const FIRST_TEXT = { lines: 60, chars: FIRST_CHARS };
const WHOLE_TEXT = { lines: WHOLE_TEXT_CHARS, chars: WHOLE_TEXT_CHARS };
const FIRST_CALLS = 30;
const MAX_TURN_COSTS = 1000;
const COSTS_RELOAD_MS = 5000;

/** Renders exactly one element per item, which is empty if the item is folded or hidden. */
export function Items({ session, loaded }: { session: Session; loaded: ItemWindow }) {
  const { items, start } = loaded;
  const { sessionId } = session;
  const [openFolds, setOpenFolds] = useState<readonly string[]>([]);
  const costs = useTurnCosts(session);
  const targetFold = items.find(({ id }) => id === start.id)?.fold?.id;
  const marksTarget = start.target.turn === undefined;
  const isAsking = openRequests.value.some((each) => each.sessionId === sessionId);

  const seenFolds = new Set<string>();
  return items.map((item) => {
    const { id, fold } = item;
    let content: ComponentChildren = null;
    if (fold !== undefined && fold.id !== targetFold && !openFolds.includes(fold.id)) {
      content = !seenFolds.has(fold.id) && (
        <button
          class="step"
          data-row
          aria-expanded={false}
          onClick={() => setOpenFolds([...openFolds, fold.id])}
        >
          <FoldLine steps={fold.steps} />
        </button>
      );
      seenFolds.add(fold.id);
    } else if (!(isAsking && 'request' in item && item.request?.outcome === 'open')) {
      // A step with an open request is skipped, since the request's card replaces it.
      const cost = item.kind === 'end' ? costs.get(item.turn) : undefined;
      const props = { sessionId, item: withCurrentOutcome(item), cost };
      const { at } = start.target;
      const isHit = at !== undefined && id === start.id;
      content = isHit ? <FoundItem key={at} {...props} call={start.call} /> : <Item {...props} />;
    }
    return (
      <div
        key={id}
        data-item={isStep(item) ? 'step' : item.kind}
        aria-current={(marksTarget && id === start.id) || undefined}
      >
        {content}
      </div>
    );
  });
}

/** No Event says that an answer has stayed unconfirmed, so nothing reloads its item. */
function withCurrentOutcome(item: ConversationItem): ConversationItem {
  if (!('request' in item) || item.request?.outcome !== 'sent') return item;
  return {
    ...item,
    request: { ...item.request, outcome: computeOutcome(item.request, now.value) },
  };
}

/** The item that a search hit leads to. Unless the item is the hit's call, that opens below it. */
function FoundItem({ call, ...props }: Parameters<typeof Item>[0] & { call: Call | undefined }) {
  const { item } = props;
  if (
    call === undefined ||
    (item.kind === 'call' && item.count === 1 && item.call.number === call.number)
  ) {
    return (
      <Hit>
        <Item {...props} />
      </Hit>
    );
  }
  return (
    <>
      <Item {...props} />
      <div class="step-content">
        <Hit>
          <CallStep call={call} />
        </Hit>
      </div>
    </>
  );
}

function useTurnCosts({ sessionId, inputTokens, outputTokens, turn }: Session) {
  // An agent can state a cost without tokens when a turn ends.
  const revision = `${inputTokens + outputTokens} ${turn?.endedAt}`;
  const input = { by: 'turn', sessionId, limit: MAX_TURN_COSTS } as const;
  const { data } = useLoad('GET /api/usage', input, { revision, throttleMs: COSTS_RELOAD_MS });
  return useMemo(() => new Map(data?.rows.map((row) => [row.turn ?? null, row.cost])), [data]);
}

interface ItemProps<Kind = ConversationItem> {
  readonly sessionId: number;
  readonly item: Kind;
}

/** Memoized, so that only changed items re-render. */
function Item({ sessionId, item, cost }: ItemProps & { cost: Cost | undefined }) {
  return useMemo(() => {
    if (isStep(item)) return <Step sessionId={sessionId} item={item} />;
    const changes = sessionHref(sessionId, { tab: 'changes', turn: item.turn });
    return (
      <Message item={item} cost={cost} approver={getApproverLabel(item)} changesHref={changes}>
        {'text' in item && <LongText sessionId={sessionId} item={item} />}
      </Message>
    );
  }, [sessionId, item, cost]);
}

function getApproverLabel(item: ConversationItem): string | undefined {
  return 'request' in item && item.request !== null ? describeApprover(item.request) : undefined;
}

function LongText({ sessionId, item }: ItemProps<Extract<ConversationItem, { chars: number }>>) {
  const [clicks, setClicks] = useState(0);
  const isWhole = useContext(IsWhole);
  const size = isWhole ? WHOLE_TEXT : sizeAfter(clicks, FIRST_TEXT);
  const isTruncated = item.chars > FIRST_CHARS;
  const chars = Math.min(size.chars, WHOLE_TEXT_CHARS);
  const input = { sessionId, item: item.id, count: 1, chars };
  const expansion = useLoad(
    CONVERSATION,
    isTruncated && size.chars > FIRST_CHARS ? input : undefined,
  );

  const expandedItem = expansion.data?.items.find(({ id }) => id === item.id);
  const text = expandedItem !== undefined && 'text' in expandedItem ? expandedItem.text : item.text;
  if (text === null) return null;
  const visibleText = truncate(text, size);
  return (
    <>
      <ItemText item={item} text={visibleText} />
      <ShowMore
        rest={text.slice(visibleText.length)}
        missing={Math.max(0, item.chars - text.length)}
        onClick={() => setClicks(clicks + 1)}
      />
      <Failure what="the rest" {...expansion} />
    </>
  );
}

interface DisclosureProps {
  readonly line: ComponentChildren;
  /** Shown below the line while collapsed. */
  readonly teaser?: ComponentChildren;
  readonly children: ComponentChildren;
}

function Disclosure({ line, teaser, children }: DisclosureProps) {
  const [isOpen, setOpen] = useState(useContext(IsWhole));
  return (
    <>
      <button class="step" data-row aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {line}
      </button>
      {isOpen ? <div class="step-content">{children}</div> : teaser}
    </>
  );
}

function Step({ sessionId, item }: ItemProps<StepItem>) {
  const isRunning = 'call' in item && item.call.outcome === 'running';
  const time = isRunning ? formatDuration(now.value - item.call.startedAt) : undefined;
  const line = <StepLine item={item} approver={getApproverLabel(item)} time={time} />;
  if (item.kind === 'commit' || item.kind === 'pull-request') return <p class="step">{line}</p>;
  return (
    <Disclosure line={line} teaser={item.kind === 'call' && <StepError call={item.call} />}>
      {'text' in item && item.text !== null && (
        <div class="markdown">
          <LongText sessionId={sessionId} item={item} />
        </div>
      )}
      {item.kind === 'call' && item.count === 1 && <CallDetails call={item.call} />}
      {'count' in item && (item.kind !== 'call' || item.count > 1) && (
        <IsWhole value={false}>
          {item.kind === 'subagent' && <CallStep call={item.call} />}
          <Calls sessionId={sessionId} item={item} />
        </IsWhole>
      )}
    </Disclosure>
  );
}

function CallStep({ call }: { call: Call }) {
  return (
    <Disclosure line={<CallLine call={call} />} teaser={<StepError call={call} />}>
      <CallDetails call={call} />
    </Disclosure>
  );
}

/** Lists a page of a step's calls, followed on request by the next one. */
function Calls({ sessionId, item, from = 0 }: ItemProps & { from?: number }) {
  const [showsMore, setShowsMore] = useState(false);
  const count = from === 0 ? FIRST_CALLS : MAX_PAGE_ROWS;
  const loaded = useLoad(
    'GET /api/sessions/{sessionId}/conversation/{item}/calls',
    { sessionId, item: item.id, from, count },
    { revision: item },
  );
  const next = from + count;
  const showsAll = (total: number): boolean =>
    item.kind === 'edits' || (total === 1 && item.kind !== 'subagent');
  return (
    <Await what="these tool calls" loaded={loaded}>
      {({ calls, total }) => (
        <>
          {calls.map((call) =>
            showsAll(total) ? (
              <CallDetails key={call.number} call={call} />
            ) : (
              <CallStep key={call.number} call={call} />
            ),
          )}
          {showsMore && <Calls sessionId={sessionId} item={item} from={next} />}
          {!showsMore && total > next && (
            <Button variant="ghost" onClick={() => setShowsMore(true)}>
              Show {formatCount(Math.min(total - next, MAX_PAGE_ROWS), 'more tool call')}
            </Button>
          )}
        </>
      )}
    </Await>
  );
}
