import type { Resolved } from './resolve.js';
import { type Setting, type Settings, variableName } from './setting.js';

/** Renders a Markdown reference table for the settings. */
export function settingsTable(settings: Settings): string {
  const rows = Object.entries(settings).map(([key, setting]) => {
    const range = setting.range === undefined ? '' : ` ${withUnit(setting.range, setting)}.`;
    const cells = [
      `\`${key}\``,
      setting.flag === false ? '' : `\`${flagUsage(key, setting)}\``,
      `\`${variableName(key, setting)}\``,
      defaultText(setting),
      `${setting.help}${range}`,
    ];
    return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  });
  return [
    '| File | Flag | Environment | Default | Meaning |',
    '|---|---|---|---|---|',
    ...rows,
  ].join('\n');
}

/**
 * Formats a flag for usage text, such as `--port <n>`. A switch that defaults to off takes no
 * value.
 */
export function flagUsage(key: string, setting: Setting): string {
  return setting.default === false ? `--${key}` : `--${key} <${setting.placeholder}>`;
}

/** Returns a flag's help text, including its default. */
export function flagHelp(setting: Setting): string {
  const valueText =
    typeof setting.default === 'boolean' ? '' : defaultText(setting).replaceAll('`', '');
  const help = setting.help.replace(/\.$/, '');
  return valueText === '' ? help : `${help} (default: ${withUnit(valueText, setting)})`;
}

const withUnit = (amount: string, { unit }: Setting): string =>
  unit === undefined ? amount : `${amount} ${unit}`;

/**
 * Returns the effective values and where they come from, one line each: `port = 8787 (default)`.
 * Secrets show as `(set)`.
 */
export function describeSettings<T extends Settings>(
  settings: T,
  { values, origins }: Resolved<T>,
): string {
  return Object.entries(settings)
    .map(([key, setting]) => {
      const value: unknown = values[key];
      const isSecret = setting.secret === true || [value].flat().some(hasCredentials);
      const valueText = isSecret ? '(set)' : JSON.stringify(value);
      return `${key} = ${value === undefined ? '(none)' : valueText} (${origins[key] ?? 'default'})`;
    })
    .join('\n');
}

/**
 * Patterns for URLs that embed a secret. Except in PostgreSQL, a lone user name can be a token.
 * `URL` would miss some, since it can't parse several hosts, or a password containing `/` or `#`.
 */
const CREDENTIALS = [
  /:\/\/.*:.*@/,
  /^https?:\/\/[^/]*@/i,
  /^(?!http|postgres)[^/]*:\/\/.*@/i,
  /(?:pass|password|secret|token)=/i,
];

const hasCredentials = (value: unknown): boolean =>
  CREDENTIALS.some((pattern) => pattern.test(String(value)));

function defaultText(setting: Setting): string {
  if (setting.defaultText !== undefined) return setting.defaultText;
  const { default: value } = setting;
  if (value === undefined || (Array.isArray(value) && value.length === 0)) return '';
  return `\`${String(value)}\``;
}
