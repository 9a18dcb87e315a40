// The format of `redact-file`. A line that holds more than its secret would never match, so it's
// reported, and whoever can't refuse it redacts its likely value too. No message quotes a line.
import { errorMessage, tryParseJson } from '@aepkit/utils';
import { readTextFile } from '@aepkit/utils/files';

/** The limit of `createRedactor`, whose own error wouldn't name the setting. */
const MAX_SECRET_CHARS = 8192;
/** `createRedactor` skips a shorter secret, which would match ordinary text. */
const MIN_SECRET_CHARS = 4;

/** Without the space, `#` may start a password. */
const COMMENT = /^#+(?:\s|$)/;
const PEM_MARKER = /^-{4,5} ?(?:BEGIN|END) [A-Z\d ]+-{4,5}$/;
/** The `echo` of Windows writes its quotes too. In `"a", "b"`, the first string ends early. */
const QUOTED = /^(["'])(?!.*\1[\s,;:=])(?<secret>.+)\1$/;
/** Signs of a name, a comment, a list or a copy from a web page. Base64 only ends in `=`. */
const MORE_THAN_A_SECRET = /[\s"'`“”‘’,;\p{Cc}\p{Cf}]|=[^=]|^[[{<].*[\]}>]$/u;
/** What `echo` leaves of a line break or a tab, unless it's told to expand them. */
const ESCAPED_BREAK = /\\[nrt]/;
const CREDENTIAL = /(?:passw(?:or)?d|passphrase|pwd|secret|token|apikey|(?<![a-z])(?:pass|key))$/i;
/** In `user:pass` and in a URL, what precedes the colon is part of the secret. */
const NAME_AND_VALUE = /^(?<name>[\w.-]+):(?!\/\/)(?<value>.+)/;
const EXPANSION = /^\$(?:\{.+\}|\(.+\)|env:\w+)$/i;
const VARIABLE = /^(?:\$|%(?=.*%$))(?<name>[A-Za-z_]\w*)%?$/;

/** Secrets that someone has listed. */
export interface SecretList {
  /** Includes the likely values of doubtful entries. */
  readonly secrets: readonly string[];
  /** What's wrong with each entry that may not be removed as it was meant. */
  readonly problems: readonly string[];
}

/** @throws Error if the file can't be read */
export function readSecretList(file: string): SecretList {
  const lines = readText(file)
    .split(/\r\n|[\r\n]/)
    .map((line) => line.trim());
  const lastMarker = lines.findLastIndex((line) => PEM_MARKER.test(line));
  const secrets: string[] = [];
  const problems: string[] = [];
  let isInPem = false;
  for (const [index, line] of lines.entries()) {
    if (PEM_MARKER.test(line)) isInPem = line.includes('BEGIN') && index < lastMarker;
    else if (line !== '' && !COMMENT.test(line)) {
      const problem = findLengthProblem(unquote(line)) ?? (isInPem ? undefined : findDoubt(line));
      secrets.push(...readingsOf(line));
      if (problem === undefined) continue;
      problems.push(`line ${index + 1} of redact-file ${problem}`);
      secrets.push(...guessValues(line.slice(0, MAX_SECRET_CHARS)));
    }
  }
  const usable = secrets.filter((secret) => findLengthProblem(secret) === undefined);
  return { secrets: [...new Set(usable)], problems };
}

function readText(file: string): string {
  try {
    return readTextFile(file);
  } catch (error) {
    // The system's message quotes the path, which after `--redact-file $PASSWORD` is the secret.
    const { code, syscall } = error as NodeJS.ErrnoException;
    const reason = syscall === undefined ? errorMessage(error) : `${code}. Check its path`;
    // eslint-disable-next-line preserve-caught-error -- a logger would print the cause
    throw new Error(`cannot read redact-file: ${reason}`);
  }
}

const unquote = (text: string): string => QUOTED.exec(text)?.groups?.secret ?? text;

/** Drops the quotes around a secret. Between double quotes, a backslash may or may not escape. */
export function readingsOf(text: string): string[] {
  const decoded = text.includes('\\') ? tryParseJson(text) : undefined;
  return typeof decoded === 'string' ? [unquote(text), decoded] : [unquote(text)];
}

/** Completes a sentence about a secret that can't be removed. */
export function findLengthProblem(secret: string): string | undefined {
  if (secret.length > MAX_SECRET_CHARS) return `is longer than ${MAX_SECRET_CHARS} characters`;
  if (secret.trim().length >= MIN_SECRET_CHARS) return undefined;
  return `has fewer than ${MIN_SECRET_CHARS} characters, so it would match ordinary text. Remove it, or use redact-pattern`;
}

function findDoubt(line: string): string | undefined {
  const advice = 'List only the secret. If all of the line is one, put it in quotes';
  if (isUnexpandedVariable(line)) return `looks like the name of a variable. ${advice}`;
  const hasMore =
    MORE_THAN_A_SECRET.test(line) || ESCAPED_BREAK.test(line) || dropCredentialName(line) !== line;
  if (QUOTED.test(line) || !hasMore) return undefined;
  return `may hold more than a secret, such as a name or a comment. ${advice}`;
}

/** A password may start with `$` too, so the rest must be spelled as variables are. */
function isUnexpandedVariable(line: string): boolean {
  const name = VARIABLE.exec(line)?.groups?.name;
  if (name === undefined) return EXPANSION.test(line);
  return name === name.toUpperCase() || name.includes('_') || CREDENTIAL.test(name);
}

function dropCredentialName(text: string): string {
  const { name = '', value = '' } = NAME_AND_VALUE.exec(text)?.groups ?? {};
  return CREDENTIAL.test(name) ? value : text;
}

const INVISIBLE = /\p{Cf}/gu;
const TRAILING_COMMENT = /\s(?:#|\/\/).*/;
/** A list's bullet or bracket, and a name as in `.env`, YAML, JSON or a shell. */
const LEAD =
  /^[\s[{<]*(?:[-*] +)?(?:(?:export |set |\$env:)?["']?[\w.-]+["']?\s*(?:=(?!=*$)|:(?=[\s"'])))?\s*/;
const IN_QUOTES = /["'`“‘]([^"'`”’]*)["'`”’](\s*:)?/g;
const WRAPPING = /^["'`“‘]|["'`”’]?[\]}>]{0,4}[,;]?$/g;
/** A single word of a passphrase would match ordinary text. */
const NOT_A_WORD = /\p{L}.?\d|\d.?\p{L}/u;
/** The other lines of a pasted `.env` file. */
const SWITCH = /^(?:true|false|null|none)$/i;

function guessValues(line: string): string[] {
  const visible = line.replace(INVISIBLE, '');
  const text = visible.replace(TRAILING_COMMENT, '');
  const strip = (part: string): string => part.trim().replace(LEAD, '').replace(WRAPPING, '');
  const quoted = [...visible.matchAll(IN_QUOTES)].flatMap(([, value = '', colon]) =>
    colon === undefined ? value : [],
  );
  const parts = text.split(ESCAPED_BREAK).flatMap((part) => [part, ...part.split(/[,;\t]/)]);
  const items = [text, ...parts].map(strip).flatMap((item) => [item, dropCredentialName(item)]);
  const words = items.flatMap((item) => item.split(/\s/)).filter((word) => NOT_A_WORD.test(word));
  return [...quoted, ...items, ...words.map(strip)].filter((value) => !SWITCH.test(value));
}
