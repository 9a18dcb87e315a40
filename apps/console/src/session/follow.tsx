// Keeps the end of a session in view while its agent works.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { useListener } from '../shortcuts.js';
import { scroller } from './virtual-list.js';

/** The page counts as scrolled to its end if it is this close, in pixels. */
const END_PX = 8;

function isAtEnd(): boolean {
  const { scrollTop, clientHeight, scrollHeight } = scroller();
  return scrollTop + clientHeight >= scrollHeight - END_PX;
}

/**
 * Scrolls with new rows while the list is at its end, unless text is selected. `set` starts or
 * stops that. `hasEnd` says whether the last rows are loaded.
 */
export function useFollow({ startsAtEnd, hasEnd }: { startsAtEnd: boolean; hasEnd: boolean }) {
  const [isFollowing, setFollowing] = useState(startsAtEnd);
  // Events can come between a change and its render.
  const state = useRef({ isFollowing, top: 0, scroller: scroller() }).current;
  const rememberTop = (): void => {
    Object.assign(state, { top: scroller().scrollTop, scroller: scroller() });
  };
  // In a window of another size, another element scrolls.
  const hasGoneUp = (): boolean =>
    scroller() === state.scroller && scroller().scrollTop < state.top && !isAtEnd();

  const keepAtEnd = (): void => {
    // The event of a scroll comes a frame later.
    if (!state.isFollowing || hasGoneUp() || getSelection()?.type === 'Range') return;
    scroller().scrollTo(0, scroller().scrollHeight);
    rememberTop();
  };
  const set = (value: boolean): void => {
    Object.assign(state, { isFollowing: value, top: 0 });
    setFollowing(value);
    keepAtEnd();
  };

  useListener('scroll', ({ target }) => {
    if (target !== document && target !== scroller()) return;
    const stays = state.isFollowing && !hasGoneUp();
    state.isFollowing = stays || (hasEnd && isAtEnd());
    rememberTop();
    setFollowing(state.isFollowing);
  });
  // What a click opens must stay in its place.
  useListener('click', ({ target }) => {
    if ((target as Element).closest('.flow :is([data-row], .talk .more)')) set(false);
  });
  useLayoutEffect(keepAtEnd);
  // A card can appear, and text wraps in another way if the width changes.
  useEffect(() => {
    const observer = new ResizeObserver(keepAtEnd);
    for (const part of document.querySelectorAll('.flow, .flow > *')) observer.observe(part);
    return () => observer.disconnect();
  }, []);
  return { isFollowing, set };
}

/** Says whether the page scrolls with new rows, and starts that. */
export function FollowButton(props: { isFollowing: boolean; onClick: () => void }) {
  return (
    <button class="text-btn desktop" aria-pressed={props.isFollowing} onClick={props.onClick}>
      {props.isFollowing ? 'Following' : 'Follow'}
    </button>
  );
}
