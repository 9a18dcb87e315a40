import type { Resolved } from './resolve.js';
import type { Setting, Settings } from './setting.js';
import { settingGroups } from './settings.js';

const INTRODUCTION = `# Settings

You need none of these to start. You can set each one in three ways. The first beats the others:

1. a flag: \`aep collector --port 9000\`
2. an environment variable: \`AEP_PORT=9000 aep collector\`
3. a line in your settings file (TOML): \`port = 9000\`

The collector and the other commands share that file. On Linux it is \`~/.config/aepkit/config.toml\`, on macOS
\`~/Library/Application Support/aepkit/config.toml\`, on Windows \`%APPDATA%\\aepkit\\config.toml\`. \`--config\` or \`AEP_CONFIG\` names another one. A
relay reads only a file that is named.

\`aep config check\` shows which settings are in force and where each comes from. \`aep config check relay\` does the same for the relay. Both
programs can share a file and an environment: each ignores the settings of the other.`;

/** Returns the reference of all settings, in Markdown. */
export function settingsReference(): string {
  const tables = Object.entries(settingGroups).map(
    ([heading, settings]) => `## ${heading}\n\n${table(settings)}`,
  );
  return [INTRODUCTION, ...tables].join('\n\n');
}

function table(settings: Settings): string {
  const rows = Object.entries(settings).map(([key, setting]) => {
    const range = setting.range === undefined ? '' : ` ${withUnit(setting.range, setting)}.`;
    const cells = [
      `\`${key}\``,
      setting.flag === false ? '' : `\`${flagUsage(key, setting)}\``,
      `\`${setting.env}\``,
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
 * Returns a flag as a usage text shows it, such as `--port <n>`. A switch that is off by default
 * needs no value.
 */
export function flagUsage(key: string, setting: Setting): string {
  return setting.default === false ? `--${key}` : `--${key} <${setting.placeholder}>`;
}

/** Returns the help text of a flag, with its default. */
export function flagHelp(setting: Setting): string {
  const shown =
    typeof setting.default === 'boolean' ? '' : defaultText(setting).replaceAll('`', '');
  const help = setting.help.replace(/\.$/, '');
  return shown === '' ? help : `${help} (default: ${withUnit(shown, setting)})`;
}

const withUnit = (amount: string, { unit }: Setting): string =>
  unit === undefined ? amount : `${amount} ${unit}`;

/**
 * Returns the values in force and where they come from, one line each: `port = 8787 (default)`.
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
      const shown = isSecret ? '(set)' : JSON.stringify(value);
      return `${key} = ${value === undefined ? '(none)' : shown} (${origins[key] ?? 'default'})`;
    })
    .join('\n');
}

/**
 * Forms of an address with a secret. Programs reject such an address, but they log their settings
 * before that. `URL` cannot find them all: it rejects a password that contains `/` or `#`.
 */
const CREDENTIALS = [/:\/\/.*:.*@/, /^https?:\/\/[^/]*@/i, /\b(?:password|access_token)=/];

const hasCredentials = (value: unknown): boolean =>
  CREDENTIALS.some((pattern) => pattern.test(String(value)));

function defaultText(setting: Setting): string {
  if (setting.defaultText !== undefined) return setting.defaultText;
  const { default: value } = setting;
  if (value === undefined || (Array.isArray(value) && value.length === 0)) return '';
  return `\`${String(value)}\``;
}
