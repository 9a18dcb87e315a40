// Decides whether a person can allow a call without seeing one of its secrets. Redaction goes by
// names such as `TOKEN=`, so an agent can make it hide any text. In doubt, the answer is no.

/** A plain value has no character that means anything to a shell. */
const PLAIN = /^[A-Za-z0-9_./+=-]+$/;
/** The end of a command, or a word with its quotes. The last quote may still be open. */
const SHELL_TOKEN = /[;&|(){}`\n]|(?:[^\s;&|(){}`"'\\]|\\[^]?|"(?:[^"\\]|\\[^]?)*"?|'[^']*'?)+/g;
const SEPARATOR = /^[;&|(){}`\n]$/;
const ASSIGNMENT = /^([A-Za-z_]\w*)\+?=/;
/** Programs that run a file, or else text from an argument or their input. */
const INTERPRETER =
  /^(?:.*\/)?(?:(?:ba|da|z|k|c|tc|fi)?sh|pwsh|powershell|python[\d.]*|node|perl|ruby|php)$/;
/** Commands that always turn text into a command. */
const EVALUATOR = /^(?:.*\/)?(?:eval|alias|trap|xargs|parallel)$/;
/** Programs, options and words of the shell that run what follows them. */
const WRAPPER = new RegExp(
  `^(?:.*/)?(?:${[
    'sudo|doas|su|ssh|env|-?exec|source|\\.|command|builtin|watch|run|cmd|deno|bun|awk',
    'time|timeout|nohup|nice|setsid|stdbuf|flock|chroot|strace|busybox|npx|bunx|uvx|dlx',
    'if|then|elif|else|while|until|do|coproc|!',
  ].join('|')})$`,
);
/** Names of variables and options whose value is a program, such as `GIT_ASKPASS`. */
const NAMES_PROGRAM = /askpass|command|cmd|exec|program|helper|preload|editor|pager|shell/i;
/** Commands that only show, filter or save their input. */
const READER = /^(?:(?:cat|cut|echo|grep|head|jq|tail|tee|true|wc)(?: |$)|python3? -m json\.tool)/;
/** Redirections that keep no output. */
const DISCARD = /\d?>(?:&\d|\s*\/dev\/null)(?=[\s;&|)]|$)/g;

/**
 * Returns whether the part of a string from `start` to `end` is a plain value. Such a value has
 * only letters, digits and `-_./+=`, and is not in the place of a program's name.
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
  const isOption = value.startsWith('-') && /\s["']?$/.test(before.slice(-2));
  const isPath = /^\.?\/|(?:^|\/)\.\.(?:\/|$)/.test(value);
  if (!PLAIN.test(value) || isCalled || isOption || isPath) return false;

  // A quote in a comment would mislead a reader of the whole command, so the line counts, too.
  if (couldRun(lastLine(before))) return false;
  if (isCommand) return !couldRun(before) && !runsComputedText(text);
  return !runsVariableOf(before, text);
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
  const words = splitCommands(`${prefix}x`).at(-1) ?? [];
  return { earlier: words.slice(0, -1), word: words.at(-1)?.slice(0, -1) ?? '' };
}

/** Returns whether text that follows a prefix could name a program. */
function couldRun(prefix: string): boolean {
  const { earlier, word } = readPosition(prefix);
  if (/\$\(|`/.test(word) || NAMES_PROGRAM.test(`${earlier.at(-1) ?? ''} ${word}`)) return true;

  const program = earlier.find((each) => !ASSIGNMENT.test(each));
  // After a redirection or a variable, we cannot tell which word is the program.
  const isProgramKnown = program !== undefined && !/[<>$]/.test(program);
  if (isProgramKnown && !earlier.some(isRunner)) return false;
  // Only the value directly after `name=`, `--name=` or `"name":"` is safe here.
  return !/^(?:-{0,2}[\w.-]+=["']?|"[\w.-]+":"?)$/.test(word);
}

/**
 * Returns whether a script runs text that it computes, such as a variable or the output of a pipe.
 * Any value in it could then be a program, as in `echo token: reboot | cut -c8- | sh`.
 */
function runsComputedText(script: string): boolean {
  if (/`|\$\{!|[<>]\(/.test(script) || passesOutputOn(script)) return true;
  return splitCommands(script).some((words) => {
    const program = words.find((word) => !ASSIGNMENT.test(word)) ?? '';
    const runner = words.findIndex(isRunner);
    const runsVariable = runner !== -1 && words.slice(runner).some((word) => word.includes('$'));
    const computesProgram = program.includes('$') || words.some(hidesProgram);
    return computesProgram || runsVariable || words.some(evaluatesText);
  });
}

/** Returns whether a word has a command in its quotes, or sets a program from a variable. */
function hidesProgram(word: string): boolean {
  const name = /^([^=]*)=.*\$/s.exec(word)?.[1] ?? '';
  return word.includes('$(') || NAMES_PROGRAM.test(name);
}

/**
 * Returns whether output can reach a program that might run it, through a pipe or a file. A plain
 * value can be a whole script in base64, and too many programs run their input to list them.
 */
function passesOutputOn(script: string): boolean {
  const tokens = splitTokens(script.replace(DISCARD, ' ').replaceAll('||', ';'));
  const start = tokens.findIndex((token) => token === '|' || token.includes('>'));
  if (start === -1) return false;
  const [, ...later] = splitCommands(tokens.slice(start).join(' '));
  return later.some((words) => words.length > 0 && !READER.test(words.join(' ')));
}

/** An interpreter runs text unless it gets a file or a module, as in `sh build.sh`. */
function evaluatesText(word: string, index: number, words: readonly string[]): boolean {
  if (EVALUATOR.test(unquote(word))) return true;
  const next = words[index + 1] ?? '';
  return INTERPRETER.test(unquote(word)) && !/^(?:-m|[\w./-]*\w\.\w+)$/.test(next);
}

/** Returns whether a file starts a command with the variable that `before` is about to set. */
function runsVariableOf(before: string, file: string): boolean {
  const name = ASSIGNMENT.exec(readPosition(lastLine(before)).word)?.[1];
  if (name === undefined) return false;
  const start = String.raw`(?:^|[;&|(\x60]|\b(?:eval|exec|sudo)|-c)[ \t]*["']?`;
  return new RegExp(String.raw`${start}\$\{?${name}\b`, 'm').test(file);
}

/** Returns the words of each command in a script. */
function splitCommands(script: string): string[][] {
  const commands: string[][] = [[]];
  for (const token of splitTokens(script)) {
    if (SEPARATOR.test(token)) commands.push([]);
    else commands.at(-1)?.push(token);
  }
  return commands;
}

function splitTokens(script: string): string[] {
  return script.replaceAll('\\\n', '').match(SHELL_TOKEN) ?? [];
}

function isRunner(word: string): boolean {
  return [INTERPRETER, EVALUATOR, WRAPPER].some((pattern) => pattern.test(unquote(word)));
}

function unquote(word: string): string {
  return word.replace(/["'\\]/g, '');
}
