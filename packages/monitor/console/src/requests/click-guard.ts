// A click must never answer a card that has just appeared or moved under the pointer.
import type { TargetedEvent } from 'preact';
import { useCallback, useLayoutEffect, useRef } from 'preact/hooks';

import { useListener } from '../lib/hooks.js';

const GUARD_MS = 500;

/**
 * Makes an element briefly ignore clicks and keys after it appears, moves or resizes. Spread
 * `props` on the element, and call `arm` to trigger the guard manually.
 */
export function useClickGuard() {
  const ref = useRef<HTMLDivElement>(null);
  const state = useRef({ timer: 0, rect: '', clickedAt: -Infinity }).current;

  // Set the attribute directly instead of through state, since a render could be a frame too late.
  const arm = useCallback(() => {
    ref.current?.setAttribute('aria-disabled', 'true');
    clearTimeout(state.timer);
    state.timer = window.setTimeout(() => ref.current?.removeAttribute('aria-disabled'), GUARD_MS);
  }, [state]);
  const hasMoved = useCallback(() => {
    const previousRect = state.rect;
    state.rect = JSON.stringify(ref.current?.getBoundingClientRect());
    return state.rect !== previousRect;
  }, [state]);

  useLayoutEffect(() => {
    // Any layout shift that moves the element also resizes one of its ancestors.
    const observer = new ResizeObserver(() => hasMoved() && arm());
    for (let node: Element | null = ref.current; node !== null; node = node.parentElement) {
      observer.observe(node);
    }
    arm();
    return () => {
      observer.disconnect();
      clearTimeout(state.timer);
    };
  }, [arm, hasMoved, state]);
  // Manual scrolling is safe, but a button that scrolls to the card could put Allow under the
  // second half of a double click.
  useListener('click', ({ timeStamp }) => {
    state.clickedAt = timeStamp;
  });
  useListener('scroll', ({ timeStamp }) => {
    if (hasMoved() && timeStamp - state.clickedAt < GUARD_MS) arm();
  });
  // Prevent double-clickjacking: another site can open this page behind its own window, then close
  // that window between two clicks. So arm the guard when an untouched page gains focus.
  useListener('focus', ({ target }) => {
    if (target === window && !navigator.userActivation.hasBeenActive) arm();
  });

  const props = {
    ref,
    role: 'group',
    onClickCapture: ignoreIfArmed,
    onSubmitCapture: ignoreIfArmed,
    // Holding Enter must not press the button that appears next.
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
