// One item of the conversation in the page. Folds and long texts load their rest on demand.
import type { ConversationItem } from '@aepkit/api';
import { MAX_PAGE_ROWS, WHOLE_TEXT_CHARS } from '@aepkit/api/client';
import { formatCount } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { formatDuration } from '../format.js';
import { now } from '../live.js';
import { LoadError, useLoad } from '../load.js';
import { Markdown } from '../markdown/markdown.js';
import { describeApprover } from '../requests.js';
import { callAddress, chosenCall } from '../route.js';
import { More, sizeAfter, truncate } from '../text.js';
import { CallLine, type FoldItem, FoldLine, isMessage, Message } from './parts.js';
import { CONVERSATION, FIRST_CHARS } from './window.js';

const FIRST_TEXT = { lines: 60, chars: FIRST_CHARS };
const FIRST_CALLS = 30;

interface ItemProps<Item = ConversationItem> {
  readonly sessionId: number;
  readonly item: Item;
}

/** An item of any kind. `isAnswer` says that it is the last one of a turn that has ended. */
export function ItemView({ sessionId, item, isAnswer }: ItemProps & { isAnswer: boolean }) {
  if (!isMessage(item)) return <Fold sessionId={sessionId} item={item} />;
  return (
    <Message item={item} isAnswer={isAnswer} approver={findApprover(item)}>
      {'text' in item && <LongText sessionId={sessionId} item={item} />}
    </Message>
  );
}

function findApprover(item: ConversationItem): string | undefined {
  return 'request' in item && item.request !== null ? describeApprover(item.request) : undefined;
}

/** The text of an item, in pages. */
function LongText({ sessionId, item }: ItemProps<Extract<ConversationItem, { chars: number }>>) {
  const [clicks, setClicks] = useState(0);
  const size = sizeAfter(clicks, FIRST_TEXT);
  const isCut = item.chars > FIRST_CHARS;
  const chars = Math.min(size.chars, WHOLE_TEXT_CHARS);
  const input = { sessionId, item: item.id, count: 1, chars };
  const longer = useLoad(CONVERSATION, isCut && clicks > 0 ? input : undefined);

  const loaded = longer.data?.items.find(({ id }) => id === item.id);
  const text = loaded !== undefined && 'text' in loaded ? loaded.text : item.text;
  if (text === null) return null;
  const shown = truncate(text, size);
  return (
    <>
      <Markdown text={shown} />
      <More
        rest={text.slice(shown.length)}
        missing={Math.max(0, item.chars - text.length)}
        onClick={() => setClicks(clicks + 1)}
      />
      <LoadError {...longer} />
    </>
  );
}

/** A fold opens and closes only by a click. The line of a single call leads to its details. */
function Fold({ sessionId, item }: ItemProps<FoldItem>) {
  const [isOpen, setOpen] = useState(false);
  const isRunning = 'call' in item && item.call.outcome === 'running';
  const note = isRunning ? <small>{formatDuration(now.value - item.call.startedAt)}</small> : null;
  const line = <FoldLine item={item} isOpen={isOpen} approver={findApprover(item)} note={note} />;

  if (item.kind === 'commit' || item.kind === 'pull-request') {
    return <div class="fold cells">{line}</div>;
  }
  if (item.kind === 'call' && item.count === 1) {
    const isChosen = item.call.number === chosenCall.value;
    return (
      <a
        data-row
        data-replace
        class="fold cells"
        aria-current={isChosen || undefined}
        href={callAddress(item.call)}
      >
        {line}
      </a>
    );
  }
  return (
    <>
      <button data-row class="fold cells" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {line}
      </button>
      {isOpen && (
        <div class="inside">
          {'text' in item && item.text !== null && (
            <div class="markdown">
              <LongText sessionId={sessionId} item={item} />
            </div>
          )}
          {'count' in item && <Calls sessionId={sessionId} item={item} />}
        </div>
      )}
    </>
  );
}

/** The calls in an item. If there are very many, the tab Calls has the rest. */
function Calls({ sessionId, item }: ItemProps) {
  const [count, setCount] = useState(FIRST_CALLS);
  const { data, error, reload } = useLoad(
    'GET /api/sessions/{sessionId}/conversation/{item}/calls',
    { sessionId, item: item.id, count },
    { revision: item },
  );
  if (data === undefined) return <LoadError error={error} reload={reload} />;

  const rest = data.total - data.calls.length;
  return (
    <>
      {data.calls.map((call) => (
        <a
          key={call.number}
          data-row
          data-replace
          class="row cells"
          aria-current={call.number === chosenCall.value || undefined}
          href={callAddress(call)}
        >
          <CallLine call={call} />
        </a>
      ))}
      {rest > 0 && count < MAX_PAGE_ROWS && (
        <button class="more" onClick={() => setCount(MAX_PAGE_ROWS)}>
          {formatCount(rest, 'more call')}
        </button>
      )}
      {rest > 0 && data.calls.length === MAX_PAGE_ROWS && (
        <p class="note">
          <a href={`s/${sessionId}?tab=calls&turn=${item.turn ?? ''}`}>Calls</a> has the other{' '}
          {rest.toLocaleString('en')}.
        </p>
      )}
    </>
  );
}
