// Keyboard shortcuts.
import { useEffect, useRef } from 'preact/hooks';

import { clamp } from './drawing.js';
import { settings } from './settings.js';

/** Functions of keys, by their `key` in keyboard events. */
export type Shortcuts = Readonly<Record<string, (() => void) | undefined>>;

/** The header and the tabs of a list cover the window down to here, in pixels. */
const COVERED_PX = 140;
/** Selects the elements that need the keyboard for themselves. */
const TAKES_KEYS =
  'dialog[open], :is(select, textarea):focus, input:focus:not([type=checkbox], [type=radio])';

/**
 * Listens to events anywhere in the page while a component is shown. It also gets those that do not
 * bubble, such as `scroll`.
 */
export function useListener<Type extends keyof DocumentEventMap>(
  type: Type,
  listener: (event: DocumentEventMap[Type]) => void,
): void {
  const latest = useRef(listener);
  latest.current = listener;
  useEffect(() => {
    const listen = (event: Event): void => latest.current(event as DocumentEventMap[Type]);
    addEventListener(type, listen, true);
    return () => removeEventListener(type, listen, true);
  }, []);
}

/** Adds shortcuts while a component is shown. They override those of the whole page. */
export function useShortcuts(shortcuts: Shortcuts): void {
  useListener('keydown', (event) => runKey(shortcuts, event));
}

/** Listens to the keys of the whole page, and to those that move among rows. */
export function listenForShortcuts(shortcuts: Shortcuts): void {
  const next = (): void => moveFocus(1);
  const previous = (): void => moveFocus(-1);

  addEventListener('keydown', (event) => {
    const target = event.target as HTMLElement;
    if (target.matches('[data-row]')) {
      const beside = target.parentElement?.querySelector<HTMLElement>(':scope > .act');
      const toButton = beside ? () => beside.focus() : undefined;
      runKey({ ArrowDown: next, ArrowUp: previous, ArrowRight: toButton }, event);
      // Tab skips the rest of a list: focus its last row (with Shift, its first), and the browser
      // moves on from there.
      if (event.key === 'Tab') {
        const rows = rowsIn(target.closest('ol, ul'));
        rows.at(event.shiftKey ? 0 : -1)?.focus({ preventScroll: true });
      }
    }
    if (target.matches('.act')) {
      runKey({ ArrowLeft: () => rowsIn(target.parentElement)[0]?.focus() }, event);
    }
    runKey({ ...shortcuts, j: next, k: previous }, event);
    if (event.key === 'Escape' && target.matches('input')) target.blur();
  });
}

/**
 * Runs the function of a key. Keys in input fields and dialogs, and those with Ctrl, Alt or Meta,
 * belong to the browser.
 */
function runKey(shortcuts: Shortcuts, event: KeyboardEvent): void {
  const action = shortcuts[event.key];
  const hasModifier = event.ctrlKey || event.metaKey || event.altKey;
  if (action === undefined || event.defaultPrevented || hasModifier || event.isComposing) return;
  if (document.querySelector(TAKES_KEYS) !== null) return;
  // If the setting "Single keys" is off, letters, digits and signs do nothing. Escape and the
  // arrows always work.
  if (event.key.length === 1 && !settings.value.keys) return;
  event.preventDefault();
  action();
}

function rowsIn(parent: ParentNode | null): HTMLElement[] {
  return [...(parent?.querySelectorAll<HTMLElement>('[data-row]') ?? [])];
}

/**
 * Moves the focus by one row. If no row has it, the chosen row gets it, or the first one in view.
 */
function moveFocus(step: 1 | -1): void {
  const rows = rowsIn(document);
  const focused = rows.findIndex((row) => row === document.activeElement);
  const chosen = rows.find((row) => row.ariaCurrent === 'true');
  const isVisible = (row: Element): boolean => row.getBoundingClientRect().bottom > COVERED_PX;
  const next =
    focused < 0
      ? (chosen ?? rows.find(isVisible))
      : rows[clamp(focused + step, 0, rows.length - 1)];
  next?.focus({ preventScroll: true });
  next?.scrollIntoView({ block: 'nearest' });
}
