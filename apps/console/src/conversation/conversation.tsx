// The tab "Conversation": all turns in one scroll. Earlier items load as you go up.
import type { ConversationItem, Session, Todo } from '@aepkit/api';
import type { Signal } from '@preact/signals';
import type { RefObject } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';

import type { Span } from '../drawing.js';
import { LoadError } from '../load.js';
import { chosenCall } from '../route.js';
import { FollowButton, useFollow } from '../session/follow.js';
import { FlowHead, NoText, type Tabbed } from '../session/tabs.js';
import { rowWindow, scroller } from '../session/virtual-list.js';
import { useListener, useShortcuts } from '../shortcuts.js';
import { PhaseLine } from '../steering/phase-line.js';
import { ItemView } from './item.js';
import { MAX_ITEMS } from './items.js';
import { isAnswerBefore, MoreSteps } from './parts.js';
import { hasEnd, type Place, useWindow, type Window } from './window.js';

/** More items load when the end of the loaded ones is this near, in pixels. */
const NEAR_PX = 1500;

interface ConversationProps extends Tabbed {
  /** A new object loads the changes. */
  readonly session: Session;
  /** A new object scrolls there. */
  readonly place: Place;
  readonly onSeek: (place: Place) => void;
  /** The conversation writes here what the other columns need. */
  readonly visibleSpan: Signal<Span | undefined>;
  readonly visibleTurn: Signal<number | undefined>;
  readonly todos: Signal<readonly Todo[]>;
}

/** What the person and the agent said, with the calls folded into lines. */
export function Conversation(props: ConversationProps) {
  const { session, place, onSeek, tabs, todos } = props;
  const { sessionId, state } = session;
  const { loaded, error, load } = useWindow(sessionId, place, session);
  const list = useRef<HTMLDivElement>(null);
  const isCurrent = loaded?.start.place === place;
  const isWhole = isCurrent && hasEnd(loaded);
  const isWorking = state === 'working' || state === 'asks-you';

  const follow = useFollow({ startsAtEnd: isEnd(place), hasEnd: isWhole });
  useKeepPlace(list, loaded, follow.isFollowing);
  useLayoutEffect(() => follow.set(isEnd(place)), [place]);
  useEffect(() => {
    // So much has arrived that a jump is quicker than to scroll through it.
    const isFarBehind = isCurrent && loaded.total - loaded.from > 2 * MAX_ITEMS;
    if (follow.isFollowing && isFarBehind) onSeek({});
  }, [loaded]);
  const toEnd = (): void => (isWhole ? follow.set(true) : onSeek({}));
  useShortcuts({ f: toEnd });

  const measure = (): void => {
    if (list.current === null || !isCurrent || loaded.textState !== 'shown') return;
    reportVisible(list.current, loaded.items, props);
    if (error !== undefined) return;
    const { top, bottom } = list.current.getBoundingClientRect();
    if (loaded.from > 0 && top > -NEAR_PX) load('earlier');
    if (!isWhole && bottom < innerHeight + NEAR_PX) load('later');
  };
  useListener('scroll', measure);
  useEffect(measure, [loaded]);
  useEffect(() => {
    if (loaded !== undefined) todos.value = loaded.todos;
  }, [loaded]);
  // A link in the details can choose a call that is not in view.
  const call = chosenCall.value;
  useEffect(() => {
    const isShown = Boolean(list.current?.querySelector('[aria-current]'));
    if (call !== undefined && call !== place.call && !isShown) onSeek({ call });
  }, [call]);

  return (
    <>
      <FlowHead tabs={tabs}>
        {isWorking && <FollowButton isFollowing={follow.isFollowing} onClick={toEnd} />}
      </FlowHead>
      <LoadError error={error} reload={() => load('changes')} />
      <div class="talk" ref={list} aria-busy={!isCurrent}>
        {loaded?.textState === 'shown' && <Items sessionId={sessionId} loaded={loaded} />}
      </div>
      {isWhole && session.phase && <PhaseLine session={session} />}
      {loaded && <Empty loaded={loaded} hasTurns={session.turns > 0} />}
      {loaded?.textState === 'shown' && !hasEnd(loaded) && (
        <button class="btn small news" onClick={toEnd}>
          ↓ Latest
        </button>
      )}
    </>
  );
}

