// The settings that the owner can change while the monitor runs.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, record } from '../schema.js';

const VALUE = Type.Union([
  Type.String(),
  Type.Number(),
  Type.Boolean(),
  Type.Array(Type.String()),
  Type.Null(),
]);

const SETTING_STATE = Type.Object({
  value: VALUE,
  origin: Type.Enum(['flag', 'environment', 'file', 'default']),
  isSecret: Type.Boolean(),
  plugin: Type.Optional(METADATA),
  help: METADATA,
  unit: Type.Optional(METADATA),
  choices: Type.Optional(Type.Array(METADATA)),
});
/**
 * A setting's current state. Its `origin` is `default` until someone sets it, and it's read-only if
 * that's `flag` or `environment`. A secret's `value` is always null.
 */
export type SettingState = Data<typeof SETTING_STATE>;

const SETTINGS = Type.Object({ settings: record(METADATA, SETTING_STATE) });

export const SETTING_ROUTES = routeTable(
  defineRoute('GET /api/settings', {
    summary: 'the settings that `PUT` can change, by key',
    scope: 'owner',
    response: SETTINGS,
  }),

  defineRoute('PUT /api/settings', {
    summary:
      'writes settings into the settings file, such as `{"capture":"redacted"}`. ' +
      'Text is parsed like a flag, and null removes a setting. Changes take effect immediately',
    scope: 'owner',
    body: record(Type.String(), VALUE),
    invalidBodyCode: 'invalid-setting',
    response: SETTINGS,
  }),
);
