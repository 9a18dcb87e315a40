// The monitor's settings. All rows share one copy of them.
import type { SettingState } from '@aepkit/model/api';
import type { Input } from '@aepkit/model/api/client';
import { signal } from '@preact/signals';

import { api } from '../../data/source.js';

type States = Readonly<Record<string, SettingState>>;

/** The settings that the page can change, by key. */
export const settingStates = signal<States>({});

/** Rejects unless this is the owner's browser. */
export async function loadSettings(): Promise<States> {
  settingStates.value = (await api.call('GET /api/settings')).settings;
  return settingStates.value;
}

/** Saves the settings atomically. A null value resets a setting to its default. */
export async function saveSettings(body: Input<'PUT /api/settings'>['body']): Promise<void> {
  settingStates.value = (await api.call('PUT /api/settings', { body })).settings;
}

export function findSetting(key: string): SettingState | undefined {
  return settingStates.value[key];
}
