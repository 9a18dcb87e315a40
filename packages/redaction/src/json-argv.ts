import { type Edit, mergeEdits } from './edit.js';
import { type JsonPart, redactPart } from './json-secrets.js';
import { textBefore } from './text.js';

/** The program may be named before the list, as in `{ "command": "mysql", "args": [`. */
const PROGRAM_LOOKBACK_CHARS = 64;

/**
 * Reads a JSON list such as `["mysql", "-psecret"]` as the command line that it stands for, and
 * returns edits that keep the JSON valid.
 */
export function findArgvEdits(
  source: string,
  items: readonly JsonPart[],
  findEdits: (commandLine: string) => readonly Edit[],
): Edit[] {
  // An argument list may include numbers, but no lists or objects.
  if (items.some(({ parts }) => parts !== undefined)) return [];
  const args = items.filter(({ kind }) => kind === 'string');
  const [first] = args;
  if (first === undefined || !args.some(({ text }) => text.startsWith('-'))) return [];

  const words = textBefore(source, first.start, PROGRAM_LOOKBACK_CHARS).replace(/[^\w-]+/g, ' ');
  const commandLine = words + source.slice(first.start, args.at(-1)?.end);
  const shift = first.start - words.length;
  const edits = mergeEdits(findEdits(commandLine)).map((edit) => ({
    ...edit,
    start: edit.start + shift,
    end: edit.end + shift,
  }));
  return confineToArgs(source, args, edits);
}

/** Splits edits so that each stays within one argument. Both lists must be sorted. */
function confineToArgs(source: string, args: readonly JsonPart[], edits: readonly Edit[]): Edit[] {
  const confined: Edit[] = [];
  let next = 0;
  for (const arg of args) {
    for (let edit = edits[next]; edit !== undefined && edit.start < arg.end; edit = edits[next]) {
      if (edit.end > arg.start) confined.push(isSafe(edit, arg, source) ? edit : redactPart(arg));
      // The edit may continue in the next argument.
      if (edit.end > arg.end) break;
      next += 1;
    }
  }
  return confined;
}

/** Whether an edit can't remove a quote or split an escape, which would break the JSON. */
function isSafe(edit: Edit, { start, end }: JsonPart, source: string): boolean {
  return start < edit.start && edit.end < end && !source.slice(start, end).includes('\\');
}
