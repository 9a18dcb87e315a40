// Keyboard shortcuts, and moving through lists. Elements opt in with attributes:
// - `data-row`: a stop for J, K and the arrow keys.
// - `data-list`: a list that's a single tab stop, apart from the controls of its current row.
// - `data-keys`: a card or dialog in which Ctrl Enter presses the element with `data-primary`.
import { preferences } from '../data/preferences.js';
import { useListener } from '../lib/hooks.js';

/** Actions by `KeyboardEvent.key`. The prefix `Mod+` means Ctrl, or ⌘ on a Mac. */
export type Keys = Readonly<Record<string, (() => void) | undefined>>;

/** The modifier key's label in shortcut hints. */
export const MOD = /Mac|iPhone|iPad/.test(navigator.userAgent) ? '⌘' : 'Ctrl';

const OVERLAY = 'dialog[open], [role=menu]';
const TEXT_BOX = 'select, textarea, input:not([type=checkbox], [type=radio])';
const TABBABLE = ':is(a[href], button, input, textarea):not(:disabled, [tabindex="-1"])';

/** Adds shortcuts while a component is shown. They take precedence over the global ones. */
export function useKeys(keys: Keys): void {
  useListener('keydown', (event) => runShortcut(keys, event));
}

/** Registers the global shortcuts, along with keyboard handling for lists and cards. */
export function listenForKeys(keys: Keys): void {
  const next = (): void => moveFocus(1);
  const previous = (): void => moveFocus(-1);

  addEventListener('keydown', (event) => {
    const target = event.target as HTMLElement;
    if (target.matches('[data-row]')) runShortcut({ ArrowDown: next, ArrowUp: previous }, event);
    if (event.key === 'Tab') skipRestOfList(target, event.shiftKey);
    if (getKeyName(event) === 'Mod+Enter') pressPrimary(target, event);
    runShortcut({ ...keys, j: next, k: previous }, event);
    if (event.key === 'Escape' && target.matches(TEXT_BOX) && !target.closest(OVERLAY)) {
      target.blur();
    }
  });
}

/** Returns a key press's name in the format that {@link Keys} uses. */
export function getKeyName(event: KeyboardEvent): string {
  const { key: rawKey, ctrlKey, metaKey, altKey, shiftKey } = event;
  // Caps Lock must not turn the shortcuts off.
  const key = rawKey.length === 1 && !shiftKey ? rawKey.toLowerCase() : rawKey;
  // Windows reports AltGr, which many layouts need for [ and ], as Ctrl Alt.
  if (altKey) return ctrlKey ? key : `Alt+${key}`;
  return ctrlKey || metaKey ? `Mod+${key}` : key;
}

function runShortcut(keys: Keys, event: KeyboardEvent): void {
  const name = getKeyName(event);
  const action = keys[name];
  if (action === undefined || event.defaultPrevented || event.isComposing) return;
  if (document.querySelector(OVERLAY) !== null) return;
  if (!name.startsWith('Mod+') && (event.target as Element).matches(TEXT_BOX)) return;
  if (name.length === 1 && !preferences.value.keys) return;
  event.preventDefault();
  action();
}

function pressPrimary(target: Element, event: KeyboardEvent): void {
  const scope = target.closest('[data-keys]');
  // On a link, the browser opens a new tab.
  if (scope === null || event.defaultPrevented || target.matches('a')) return;
  event.preventDefault();
  if (!event.repeat) scope.querySelector<HTMLElement>('[data-primary]')?.click();
}

/**
 * When tabbing out of a row, jumps to the end of the list so that the browser tabs out of that too.
 */
function skipRestOfList(target: Element, isBackward: boolean): void {
  const row = target.closest('[data-list] > :is(li, tr)');
  const findEdge = (parent: Element | null | undefined) =>
    findVisible(parent, TABBABLE).at(isBackward ? 0 : -1);
  if (target.closest(OVERLAY) === null && findEdge(row) === target) {
    findEdge(row?.parentElement)?.focus({ preventScroll: true });
  }
}

function findVisible(parent: ParentNode | null | undefined, selector: string): HTMLElement[] {
  const all = [...(parent?.querySelectorAll<HTMLElement>(selector) ?? [])];
  return all.filter((element) => element.checkVisibility());
}

/** Moves focus by one row, starting from the first visible row if none is focused. */
export function moveFocus(step: 1 | -1): void {
  const rows = findVisible(document, '[data-row]');
  const index = rows.findIndex((row) => row === document.activeElement);
  const next = index < 0 ? (rows.find(isInView) ?? rows[0]) : rows[index + step];
  next?.focus({ preventScroll: true });
  next?.scrollIntoView({ block: 'nearest' });
}

function isInView(row: Element): boolean {
  const { left, top, height } = row.getBoundingClientRect();
  return row.contains(document.elementFromPoint(left + 1, top + height / 2));
}
