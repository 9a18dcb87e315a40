// Parses just enough POSIX shell to tell which programs a line runs and whose exit status it
// returns. Nothing is expanded.
import { unwrap } from './shell-wrappers.js';

/** A program with its arguments. */
export interface ShellCommand {
  /**
   * Never empty. Quotes, redirections and wrappers such as `timeout 60` or `npx` are removed, and
   * the program has no folder.
   */
  readonly words: readonly string[];
  /** Whether it reads the output of the command before it. */
  readonly isPiped: boolean;
  /** Whether it depends on an earlier command's success or failure. */
  readonly isConditional: boolean;
  /** Whether the line only succeeds if this command does. A pipe, `;`, `||` or `&` hides that. */
  readonly setsStatus: boolean;
  /** With `&`, the line can end before this command does. */
  readonly isInBackground?: true;
  /** Whether `timeout` can stop it, which leaves no trace in its output. */
  readonly hasTimeLimit?: boolean;
  /** The `( )` and `bash -c` around it, such as `4/9/`. A `cd` inside one ends with it. */
  readonly subshell?: string;
  /** Its first here-document, which may be inside a `$(…)`. */
  readonly document?: Readonly<HereDocument> | undefined;
}

interface HereDocument {
  readonly delimiter: string;
  firstLine?: string;
}

const MAX_CHARS = 200_000;
const MAX_COMMANDS = 200;
const MAX_DEPTH = 8;

const PIPES = new Set(['|', '|&']);
const SEPARATORS = new Set([';', ';;', '&', '\n']);
const BLOCK_END = /^(?:done|fi|esac)$/;
const SHELLS = /^(?:ba|z|da|k|fi)?sh$|^(?:pwsh|powershell)$/;
const SCRIPT_FLAG = /^-(?:[a-z]*c|Command)$/;
/** After these, a command's status belongs to a condition or a loop. */
const KEYWORDS = new Set(['if', 'then', 'elif', 'else', 'while', 'until', 'do', '!']);
/** Commands that prepare or decorate the real ones, and are never why a line fails. */
const INCIDENTAL = new Set(
  'cd pushd popd export unset set echo printf true source . clear pwd sleep'.split(' '),
);

/** Whether a command only prepares or decorates the others of its line, as `cd` and `echo` do. */
export function isIncidental({ words: [program = ''] }: Pick<ShellCommand, 'words'>): boolean {
  return INCIDENTAL.has(program);
}

/** Returns a line's commands in order, including those inside `bash -c` and `( )`. */
export function parseShell(line: string): ShellCommand[] {
  const commands = new Parser(line.slice(0, MAX_CHARS), 0).readList();
  // What we haven't read may decide the status.
  const isWhole = line.length <= MAX_CHARS && commands.length < MAX_COMMANDS;
  return isWhole ? commands : commands.slice(0, MAX_COMMANDS).map(maskStatus);
}

const maskStatus = (command: ShellCommand): ShellCommand => ({ ...command, setsStatus: false });

