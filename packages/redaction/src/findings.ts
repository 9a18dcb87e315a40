import { type Edit, HOME, mergeEdits, PII } from './edit.js';
import type { Span } from './text.js';

/** A part of a string that redaction replaces. Offsets count UTF-16 units. */
export interface Finding extends Span {
  readonly kind: 'secret' | 'home' | 'pii';
}

const KINDS = ['secret', 'home', 'pii'] as const;

/** Converts edits to findings. Within each kind, they're sorted and don't overlap. */
export function toFindings(edits: readonly Edit[]): Finding[] {
  // An edit that only inserts, such as the number of a repeated key, found nothing.
  const replacements = edits.filter(({ start, end }) => start < end);
  return KINDS.flatMap((kind) => {
    const merged = mergeEdits(replacements.filter((edit) => kindOf(edit) === kind));
    return merged.map(({ start, end }) => ({ kind, start, end }));
  });
}

function kindOf({ text }: Edit): Finding['kind'] {
  if (text === HOME) return 'home';
  return text.includes(PII) ? 'pii' : 'secret';
}
