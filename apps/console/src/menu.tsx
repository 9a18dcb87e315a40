import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';

import { useListener, useShortcuts } from './shortcuts.js';

interface MenuProps {
  readonly label: string;
  /** Classes for the layout of the box. */
  readonly className: string;
  /** Returns the content of the box. */
  readonly children: (close: () => void) => ComponentChildren;
}

/** A button, and the box that it opens. Escape and a click beside the box close it. */
export function Menu({ label, className, children }: MenuProps) {
  const [isOpen, setOpen] = useState(false);
  const opener = useRef<HTMLButtonElement>(null);
  const close = (): void => {
    setOpen(false);
    opener.current?.focus();
  };
  useShortcuts({ Escape: isOpen ? close : undefined });
  useListener('pointerdown', ({ target }) => {
    if ((target as Element).closest('.menu') === null) setOpen(false);
  });
  return (
    <div class="menu">
      <button ref={opener} class="text-btn" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {label}
      </button>
      {isOpen && <div class={`overlay box ${className}`}>{children(close)}</div>}
    </div>
  );
}
