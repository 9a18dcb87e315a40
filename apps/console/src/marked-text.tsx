import { markText, type Segment } from '@aepkit/preview';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

import { Text } from './text.js';

/** Whether a text is on a card, where a person decides about it. */
export const OnCard = createContext(false);

interface MarkedTextProps {
  readonly text: string;
  /** Offsets of a part to highlight. */
  readonly change?: { readonly start: number; readonly end: number } | undefined;
}

/** Text of an agent. On a card, misleading characters are marked. */
export function MarkedText({ text, change }: MarkedTextProps) {
  const segments: Segment[] = useContext(OnCard) ? markText(text) : [{ type: 'text', text }];
  // A highlight would draw the eye away from a mark.
  if (change === undefined || segments.some(({ type }) => type !== 'text')) {
    return <>{segments.map(drawSegment)}</>;
  }
  return (
    <>
      <Text text={text.slice(0, change.start)} />
      <mark>
        <Text text={text.slice(change.start, change.end)} />
      </mark>
      <Text text={text.slice(change.end)} />
    </>
  );
}

function drawSegment({ type, text }: Segment) {
  if (type === 'text') return <Text text={text} />;
  return (
    <span class="odd" title="This character is invisible, or looks like another">
      {text}
    </span>
  );
}

/** An address from an agent. It is shown in full, and opens only if it is http or https. */
export function Address({ href }: { href: string }) {
  if (!/^https?:\/\//i.test(href)) return <MarkedText text={href} />;
  return (
    <a class="address" href={href} target="_blank" rel="noreferrer">
      <MarkedText text={href} />
    </a>
  );
}
