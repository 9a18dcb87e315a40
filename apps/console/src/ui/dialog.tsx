import './overlay.css';

import type { ComponentChildren, TargetedMouseEvent } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

import { Button } from './button.js';
import { classes } from './format.js';
import * as icons from './icons.js';

interface ModalProps {
  readonly label: string;
  readonly class?: string;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/**
 * A modal box without a frame: centred, or a sheet on phones. It's open while it's rendered. Escape
 * and a click beside it ask to close it, and the focus then returns to where it was.
 */
export function Modal({ label, class: name, onClose, children }: ModalProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  // Closing it on the way out fires `close` too, which must not count as a request to close.
  const isRemoved = useRef(false);
  useLayoutEffect(() => {
    const element = dialog.current;
    const opener = document.activeElement as HTMLElement | null;
    element?.showModal();
    return () => {
      isRemoved.current = true;
      // After Escape, the browser has returned the focus, and it may have moved on since.
      if (element?.open !== true) return;
      element.close();
      opener?.focus({ preventScroll: true });
    };
  }, []);

  // The second half of the double click that opened the dialog must not press anything in it.
  const hasOwnClick = useRef(false);
  const onClickCapture = (click: TargetedMouseEvent<HTMLDialogElement>): void => {
    hasOwnClick.current ||= click.detail <= 1;
    if (!hasOwnClick.current) {
      click.preventDefault();
      click.stopPropagation();
    }
  };
  return (
    <dialog
      ref={dialog}
      class={classes('dialog', name)}
      aria-label={label}
      data-keys
      onClose={() => {
        if (!isRemoved.current) onClose();
      }}
      onClickCapture={onClickCapture}
      // The content fills the dialog, so only a press on the backdrop has the dialog as its target.
      onMouseDown={({ target, currentTarget, detail }) => {
        if (target === currentTarget && detail <= 1) onClose();
      }}
    >
      {children}
    </dialog>
  );
}

interface DialogProps extends Omit<ModalProps, 'label'> {
  readonly title: string;
  /** The buttons that act. With them, the dialog also gets Cancel, which starts with the focus. */
  readonly actions?: ComponentChildren;
  /** For work that closing the dialog doesn't cancel. */
  readonly cancelLabel?: string;
}

export function Dialog({
  title,
  actions,
  cancelLabel = 'Cancel',
  children,
  ...modal
}: DialogProps) {
  return (
    <Modal label={title} {...modal}>
      <header>
        <h2>{title}</h2>
        <Button variant="ghost" icon={icons.x} label="Close" onClick={modal.onClose} />
      </header>
      <div class="dialog-body">{children}</div>
      {actions !== undefined && (
        <footer>
          <Button variant="ghost" autofocus onClick={modal.onClose}>
            {cancelLabel}
          </Button>
          {actions}
        </footer>
      )}
    </Modal>
  );
}
