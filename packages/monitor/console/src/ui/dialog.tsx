import './overlay.css';

import type { ComponentChildren, TargetedMouseEvent } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';

import { classes } from '../lib/utils.js';
import { Announcements } from './announce.js';
import { Button } from './button.js';
import * as icons from './icons.js';

interface ModalProps {
  readonly label: string;
  readonly class?: string;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/**
 * A bare modal, shown as a bottom sheet on phones. It's open while mounted, calls `onClose` on
 * Escape or a backdrop click, and restores focus when it's unmounted.
 */
export function Modal({ label, class: className, onClose, children }: ModalProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  // Unmounting also fires `close`, which shouldn't call `onClose` again.
  const isUnmounted = useRef(false);
  useLayoutEffect(() => {
    const element = dialog.current;
    const opener = document.activeElement as HTMLElement | null;
    element?.showModal();
    return () => {
      isUnmounted.current = true;
      // After Escape, the browser has already restored focus, and the user may have moved it since.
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
      class={classes('dialog', className)}
      aria-label={label}
      data-keys
      onClose={() => {
        if (!isUnmounted.current) onClose();
      }}
      onClickCapture={onClickCapture}
      // The content fills the dialog, so only a press on the backdrop has the dialog as its target.
      onMouseDown={({ target, currentTarget, detail }) => {
        if (target === currentTarget && detail <= 1) onClose();
      }}
    >
      {children}
      {/* A modal hides the rest of the page from screen readers. */}
      <Announcements />
    </dialog>
  );
}

interface DialogProps extends Omit<ModalProps, 'label'> {
  readonly title: string;
  /** Footer buttons. Passing any also adds a Cancel button, which gets the initial focus. */
  readonly actions?: ComponentChildren;
}

export function Dialog(props: DialogProps) {
  const { title, actions, children, ...modal } = props;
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
            Cancel
          </Button>
          {actions}
        </footer>
      )}
    </Modal>
  );
}
