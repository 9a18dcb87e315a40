import type { Line } from '@aepkit/model/preview/lines';
import type { TargetedKeyboardEvent, TargetedMouseEvent, TargetedPointerEvent } from 'preact';
import { useRef, useState } from 'preact/hooks';

/** Line indexes in selection order, so `from` can be greater than `to`. */
type LineSelection = readonly [from: number, to: number];

export type OnSelect = (indexes: readonly number[], mode: 'new' | 'extend') => void;

const ARROWS: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };

/**
 * Selects diff lines by mouse, touch or keyboard. Spread `props` on the container, and give each
 * line a `data-index`.
 */
export function useLineSelection(lines: readonly Line[], onSelect: OnSelect) {
  const container = useRef<HTMLDivElement>(null);
  const [selection, setSelection] = useState<LineSelection>();
  const isDragging = useRef(false);
  const isTouchInput = useRef(false);

  const findLine = (element: EventTarget | null): number | undefined => {
    const row = (element as Element | null)?.closest<HTMLElement>('[data-index]');
    return row && container.current?.contains(row) ? Number(row.dataset.index) : undefined;
  };
  const focusLine = (index: number): void =>
    container.current?.querySelector<HTMLElement>(`[data-index="${index}"]`)?.focus();
  const commit: OnSelect = (indexes, mode) => {
    setSelection(undefined);
    onSelect(indexes, mode);
  };

  const onPointerDown = (event: TargetedPointerEvent<HTMLElement>): void => {
    const index = findLine(event.target);
    isTouchInput.current = event.pointerType !== 'mouse';
    // Only drag from the gutter, so that the code can still be selected and scrolled.
    const isInGutter = (event.target as Element).closest('code') === null;
    isDragging.current = index !== undefined && isInGutter && event.button === 0;
    setSelection(isDragging.current && index !== undefined ? [index, index] : undefined);
    if (isDragging.current) event.currentTarget.setPointerCapture(event.pointerId);
  };
  const onPointerMove = ({ clientX, clientY }: PointerEvent): void => {
    if (!isDragging.current) return;
    const index = findLine(document.elementFromPoint(clientX, clientY));
    if (selection && index !== undefined && index !== selection[1]) {
      setSelection([selection[0], index]);
    }
  };
  const onPointerUp = (): void => {
    // Leave a press without a drag to `onClick`, which fires late enough for the editor to keep
    // focus.
    if (!isDragging.current || selection === undefined || selection[0] === selection[1]) return;
    isDragging.current = false;
    commit(selection, 'new');
  };
  const onClick = ({ target, shiftKey, detail }: TargetedMouseEvent<HTMLElement>): void => {
    // Screen readers click without a pointer.
    const isTap = isTouchInput.current || detail === 0;
    const index = isDragging.current ? selection?.[0] : findLine(isTap ? target : null);
    isDragging.current = false;
    if (index === undefined) return;
    commit([index], shiftKey || isTouchInput.current ? 'extend' : 'new');
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLElement>): void => {
    const index = findLine(event.target);
    if (index === undefined) return;
    const step = ARROWS[event.key];
    if (event.key === 'Enter' && !event.ctrlKey && !event.metaKey) {
      commit(selection ?? [index], 'new');
    } else if (event.shiftKey && step !== undefined) {
      const next = lines[index + step]?.type === 'hunk' ? index + 2 * step : index + step;
      if (next in lines) setSelection([selection?.[0] ?? index, next]);
      focusLine(next);
    } else {
      if (event.key !== 'Shift') setSelection(undefined);
      return;
    }
    event.preventDefault();
  };

  const onPointerCancel = (): void => setSelection(undefined);
  const pointerProps = { onPointerDown, onPointerMove, onPointerUp, onPointerCancel, onClick };
  return { selection, focusLine, props: { ref: container, onKeyDown, ...pointerProps } };
}
