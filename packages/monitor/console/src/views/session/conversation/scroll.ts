import type { ConversationItem } from '@aepkit/model/api';
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

import { useLatest } from '../../../lib/hooks.js';
import type { ItemWindow } from './window.js';

/** The margin above an item after jumping to it. */
const LEAD_PX = 16;

/** Binary-searches for the first child whose bottom edge is below `y`. */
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

/** Returns the selected turn if it's in view, and otherwise the lowest one in view. */
export function findVisibleTurn(
  list: Element,
  { top, bottom }: DOMRect,
  items: readonly ConversationItem[],
  selectedTurn: number | undefined,
): number | undefined {
  const visibleItems = items.slice(findChildAt(list, top + 1), findChildAt(list, bottom - 1) + 1);
  const item = visibleItems.find(({ turn }) => turn === selectedTurn) ?? visibleItems.at(-1);
  return item?.turn ?? undefined;
}

interface ScrollAnchorOptions {
  readonly scroller: RefObject<HTMLElement | null>;
  /** Has one child for each item. */
  readonly list: RefObject<HTMLElement | null>;
  readonly loaded: ItemWindow | undefined;
  readonly isFollowing: boolean;
}

/**
 * Scrolls to the target item after navigation, and preserves the scroll position after any other
 * load, since not all browsers support scroll anchoring.
 */
export function useScrollAnchor({
  scroller,
  list,
  loaded,
  isFollowing,
}: ScrollAnchorOptions): void {
  const getTop = (element: Element | null | undefined): number =>
    element?.getBoundingClientRect().top ?? 0;
  // Measure during the render, while the DOM still has the old items.
  const previous = useRef<ItemWindow | undefined>(undefined);
  const isNew = previous.current !== loaded;
  const hasNewStart = previous.current?.start !== loaded?.start;
  const anchor =
    isNew && list.current?.children[findChildAt(list.current, getTop(scroller.current))];
  const anchorTop = anchor ? getTop(anchor) : 0;

  const adjust = useLatest(() => {
    previous.current = loaded;
    const index = loaded?.items.findIndex(({ id }) => id === loaded.start.id) ?? -1;
    const targetElement = hasNewStart && list.current?.children[index];
    if (targetElement) {
      scroller.current?.scrollBy(0, getTop(targetElement) - getTop(scroller.current) - LEAD_PX);
    } else if (!isFollowing && anchor && anchor.isConnected) {
      scroller.current?.scrollBy(0, getTop(anchor) - anchorTop);
    }
  });
  useLayoutEffect(() => adjust.current(), [adjust, loaded]);
}
