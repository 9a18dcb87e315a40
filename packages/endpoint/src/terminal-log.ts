import { ownString } from '@aepkit/utils';

/** Keyed by pino's level numbers. */
const LEVELS: Readonly<Record<number, string>> = {
  10: 'trace',
  20: 'debug',
  30: 'info',
  40: 'warning',
  50: 'error',
  60: 'fatal',
};

interface LogRecord {
  readonly level: number;
  readonly time: number;
  readonly msg?: string;
  readonly err?: unknown;
}

/** Formats a JSON log line like `09:30:00 warning: a request was rejected (status=400)`. */
export function formatForTerminal(
  json: string,
  { withStack = false }: { readonly withStack?: boolean } = {},
): string {
  const { level, time, msg, err, ...fields } = JSON.parse(json) as LogRecord;
  const cause =
    err === undefined
      ? undefined
      : (ownString(err, withStack ? 'stack' : 'message') ?? formatValue(err));
  const text = [LEVELS[level], msg, cause].filter(Boolean).join(': ');
  const details = Object.entries(fields).map(([name, value]) => `${name}=${formatValue(value)}`);
  const line = details.length === 0 ? text : `${text} (${details.join(', ')})`;
  // Strip control characters, since peers can influence messages.
  return `${new Date(time).toTimeString().slice(0, 8)} ${line.replace(/[\p{Cc}\p{Cf}]/gu, ' ')}\n`;
}

function formatValue(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
