import { type Edit, HOME, PII, uniteEdits } from './edit.js';
import type { Span } from './rule.js';

/** A part of a string that redaction replaces. Offsets count UTF-16 units. */
export interface Finding extends Span {
  readonly kind: 'secret' | 'home' | 'pii';
}

const KINDS = ['secret', 'home', 'pii'] as const;

/**
 * Returns the edits of a string as findings. Those of one kind are in order, and do not overlap.
 */
export function toFindings(text: string, edits: readonly Edit[]): Finding[] {
  return KINDS.flatMap((kind) => {
    const united = uniteEdits(edits.filter((edit) => kindOf(edit) === kind));
    return united.map((edit) => ({ kind, ...withoutQuotes(text, edit) }));
  });
}

function kindOf({ text }: Edit): Finding['kind'] {
  if (text === HOME) return 'home';
  return text.includes(PII) ? 'pii' : 'secret';
}

/** An edit in JSON can replace a string with its quotes, and put the quotes back. */
function withoutQuotes(text: string, { start, end, text: replacement }: Edit): Span {
  const isQuoted = replacement.startsWith('"') && text[start] === '"' && text[end - 1] === '"';
  return isQuoted && end - start > 2 ? { start: start + 1, end: end - 1 } : { start, end };
}