const SPACE = /(?:[ \t\r]|\\\r?\n)*(?:#.*)?/y;
const OPERATOR = /&&|\|\||\|&?|;;?|&(?!>)|\n/y;
const REDIRECTION = /(?:\d?(?:<<<|<<-?|[<>]&|>>|>\||[<>](?!\())|&>>?)[ \t]*/y;
const OPENING = /\(|\{(?=\s)/y;
const CLOSING = /\)|\}(?![^\s;&|)])/y;
/** A part of a word: plain, in single quotes, or escaped. */
const PART = /([^\s;&|()<>'"\\`$]+|\$(?![('])|`[^`]*`?)|\$?'([^']*)'?|\\\r?\n|\\([^]?)/y;
const QUOTED_PART = /([^"\\$]+|\$(?!\())|\\\n|\\(["\\$`])|(\\)/y;
const SUBSTITUTION = /[$<>]\(/y;

class Parser {
  readonly #text: string;
  #depth: number;
  #offset = 0;
  #hasPipefail = false;
  readonly #documents: HereDocument[] = [];
  /** The index of the first here-document whose body starts after the current line. */
  #nextDocument = 0;

  constructor(text: string, depth: number) {
    this.#text = text;
    this.#depth = depth;
  }

  /** Reads up to the end of the text, or of the group that has just opened. */
  readList(): ShellCommand[] {
    let commands: ShellCommand[] = [];
    // The operator before the next command, or empty right after a command.
    let operator = ';';
    // Where the current pipeline starts, and the `&&` or `||` chain that contains it.
    let pipeline = { start: 0, operator };
    let chainStart = 0;
    while (commands.length < MAX_COMMANDS && !this.#consumeListEnd()) {
      const next = this.#consume(OPERATOR)?.[0];
      if (next === '\n') this.#skipHereDocuments();
      if (next === '&') commands = sendToBackground(commands, chainStart);
      if (next !== undefined) {
        // A line can break after an operator.
        if (next !== '\n' || operator === '') operator = next;
        continue;
      }

      const isPiped = PIPES.has(operator);
      if (!isPiped) pipeline = { start: commands.length, operator };
      if (SEPARATORS.has(operator)) chainStart = commands.length;
      if (this.#masksStatus(operator)) {
        commands = mapFrom(commands, isPiped ? pipeline.start : 0, maskStatus);
      }
      commands.push(...applyOperator(this.#readCommand(), pipeline.operator, isPiped));
      operator = '';
    }
    return commands;
  }

  #consumeListEnd(): boolean {
    this.#consume(SPACE);
    return this.#offset >= this.#text.length || this.#consume(CLOSING) !== null;
  }

  /** Whether an operator hides the exit status of the commands before it. */
  #masksStatus(operator: string): boolean {
    return PIPES.has(operator) ? !this.#hasPipefail : operator !== '&&';
  }

  #readCommand(): ShellCommand[] {
    const offset = this.#offset;
    const opening = this.#consume(OPENING)?.[0];
    const group = opening === undefined ? undefined : this.#readGroup();
    const documentsBefore = this.#documents.length;
    const rawWords = this.#readWords();
    const document = this.#documents[documentsBefore];
    if (group !== undefined) return opening === '(' ? inSubshell(group, offset) : group;

    const start = rawWords.findIndex((word) => !KEYWORDS.has(word));
    const words = unwrap(rawWords.slice(Math.max(0, start)));
    const [program] = words;
    if (program === undefined) return [];
    if (program === 'set' && words.includes('pipefail')) this.#hasPipefail = !words.includes('+o');

    const flagAt = SHELLS.test(program) ? words.findIndex((word) => SCRIPT_FLAG.test(word)) : -1;
    const commands =
      flagAt < 0 || this.#depth >= MAX_DEPTH
        ? [{ words, document, isPiped: false, isConditional: false, setsStatus: true }]
        : inSubshell(new Parser(words[flagAt + 1] ?? '', this.#depth + 1).readList(), offset);
    const hasTimeLimit = rawWords.slice(0, -words.length).some((word) => /^g?timeout$/.test(word));
    const timed = hasTimeLimit ? commands.map((each) => ({ ...each, hasTimeLimit })) : commands;
    return start === 0
      ? timed
      : timed.map((each) => ({ ...maskStatus(each), isConditional: true }));
  }

  #readGroup(): ShellCommand[] {
    if (this.#depth >= MAX_DEPTH) this.#offset = this.#text.length;
    const hadPipefail = this.#hasPipefail;
    this.#depth += 1;
    const commands = this.readList();
    this.#depth -= 1;
    // `pipefail` ends with its subshell. When in doubt, assume that it's off.
    this.#hasPipefail &&= hadPipefail;
    return commands;
  }

  #readWords(): string[] {
    const words: string[] = [];
    for (;;) {
      this.#consume(SPACE);
      const redirection = this.#consume(REDIRECTION)?.[0];
      const start = this.#offset;
      const word = this.#readWord();
      if (redirection === undefined && this.#offset === start) break;
      if (redirection === undefined) words.push(word);
      else if (/^\d?<<(?!<)/.test(redirection)) this.#documents.push({ delimiter: word });
    }
    // Skip unusual whitespace such as a form feed, or the parser would never advance.
    this.#consume(/[^\S\n]/y);
    return words;
  }

  #readWord(): string {
    let word = '';
    let isQuoted = false;
    for (;;) {
      const part = this.#consume(isQuoted ? QUOTED_PART : PART);
      if (part !== null) word += part[1] ?? part[2] ?? part[3] ?? '';
      else if (this.#consume(/"/y) !== null) isQuoted = !isQuoted;
      else if (this.#consume(SUBSTITUTION) === null) return word;
      else {
        // Its output is only an argument, so its commands don't count.
        this.#readGroup();
        word += '$()';
      }
    }
  }

  #skipHereDocuments(): void {
    for (const document of this.#documents.slice(this.#nextDocument)) {
      const { delimiter } = document;
      let line = this.#consume(/[^\n]*\n?/y)?.[0] ?? '';
      document.firstLine = line.trim();
      while (line !== '' && line.trim() !== delimiter) {
        line = this.#consume(/[^\n]*\n?/y)?.[0] ?? '';
      }
    }
    this.#nextDocument = this.#documents.length;
  }

  #consume(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#offset;
    const match = pattern.exec(this.#text);
    if (match !== null) this.#offset = pattern.lastIndex;
    return match;
  }
}

function mapFrom(
  commands: readonly ShellCommand[],
  start: number,
  update: (command: ShellCommand) => ShellCommand,
): ShellCommand[] {
  return commands.map((command, index) => (index < start ? command : update(command)));
}

/** Applies `&` to the last chain. Blocks aren't tracked, so `done &` covers all commands so far. */
function sendToBackground(commands: readonly ShellCommand[], chainStart: number): ShellCommand[] {
  const start = BLOCK_END.test(commands[chainStart]?.words[0] ?? '') ? 0 : chainStart;
  return mapFrom(commands, start, (command) => ({ ...maskStatus(command), isInBackground: true }));
}

function inSubshell(commands: readonly ShellCommand[], offset: number): ShellCommand[] {
  return commands.map((command) => ({
    ...command,
    subshell: `${offset}/${command.subshell ?? ''}`,
  }));
}

/** Applies the operator before a pipeline. With `||`, success doesn't prove that it ran. */
function applyOperator(
  commands: readonly ShellCommand[],
  operator: string,
  isPiped: boolean,
): ShellCommand[] {
  return commands.map((command) => ({
    ...command,
    isPiped: command.isPiped || isPiped,
    isConditional: command.isConditional || operator === '&&' || operator === '||',
    setsStatus: command.setsStatus && operator !== '||',
  }));
}
