import { markText, type Segment } from '@aepkit/preview';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

import { Text } from './text.js';

/** On a card: the characters that stand for removed secrets in its texts. Otherwise undefined. */
export const Secrets = createContext<string | undefined>(undefined);

interface MarkedTextProps {
  readonly text: string;
  /** Offsets of a part to highlight. */
  readonly change?: { readonly start: number; readonly end: number } | undefined;
}

/**
 * Text of an agent. On a card, where a person decides about it, removed secrets and misleading
 * characters are marked.
 */
export function MarkedText({ text, change }: MarkedTextProps) {
  const secrets = useContext(Secrets);
  const segments: Segment[] =
    secrets === undefined ? [{ type: 'text', text }] : markText(text, secrets);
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
  if (type === 'secret') return <span class="hidden-part">{text}</span>;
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
