// Browsers, terminals and phones reverse all that lies between two Hebrew or Arabic words. That can
// swap the arguments of `cp`, or move a `#` so that the rest of a command looks like a comment.

/** The whole blocks of right-to-left scripts, since even their unassigned characters count. */
const LETTERS = String.raw`[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefe\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]+`;
/** Persian spells with a non-joiner inside its words. */
const WORD = new RegExp(`(${LETTERS}(?:\u200c${LETTERS})*)`, 'gu');
const LEFT_TO_RIGHT_MARK = '\u200e';
/** ASCII other than digits and the punctuation of a sentence, such as a letter or an operator. */
const SYNTAX = /[^\P{ASCII}\s\d.,:?!'"()%-]/u;
/** A dot that ends no word or number is a path, or the command that runs a file. */
const LEADING_DOT = /(?<![\P{ASCII}\d][)"'%]?|\.)\./u;

/** Returns false for what can only be prose, such as a program's question in Hebrew. */
export function mayBeCommand(text: string): boolean {
  return SYNTAX.test(text) || LEADING_DOT.test(text);
}

/** Splits text so that the parts at odd indexes are its right-to-left words. */
export function splitAtRightToLeftWords(text: string): string[] {
  return text.split(WORD);
}

/**
 * Keeps the words of plain text in the order in which a shell reads them, by putting invisible
 * marks around each right-to-left one. Escape the text first, since that would escape these too.
 */
export function keepWordOrder(text: string): string {
  if (!mayBeCommand(text)) return text;
  return text.replace(WORD, `${LEFT_TO_RIGHT_MARK}$1${LEFT_TO_RIGHT_MARK}`);
}
