// The settings that set-up asks for. No other setting can be changed through the API.
import { readSettings, replaceSettings } from '@aepkit/agents/hooks';
import type { Chosen } from '@aepkit/api';
import {
  changeSettings,
  configPath,
  loadSomeSettings,
  type SettingChanges,
  type SettingSources,
  variableName,
} from '@aepkit/config';
import { RouteError } from '@aepkit/plugin';

import { hookSettings, type HookValues } from './settings.js';

const CHOICES = { capture: hookSettings.capture, autostart: hookSettings.autostart };

/** Returns the choices in force, and where each comes from. */
export function readChoices({ capture, autostart }: HookValues, sources: SettingSources): Chosen {
  // Without a file, a program has passed the values. The page cannot change them, as with flags.
  const origins =
    configPath(sources) === undefined ? undefined : loadSomeSettings(CHOICES, sources).origins;
  return {
    capture: { value: capture, origin: origins?.capture ?? 'flag' },
    autostart: { value: autostart, origin: origins?.autostart ?? 'flag' },
  };
}

/**
 * Writes choices into the settings file. Throws RouteError `setting-fixed` if a flag or a variable
 * beats the file.
 */
export async function choose(changes: SettingChanges, sources: SettingSources): Promise<void> {
  const file = configPath(sources);
  if (file === undefined) {
    throw new RouteError(409, 'setting-fixed', 'this collector has no settings file');
  }

  for (const [setting, origin] of Object.entries(loadSomeSettings(CHOICES, sources).origins)) {
    if (!(setting in changes) || origin === 'file' || origin === 'default') continue;
    const name = origin === 'flag' ? `--${setting}` : variableName(setting);
    throw new RouteError(
      409,
      'setting-fixed',
      `${name} decides this. To choose it here, start the collector without ${name}`,
    );
  }
  await saveChoices(file, changes);
}

/**
 * Writes `capture` or `autostart` into a settings file, which only its owner can read if it is new.
 * Throws ConfigError and HookError.
 */
export async function saveChoices(file: string, changes: SettingChanges): Promise<void> {
  const before = await readSettings(file);
  const after = changeSettings(CHOICES, { text: before ?? '', name: file }, changes);
  if (after !== before) await replaceSettings(file, { before, after });
}
