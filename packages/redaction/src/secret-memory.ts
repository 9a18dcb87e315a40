// A secret is usually recognized by its name but later repeated without it, so matched values are
// remembered and redacted wherever else they appear.
import { BoundedMap, ignoreErrors, isEscaped } from '@aepkit/utils';

import { decode } from './decode.js';
import { isDistinctive, isOrdinary } from './distinctive.js';
import { type Edit, SECRET } from './edit.js';
import { Scan } from './search.js';
import { decodeTerminal, followsCode } from './terminal.js';
import { detach, type Span, textBefore, toJsonSource } from './text.js';
import { MATCH_WORK, type Spend } from './work.js';

/** Each remembered secret costs a search of every text, so this limit keeps the work linear. */
export const MAX_SECRETS = 200;
/** Longer secrets, such as private keys, have a form that the rules recognize anywhere. */
const MAX_SECRET_CHARS = 256;
/** A shorter secret could be part of an unrelated word or hash, so it must stand alone. */
const MIN_CHARS_INSIDE_WORD = 8;
/** The start of a JSON escape, at the end of a text. */
const PARTIAL_ESCAPE = /\\(?:[bfnrt/]|u[\da-f]{0,4})$/i;
const MAX_ESCAPE_CHARS = String.raw`\u0000`.length;

interface SecretEntry {
  /** The secret's spellings in plain text and in a JSON string. */
  readonly text: readonly string[];
  readonly json: readonly string[];
  /** It looks like a word or an identifier, so it's left alone inside words and as a JSON key. */
  readonly isWordLike: boolean;
}

/**
 * The last 200 secrets found in one session. Pass it to `Redactor.remembering`. Printing or
 * serializing it shows none of them.
 */
export class SecretMemory {
  readonly #secrets = new BoundedMap<SecretEntry>(MAX_SECRETS);
  readonly #onAdd: ((secret: string) => void) | undefined;

  /** @param onAdd called after each new secret */
  constructor(onAdd?: (secret: string) => void) {
    this.#onAdd = onAdd;
  }

  /** Number of secrets that were ever added, including those that have been forgotten since. */
  get added(): number {
    return this.#secrets.size + this.#secrets.evicted;
  }

  /** Returns the secrets, oldest first, for transfer to another thread. Never persist them. */
  values(): string[] {
    return [...this.#secrets.keys()];
  }

  /** Remembers a secret, unless it is short, very long, a number, a path or a common default. */
  add(secret: string): void {
    if (secret.length > MAX_SECRET_CHARS || this.#secrets.touch(secret) !== undefined) return;
    if (isOrdinary(secret)) return;
    const copy = detach(secret);
    const text = unique(
      copy,
      toJsonSource(copy),
      ignoreErrors(() => encodeURIComponent(copy)),
    );
    this.#secrets.set(copy, {
      text,
      json: text.map(toJsonSource),
      isWordLike: !isDistinctive(copy),
    });
    this.#onAdd?.(copy);
  }

  /**
   * Returns where the remembered secrets occur in a text, or in the source of a JSON value.
   *
   * @internal
   */
  find(text: string, kind: 'text' | 'json', spend?: Spend): Edit[] {
    const edits: Edit[] = [];
    for (const secret of this.#secrets.values()) {
      for (const spelling of secret[kind]) {
        let start = text.indexOf(spelling);
        while (start >= 0) {
          spend?.(MATCH_WORK);
          const end = start + spelling.length;
          if (!isCoincidence(text, { start, end }, secret)) {
            edits.push({ start: startOfEscape(text, start), end, text: SECRET });
          }
          start = text.indexOf(spelling, end);
        }
      }
    }
    return edits;
  }
}

/** Remembers the confident matches among the edits of a text. */
export function remember(memory: SecretMemory, text: string, edits: readonly Edit[]): void {
  for (const { start, end, text: replacement, confidence } of edits) {
    if (replacement !== SECRET || confidence === 'doubtful') continue;
    if (end - start > MAX_SECRET_CHARS) continue;
    const match = text.slice(start, end);
    // The secret may have been found in a JSON string or in a URL, and be repeated as plain text.
    for (const secret of unique(
      match,
      decode(match)?.text,
      decodeTerminal(new Scan(match))?.text,
    )) {
      if (confidence === 'certain' || isDistinctive(secret)) memory.add(secret);
    }
  }
}

/** Whether an occurrence of a secret is more likely to be part of a word, or a JSON key. */
function isCoincidence(text: string, span: Span, { isWordLike }: SecretEntry): boolean {
  if (isWordLike) return isInsideWord(text, span) || isJsonKey(text, span);
  return span.end - span.start < MIN_CHARS_INSIDE_WORD && isInsideWord(text, span);
}

/** Moves an offset out of an escape such as `\n` or `\u001b`. Cutting one would break JSON. */
function startOfEscape(text: string, offset: number): number {
  const escape = PARTIAL_ESCAPE.exec(textBefore(text, offset + 1, MAX_ESCAPE_CHARS));
  if (escape === null) return offset;
  const backslash = offset + 1 - escape[0].length;
  return isEscaped(text, backslash + 1) ? backslash : offset;
}

function isInsideWord(text: string, { start, end }: Span): boolean {
  // The `n` of a preceding `\n` isn't part of a word.
  const followsWord = /(?<!\\)[A-Za-z\d]$/.test(textBefore(text, start, 2));
  return (followsWord && !followsCode(text, start)) || /[A-Za-z\d]/.test(text.charAt(end));
}

function isJsonKey(text: string, { start, end }: Span): boolean {
  return text.startsWith('":', end) && /[{,]"/.test(textBefore(text, start, 2));
}

function unique(...strings: readonly (string | undefined)[]): string[] {
  return [...new Set(strings)].filter((string) => string !== undefined);
}
