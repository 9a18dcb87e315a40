import './overlay.css';

import { type ComponentChildren, type ComponentProps, createContext } from 'preact';
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { useListener } from '../lib/hooks.js';
import { clamp, classes } from '../lib/utils.js';
import { Button } from './button.js';
import { Icon } from './icon.js';
import * as icons from './icons.js';
import { getKeyName } from './keys.js';

const MARGIN_PX = 8;
const ITEM = '[role^=menuitem]:not(:disabled)';

const CloseMenu = createContext<() => void>(() => undefined);

interface MenuProps {
  readonly label: string;
  readonly button: ComponentProps<typeof Button>;
  readonly children: ComponentChildren;
}

/** A dropdown menu, shown as a bottom sheet on phones. */
export function Menu({ label, button, children }: MenuProps) {
  const [isOpen, setOpen] = useState(false);
  const opener = useRef<HTMLButtonElement>(null);
  const close = (): void => {
    setOpen(false);
    opener.current?.focus();
  };
  return (
    <>
      <Button
        variant="ghost"
        {...button}
        ref={opener}
        aria-haspopup="menu"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      />
      {isOpen && opener.current && (
        <CloseMenu value={close}>
          <Popup label={label} opener={opener.current} onClose={close}>
            {children}
          </Popup>
        </CloseMenu>
      )}
    </>
  );
}

interface PopupProps extends Omit<MenuProps, 'button'> {
  readonly opener: HTMLElement;
  readonly onClose: () => void;
}

function Popup({ label, opener, onClose, children }: PopupProps) {
  const menu = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (menu.current === null) return;
    const { left, bottom } = opener.getBoundingClientRect();
    const x = clamp(left, MARGIN_PX, innerWidth - menu.current.offsetWidth - 2 * MARGIN_PX);
    menu.current.style.setProperty('--x', `${x}px`);
    menu.current.style.setProperty('--y', `${bottom + MARGIN_PX / 2}px`);
    (menu.current.querySelector<HTMLElement>(ITEM) ?? menu.current).focus();
  }, [opener]);
  useListener('pointerdown', ({ target }) => {
    if (![menu.current, opener].some((part) => part?.contains(target as Node))) onClose();
  });

  const onKeyDown = (event: KeyboardEvent): void => {
    const { key } = event;
    if (key === 'Escape' || key === 'Tab') onClose();
    const items = [...(menu.current?.querySelectorAll<HTMLElement>(ITEM) ?? [])];
    const next = findNextItem(items, getKeyName(event));
    next?.focus();
    if (next !== undefined || key === 'Escape') event.preventDefault();
  };
  return (
    <div ref={menu} class="menu" role="menu" aria-label={label} tabIndex={-1} onKeyDown={onKeyDown}>
      {children}
    </div>
  );
}

/** The arrow keys wrap around, and a letter jumps to the next item that starts with it. */
function findNextItem(items: readonly HTMLElement[], key: string): HTMLElement | undefined {
  const index = items.findIndex((item) => item === document.activeElement);
  const following = [...items.slice(index + 1), ...items.slice(0, index + 1)];
  if (/^\w$/.test(key)) {
    return following.find(({ textContent }) => textContent.toLowerCase().startsWith(key));
  }
  if (key === 'ArrowDown') return following[0];
  if (key === 'ArrowUp') return following.at(-2);
  if (key === 'Home') return items[0];
  return key === 'End' ? items.at(-1) : undefined;
}

interface MenuItemProps {
  readonly icon?: string;
  readonly isDangerous?: boolean;
  /** Turns the item into a checkbox, which keeps the menu open when toggled. */
  readonly isChecked?: boolean;
  readonly disabledReason?: string | undefined;
  readonly onChoose: () => void;
  readonly children: ComponentChildren;
}

export function MenuItem(props: MenuItemProps) {
  const { icon, isDangerous, isChecked, disabledReason, onChoose, children } = props;
  const close = useContext(CloseMenu);
  const isCheckbox = isChecked !== undefined;
  return (
    <button
      type="button"
      class={classes('item', isDangerous && 'dangerous')}
      role={isCheckbox ? 'menuitemcheckbox' : 'menuitem'}
      aria-checked={isChecked}
      tabIndex={-1}
      disabled={disabledReason !== undefined}
      title={disabledReason}
      onClick={() => {
        // Close first, so that a dialog opened by this item restores focus to the menu button.
        if (!isCheckbox) close();
        onChoose();
      }}
    >
      {isCheckbox && <Icon svg={icons.check} class="tick" />}
      {icon !== undefined && <Icon svg={icon} />}
      {children}
    </button>
  );
}
