import { isRfc3339, type JsonObject, SEVERITIES } from '@aepkit/envelope';
import { Command, InvalidArgumentError } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf } from './command.js';

/** Flag that selects a collector. */
export const URL_FLAG = ['--url <url>', 'URL of the collector (default: AEP_URL, or your own collector)'] as const;
/** Flag that selects a token. */
export const TOKEN_FLAG = ['--token-file <file>', 'File with a token that has the scope control (default: the key of your own collector, or AEP_TOKEN)'] as const;
/** Flag that selects a data folder. */
export const DATA_FLAG = ['--data <folder>', 'Data folder (default: the one of your collector)'] as const;
/** Help for flags that take a time. */
export const TIMES = '2026-01-31T08:00:00Z, 2026-01-31, or how long ago, such as 2h or 7d';

/** Parses the value of a flag: a whole number of at least 1. */
export function positive(text: string): number {
  return wholeNumber(text, 1);
}

/** Parses the value of a flag: a whole number of at least 0. */
export function whole(text: string): number {
  return wholeNumber(text, 0);
}

function wholeNumber(text: string, least: number): number {
  const value = /^\d{1,16}$/.test(text) ? Number(text) : NaN;
  if (!(value >= least && Number.isSafeInteger(value))) throw new InvalidArgumentError(`Use a whole number of at least ${least}.`);
  return value;
}

const UNITS_MS: Readonly<Record<string, number | undefined>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };

/**
 * Returns the time of a flag in milliseconds since 1970. The flag has an RFC 3339 time, a date (from midnight, local time), or how long ago:
 * `90s`, `30m`, `2h`, `7d`, `1w`. With `direction` 1, such a duration leads into the future. Throws CliError.
 */
export function timeOfFlag(flag: string, text: string, now: number = Date.now(), direction: -1 | 1 = -1): number {
  const ago = /^(\d{1,9})([smhdw])$/.exec(text);
  const date = /^\d{4}-\d{2}-\d{2}$/.test(text);
  const time = ago !== null ? now + direction * Number(ago[1]) * (UNITS_MS[ago[2] ?? ''] ?? NaN) : date ? Date.parse(`${text}T00:00:00`) : isRfc3339(text) ? Date.parse(text) : NaN;
  if (Number.isNaN(time)) throw new CliError(`--${flag} must be a time such as 2026-01-31T08:00:00Z or 2026-01-31, or how long ${direction === 1 ? 'from now' : 'ago'}: 90s, 30m, 2h, 7d`, EXIT.usage);
  return Math.max(0, Math.floor(time));
}

/** Returns the value of `--severity`. Throws CliError if it is not a severity. */
export function severityFlag(text: string): string {
  if (!SEVERITIES.some((level) => level === text)) throw new CliError(`--severity must be one of ${SEVERITIES.join(', ')}`, EXIT.usage);
  return text;
}

/** Creates a command with the flags that filter Events. */
export function filterCommand(name: string) {
  return new Command(name)
    .option('--type <type...>', 'Only these types, such as run.failed, or tool.* for all tool types')
    .option('--session <session...>', 'Only these sessions: their ids, or at least four first characters')
    .option('--agent <agent...>', 'Only these agents, such as claude-code')
    .option('--source <source...>', 'Only these sources (URIs)')
    .option('--severity <level>', 'Only this severity and higher: debug, info, notice, warning, error or critical')
    .option('--filter <json>', 'Filter in attr-match. Other filter flags add conditions to it')
    .option(...URL_FLAG);
}

/**
 * Returns the attr-match filter of the flags as JSON text. Without other flags, `--filter` is returned unchanged, and the collector checks it.
 */
export function filterOf(flags: FlagsOf<ReturnType<typeof filterCommand>>): string | undefined {
  const clauses: Record<string, JsonObject[string]> = {};
  for (const key of ['type', 'session', 'agent', 'source'] as const) {
    const values = flags[key];
    if (values !== undefined) clauses[key] = values.length === 1 ? (values[0] ?? '') : [...values];
  }
  if (flags.severity !== undefined) clauses.severity = { gte: severityFlag(flags.severity) };
  if (flags.filter === undefined) return Object.keys(clauses).length === 0 ? undefined : JSON.stringify(clauses);
  if (Object.keys(clauses).length === 0) return flags.filter;
  const base = jsonObjectFlag('filter', flags.filter);
  for (const key of Object.keys(clauses)) {
    if (Object.hasOwn(base, key)) throw new CliError(`--filter and --${key} both filter by ${key}. Use one of them`, EXIT.usage);
  }
  return JSON.stringify({ ...base, ...clauses });
}

/** Parses the value of a flag: a JSON object. Throws CliError. */
export function jsonObjectFlag(flag: string, text: string): JsonObject {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as JsonObject;
  } catch {
    // Same error as for JSON that is not an object.
  }
  throw new CliError(`--${flag} must be a JSON object`, EXIT.usage);
}
