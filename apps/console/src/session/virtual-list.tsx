// A list that can have millions of rows, because it renders only those in view.
import { signal } from '@preact/signals';
import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { clamp, type Span } from '../drawing.js';
import { useListener } from '../shortcuts.js';

/**
 * Number of rows that are rendered above and below the visible ones, so that a short scroll needs
 * no new rows.
 */
const OVERSCAN = 16;
/**
 * Browsers cannot lay out much higher elements. In a longer list, the rows move faster than the
 * scrollbar.
 */
const MAX_PX = 8_000_000;

/** Size of the window in pixels. Components that read it are drawn again when it changes. */
export const windowSize = signal({ width: innerWidth, height: innerHeight });
addEventListener('resize', () => {
  windowSize.value = { width: innerWidth, height: innerHeight };
});

interface VirtualListProps {
  readonly total: number;
  /** Returns the row, or a placeholder if it is not loaded. */
  readonly row: (index: number) => VNode;
  /** Called with the first and last row in the window. */
  readonly onVisibleRange: (first: number, last: number) => void;
  /** Index of a row. When the index changes, the list scrolls that row into view. */
  readonly target: number | undefined;
}

/** A list in the page of which only rows in view exist. All rows have the height `--row`. */
export function VirtualList({ total, row, onVisibleRange, target }: VirtualListProps) {
  const list = useRef<HTMLOListElement>(null);
  const [[first, last], setRange] = useState<Span>([0, 2 * OVERSCAN]);
  const [focused, setFocused] = useState<number>();
  const [skippedPx, setSkippedPx] = useState(0);
  const height = rowHeight();
  const excessPx = Math.max(0, total * height - MAX_PX);
  /** Pixels of rows that are skipped for each pixel of scrolling. */
  const skipRate = excessPx / (MAX_PX - windowSize.value.height);

  const measure = (): void => {
    if (list.current === null) return;
    const listTop = list.current.getBoundingClientRect().top;
    const viewport = rowWindow();
    const skipped = Math.min(excessPx, Math.round(Math.max(0, viewport.top - listTop) * skipRate));
    const top = listTop - skipped;
    setSkippedPx(skipped);

    const from = clamp(Math.floor((viewport.top - top) / height), 0, total - 1);
    const to = clamp(Math.floor((viewport.bottom - top) / height), from, total - 1);
    onVisibleRange(from, to);
    // The rendered range stays as long as it has neither too few nor too many rows around those in
    // view.
    const isGoodMargin = (rows: number): boolean => rows >= OVERSCAN / 2 && rows <= 2 * OVERSCAN;
    setRange((range) =>
      isGoodMargin(from - range[0]) && isGoodMargin(range[1] - to)
        ? range
        : [from - OVERSCAN, to + OVERSCAN],
    );
  };
  // Measure after every render, since content above can move the list. Only a changed state causes
  // another render, so this does not loop forever.
  useEffect(measure);
  useListener('scroll', measure);
  useLayoutEffect(() => {
    if (target === undefined || list.current === null) return;
    const viewport = rowWindow();
    const top = list.current.getBoundingClientRect().top + target * height - skippedPx;
    if (top < viewport.top || top > viewport.bottom - height) {
      scroller().scrollBy(0, (top - (viewport.top + viewport.bottom) / 2) / (1 + skipRate));
    }
  }, [target]);

  const shown = new Set<number>();
  for (let index = Math.max(0, first); index <= Math.min(total - 1, last); index += 1) {
    shown.add(index);
  }
  // The keyboard must not lose its place when the page scrolls.
  if (focused !== undefined && focused < total) shown.add(focused);
  const style = { height: `${total * height - excessPx}px`, overflowY: excessPx > 0 ? 'clip' : '' };
  return (
    <ol class="rows" ref={list} style={style} onFocusOut={() => setFocused(undefined)}>
      {[...shown]
        .sort((a, b) => a - b)
        .map((index) => (
          <li
            key={index}
            aria-setsize={total}
            aria-posinset={index + 1}
            style={{ top: `${index * height - skippedPx}px` }}
            onFocusIn={() => setFocused(index)}
          >
            {row(index)}
          </li>
        ))}
    </ol>
  );
}

/** Matches a window that is large enough for the rows to scroll in their own panel. */
const LARGE_WINDOW = matchMedia('(width >= 900px) and (height >= 560px)');

/** Returns the element that scrolls the rows: their panel, or the page if the window is small. */
export function scroller(): Element {
  const panel = LARGE_WINDOW.matches ? document.querySelector('.flow') : null;
  return panel ?? document.documentElement;
}

/**
 * Returns the part of the window in which rows show. It starts below the head of the panel, and
 * ends above the first card of a question.
 */
export function rowWindow(): { readonly top: number; readonly bottom: number } {
  const covered = document.querySelector('.flow-head')?.getBoundingClientRect().bottom ?? 0;
  const questions =
    document.querySelector('.flow :is(.card, .reply)')?.getClientRects()[0]?.top ?? Infinity;
  const { top, bottom } = scroller().getBoundingClientRect();
  return { top: Math.max(covered, top, 0), bottom: Math.min(bottom, questions, innerHeight) };
}

/**
 * Returns the height of a row in pixels. It depends on the width of the window and on the density.
 */
function rowHeight(): number {
  return parseFloat(getComputedStyle(document.documentElement).getPropertyValue('--row')) || 30;
}
