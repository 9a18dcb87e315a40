// Formatting helpers. All times are in epoch milliseconds.
import { visibleText as visible } from '@aepkit/model/activity';
import { formatCount } from '@aepkit/utils';

// These are shared with the CLI, notifications and exports.
export {
  formatAge,
  formatAgo,
  formatCallDuration,
  formatClock,
  formatCost,
  formatDate,
  formatDuration,
  formatSeconds,
  formatTime,
  formatUsedTokens,
  formatWhen,
  nameTool,
  startOfDay,
} from '@aepkit/model/activity';
// `visible` escapes characters that could hide part of a string. Use it for all agent text.
export { visible };

export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
const SHORT_HASH_CHARS = 7;

/** Adds thousands separators, as in `1,284`. */
export function formatNumber(value: number): string {
  return value.toLocaleString('en');
}

/** Returns a summary such as `12 tool calls, 3 failed`. */
export function formatCalls({ calls, failedCalls }: Record<'calls' | 'failedCalls', number>) {
  return formatCount(calls, 'tool call') + (failedCalls ? `, ${failedCalls} failed` : '');
}

/** Capitalizes one of the monitor's lowercase messages, unless it starts with `aep` or `aepkit`. */
export function sentence(text: string): string {
  return visible(text.replace(/^(?!aep)./, (first) => first.toUpperCase()));
}

/** Splits a path after its last separator. */
export function splitPath(path: string): { readonly folder: string; readonly base: string } {
  const end = Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1;
  return { folder: path.slice(0, end), base: path.slice(end) };
}

/** Joins items as in `a, b, and c`. */
export function formatList(items: readonly string[]): string {
  return new Intl.ListFormat('en').format(items);
}

/** Joins the non-empty parts as in `shop · main`. */
export function joinParts(parts: readonly (string | false | null | undefined)[]): string {
  return parts.filter(Boolean).join(' · ');
}

export function shortHash(hash: string): string {
  return visible(hash.slice(0, SHORT_HASH_CHARS));
}

/** The browser doesn't know the home folder, so this recognizes the usual ones. */
export function withTilde(file: string): string {
  return file.replace(/^\/(?:home\/[^/]+|Users\/[^/]+|root)(?=\/)/, '~');
}

export function toUnicodeEscape(char: string): string {
  return `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`;
}
