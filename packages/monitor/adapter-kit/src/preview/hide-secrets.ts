// Removes the secrets from a preview. Home folders and e-mail addresses stay: they say where a call
// acts, and a preview is never stored.
import type { Block, Obstacle, Preview } from '@aepkit/preview';
import type { Finding, Redactor as FindingRedactor } from '@aepkit/redaction';
import type { Redactor } from '@aepkit/taxonomy';
import { defined } from '@aepkit/utils';

import { isPlainValue } from './plain-value.js';

/** Marks of secrets are characters for private use. The redactor uses the first few for itself. */
const FIRST_MARK = 0xe100;
const LAST_MARK = 0xf8ff;
/**
 * Checking a secret reads its whole text. Beyond this many characters for a preview, further
 * secrets count as code.
 */
const MAX_CHECKED_CHARS = 2_000_000;

/** Returns the parts of a string that a redactor replaces. */
export function findRedacted(text: string, redactor: Redactor): readonly Finding[] {
  const { find } = redactor as Partial<FindingRedactor>;
  if (find !== undefined) return find(text);
  // Another pipeline does not say where it changes a string.
  return redactor.text(text) === text ? [] : [{ kind: 'secret', start: 0, end: text.length }];
}

/** Returns a preview without secrets. Secrets that were removed earlier keep their marks. */
export function hideSecrets(preview: Preview, redactor: Redactor): Preview {
  const hider = new SecretHider(preview, redactor);
  const blocks = preview.blocks.map((block) => hider.hideInBlock(block));
  return defined({ blocks, secrets: hider.secrets, obstacle: preview.obstacle ?? hider.obstacle });
}

/** How a string takes effect. Removed text and text for people are `inert`. */
type Role = 'command' | 'content' | 'name' | 'inert';

const TEXT_ROLES: Partial<Record<Block['type'], Role>> = {
  command: 'command',
  description: 'inert',
};

class SecretHider {
  secrets: string;
  obstacle: Obstacle | undefined;
  readonly #redactor: Redactor;
  /** Characters that the preview has, and so cannot be marks. */
  readonly #taken: ReadonlySet<string>;
  /** Marks by secret. Different secrets get different marks, so that a diff shows their change. */
  readonly #marks = new Map<string, string>();
  #nextMark = FIRST_MARK;
  #checkedChars = 0;

  constructor(preview: Preview, redactor: Redactor) {
    this.secrets = preview.secrets;
    this.#redactor = redactor;
    this.#taken = new Set(JSON.stringify(preview).match(/\p{Co}/gu));
  }

  hideInBlock(block: Block): Block {
    const { type, name, text, before } = block;
    return defined({
      ...block,
      name: this.#hide(name, 'name'),
      text: this.#hideInText(type, name, text),
      before: before === undefined ? undefined : this.#hide(before, 'inert'),
    });
  }

  #hideInText(type: Block['type'], name: string, text: string): string {
    if (type === 'patch') return this.#hideInPatch(text);
    if (type !== 'argument' || !this.#isSecretByName(name, text)) {
      return this.#hide(text, TEXT_ROLES[type] ?? 'content');
    }
    const prefix = `${name.replace(/\W/g, '_')}=`;
    const whole = prefix + text;
    const span = { start: prefix.length, end: whole.length };
    return this.#replace(whole, [span], 'content').slice(prefix.length);
  }

  /** Returns whether the name of an argument, such as `password`, makes its value a secret. */
  #isSecretByName(name: string, text: string): boolean {
    const redacted = this.#redactor.value({ [name]: text });
    return text !== '' && Object.values(redacted ?? {})[0] !== this.#redactor.text(text);
  }

  /** The sign of a line must not count as its first word, so the check sees a space there. */
  #hideInPatch(patch: string): string {
    const unsigned = patch.replace(/(?<=^|\n)[+-]/g, ' ');
    return this.#replace(patch, this.#findSecrets(unsigned), 'content', unsigned);
  }

  #hide(text: string, role: Role): string {
    return this.#replace(text, this.#findSecrets(text), role);
  }

  #findSecrets(text: string): readonly Finding[] {
    return findRedacted(text, this.#redactor).filter(({ kind }) => kind === 'secret');
  }

  /** `checked` has the same offsets as `text`. */
  #replace(text: string, spans: readonly Span[], role: Role, checked = text): string {
    let result = '';
    let at = 0;
    for (const span of spans) {
      const secret = text.slice(span.start, span.end);
      const isMark = secret.length === 1 && this.secrets.includes(secret);
      if (isMark) continue;
      if (!this.#isHarmless(checked, span, role)) this.obstacle = 'hidden-code';
      result += text.slice(at, span.start) + this.#findMark(secret);
      at = span.end;
    }
    return result + text.slice(at);
  }

  #isHarmless(text: string, span: Span, role: Role): boolean {
    if (role === 'inert') return true;
    if (role === 'name' || this.obstacle !== undefined) return false;
    this.#checkedChars += text.length;
    return this.#checkedChars <= MAX_CHECKED_CHARS && isPlainValue(text, span, role === 'command');
  }

  #findMark(secret: string): string {
    const known = this.#marks.get(secret);
    if (known !== undefined) return known;

    while (this.#taken.has(String.fromCharCode(this.#nextMark))) this.#nextMark += 1;
    if (this.#nextMark > LAST_MARK) {
      this.obstacle = 'hidden-code';
      return '…';
    }
    const mark = String.fromCharCode(this.#nextMark);
    this.#nextMark += 1;
    this.#marks.set(secret, mark);
    this.secrets += mark;
    return mark;
  }
}

type Span = Pick<Finding, 'start' | 'end'>;
