import { isUnambiguousName } from '../names.js';
import { looksSecret, MIN_LENGTH } from '../values.js';

/** Tests whether a cell is secret. Undefined for a column that holds no secrets. */
export type ColumnCheck = ((value: string) => boolean) | undefined;

/** How databases and reports print an empty or hidden cell. */
const NO_VALUE = /^(?:null|\\N|\*+|-+)$/i;
const PASSWORD_HEADING = /pass/i;

/** Returns the check for the cells under a heading. */
export function columnCheck(heading: string): ColumnCheck {
  const name = heading.trim().replace(/^["`]|["`]$/g, '');
  if (!isUnambiguousName(name)) return undefined;
  if (PASSWORD_HEADING.test(name)) return (value) => !NO_VALUE.test(value);
  // Be stricter for other names: docs and parsers list tokens, and Kubernetes counts secrets.
  return (value) => looksSecret(value, MIN_LENGTH.password);
}
