// Exit codes, errors and flags shared by all commands.
import { parseFilter } from '@aepkit/attr-match';
import { type JsonObject, SEVERITIES } from '@aepkit/envelope';
import { findImpossibleValue } from '@aepkit/envelope/internal';
import { isObject, parseExactJson, stringifyExactJson, tryParseJson } from '@aepkit/utils';
import {
  Command,
  type CommandUnknownOpts,
  InvalidArgumentError,
  Option,
} from '@commander-js/extra-typings';

import { formatTime, isAheadWithoutYear, parseTime } from './time.js';

/**
 * Exit codes of `aep`. A command throws {@link CliError}, or sets `context.exitCode` if it has
 * already printed its result.
 */
export const EXIT = {
  ok: 0,
  /** The command failed, or its result is negative. */
  failure: 1,
  /** Invalid flags, arguments or settings. */
  usage: 2,
  /** An agent or the endpoint rejected a command. */
  rejected: 3,
  timeout: 4,
  /** Ctrl-C ended the command early. */
  interrupted: 130,
  /** The reader closed standard output early. A shell reports the same code for SIGPIPE. */
  brokenPipe: 141,
} as const;

/** An error that ends the command with one line on standard error. */
export class CliError extends Error {
  override readonly name = 'CliError';
  readonly exitCode: number;

