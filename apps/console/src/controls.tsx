// Tabs, buttons and dialogs that all views share. `look` has CSS classes from styles/controls.css,
// for example `btn small`.
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';

const COPIED_MS = 2000;

interface TabsProps<T> {
  /** Name of the group for screen readers. */
  readonly label: string;
  readonly choices: readonly (readonly [value: T, label: string])[];
  readonly value: T;
  readonly onChoose: (value: T) => void;
  /** Returns a number to show after the label of a choice. */
  readonly getCount?: (value: T) => number | undefined;
}

/** Buttons of which one is pressed. */
export function Tabs<T>({ label, choices, value, onChoose, getCount }: TabsProps<T>) {
  return (
    <div class="tabs" role="group" aria-label={label}>
      {choices.map(([choice, name]) => (
        <button
          key={name}
          class="chip"
          aria-pressed={choice === value}
          onClick={() => onChoose(choice)}
        >
          {name} {getCount?.(choice)}
        </button>
      ))}
    </div>
  );
}

/**
 * Copies a string, and returns whether that worked. Browsers offer the clipboard only to pages that
 * are local or encrypted.
 */
export async function copy(text: string | Promise<string>): Promise<boolean> {
  if (!isSecureContext) return false;
  try {
    // Safari allows this only during the click, so it gets the promise of a text that still loads.
    await navigator.clipboard.write([new ClipboardItem({ 'text/plain': text })]);
    return true;
  } catch {
    return false;
  }
}

/** Offers a string as a file to save. */
export function download(name: string, type: string, parts: string[]): void {
  const href = URL.createObjectURL(new Blob(parts, { type }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}

/** Copies a string, or the result of a function. The button says so for two seconds. */
export function CopyButton({
  text,
  label = 'Copy',
  className = 'text-btn',
}: {
  text: string | (() => Promise<string>);
  label?: string;
  className?: string;
}) {
  const [result, setResult] = useState<string>();
  const report = (isCopied: boolean): void => {
    setResult(isCopied ? 'Copied' : 'Not copied');
    setTimeout(() => setResult(undefined), COPIED_MS);
  };
  return (
    <button
      class={className}
      onClick={() => void copy(typeof text === 'string' ? text : text()).then(report)}
    >
      {result ?? label}
    </button>
  );
}

interface DialogProps {
  /** Content of the button that opens the dialog. */
  readonly label: ComponentChildren;
  /** Classes of that button. */
  readonly className?: string;
  readonly title: string;
  /** Button for the action that the dialog asks about. */
  readonly confirm?: VNode;
  readonly children: ComponentChildren;
}

/** A button, and the dialog that it opens. */
export function Dialog({ label, className = 'text-btn', ...content }: DialogProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button class={className} aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && <Overlay {...content} onClose={() => setOpen(false)} />}
    </>
  );
}

type OverlayProps = Omit<DialogProps, 'label' | 'look'> & { readonly onClose: () => void };

/** An open dialog. Escape and a click beside it close it, too. */
export function Overlay({ title, confirm, onClose, children }: OverlayProps) {
  // The box fills the dialog, so only a click beside it has the dialog itself as its target.
  const closeOnBackdrop = ({ target }: Event): void => {
    if (target instanceof HTMLDialogElement) target.close();
  };
  return (
    <dialog
      ref={showModal}
      class="overlay"
      aria-label={title}
      onClose={onClose}
      onClick={closeOnBackdrop}
    >
      <div class="box stack">
        <h2>{title}</h2>
        {children}
        <div class="wrap">
          {confirm}
          <button class="btn" autofocus={confirm !== undefined} onClick={closeDialog}>
            {confirm ? 'Cancel' : 'Close'}
          </button>
        </div>
      </div>
    </dialog>
  );
}

function showModal(dialog: HTMLDialogElement | null): void {
  dialog?.showModal();
}

/** Closes the dialog around a button or link. The focus returns to where it was before. */
export function closeDialog({ currentTarget }: { readonly currentTarget: Element }): void {
  currentTarget.closest('dialog')?.close();
}

/**
 * Use it as `ref` of an input: the input gets the focus when it appears, and its text is selected.
 */
export function takeFocus(input: HTMLInputElement | null): void {
  input?.focus();
  input?.select();
}

/**
 * Returns a function for `onSubmit` that passes the values of the form on, and does not leave the
 * page.
 */
export function withValues(submit: (values: FormData) => void): (event: SubmitEvent) => void {
  return (event) => {
    event.preventDefault();
    submit(new FormData(event.currentTarget as HTMLFormElement));
  };
}
