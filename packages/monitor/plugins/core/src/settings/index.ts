import { ROUTES, type SettingState } from '@aepkit/api';
import { definePlugin, type EditableSetting, RouteError, SETTINGS } from '@aepkit/plugin';

import { API } from '../api/index.js';

/** Errors whose message is written for people. A plugin may have its own copy of their class. */
const SETTING_ERRORS = ['ConfigError', 'AccessConfigError', 'EndpointError'];

/**
 * Adds `GET` and `PUT /api/settings`, for the settings with `editable: true` of all plugins. Only
 * the owner may use them: a setting can send the text of agents elsewhere, or turn replies on.
 */
export const settingsPlugin = definePlugin({
  name: 'settings',
  needs: { api: API, settings: SETTINGS },
  setup(_host, _values, { api, settings }) {
    function list(): { settings: Record<string, SettingState> } {
      const entries = settings.editable().map((each) => [each.key, toState(each)] as const);
      return { settings: Object.fromEntries(entries) };
    }

    api(ROUTES['GET /api/settings'], list);
    api(ROUTES['PUT /api/settings'], async ({ body }) => {
      await settings.change(body).catch((error: unknown) => {
        throw toRouteError(error);
      });
      return list();
    });
  },
});

function toState({ setting, plugin, value, origin }: EditableSetting): SettingState {
  const { help, unit, choices, secret: isSecret = false } = setting;
  return {
    value: isSecret ? null : (value ?? null),
    origin,
    isSecret,
    plugin,
    help,
    unit,
    choices,
  };
}

/** Only the owner gets these errors, so they may name files. */
function toRouteError(error: unknown): unknown {
  if (!(error instanceof Error) || !SETTING_ERRORS.includes(error.name)) return error;
  const { code, message } = error as Error & { readonly code: string };
  if (code === 'setting-fixed') return new RouteError(409, 'setting-fixed', message);
  if (code === 'plugin-failed' || code.endsWith('-file')) {
    return new RouteError(409, 'setting-not-applied', message);
  }
  // The checks take a change for a flag.
  return new RouteError(400, 'invalid-setting', message.replace(/^--/, ''));
}
