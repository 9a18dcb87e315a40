import { endpointSettings, type Settings, type SettingSources } from '@aepkit/config';
import { loadSomeSettings, lockSetting } from '@aepkit/config/internal';
import type { Plugin } from '@aepkit/plugin';

import type { EndpointDefinition } from './definition.js';
import { EndpointError } from './errors.js';

const KEY = 'disable-plugins';

/**
 * Applies the `disable-plugins` setting.
 *
 * @throws {@link EndpointError} if it names a plugin that isn't `optional`, or is still needed
 */
export function enabledPlugins(
  { role, name: server = role, plugins, optional = [] }: EndpointDefinition,
  sources: SettingSources,
): Plugin[] {
  const names = loadSomeSettings({ [KEY]: endpointSettings[KEY] }, sources).values[KEY];
  for (const name of names) {
    if (optional.includes(name)) continue;
    const isBuiltIn = plugins.some((plugin) => plugin.name === name);
    const reason = isBuiltIn ? `a ${server} can't run without it` : `no such plugin is built in`;
    const advice =
      optional.length === 0 ? `Remove ${KEY}` : `You can disable ${optional.join(', ')}`;
    throw cannotDisableError(name, `${reason}. ${advice}`);
  }

  const enabled = plugins.filter(({ name }) => !names.includes(name));
  for (const disabled of plugins.filter(({ name }) => names.includes(name))) {
    const dependent = enabled.find((plugin) => dependsOn(plugin, disabled));
    if (dependent === undefined) continue;
    const advice = optional.includes(dependent.name) ? `. Disable ${dependent.name}, too` : '';
    throw cannotDisableError(disabled.name, `the plugin ${dependent.name} needs it${advice}`);
  }
  return enabled;
}

/**
 * Locks the settings of disabled plugins to their defaults. Dropping them would silently ignore a
 * variable such as `AEP_IDENTITY_REQUIRED`, leaving the user to rely on a check that never runs.
 */
export function lockedSettings(disabled: readonly Plugin[]): Settings {
  return Object.fromEntries(
    disabled.flatMap(({ name, settings = {} }) =>
      Object.entries(settings).map(([key, setting]) => [
        key,
        lockSetting(setting, `${KEY} turns off ${name}`),
      ]),
    ),
  );
}

function dependsOn({ needs = {} }: Plugin, { provides = [] }: Plugin): boolean {
  return Object.values(needs).some(
    ({ name, isOptional }) =>
      isOptional !== true && provides.some((service) => service.name === name),
  );
}

function cannotDisableError(name: string, reason: string): EndpointError {
  return new EndpointError('plugin-unusable', `${KEY} cannot turn off ${name}: ${reason}`);
}
