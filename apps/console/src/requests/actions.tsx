// The row of buttons at the bottom of a card.
import { type ComponentChildren, createContext } from 'preact';
import { useContext, useLayoutEffect, useRef } from 'preact/hooks';

import type { Payload } from '../data/source.js';
import { Button, Key } from '../ui/button.js';
import { MOD } from '../ui/keys.js';

/** What the parts of a card share. */
interface CardState {
  readonly agent: string;
  readonly decide: (decision: Payload) => void;
  /** Starts the moment in which the card ignores clicks. */
  readonly arm: () => void;
  /** Replaces the buttons once an answer is on its way. */
  readonly result: string | undefined;
  /** Follows the buttons: where else the request can be answered, or why it can't be here. */
  readonly note: ComponentChildren;
}

export const Card = createContext<CardState | undefined>(undefined);

export function useCard(): CardState {
  const card = useContext(Card);
  if (card === undefined) throw new Error('this belongs inside a request card');
  return card;
}

/**
 * @param step names the set of buttons. A different set gets new elements and arms the click guard,
 *   so that neither a double click nor the focus carries over to it
 */
export function Actions({ step, children }: { step: string; children?: ComponentChildren }) {
  const { arm, result, note } = useCard();
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(arm, [arm, step]);
  // If the button with the focus goes away, the card takes it, so the keyboard keeps its place.
  // A field that has just appeared may have been quicker, and then keeps it.
  const focused = document.activeElement;
  const hadFocus = box.current?.contains(focused) === true;
  useLayoutEffect(() => {
    const isTaken = ![focused, document.body, null].includes(document.activeElement);
    const isLost = hadFocus && (focused?.isConnected === false || result !== undefined);
    if (isLost && !isTaken) {
      box.current?.closest<HTMLElement>('[data-keys]')?.focus({ preventScroll: true });
    }
  });

  return (
    <div ref={box} class="request-footer">
      <div key={step} class="actions" hidden={result !== undefined}>
        {children}
        {note}
      </div>
      <p role="status">{result}</p>
    </div>
  );
}

/** The primary button of a card. Without `onClick`, it submits its form. */
export function Primary({ onClick, children }: { onClick?: () => void; children: string }) {
  return (
    <Button variant="primary" {...(onClick ? { onClick } : { type: 'submit' })}>
      {children}
      <Key>{MOD} ↵</Key>
    </Button>
  );
}
