import { DECORATION, ESCAPE, ESCAPE_OR_MARGIN } from './decode.js';
import { DIFF } from './diff.js';
import type { Search } from './search.js';
import { TERMINAL_CODE } from './terminal.js';

/** The patterns that show that a text has to be decoded and read again. */
export const ENCODINGS: readonly Search[] = [
  TERMINAL_CODE,
  DIFF,
  DECORATION,
  ESCAPE_OR_MARGIN,
  ESCAPE,
];

export const ENCODING_BITS: number = ENCODINGS.reduce((bits, { bit }) => bits | bit, 0);
