// A long list that renders only the rows in view.
import './virtual-list.css';

import type { ComponentChildren, RefObject } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';

import { useListener } from '../lib/hooks.js';
import { clamp } from '../lib/utils.js';

/** Extra rows rendered on each side of the viewport, so that short scrolls don't re-render. */
const OVERSCAN = 16;

interface VirtualListProps {
  readonly label: string;
  readonly scroller: RefObject<HTMLElement | null>;
  readonly total: number;
  /** The height of every row, in pixels. */
  readonly rowHeight: number;
  readonly row: (index: number) => ComponentChildren;
  readonly onLastVisible: (index: number) => void;
}

export function VirtualList(props: VirtualListProps) {
  const { label, scroller, total, rowHeight, row, onLastVisible } = props;
  const list = useRef<HTMLOListElement>(null);
  const [[first, last], setRange] = useState<[first: number, last: number]>([0, 2 * OVERSCAN]);
  const [focusedIndex, setFocusedIndex] = useState<number>();

  const measure = (): void => {
    if (list.current === null || scroller.current === null) return;
    const { top } = list.current.getBoundingClientRect();
    const viewport = scroller.current.getBoundingClientRect();

    const from = clamp(Math.floor((viewport.top - top) / rowHeight), 0, total - 1);
    const to = clamp(Math.floor((viewport.bottom - top) / rowHeight), from, total - 1);
    onLastVisible(to);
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
      style={{ height: `${total * rowHeight}px`, '--row-height': `${rowHeight}px` }}
      onFocusOut={() => setFocusedIndex(undefined)}
    >
      {[...renderedIndexes]
        .sort((a, b) => a - b)
        .map((index) => (
          <li
            key={index}
            aria-setsize={total}
            aria-posinset={index + 1}
            style={{ top: `${index * rowHeight}px` }}
            onFocusIn={() => setFocusedIndex(index)}
          >
            {row(index)}
          </li>
        ))}
    </ol>
  );
}
