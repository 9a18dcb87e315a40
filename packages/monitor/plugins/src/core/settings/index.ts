import { ROUTES, type SettingState } from '@aepkit/model/api';
import { definePlugin, RouteError } from '@aepkit/plugin';
import { type EditableSetting, SETTINGS } from '@aepkit/plugin/internal';

import { API } from '../api/index.js';

type Value = SettingState['value'];

/** User-facing errors. They're matched by name, since a plugin may bundle its own classes. */
const SETTING_ERRORS = ['ConfigError', 'AccessConfigError', 'EndpointError'];

/**
 * Exposes every plugin's `editable` settings at `/api/settings`. It's owner-only, because a setting
 * can forward agents' text elsewhere or enable replies.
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
      const changes = { ...body };
      for (const { key, setting } of settings.editable()) {
        const text = changes[key];
        if (typeof text === 'string') changes[key] = (setting.parseText(text) ?? text) as Value;
      }
      await settings.change(changes).catch((error: unknown) => {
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
  // Validation words its errors as if the setting were a flag.
  return new RouteError(400, 'invalid-setting', message.replace(/^--/, ''));
}
