// The collector's settings. All rows share one copy of them.
import type { SettingState } from '@aepkit/api';
import type { Input } from '@aepkit/api/client';
import { signal } from '@preact/signals';

import { api } from '../../data/source.js';

type States = Readonly<Record<string, SettingState>>;

/** The settings that the page can change, by key. */
export const settingStates = signal<States>({});

/** Only the owner can load them. */
export async function loadSettings(): Promise<States> {
  settingStates.value = (await api.call('GET /api/settings')).settings;
  return settingStates.value;
}

/** Changes all of these settings, or none. Null resets one to its default. */
export async function saveSettings(body: Input<'PUT /api/settings'>['body']): Promise<void> {
  settingStates.value = (await api.call('PUT /api/settings', { body })).settings;
}

/** Undefined if the collector has no such setting. */
export function findSetting(key: string): SettingState | undefined {
  return settingStates.value[key];
}
