// The row of buttons at the bottom of a card.
import { type ComponentChildren, createContext } from 'preact';
import { useContext, useLayoutEffect, useRef } from 'preact/hooks';

import type { Payload } from '../data/source.js';
import { Button, Key } from '../ui/button.js';
import { MOD } from '../ui/keys.js';

interface CardState {
  readonly agent: string;
  readonly decide: (decision: Payload) => void;
  /** Arms the click guard, so that the card briefly ignores clicks. */
  readonly arm: () => void;
  /** Removes the buttons while no answer can reach the agent. The form keeps what was typed. */
  readonly isUnreachable: boolean;
  /** Replaces the buttons once a decision has been sent. */
  readonly result: string | undefined;
  /**
   * Shown after the buttons to say where else the request can be answered, or why it can't be here.
   */
  readonly note: ComponentChildren;
}

export const CardContext = createContext<CardState | undefined>(undefined);

export function useCard(): CardState {
  const card = useContext(CardContext);
  if (card === undefined) throw new Error('useCard() must be called inside a request card');
  return card;
}

/**
 * `step` identifies the set of buttons. Changing it remounts them and arms the click guard, so that
 * neither focus nor a double click carries over to the new set.
 */
export function Actions({ step, children }: { step: string; children?: ComponentChildren }) {
  const { arm, isUnreachable, result, note } = useCard();
  const footer = useRef<HTMLDivElement>(null);
  useLayoutEffect(arm, [arm, step, isUnreachable]);
  // If the focused button disappears, focus the card so that keyboard users keep their place,
  // unless a new field has already taken focus.
  const focused = document.activeElement;
  const hadFocus = footer.current?.contains(focused) === true;
  useLayoutEffect(() => {
    const hasFocusMoved = ![focused, document.body, null].includes(document.activeElement);
    const isFocusLost = hadFocus && (focused?.isConnected === false || result !== undefined);
    if (isFocusLost && !hasFocusMoved) {
      footer.current?.closest<HTMLElement>('[data-keys]')?.focus({ preventScroll: true });
    }
  });

  return (
    <div ref={footer} class="request-footer">
      <div key={step} class="actions wrap" hidden={result !== undefined}>
        {!isUnreachable && children}
        {note}
      </div>
      <p role="status">{result}</p>
    </div>
  );
}

/** A card's primary button. Without `onClick`, it submits the form. */
export function PrimaryButton({ onClick, children }: { onClick?: () => void; children: string }) {
  return (
    <Button variant="primary" {...(onClick ? { onClick } : { type: 'submit' })}>
      {children}
      <Key>{MOD} ↵</Key>
    </Button>
  );
}
