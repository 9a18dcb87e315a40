import { markText, type Segment } from '@aepkit/preview';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

import { Text } from './text.js';

/** Whether a text is on a card, where a person decides about it. */
export const OnCard = createContext(false);

/** Text from an agent. On a card, misleading characters are marked. */
export function MarkedText({ text }: { text: string }) {
  const segments: Segment[] = useContext(OnCard) ? markText(text) : [{ type: 'text', text }];
  return <>{segments.map(drawSegment)}</>;
}

function drawSegment({ type, text }: Segment) {
  if (type === 'text') return <Text text={text} />;
  return (
    <span class="suspicious" title="This character is invisible, or looks like another">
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
