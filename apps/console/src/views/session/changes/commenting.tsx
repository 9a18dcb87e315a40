// Inline review comments, and line selection by mouse, touch or keyboard.
import './review.css';

import type { Line } from '@aepkit/preview/lines';
import type { TargetedKeyboardEvent, TargetedMouseEvent, TargetedPointerEvent } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

import { visible } from '../../../lib/format.js';
import { isTouch } from '../../../lib/hooks.js';
import { clamp } from '../../../lib/utils.js';
import { Button } from '../../../ui/button.js';
import { Diff } from '../../../ui/diff.js';
import { Icon } from '../../../ui/icon.js';
import * as icons from '../../../ui/icons.js';
import {
  type Comment,
  formatLineNumbers,
  formatQuote,
  type LineRange,
  quoteLines,
} from './comment.js';
import { editingId, type OpenDraft } from './draft.js';

/** Line indexes in selection order, so `from` can be greater than `to`. */
type LineSelection = readonly [from: number, to: number];

const MIN_ROWS = 2;
const MAX_ROWS = 8;
const ARROWS: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };

interface CommentedDiffProps {
  readonly review: OpenDraft;
  readonly file: string;
  readonly part: number;
  readonly lines: readonly Line[];
  readonly comments: readonly { readonly comment: Comment; readonly range: LineRange }[];
}

/** A diff that can be commented on. It's a single tab stop, navigated with the arrow keys. */
export function CommentedDiff({ review, file, part, lines, comments }: CommentedDiffProps) {
  const container = useRef<HTMLDivElement>(null);
  const [selection, setSelection] = useState<LineSelection>();
  const isDragging = useRef(false);
  const isTouchInput = useRef(false);
  const openComment = comments.find(({ comment }) => comment.id === editingId.value);

  const findLine = (element: EventTarget | null): number | undefined => {
    const row = (element as Element | null)?.closest<HTMLElement>('[data-index]');
    return row && container.current?.contains(row) ? Number(row.dataset.index) : undefined;
  };
  const focusLine = (index: number): void =>
    container.current?.querySelector<HTMLElement>(`[data-index="${index}"]`)?.focus();
  const comment = (indexes: readonly number[]): void => {
    setSelection(undefined);
    const range = { part, start: Math.min(...indexes), end: Math.max(...indexes) };
    review.add(quoteLines(file, lines, range));
  };
  /** While the open comment is still empty, selecting another line extends its range. */
  const extendComment = (index: number): void =>
    comment(
      openComment?.comment.text === ''
        ? [openComment.range.start, openComment.range.end, index]
        : [index],
    );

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
    if (selection && index !== undefined && index !== selection[1])
      setSelection([selection[0], index]);
  };
  const onPointerUp = (): void => {
    // Leave a press without a drag to `onClick`, which fires late enough for the editor to keep
    // focus.
    if (!isDragging.current || selection === undefined || selection[0] === selection[1]) return;
    isDragging.current = false;
    comment(selection);
  };
  const onClick = ({ target, shiftKey, detail }: TargetedMouseEvent<HTMLElement>): void => {
    // Screen readers click without a pointer.
    const isTap = isTouchInput.current || detail === 0;
    const index = isDragging.current ? selection?.[0] : findLine(isTap ? target : null);
    isDragging.current = false;
    if (index === undefined) return;
    if (shiftKey || isTouchInput.current) extendComment(index);
    else comment([index]);
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLElement>): void => {
    const index = findLine(event.target);
    if (index === undefined) return;
    const step = ARROWS[event.key];
    if (event.key === 'Enter' && !event.ctrlKey && !event.metaKey) {
      comment(selection ?? [index]);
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

  const selectedLines =
    selection ?? (openComment && [openComment.range.start, openComment.range.end]) ?? [];
  const firstChange = Math.max(
    0,
    lines.findIndex(({ type }) => type === 'added' || type === 'removed'),
  );
  const annotate = (index: number) => ({
    attributes: lines[index]?.type !== 'hunk' && {
      'data-index': index,
      'data-row': true,
      'data-chosen':
        (index >= Math.min(...selectedLines) && index <= Math.max(...selectedLines)) || undefined,
      tabIndex: index === firstChange ? 0 : -1,
    },
    below: comments
      .filter(({ range }) => range.end === index)
      .map(({ comment: each }) => (
        <CommentBox key={each.id} review={review} comment={each} onDone={() => focusLine(index)} />
      )),
  });
  return (
    <div
      ref={container}
      class="commented"
      {...{ onPointerDown, onPointerMove, onPointerUp, onClick, onKeyDown }}
      onPointerCancel={() => setSelection(undefined)}
    >
      <Diff lines={lines} path={file} annotate={annotate} />
    </div>
  );
}

/** Starts a comment on the focused or hovered line, falling back to the first visible change. */
export function commentOnCurrentLine(scroller: HTMLElement): void {
  const { top } = scroller.getBoundingClientRect();
  const changed = scroller.querySelectorAll('[data-index]:not([data-line="same"])');
  const row =
    scroller.querySelector('[data-index]:focus') ??
    scroller.querySelector('[data-index]:hover') ??
    [...changed].find((each) => each.getBoundingClientRect().top > top);
  row?.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }));
}

