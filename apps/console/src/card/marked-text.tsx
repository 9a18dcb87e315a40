import { markText, type Segment } from '@aepkit/preview';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

import { Text } from '../text.js';

/** The characters that stand for removed secrets in the texts below. */
export const Secrets = createContext('');

interface MarkedTextProps {
  readonly text: string;
  /** Offsets of a part to highlight. */
  readonly change?: { readonly start: number; readonly end: number } | undefined;
}

/** Text that a person decides about. Removed secrets and misleading characters are marked. */
export function MarkedText({ text, change }: MarkedTextProps) {
  const segments = markText(text, useContext(Secrets));
  // A highlight would draw the eye away from a mark.
  if (change === undefined || segments.some(({ type }) => type !== 'text')) {
    return <>{segments.map(drawSegment)}</>;
  }
  return (
    <>
      {text.slice(0, change.start)}
      <mark>{text.slice(change.start, change.end)}</mark>
      {text.slice(change.end)}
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
