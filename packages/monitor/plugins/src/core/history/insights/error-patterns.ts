// Reduces an error line to the words that stay the same each time the error occurs.

/** Stands for a path, id, number or time. */
export const VARIABLE = '*';

const MAX_LINE_CHARS = 400;
const MAX_WORDS = 30;

/** Each shell has its own wording, and puts its name and a line number in front. */
const MISSING_PROGRAM = [
  /command not found: ([^\s:]+)$/,
  /(?:^|\s)([^\s:]+): command not found$/,
  /sh: (?:\d+: )?([^\s:]+): not found$/,
  /'([^\s']+)' is not recognized as /,
];

const URL_PATH = /\b[a-z]+:\/\/(?:[^\s/@]*@)?([^\s/:]*)\S*/g;
const QUOTED_PATH = /(?<!\w)(['"`‘“])[^'"`’”/\\]*[/\\][^'"`’”]*['"`’”]/g;
const WORD = /[\p{L}\p{N}*/\\](?:[\p{L}\p{N}_./\\@~+-]*[\p{L}\p{N}/\\])?/gu;
/** Such as `TS2307`, `E0432` or `P1001`. */
const ERROR_CODE = /^[A-Z]{1,5}\d{3,5}$/;
const PATH_OR_ID = /[\d/\\]|\.[a-z]{1,5}$/;
const DATE_WORD =
  /^(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|[AP]M)$/;
const UNIT = /^(?:m?s|sec|min|second|minute|hour|day|byte|[kmgt]i?b)s?$/i;

/** Returns the program that a shell couldn't find, if the line says so. */
export function findMissingProgram(line: string): string | undefined {
  const start = line.slice(0, MAX_LINE_CHARS);
  return MISSING_PROGRAM.map((wording) => wording.exec(start)?.[1]).find(Boolean);
}

/** Returns a line's words in lower case, with one {@link VARIABLE} for each part that varies. */
export function toPattern(line: string): string {
  const text = line
    .slice(0, MAX_LINE_CHARS)
    .replace(URL_PATH, (_url, host: string) => host.replaceAll('.', '_'))
    .replace(QUOTED_PATH, VARIABLE);
  const words: string[] = [];
  for (const word of text.match(WORD) ?? []) {
    const followsVariable = words.at(-1) === VARIABLE;
    if (isVariable(word) || (followsVariable && UNIT.test(word))) {
      if (!followsVariable) words.push(VARIABLE);
    } else {
      // "1 error" and "2 errors" are the same.
      words.push(followsVariable ? word.toLowerCase().replace(/s$/, '') : word.toLowerCase());
    }
  }
  return words.slice(0, MAX_WORDS).join(' ');
}

function isVariable(word: string): boolean {
  if (ERROR_CODE.test(word)) return false;
  return word === VARIABLE || PATH_OR_ID.test(word) || DATE_WORD.test(word);
}
