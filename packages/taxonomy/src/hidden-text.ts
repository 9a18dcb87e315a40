// Decides whether a copy of a question hides anything, for emitters, servers and hooks alike. It
// compares the texts instead of looking for placeholders, so it holds for any redactor.
import { isObject, own } from '@aepkit/utils';

/** The members of an `attention.requested` that a person decides on. */
export const QUESTION_MEMBERS = ['kind', 'prompt', 'options', 'fields'] as const;

/**
 * Not inside a longer path, or after `host:`, where `~` would be a home on that machine. In JSON
 * text, a path can follow an escaped line break, and the colon of `PATH=$PATH:` is a separator.
 */
const PATH_START = String.raw`(?:(?<![\w.~/\\*})\]-]|[\w})\]"']:)|(?<=\\[nrt]|file://|PATH=\\?"?\$\{?\w{0,20}PATH\}?:))`;
/** The folder's name ends here, unlike in `/home/kim.bak`, `/home/kim*` or `/home/kim\ 2`. */
const PATH_END = String.raw`(?=\\+(?![\\ ])|[\s/"'\x60,;:)\]}<>|&、。，？]|[.?!]?$|[.?!][\s"])`;

/**
 * Whether `shown` says anything other than `original`. The only harmless change is `~` for the
 * agent's own home folder, so without `home`, any change counts.
 */
export function hidesText(original: string, shown: string, home?: string): boolean {
  if (shown === original) return false;
  const pattern = toPattern(home ?? '');
  return pattern === undefined || shown.replace(pattern, '~') !== original.replace(pattern, '~');
}

/** Applies {@link hidesText} to all that a person decides on in a question's payload. */
export function hidesQuestion(original: unknown, shown: unknown, home?: string): boolean {
  return QUESTION_MEMBERS.some((name) => {
    // A question without a prompt gets a default one.
    const value = own(original, name);
    return value !== undefined && hidesValue(value, own(shown, name), home);
  });
}

function hidesValue(original: unknown, shown: unknown, home: string | undefined): boolean {
  if (typeof original === 'string' && typeof shown === 'string') {
    return hidesText(original, shown, home);
  }
  const isSameShape = Array.isArray(original)
    ? Array.isArray(shown)
    : isObject(original) && isObject(shown);
  if (!isSameShape) return original !== shown;

  const before = Object.entries(original as object);
  const after = new Map(Object.entries(shown as object));
  return (
    before.length !== after.size ||
    before.some(([name, value]) => hidesValue(value, after.get(name), home))
  );
}

/** Returns undefined for a root, where `~` would stand for the start of any path. */
function toPattern(home: string): RegExp | undefined {
  const isWindows = /^[a-z]:/i.test(home);
  const names = home.replace(/[\\/]+$/, '').split(isWindows ? /[\\/]/ : '/');
  if (names.length < 2) return undefined;
  // Windows takes either slash in any case, and JSON text doubles its backslashes.
  const path = names
    .map((name) => name.replace(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`))
    .join(isWindows ? String.raw`[\\/]{1,8}` : '/');
  return new RegExp(`${PATH_START}${path}${PATH_END}`, isWindows ? 'gi' : 'g');
}