  constructor(message: string, exitCode: number = EXIT.failure, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

/** Invalid flags, arguments or settings. */
export class UsageError extends CliError {
  constructor(message: string, options?: ErrorOptions) {
    super(message, EXIT.usage, options);
  }
}

/** The parsed flags of the command that a factory creates. */
export type FlagsOf<Create extends (...args: never[]) => { opts(): object }> = Readonly<
  ReturnType<ReturnType<Create>['opts']>
>;

export const URL_FLAG = [
  '--url <url>',
  'URL of the server (default: AEP_URL, or your own)',
] as const;
export const TOKEN_FLAG = [
  '--token-file <file>',
  'File containing a token with the control scope (default: AEP_TOKEN, or your owner token)',
] as const;
export const DATA_FLAG = [
  '--data <folder>',
  "Data folder (default: AEP_DATA, or the monitor's)",
] as const;
export const SINCE_FLAG = [
  '--since <time>',
  'Only at or after this time: 08:00, "2026-01-31 08:00", 2026-01-31T08:00:00Z, 2026-01-31, today, yesterday, or how long ago, such as 2h or 7d',
  pastTime,
] as const;
export const UNTIL_FLAG = ['--until <time>', 'Only before this time', pastTime] as const;

/** The values of `--since` and `--until`, in epoch milliseconds. */
export interface Period {
  readonly since?: number | undefined;
  readonly until?: number | undefined;
}

/** @throws {@link UsageError} if the period is empty */
export function checkPeriod({ since = -Infinity, until = Infinity }: Period): void {
  if (since >= until) throw new UsageError('--since must be before --until');
}

/** Returns a parser for a flag whose value is an integer of at least `min`. */
function integerParser(min: number): (text: string) => number {
  return (text) => {
    const value = /^\d{1,16}$/.test(text) ? Number(text) : NaN;
    if (Number.isSafeInteger(value) && value >= min) return value;
    throw new InvalidArgumentError(`Use a whole number of at least ${min}.`);
  };
}

/** Parses a flag value as an integer of at least 1. */
export const positive = integerParser(1);
/** Parses a flag value as an integer of at least 0. */
export const nonNegative = integerParser(0);

/**
 * Parses a repeatable flag into a list. Unlike a variadic flag, it doesn't swallow the arguments
 * that follow it.
 */
export function collect(value: string, previous: string[] | undefined): string[] {
  return [...(previous ?? []), value];
}

const UNITS_MS: Readonly<Record<string, number | undefined>> = {
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};

/** Parses a duration such as `90s` into milliseconds. */
function parseDuration(text: string): number | undefined {
  const [, count, unit = ''] = /^(\d{1,9})(\w)$/.exec(text) ?? [];
  const unitMs = UNITS_MS[unit];
  return unitMs === undefined ? undefined : Number(count) * unitMs;
}

/** Returns a parser that turns `90`, `90s` or `2m` into seconds, from 1 to `max`. */
export function secondsParser(max: number): (text: string) => number {
  return (text) => {
    const seconds = (parseDuration(text) ?? parseDuration(`${text}s`) ?? NaN) / 1000;
    if (seconds >= 1 && seconds <= max) return seconds;
    throw new InvalidArgumentError(`Use a duration from 1 to ${max} seconds, such as 90s or 2m.`);
  };
}

/** Parses a day, a time or an age such as `2h` into epoch milliseconds. */
export function pastTime(text: string): number {
  const time = parseTimeFlag(text, -1);
  // In January, `Dec 20` could be either year's, and everything is before the coming one.
  if (isAheadWithoutYear(text)) {
    const day = formatTime(time).slice('2026'.length, '2026-01-31'.length);
    const example = `${new Date(time).getFullYear() - 1}${day}`;
    throw new InvalidArgumentError(`That day is still to come. Add its year, as in ${example}.`);
  }
  return Math.max(0, time);
}

/** Like {@link pastTime}, but a duration counts forward, and a past time is an error. */
export function futureTime(text: string): number {
  const time = parseTimeFlag(text, 1);
  if (time <= Date.now()) throw new InvalidArgumentError('Use a time in the future, such as 90d.');
  return time;
}

/** Without quotes, the time of day would pass for an argument, such as a word to search for. */
export function checkTimesAreQuoted(args: readonly string[]): void {
  for (const [index, flag] of args.entries()) {
    if (!['--since', '--until', '--before'].includes(flag)) continue;
    const [day, clock] = args.slice(index + 1);
    if (clock?.includes(':') === true && parseTime(`${day} ${clock}`) !== undefined) {
      throw new UsageError(`put a date and its time in quotes: ${flag} "${day} ${clock}"`);
    }
  }
}

/** @param direction -1 if a duration counts back from now, 1 if it counts forward */
function parseTimeFlag(text: string, direction: -1 | 1): number {
  const durationMs = parseDuration(text);
  if (durationMs !== undefined) return Date.now() + direction * durationMs;
  const time = parseTime(text);
  if (time !== undefined) return time;
  throw new InvalidArgumentError(
    'Use a time such as 08:00, "2026-01-31 08:00", 2026-01-31T08:00:00Z, 2026-01-31, today or yesterday, or a duration: 90s, 2h, 7d. The day and time must exist in your time zone.',
  );
}

/**
 * Adds subcommands to a command that also has flags and an action of its own. A flag in front of a
 * subcommand is rejected: Commander would give it to the parent, and the subcommand would then act
 * on a different collector from the one the user named.
 */
export function addSubcommands(
  parent: CommandUnknownOpts,
  subcommands: readonly CommandUnknownOpts[],
): void {
  for (const subcommand of subcommands) parent.addCommand(subcommand);
  parent.hook('preSubcommand', (_parent, subcommand) => {
    const misplaced = parent.options.find(
      (option) => parent.getOptionValueSource(option.attributeName()) === 'cli',
    );
    if (misplaced === undefined) return;
    throw new UsageError(`put --${misplaced.name()} after ${subcommand.name()}`);
  });
}

/** Creates a command that talks to a collector, with the `--url` and `--json` flags. */
export function clientCommand(name: string) {
  return new Command(name).option(...URL_FLAG).option('--json', 'Print JSON, one object per line');
}

/** Creates a command with `--url` and the Event filter flags. */
export function filterCommand(name: string, urlHelp: string = URL_FLAG[1]) {
  return new Command(name)
    .option(
      '--type <type>',
      'Only this type, such as run.failed, or tool.* for all tool types (repeatable)',
      collect,
    )
    .option(
      '--session <session>',
      'Only this session, or all under a prefix such as cust-7/. With a monitor, the first four characters of a UUID are enough (repeatable)',
      collect,
    )
    .option('--agent <agent>', 'Only this agent, by name (repeatable)', collect)
    .option('--source <source>', 'Only this source URI (repeatable)', collect)
    .addOption(
      new Option('--severity <level>', 'Only this severity and higher').choices(SEVERITIES),
    )
    .option(
      '--filter <json>',
      'Only Events with these attributes, such as {"type":"tool.*"}. Other filter flags add conditions to it',
    )
    .option(URL_FLAG[0], urlHelp);
}

/**
 * Combines the filter flags into an `@aepkit/attr-match` filter, as JSON text. On its own,
 * `--filter` is passed through for the collector to validate.
 *
 * @throws {@link CliError} if the flags conflict, or have a value that no Event can match
 */
export function toFilter(flags: FlagsOf<typeof filterCommand>): string | undefined {
  // `aep sessions --agent` takes commas, so people try them here too.
  if (flags.agent?.some((name) => name.includes(',')) === true) {
    throw new UsageError('--agent takes one name here. Repeat the flag for more');
  }
  const clauses: Record<string, JsonObject[string]> = {};
  for (const name of ['type', 'session', 'agent', 'source'] as const) {
    const values = flags[name];
    if (values !== undefined) clauses[name] = values.length === 1 ? (values[0] ?? '') : [...values];
  }
  if (flags.severity !== undefined) clauses.severity = { gte: flags.severity };
  const base = jsonObjectFlag('filter', flags.filter ?? '{}');
  const problem = findImpossibleValue(base) ?? findImpossibleValue(clauses);
  if (problem !== undefined) throw new UsageError(problem);
  if (Object.keys(clauses).length === 0) return flags.filter;

  for (const name of Object.keys(clauses)) {
    if (Object.hasOwn(base, name)) {
      throw new UsageError(`--filter and --${name} both filter by ${name}. Use one of them`);
    }
  }
  // Merging would drop a member that occurs twice.
  parseFilter(flags.filter ?? '{}');
  return stringifyExactJson({ ...base, ...clauses });
}

/**
 * Parses a flag's value as a JSON object. An integer that would be rounded becomes a `bigint`.
 *
 * @throws {@link CliError} if it's anything else
 */
export function jsonObjectFlag(flag: string, text: string): JsonObject {
  if (!isObject(tryParseJson(text))) {
    throw new UsageError(`--${flag} must be a JSON object, such as '{"name":"value"}'`);
  }
  return parseExactJson(text) as JsonObject;
}
