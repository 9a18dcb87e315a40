// Decides whether a person can allow a call without seeing one of its secrets. Redaction goes by
// names such as `TOKEN=`, so an agent can make it hide any text. In doubt, the answer is no.

/** A plain value has no character that means anything to a shell. */
const PLAIN = /^[A-Za-z0-9_./+=-]+$/;
/** The end of a command, or a word with its quotes. The last quote may still be open. */
const SHELL_TOKEN = /[;&|(){}`\n]|(?:[^\s;&|(){}`"'\\]|\\[^]?|"(?:[^"\\]|\\[^]?)*"?|'[^']*'?)+/g;
const SEPARATOR = /^[;&|(){}`\n]$/;
const ASSIGNMENT = /^([A-Za-z_]\w*)\+?=/;
/** Programs, options and words of the shell that run what follows them. */
const RUNNER = new RegExp(
  `^(?:.*/)?(?:${[
    '(?:ba|da|z|k|c|tc|fi|s)?sh|pwsh|powershell|cmd|python[\\d.]*|node|deno|bun|perl|ruby|php|awk',
    'sudo|doas|su|env|eval|-?exec|source|\\.|command|builtin|alias|trap|xargs|parallel|watch|run',
    'time|timeout|nohup|nice|setsid|stdbuf|flock|chroot|strace|busybox|npx|bunx|uvx|dlx',
    'if|then|elif|else|while|until|do|coproc|!',
  ].join('|')})$`,
);
/** Names of variables and options whose value is a program, such as `GIT_ASKPASS`. */
const NAMES_PROGRAM = /askpass|command|cmd|exec|program|helper|preload|editor|pager|shell/i;
/** Each use of a variable is read from the start of its line, so their number has a limit. */
const MAX_USES = 10;

/**
 * Returns whether the part of a text from `start` to `end` is a plain value: it has only letters,
 * digits and `-_./+=`, and does not stand where the name of a program could.
 *
 * @param isCommand whether the text is one shell command. Otherwise each line is read separately
 */
export function isPlainValue(
  text: string,
  { start, end }: { readonly start: number; readonly end: number },
  isCommand: boolean,
): boolean {
  const value = text.slice(start, end);
  const before = text.slice(0, start);
  const isCalled = /^[ \t]*\(/.test(text.slice(end));
  const isPathOrOption = /^[./-]/.test(value) && /\s["']?$/.test(before.slice(-2));
  if (!PLAIN.test(value) || isCalled || isPathOrOption) return false;

  // A quote in a comment would mislead a reader of the whole command, so the line counts, too.
  const prefixes = isCommand ? [before, lastLine(before)] : [lastLine(before)];
  return prefixes.every((prefix) => {
    const { word } = readPosition(prefix);
    const variable = ASSIGNMENT.exec(word)?.[1];
    return !couldRun(prefix) && (variable === undefined || !isVariableRun(variable, text));
  });
}

/** Returns the last line, with the lines that a backslash joins to it. */
function lastLine(text: string): string {
  let start = text.lastIndexOf('\n');
  while (start > 0 && text[start - 1] === '\\') start = text.lastIndexOf('\n', start - 1);
  return text.slice(start + 1);
}

/** A place in a command. */
interface Position {
  /** Earlier words of the same command. */
  readonly earlier: readonly string[];
  /** Beginning of the word at this place. */
  readonly word: string;
}

/** Returns the place at the end of a prefix. */
function readPosition(prefix: string): Position {
  // The added letter makes the place part of a word.
  const tokens = `${prefix.replaceAll('\\\n', '')}x`.match(SHELL_TOKEN) ?? [];
  const words = tokens.slice(tokens.findLastIndex((token) => SEPARATOR.test(token)) + 1);
  return { earlier: words.slice(0, -1), word: words.at(-1)?.slice(0, -1) ?? '' };
}

/** Returns whether text that follows a prefix could name a program. */
function couldRun(prefix: string): boolean {
  const { earlier, word } = readPosition(prefix);
  if (/\$\(|`/.test(word) || NAMES_PROGRAM.test(`${earlier.at(-1) ?? ''} ${word}`)) return true;

  const program = earlier.find((each) => !ASSIGNMENT.test(each));
  // After a redirection or a variable, we cannot tell which word is the program.
  const isProgramKnown = program !== undefined && !/[<>$]/.test(program);
  const hasRunner = earlier.some((each) => RUNNER.test(each.replace(/["'\\]/g, '')));
  if (isProgramKnown && !hasRunner) return false;
  // Only the value directly after `name=`, `--name=` or `"name":"` is safe here.
  return !/^(?:-{0,2}[\w.-]+=["']?|"[\w.-]+":"?)$/.test(word);
}

/** Returns whether a text could run the value of a variable, as in `TOKEN=reboot; $TOKEN`. */
function isVariableRun(name: string, text: string): boolean {
  const uses = [...text.matchAll(new RegExp(String.raw`\$\{?${name}\b`, 'g'))];
  if (uses.length > MAX_USES) return true;
  return uses.some(({ index }) => {
    const prefix = text.slice(0, index);
    // A copy in another variable could run later.
    return couldRun(lastLine(prefix)) || ASSIGNMENT.test(readPosition(lastLine(prefix)).word);
  });
}
