import { markText, type Segment } from '@aepkit/model/preview';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

import { Text } from './text.js';

/** True inside a request card, where the user makes a decision based on the text. */
export const OnCard = createContext(false);

/** Renders agent text, highlighting misleading characters if it's on a request card. */
export function MarkedText({ text }: { text: string }) {
  const segments: Segment[] = useContext(OnCard) ? markText(text) : [{ type: 'text', text }];
  return <>{segments.map(renderSegment)}</>;
}

function renderSegment({ type, text }: Segment) {
  if (type === 'text') return <Text text={text} />;
  return (
    <span class="suspicious" title="This character is invisible, or looks like another">
      {text}
    </span>
  );
}

/** Shows an untrusted URL in full. Only http and https URLs become links. */
export function ExternalLink({ href }: { href: string }) {
  if (!/^https?:\/\//i.test(href)) return <MarkedText text={href} />;
  return (
    <a class="address" href={href} target="_blank" rel="noreferrer">
      <MarkedText text={href} />
    </a>
  );
}
