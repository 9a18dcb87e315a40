// Changes a settings file that people also edit by hand.
import { access, constants, readFile, realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

import { makeFolder, orMissing, replaceFile } from '@aepkit/utils/files';
import { parse, stringify } from 'smol-toml';

import { ConfigError } from './errors.js';
import { resolveSettings, resolveSome } from './resolve.js';
import type { Settings } from './setting.js';

/** New values by key, with the types that the settings file has. Null removes a setting. */
export type SettingChanges = Readonly<
  Record<string, string | number | boolean | readonly string[] | null>
>;

const STRING = String.raw`"(?:[^"\\\n]|\\.)*"|'[^'\n]*'`;
/** A list can span lines, and have comments. */
const LIST = String.raw`\[(?:${STRING}|#.*\r?\n|[\s,])*\]`;
const VALUE = String.raw`(?:${STRING}|${LIST}|[^"'#\s]+)`;

/**
 * Returns the text of a settings file with new values. Comments, order and all other lines are
 * preserved.
 * @throws {@link ConfigError} for a file or a value that is not valid, and if a value cannot be
 *   replaced without touching others.
 */
export function changeSettings(
  settings: Settings,
  file: { readonly text: string; readonly name: string },
  changes: SettingChanges,
): string {
  const entries = Object.entries(changes);
  // Throws for a change of an unknown key, and if the file was invalid before the change.
  const options = Object.fromEntries(entries.map(([key, value]) => [key, value ?? undefined]));
  resolveSettings(settings, { options });
  resolveSome(settings, { file });

  let { text } = file;
  for (const [key, value] of entries) text = changeLine(text, key, value);
  resolveSome(settings, { file: { text, name: file.name } });

  // The patterns do not know all of TOML, so this checks that nothing else has changed.
  const wanted = Object.entries({ ...parse(file.text), ...changes }).filter(
    ([, value]) => value !== null,
  );
  if (isDeepStrictEqual({ ...parse(text) }, Object.fromEntries(wanted))) return text;
  throw new ConfigError(
    'invalid-file',
    '',
    'file',
    `cannot change ${Object.keys(changes).join(', ')} in ${file.name} without changing other lines. Edit the file yourself`,
  );
}

/** A comment after the value stays, unless the whole line is removed. */
function changeLine(text: string, key: string, value: SettingChanges[string]): string {
  const assignment = String.raw`^[ \t]*(?:${key}|"${key}"|'${key}')[ \t]*=[ \t]*${VALUE}`;
  const lineEnd = String.raw`[ \t]*(?:#.*)?(?:\r?\n|$)`;
  if (value === null) return text.replace(new RegExp(assignment + lineEnd, 'm'), '');

  const line = stringify({ [key]: value }).trim();
  const old = new RegExp(`${assignment}(?=${lineEnd})`, 'm');
  if (old.test(text)) return text.replace(old, () => line);
  const eol = text.includes('\r\n') ? '\r\n' : '\n';
  return `${text}${text === '' || text.endsWith('\n') ? '' : eol}${line}${eol}`;
}

/**
 * Writes new values into a settings file, as {@link changeSettings} does. It follows a symbolic
 * link. The file is made private if it's new or gains a secret.
 * @param check gets the new text before it is written. If it rejects, the file stays as it is
 * @throws {@link ConfigError}, also `unwritable-file`
 */
export async function saveSettings(
  settings: Settings,
  name: string,
  changes: SettingChanges,
  check?: (text: string) => Promise<void>,
): Promise<void> {
  const fail = (error: unknown): never => {
    const message = `cannot change the settings file ${name}: ${(error as Error).message}`;
    throw new ConfigError('unwritable-file', '', 'file', message);
  };
  const before = await readText(name).catch(fail);
  const after = changeSettings(settings, { text: before, name }, changes);
  await check?.(after);
  const hasSecret = Object.keys(changes).some((key) => settings[key]?.secret === true);
  if (after !== before) await replaceText(name, { before, after, hasSecret }).catch(fail);
}

async function readText(name: string): Promise<string> {
  return new TextDecoder('utf-8', { fatal: true }).decode(await orMissing(readFile(name)));
}

async function replaceText(
  name: string,
  { before, after, hasSecret }: { before: string; after: string; hasSecret: boolean },
): Promise<void> {
  const target = (await orMissing(realpath(name))) ?? name;
  const stats = await orMissing(stat(target));
  // `replaceFile` would succeed even for a read-only file.
  if (stats !== undefined) await access(target, constants.W_OK);
  makeFolder(dirname(target), 0o755);
  await replaceFile(target, after, {
    mode: stats === undefined || hasSecret ? 0o600 : stats.mode & 0o777,
    sync: true,
    async check() {
      if ((await readText(name)) === before) return;
      throw new Error('another program has changed it at the same time. Try again');
    },
  });
}
