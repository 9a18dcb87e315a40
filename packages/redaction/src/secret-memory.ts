// A secret is usually recognized by its name but later repeated without it, so matched values are
// remembered and redacted wherever else they appear.
import { BoundedMap, ignoreErrors, isEscaped } from '@aepkit/utils';

import { detach } from './cache.js';
import { isDistinctive, isOrdinary } from './confidence.js';
import { decode } from './decode.js';
import { type Edit, SECRET } from './edit.js';
import { MATCH_WORK, type Spend } from './work.js';

/** Each remembered secret costs a search of every text, so this limit keeps the work linear. */
const MAX_SECRETS = 200;
/** Longer secrets, such as private keys, have a form that the rules recognize anywhere. */
export const MAX_SECRET_CHARS = 256;
/** A shorter secret could be part of an unrelated word or hash, so it must stand alone. */
const MIN_CHARS_INSIDE_WORD = 8;
const MAX_SESSIONS = 1000;
/** Limit for all sessions together. */
const MAX_TOTAL_SECRETS = 5000;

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
  readonly #onAdd: (() => void) | undefined;

  /** @param onAdd called after each new secret */
  constructor(onAdd?: () => void) {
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

  /** Remembers a secret, unless it is short, a number, a path or a common default. */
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
    this.#onAdd?.();
  }

  /** Returns where the remembered secrets occur in a text, or in the source of a JSON value. */
  find(text: string, kind: 'text' | 'json', spend?: Spend): Edit[] {
    const edits: Edit[] = [];
    for (const secret of this.#secrets.values()) {
      for (const spelling of secret[kind]) addOccurrences(edits, text, spelling, secret, spend);
    }
    return edits;
  }
}

/**
 * A {@link SecretMemory} for each session. Beyond 1000 sessions or 5000 secrets, the session that
 * has been idle the longest is forgotten.
 *
 * Pass `sender` for Events from someone else. Each sender has separate memories, so it can't
 * blank out words in someone else's session. Other senders share separate limits, so they can't
 * make it forget your secrets.
 */
export class SessionSecrets {
  readonly #localSessions = createSessionMap();
  readonly #remoteSessions = createSessionMap();

  /** Returns a session's memory, which doesn't count toward the limits until it holds a secret. */
  of(session: string, sender?: string): SecretMemory {
    const { sessions, prefix } = this.#select(sender);
    const existing = sessions.touch(prefix + session);
    if (existing !== undefined) return existing;
    const memory = new SecretMemory(() => {
      sessions.set(prefix + session, memory, Math.min(memory.added, MAX_SECRETS));
    });
    return memory;
  }

  /** Returns a sender's secrets by session, for transfer to another thread. Never persist them. */
  entries(sender?: string): [session: string, secrets: string[]][] {
    const { sessions, prefix } = this.#select(sender);
    return [...sessions.keys()]
      .filter((key) => key.startsWith(prefix))
      .map((key) => [key.slice(prefix.length), sessions.get(key)?.values() ?? []]);
  }

  /** Adds the secrets that another thread has found. */
  addAll(
    entries: Iterable<readonly [session: string, secrets: readonly string[]]>,
    sender?: string,
  ): void {
    for (const [session, secrets] of entries) {
      const memory = this.of(session, sender);
      for (const secret of secrets) memory.add(secret);
    }
  }

  #select(sender: string | undefined) {
    return sender === undefined
      ? { sessions: this.#localSessions, prefix: '' }
      : { sessions: this.#remoteSessions, prefix: JSON.stringify(sender) };
  }
}

function createSessionMap(): BoundedMap<SecretMemory> {
  return new BoundedMap(MAX_SESSIONS, { maxSize: MAX_TOTAL_SECRETS });
}

/** Remembers the confident matches among the edits of a text. */
export function remember(memory: SecretMemory, text: string, edits: readonly Edit[]): void {
  for (const { start, end, text: replacement, confidence } of edits) {
    if (replacement !== SECRET || confidence === 'doubtful') continue;
    if (end - start > MAX_SECRET_CHARS) continue;
    const match = text.slice(start, end);
    // The secret may have been found in a JSON string or in a URL, and be repeated as plain text.
    for (const secret of unique(match, decode(match, 'any')?.text)) {
      if (confidence === 'certain' || isDistinctive(secret)) memory.add(secret);
    }
  }
}

function addOccurrences(
  edits: Edit[],
  text: string,
  secret: string,
  { isWordLike }: SecretEntry,
  spend: Spend | undefined,
): void {
  const mustStandAlone = isWordLike || secret.length < MIN_CHARS_INSIDE_WORD;
  for (
    let offset = text.indexOf(secret);
    offset >= 0;
    offset = text.indexOf(secret, offset + secret.length)
  ) {
    spend?.(MATCH_WORK);
    const end = offset + secret.length;
    if (mustStandAlone && isInsideWord(text, offset, end)) continue;
    if (isWordLike && isJsonKey(text, offset, end)) continue;
    edits.push({ start: startOfEscape(text, offset), end, text: SECRET });
  }
}

/** Moves an offset out of an escape such as `\n` or `\u001b`. Cutting one would break JSON. */
function startOfEscape(text: string, offset: number): number {
  const escape = /\\(?:[bfnrt/]|u[\da-f]{0,4})$/i.exec(
    text.slice(Math.max(0, offset - 5), offset + 1),
  );
  const start = offset + 1 - (escape?.[0].length ?? 1);
  return escape !== null && isEscaped(text, start + 1) ? start : offset;
}

function isInsideWord(text: string, start: number, end: number): boolean {
  const before = text.slice(Math.max(0, start - 2), start);
  return /(?<!\\)[A-Za-z\d]$/.test(before) || /[A-Za-z\d]/.test(text.charAt(end));
}

function isJsonKey(text: string, start: number, end: number): boolean {
  return text.startsWith('":', end) && /[{,]"/.test(text.slice(Math.max(0, start - 2), start));
}

function toJsonSource(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}

function unique(...strings: readonly (string | undefined)[]): string[] {
  return [...new Set(strings)].filter((string) => string !== undefined);
}
