import { ignoreErrors } from '@aepkit/utils';

import { applyEdits, decode, type Edit, SECRET, uniteEdits } from './edit.js';
import { credentialName, isVagueSecret } from './names.js';
import { matchAt, type Span } from './rule.js';

/** A value in a JSON text. */
interface JsonPart extends Span {
  /** `strings` is a list that contains only strings. */
  readonly kind: 'object' | 'list' | 'strings' | 'string' | 'other';
  /** The name, if the value is a member. */
  readonly name: string;
  /** The decoded string, or the source of a number, boolean or null. */
  readonly text: string;
}

/** Members of a pair such as `{ "name": "DB_PASSWORD", "value": "…" }`. */
const PAIR_NAME = /^(?:name|key|variable|env|id|field|header|param)$/i;
const PAIR_VALUE = /^(?:value|val|content|default|secretValue|SecretString)$/i;
/** Private members of a JSON Web Key (RFC 7518 §6). */
const WEB_KEY = /^(?:[dpqk]|d[pq]|qi|oth)$/;

/** Whether a name always means a credential, such as `password` but not `key`. */
const isClearName = (name: string): boolean =>
  ['all', 'strings'].includes(credentialName(name) ?? '');

/**
 * Returns the members of an object that are secret because of their own name or of other members.
 */
function secretMembers(members: readonly JsonPart[]): readonly JsonPart[] {
  const has = (name: string, text?: string): boolean =>
    members.some(
      (member) =>
        member.name === name && member.kind === 'string' && (text ?? member.text) === member.text,
    );
  const isWebKey = has('kty');
  const isKubernetesSecret = has('kind', 'Secret');
  // Azure lists its storage keys with `keyName`, `permissions` and `value`.
  const isPair =
    members.some(
      ({ name, kind, text }) => kind === 'string' && PAIR_NAME.test(name) && isClearName(text),
    ) ||
    (has('keyName') && has('permissions'));
  return members.filter(({ name, kind, text, start, end }) => {
    // `null`, `""`, `[]` and `{}` hide nothing.
    if (kind === 'other' ? text === 'null' : end - start === 2) return false;
    if (kind === 'string' && isPair && PAIR_VALUE.test(name)) return true;
    if (
      (isWebKey && WEB_KEY.test(name)) ||
      (isKubernetesSecret && /^(?:data|stringData)$/.test(name))
    ) {
      return true;
    }
    // A name marks all values as secret (`password`), only strings (`hasPassword`), or only strings
    // that look secret (`vague`, such as `key`).
    const marks = credentialName(name);
    return (
      marks === 'all' ||
      (marks === 'strings' && /^strings?$/.test(kind)) ||
      (marks === 'vague' && kind === 'string' && isVagueSecret(name, text, { assigned: true }))
    );
  });
}

/**
 * Returns the items of a list that are secret because of the item before: arguments of a command,
 * and headers.
 */
function secretItems(items: readonly JsonPart[]): readonly JsonPart[] {
  return items.filter(({ kind, text }, index) => {
    const before = items[index - 1];
    if (kind !== 'string' || before?.kind !== 'string' || text.startsWith('-')) return false;
    return (
      /^-|^(?:proxy-)?authorization$|cookie$|^x-/i.test(before.text) && isClearName(before.text)
    );
  });
}

const SPACE = /[ \t\r\n]*/y;
const OTHER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
/** Maximum nesting of objects and lists, because reading is recursive. */
export const MAX_DEPTH = 500;

/**
 * Finds secrets in JSON. Its edits leave valid JSON. `JSON.parse` would lose the offsets, and the
 * digits of large numbers.
 */
export class JsonReader {
  /** The end of the value, or the place of the first error in the JSON. */
  at = 0;
  readonly edits: Edit[] = [];
  readonly #text: string;
  readonly #findEdits: (text: string, depth: number) => readonly Edit[];

  /** `findEdits` finds secrets in one string, which is inside `depth` objects and lists. */
  constructor(text: string, findEdits: (text: string, depth: number) => readonly Edit[]) {
    this.#text = text;
    this.#findEdits = findEdits;
  }

  /** Reads the value that begins at `start`. Returns undefined if it is not valid JSON. */
  read(start: number): JsonPart | undefined {
    const { length } = this.edits;
    this.at = start;
    const part = this.#value('', 0);
    if (part === undefined) this.edits.length = length;
    return part;
  }