function isEnd({ turn, call, at, time }: Place): boolean {
  return (turn ?? call ?? at ?? time) === undefined;
}

function Empty({ loaded, hasTurns }: { loaded: Window; hasTurns: boolean }) {
  if (!hasTurns && loaded.total === 0) return <p class="nothing">No prompt yet.</p>;
  return <NoText state={loaded.textState} />;
}

interface ItemsProps {
  readonly sessionId: number;
  readonly loaded: Window;
}

function Items({ sessionId, loaded }: ItemsProps) {
  const { items } = loaded;
  const [opened, setOpened] = useState<readonly string[]>([]);
  // A link can lead into a fold.
  const target = items.find(({ id }) => id === loaded.start.id)?.fold?.id;
  return items.map((item, index) => {
    const { id, fold } = item;
    if (fold !== undefined && fold.id !== target && !opened.includes(fold.id)) {
      return (
        <div key={id} data-item={id}>
          {items[index - 1]?.fold?.id !== fold.id && (
            <button data-row class="fold cells" onClick={() => setOpened([...opened, fold.id])}>
              <MoreSteps steps={fold.steps} />
            </button>
          )}
        </div>
      );
    }
    const isAnswer = isAnswerBefore(items[index + 1]);
    return <Slot key={item.id} sessionId={sessionId} item={item} isAnswer={isAnswer} />;
  });
}

/** One element for each item. Its content is drawn again only if the item has changed. */
function Slot(props: Parameters<typeof ItemView>[0]) {
  const { item, isAnswer } = props;
  return useMemo(
    () => (
      <div data-item={item.id}>
        <ItemView {...props} />
      </div>
    ),
    [item, isAnswer],
  );
}

/** Returns the index of the first child that ends below a line of the window. */
function findChildAt({ children }: Element, y: number): number {
  let low = 0;
  let high = children.length - 1;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((children[middle]?.getBoundingClientRect().bottom ?? 0) > y) high = middle;
    else low = middle + 1;
  }
  return low;
}

/**
 * Scrolls to the item of a new place. After any other load, the first item in view stays where it
 * was. Not all browsers do that for us.
 */
function useKeepPlace(
  list: RefObject<HTMLElement | null>,
  loaded: Window | undefined,
  isFollowing: boolean,
): void {
  // During the render, the page still has the old items.
  const anchor = useMemo(() => {
    const element = list.current?.children[findChildAt(list.current, rowWindow().top)];
    return element && { element, top: element.getBoundingClientRect().top };
  }, [loaded]);

  useLayoutEffect(() => {
    if (isFollowing || anchor?.element.isConnected !== true) return;
    const shift = anchor.element.getBoundingClientRect().top - anchor.top;
    if (shift !== 0) scroller().scrollBy(0, shift);
  }, [anchor]);

  useLayoutEffect(() => {
    const index = loaded?.items.findIndex(({ id }) => id === loaded.start.id) ?? -1;
    const target = list.current?.children[index];
    if (target) scroller().scrollBy(0, target.getBoundingClientRect().top - rowWindow().top);
  }, [loaded?.start]);
}

/** Reports the times in view, and the turn: the chosen one if it is in view, else the lowest. */
function reportVisible(
  list: Element,
  items: readonly ConversationItem[],
  { place, visibleSpan, visibleTurn }: ConversationProps,
): void {
  const { top, bottom } = rowWindow();
  const shown = items.slice(findChildAt(list, top + 1), findChildAt(list, bottom - 1) + 1);
  const [first] = shown;
  const last = shown.at(-1);
  if (first === undefined || last === undefined) return;

  const span: Span = [first.time, last.time];
  if (span.join() !== visibleSpan.peek()?.join()) visibleSpan.value = span;
  const chosen = shown.find(({ turn }) => turn === place.turn);
  visibleTurn.value = (chosen ?? last).turn ?? undefined;
}
