// A click must never answer a card that has just appeared or moved under the pointer.
import type { TargetedEvent } from 'preact';
import { useCallback, useLayoutEffect, useRef } from 'preact/hooks';

import { useListener } from '../ui/hooks.js';

const GUARD_MS = 500;

/**
 * Makes an element ignore clicks and keys for a moment after it appears, moves or changes size.
 * Spread `props` on it. `arm` starts that moment for any other reason.
 */
export function useClickGuard() {
  const ref = useRef<HTMLDivElement>(null);
  const state = useRef({ timer: 0, place: '', clickedAt: -Infinity }).current;

  // The attribute is the state. It's set directly, because a render could come a frame too late.
  const arm = useCallback(() => {
    ref.current?.setAttribute('aria-disabled', 'true');
    clearTimeout(state.timer);
    state.timer = window.setTimeout(() => ref.current?.removeAttribute('aria-disabled'), GUARD_MS);
  }, [state]);
  const hasMoved = useCallback(() => {
    const before = state.place;
    state.place = JSON.stringify(ref.current?.getBoundingClientRect());
    return state.place !== before;
  }, [state]);

  useLayoutEffect(() => {
    // Whatever pushes the element also resizes one of its ancestors.
    const observer = new ResizeObserver(() => hasMoved() && arm());
    for (let box: Element | null = ref.current; box !== null; box = box.parentElement) {
      observer.observe(box);
    }
    arm();
    return () => {
      observer.disconnect();
      clearTimeout(state.timer);
    };
  }, [arm, hasMoved, state]);
  // Scrolling is the user's own doing. But a button that jumps to the card can put Allow under the
  // second half of a double click.
  useListener('click', ({ timeStamp }) => {
    state.clickedAt = timeStamp;
  });
  useListener('scroll', ({ timeStamp }) => {
    if (hasMoved() && timeStamp - state.clickedAt < GUARD_MS) arm();
  });
  // Another site can open this page below its own window, and close that window in the middle of a
  // double click. So a page that nobody has used yet also ignores clicks when it gets the focus.
  useListener('focus', ({ target }) => {
    if (target === window && !navigator.userActivation.hasBeenActive) arm();
  });

  const props = {
    ref,
    role: 'group',
    onClickCapture: ignoreIfArmed,
    onSubmitCapture: ignoreIfArmed,
    // A held key must not press the button that appears next.
    onKeyDownCapture: (event: KeyboardEvent) => {
      if (event.repeat && event.key === 'Enter') event.preventDefault();
    },
  } as const;
  return { props, arm };
}

function ignoreIfArmed(event: TargetedEvent<HTMLElement>): void {
  if (!event.currentTarget.hasAttribute('aria-disabled')) return;
  event.preventDefault();
  event.stopPropagation();
}
