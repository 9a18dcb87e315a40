// Changes a settings file that people also edit by hand.
import { access, constants, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

import { errorMessage } from '@aepkit/utils';
import {
  makeFolder,
  orMissing,
  readRegularTextFile,
  replaceFile,
  resolveLinks,
} from '@aepkit/utils/files';
import { parse, stringify } from 'smol-toml';

import { ConfigError } from './errors.js';
import { checkKeys, resolveSome } from './resolve.js';
import type { Settings } from './setting.js';

/** New values by key, typed as in the settings file. `null` removes a setting. */
export type SettingChanges = Readonly<
  Record<string, string | number | boolean | readonly string[] | null>
>;

const STRING = String.raw`"(?:[^"\\\n]|\\.)*"|'[^'\n]*'`;
/** A list can span lines, and have comments. */
const LIST = String.raw`\[(?:${STRING}|#.*\r?\n|[\s,])*\]`;
const VALUE = String.raw`(?:${STRING}|${LIST}|[^"'#\s]+)`;

/**
 * Returns a settings file's text with the changes applied, preserving comments, order and all other
 * lines.
 *
 * @throws {@link ConfigError} if the file or a value is invalid, or if a value can't be replaced
 * without affecting others.
 */
export function changeSettings(
  settings: Settings,
  file: { readonly text: string; readonly name: string },
  changes: SettingChanges,
): string {
  const entries = Object.entries(changes);
  // Reject unknown keys, and a file that's already invalid.
  const options = Object.fromEntries(entries.map(([key, value]) => [key, value ?? undefined]));
  checkKeys(settings, { options });
  resolveSome(settings, { options });
  resolveSome(settings, { file });

  let { text } = file;
  for (const [key, value] of entries) text = changeLine(text, key, value);
  resolveSome(settings, { file: { text, name: file.name } });

  // The patterns cover only part of TOML, so verify that nothing else changed.
  const expectedEntries = Object.entries({ ...parse(file.text), ...changes }).filter(
    ([, value]) => value !== null,
  );
  if (isDeepStrictEqual({ ...parse(text) }, Object.fromEntries(expectedEntries))) return text;
  throw new ConfigError(
    'invalid-file',
    '',
    'file',
    `cannot change ${Object.keys(changes).join(', ')} in ${file.name} without changing other lines. Edit the file yourself`,
  );
}

/** Keeps a trailing comment, unless the whole line is removed. */
function changeLine(text: string, key: string, value: SettingChanges[string]): string {
  const assignment = String.raw`^[ \t]*(?:${key}|"${key}"|'${key}')[ \t]*=[ \t]*${VALUE}`;
  const lineEnd = String.raw`[ \t]*(?:#.*)?(?:\r?\n|$)`;
  if (value === null) return text.replace(new RegExp(assignment + lineEnd, 'm'), '');

  const line = stringify({ [key]: value }).trim();
  const existingLine = new RegExp(`${assignment}(?=${lineEnd})`, 'm');
  if (existingLine.test(text)) return text.replace(existingLine, () => line);
  const eol = text.includes('\r\n') ? '\r\n' : '\n';
  return `${text}${text === '' || text.endsWith('\n') ? '' : eol}${line}${eol}`;
}

/**
 * Applies {@link changeSettings} to a file, following symbolic links. The file is made private if
 * it's new or gains a secret.
 *
 * @param check receives the new text before it's written, and can reject to cancel the change
 * @throws {@link ConfigError} as `changeSettings` does, or with `unwritable-file`.
 */
export async function saveSettings(
  settings: Settings,
  name: string,
  changes: SettingChanges,
  check?: (text: string) => Promise<void>,
): Promise<void> {
  const fail = (error: unknown): never => {
    const message = `cannot change the settings file ${name}: ${errorMessage(error)}`;
    const failure = new ConfigError('unwritable-file', '', 'file', message);
    failure.cause = error;
    throw failure;
  };
  const before = await readText(name).catch(fail);
  const after = changeSettings(settings, { text: before, name }, changes);
  await check?.(after);
  const hasSecret = Object.keys(changes).some((key) => settings[key]?.secret === true);
  if (after !== before) await replaceText(name, { before, after, hasSecret }).catch(fail);
}

async function readText(name: string): Promise<string> {
  return (await orMissing(stat(name))) === undefined ? '' : readRegularTextFile(name);
}

async function replaceText(
  name: string,
  { before, after, hasSecret }: { before: string; after: string; hasSecret: boolean },
): Promise<void> {
  const target = await resolveLinks(name);
  const stats = await orMissing(stat(target));
  // `replaceFile` would succeed even for a read-only file.
  if (stats !== undefined) await access(target, constants.W_OK);
  makeFolder(dirname(target), 0o755);
  await replaceFile(target, after, {
    mode: stats === undefined || hasSecret ? 0o600 : stats.mode & 0o777,
    async check() {
      if ((await readText(name)) === before) return;
      throw new Error('another program changed it in the meantime. Try again');
    },
  });
}