interface CommentBoxProps {
  readonly review: OpenDraft;
  readonly comment: Comment;
  /** Returns focus to the commented line. Omit it if that line isn't shown, to quote it instead. */
  readonly onDone?: () => void;
}

export function CommentBox({ review, comment, onDone }: CommentBoxProps) {
  const { id, text, file } = comment;
  const lineLabel = formatLineNumbers(comment) ?? 'these lines';
  const isEditing = editingId.value === id;
  if (!isEditing && text === '') return null;
  const thenDone = (action: () => void) => (): void => {
    action();
    onDone?.();
  };
  const remove = thenDone(() => review.remove(id));
  return (
    <fieldset class="comment" aria-label={`Comment on ${lineLabel}`}>
      {onDone === undefined && (
        <>
          <p class="small dim">
            {visible(file)}, {lineLabel}, as it was when you commented
          </p>
          <pre>{formatQuote(comment)}</pre>
        </>
      )}
      {isEditing ? (
        <Editor
          text={text}
          lineLabel={lineLabel}
          onInput={(value) => review.write(id, value)}
          onClose={thenDone(() => review.closeEditor())}
          onDelete={remove}
        />
      ) : (
        <div class="written">
          <Icon svg={icons.comment} />
          <p>{text}</p>
          <Button
            variant="ghost"
            icon={icons.pencil}
            label="Edit comment"
            onClick={() => review.openEditor(id)}
          />
          <Button variant="ghost" icon={icons.x} label="Delete comment" onClick={remove} />
        </div>
      )}
    </fieldset>
  );
}

interface EditorProps {
  readonly text: string;
  readonly lineLabel: string;
  readonly onInput: (text: string) => void;
  readonly onClose: () => void;
  readonly onDelete: () => void;
}

/** Saves on every keystroke, so closing the editor never loses text. */
function Editor({ text, lineLabel, onInput, onClose, onDelete }: EditorProps) {
  const field = useRef<HTMLTextAreaElement>(null);
  useLayoutEffect(() => field.current?.focus(), []);
  const onKeyDown = (event: KeyboardEvent): void => {
    const { key, shiftKey, ctrlKey, metaKey, isComposing } = event;
    const isEnter = key === 'Enter' && !shiftKey && (!isTouch.value || ctrlKey || metaKey);
    if (isComposing || (!isEnter && key !== 'Escape')) return;
    event.preventDefault();
    event.stopPropagation();
    onClose();
  };
  return (
    <div class="editor">
      <div class="field">
        <textarea
          ref={field}
          rows={clamp(text.split('\n').length, MIN_ROWS, MAX_ROWS)}
          aria-label={`Comment on ${lineLabel}`}
          placeholder={`Comment on ${lineLabel}…`}
          value={text}
          onInput={({ currentTarget }) => onInput(currentTarget.value)}
          onKeyDown={onKeyDown}
        />
      </div>
      <Button variant="ghost" onClick={onDelete}>
        {text === '' ? 'Cancel' : 'Delete'}
      </Button>
      <Button onClick={onClose}>Save comment</Button>
    </div>
  );
}
