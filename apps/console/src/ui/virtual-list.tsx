// A list that can have millions of rows, because it renders only those in view.
import './virtual-list.css';

import type { ComponentChildren, RefObject } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { useLatest, useListener } from '../lib/hooks.js';
import { clamp } from '../lib/utils.js';

/** Extra rows rendered on each side of the viewport, so that short scrolls don't re-render. */
const OVERSCAN = 16;
/** Browsers can't lay out much taller elements, so longer lists scale their scroll position. */
const MAX_HEIGHT_PX = 8_000_000;

interface VirtualListProps {
  readonly label: string;
  readonly scroller: RefObject<HTMLElement | null>;
  readonly total: number;
  /** The height of every row, in pixels. */
  readonly rowHeight: number;
  readonly row: (index: number) => ComponentChildren;
  readonly onVisibleRange: (first: number, last: number) => void;
  /** When this index changes, its row scrolls into view. */
  readonly target?: number | undefined;
}

export function VirtualList(props: VirtualListProps) {
  const { label, scroller, total, rowHeight, row, onVisibleRange, target } = props;
  const list = useRef<HTMLOListElement>(null);
  const [[first, last], setRange] = useState<[first: number, last: number]>([0, 2 * OVERSCAN]);
  const [focusedIndex, setFocusedIndex] = useState<number>();
  const [skippedPx, setSkippedPx] = useState(0);
  const excessPx = Math.max(0, total * rowHeight - MAX_HEIGHT_PX);
  /** Pixels of rows that are skipped for each pixel of scrolling. */
  const skipRate = excessPx / (MAX_HEIGHT_PX - innerHeight);

  const measure = (): void => {
    if (list.current === null || scroller.current === null) return;
    const listTop = list.current.getBoundingClientRect().top;
    const viewport = scroller.current.getBoundingClientRect();
    const skipped = Math.min(excessPx, Math.round(Math.max(0, viewport.top - listTop) * skipRate));
    const top = listTop - skipped;
    setSkippedPx(skipped);

    const from = clamp(Math.floor((viewport.top - top) / rowHeight), 0, total - 1);
    const to = clamp(Math.floor((viewport.bottom - top) / rowHeight), from, total - 1);
    onVisibleRange(from, to);
    const isGoodMargin = (rows: number): boolean => rows >= OVERSCAN / 2 && rows <= 2 * OVERSCAN;
    setRange((range) =>
      isGoodMargin(from - range[0]) && isGoodMargin(range[1] - to)
        ? range
        : [from - OVERSCAN, to + OVERSCAN],
    );
  };
  // Measure after every render, since content above can move the list. Unchanged state ends the
  // loop.
  useEffect(measure);
  useListener('scroll', measure);
  useListener('resize', measure);

  const reveal = useLatest((index: number) => {
    if (list.current === null || scroller.current === null) return;
    const viewport = scroller.current.getBoundingClientRect();
    const top = list.current.getBoundingClientRect().top + index * rowHeight - skippedPx;
    if (top < viewport.top || top > viewport.bottom - rowHeight) {
      scroller.current.scrollBy(0, (top - (viewport.top + viewport.bottom) / 2) / (1 + skipRate));
    }
  });
  useLayoutEffect(() => {
    if (target !== undefined) reveal.current(target);
  }, [target, reveal]);

  const renderedIndexes = new Set<number>();
  for (let index = Math.max(0, first); index <= Math.min(total - 1, last); index += 1) {
    renderedIndexes.add(index);
  }
  // Keep the focused row mounted, so that scrolling doesn't lose keyboard focus.
  if (focusedIndex !== undefined && focusedIndex < total) renderedIndexes.add(focusedIndex);
  return (
    <ol
      ref={list}
      class="virtual-list"
      aria-label={label}
      data-list
      style={{ height: `${total * rowHeight - excessPx}px`, '--row-height': `${rowHeight}px` }}
      onFocusOut={() => setFocusedIndex(undefined)}
    >
      {[...renderedIndexes]
        .sort((a, b) => a - b)
        .map((index) => (
          <li
            key={index}
            aria-setsize={total}
            aria-posinset={index + 1}
            style={{ top: `${index * rowHeight - skippedPx}px` }}
            onFocusIn={() => setFocusedIndex(index)}
          >
            {row(index)}
          </li>
        ))}
    </ol>
  );
}
