// Keeps what's typed into a field whose code is still loading. Those keys would otherwise run
// shortcuts, or go into the field that had focus, where Enter could send them.
import { useLayoutEffect, useState } from 'preact/hooks';

import { getKeyName } from './keys.js';

let typed = { text: '', hasEnter: false };

function hold(event: KeyboardEvent): void {
  const name = getKeyName(event);
  if (name === 'Enter') typed.hasEnter = true;
  else if (name === 'Backspace') typed.text = typed.text.slice(0, -1);
  else if (name.length === 1) typed.text += event.key;
  else return;
  event.preventDefault();
  event.stopImmediatePropagation();
}

/** Stands in for such a field. */
export function HoldKeys(): null {
  useLayoutEffect(() => {
    addEventListener('keydown', hold, true);
    return () => {
      removeEventListener('keydown', hold, true);
      // The field takes over later in the same render.
      queueMicrotask(() => {
        typed = { text: '', hasEnter: false };
      });
    };
  }, []);
  return null;
}

/** Returns what {@link HoldKeys} had kept when this component replaced it. */
export function useTypeAhead(): Readonly<typeof typed> {
  return useState(typed)[0];
}