  #value(name: string, depth: number): JsonPart | undefined {
    const start = this.at;
    const first = this.#text[start];
    if (first === '{' || first === '[') {
      const kind = this.#parts(first === '{' ? '}' : ']', depth + 1);
      return kind === undefined ? undefined : { kind, name, text: '', start, end: this.at };
    }
    const text = first === '"' ? this.#string(depth) : this.#other();
    return text === undefined
      ? undefined
      : { kind: first === '"' ? 'string' : 'other', name, text, start, end: this.at };
  }

  /** Reads an object or a list up to its closing bracket, and hides its secret parts. */
  #parts(close: '}' | ']', depth: number): JsonPart['kind'] | undefined {
    const parts: JsonPart[] = [];
    const names = new Map<string, number>();
    this.#skip(1);
    if (depth > MAX_DEPTH) return undefined;
    for (let more = this.#text[this.at] !== close; more;) {
      let name: string | undefined = '';
      if (close === '}') {
        name = this.#text[this.at] === '"' ? this.#string(depth, names) : undefined;
        this.#skip(0);
        if (name === undefined || this.#text[this.at] !== ':') return undefined;
        this.#skip(1);
      }
      const part = this.#value(name, depth);
      this.#skip(0);
      more = this.#text[this.at] === ',';
      if (part === undefined || !(more || this.#text[this.at] === close)) return undefined;
      parts.push(part);
      if (more) this.#skip(1);
    }
    this.at += 1;
    for (const part of close === '}' ? secretMembers(parts) : secretItems(parts)) this.#hide(part);
    if (close === '}') return 'object';
    if (!parts.every(({ kind }) => kind === 'string')) return 'list';
    if (parts.some(({ text }) => text.startsWith('-'))) this.#command(parts, depth);
    return 'strings';
  }

  #hide({ kind, start, end }: JsonPart): void {
    this.edits.push(
      kind === 'string'
        ? { start: start + 1, end: end - 1, text: SECRET }
        : { start, end, text: `"${SECRET}"` },
    );
  }

  /** Reads a list such as `["mysql", "-psecret"]` as the command line that it stands for. */
  #command(items: readonly JsonPart[], depth: number): void {
    const from = items[0]?.start ?? 0;
    // The program may be named before the list: `{ "command": "mysql", "args": [`.
    const words = this.#text.slice(Math.max(0, from - 64), from).replace(/[^\w-]+/g, ' ');
    const edits = uniteEdits(
      this.#findEdits(words + this.#text.slice(from, items.at(-1)?.end), depth),
    );
    let next = 0;
    for (const item of items) {
      for (let edit = edits[next]; edit !== undefined; edit = edits[(next += 1)]) {
        const [start, end] = [edit.start + from - words.length, edit.end + from - words.length];
        if (start >= item.end) break;
        if (end <= item.start) continue;
        // An edit that could cut a quote or an escape would break the JSON. Then hide the whole
        // item.
        if (
          item.start < start &&
          end < item.end &&
          !this.#text.slice(item.start, item.end).includes('\\')
        ) {
          this.edits.push({ start, end, text: edit.text });
        } else this.#hide(item);
        // The edit may continue in the next item.
        if (end > item.end) break;
      }
    }
  }

  /**
   * Reads a string. For a member name, `names` counts the names of its object after redaction. If
   * redaction makes two equal, the second gets a number.
   */
  #string(depth: number, names?: Map<string, number>): string | undefined {
    const start = this.at + 1;
    // Find the closing quote (0x22). A backslash (0x5c) escapes the next character. Control
    // characters (below 0x20) are invalid. So is NaN, which `charCodeAt` returns after the end.
    for (let code = 0; code !== 0x22;) {
      this.at += 1;
      code = this.#text.charCodeAt(this.at);
      if (code === 0x5c) this.at += 1;
      else if (!(code >= 0x20)) return undefined;
    }
    const source = this.#text.slice(start, this.at);
    this.at += 1;
    const text = source.includes('\\')
      ? ignoreErrors(() => JSON.parse(`"${source}"`) as string)
      : source;
    if (text === undefined) return undefined;
    const found = this.#findEdits(text, depth);
    const decoded = found.length === 0 ? undefined : decode(source, 'json');
    for (const edit of found) {
      const original = decoded?.original(edit) ?? edit;
      this.edits.push({
        start: start + original.start,
        end: start + original.end,
        text: JSON.stringify(edit.text).slice(1, -1),
      });
    }
    if (names !== undefined) {
      const shown = applyEdits(text, found);
      const count = (names.get(shown) ?? 0) + 1;
      names.set(shown, count);
      if (count > 1 && found.length > 0) {
        this.edits.push({ start: this.at - 1, end: this.at - 1, text: ` ${count}` });
      }
    }
    return text;
  }

  #other(): string | undefined {
    const text = matchAt(OTHER, this.#text, this.at)?.[0];
    this.at += text?.length ?? 0;
    return text;
  }

  /** Skips characters and the white space after them. */
  #skip(count: number): void {
    // If the text is cut after a backslash in a string, `at` is past its end. `SPACE` would fail
    // there, and set `lastIndex` to 0.
    SPACE.lastIndex = Math.min(this.at + count, this.#text.length);
    SPACE.test(this.#text);
    this.at = SPACE.lastIndex;
  }
}
