// Keeps the end of a session in view while its agent works.
import type { RefObject } from 'preact';
import { useCallback, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { useListener } from '../../../lib/hooks.js';

/** The tolerance for being scrolled to the end. */
const END_PX = 8;

function isAtEnd({ scrollTop, clientHeight, scrollHeight }: Element): boolean {
  return scrollTop + clientHeight >= scrollHeight - END_PX;
}

function hasSelectedText(element: Element | null): boolean {
  const selection = getSelection();
  const isSelecting = selection?.type === 'Range' && selection.toString() !== '';
  return isSelecting && element?.contains(selection.anchorNode) === true;
}

/**
 * Scrolls along with new content until the user scrolls up, selects text or opens something.
 * Spread `props` on the scrolling element, which must have a single child.
 *
 * @param hasEnd whether the last rows are loaded
 */
export function useFollow(
  scroller: RefObject<HTMLElement | null>,
  { startsAtEnd, hasEnd }: { startsAtEnd: boolean; hasEnd: boolean },
) {
  const [isFollowing, setFollowing] = useState(startsAtEnd);
  // Mirrored in a ref, since events can fire between a state change and its render.
  const state = useRef({ isFollowing, top: 0 }).current;

  const hasScrolledUp = useCallback(
    (element: Element) => element.scrollTop < state.top && !isAtEnd(element),
    [state],
  );
  const keepAtEnd = useCallback(() => {
    const element = scroller.current;
    // Check for an upward scroll here too, since the scroll event only fires on the next frame.
    if (element === null || !state.isFollowing || hasScrolledUp(element)) return;
    element.scrollTo(0, element.scrollHeight);
    state.top = element.scrollTop;
  }, [scroller, state, hasScrolledUp]);
  const follow = useCallback(
    (value: boolean) => {
      Object.assign(state, { isFollowing: value, top: 0 });
      setFollowing(value);
      keepAtEnd();
    },
    [state, keepAtEnd],
  );

  useListener('selectionchange', () => {
    if (hasSelectedText(scroller.current)) follow(false);
  });

  useLayoutEffect(keepAtEnd);
  useEffect(() => {
    const observer = new ResizeObserver(keepAtEnd);
    for (const element of [scroller.current, scroller.current?.firstElementChild]) {
      if (element) observer.observe(element);
    }
    return () => observer.disconnect();
  }, [scroller, keepAtEnd]);

  const props = {
    onScroll({ currentTarget }: { currentTarget: Element }) {
      const keepsFollowing = state.isFollowing && !hasScrolledUp(currentTarget);
      // Our own scroll to the end is reported a frame later, when text may have been selected.
      const resumes = hasEnd && isAtEnd(currentTarget) && !hasSelectedText(currentTarget);
      state.isFollowing = keepsFollowing || resumes;
      state.top = currentTarget.scrollTop;
      setFollowing(state.isFollowing);
    },
    // Stop following, so that whatever the click expands stays in view.
    onClick({ target }: Event) {
      if ((target as Element).closest('[data-row], [data-item] button')) follow(false);
    },
  };
  return { isFollowing, follow, props };
}

/** Returns how much a count has grown since the view stopped following. */
export function useNewCount(count: number, isFollowing: boolean): number {
  const seenCount = useRef(count);
  if (isFollowing || seenCount.current === 0) seenCount.current = count;
  return count - seenCount.current;
}
