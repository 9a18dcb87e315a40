// Per-browser preferences, kept in localStorage. For the monitor's settings, see views/settings.
import { ignoreErrors } from '@aepkit/utils';
import { effect, signal } from '@preact/signals';

interface Preferences {
  readonly theme: 'system' | 'light' | 'dark';
  /** Whether single-key shortcuts are on. */
  readonly keys: boolean;
  /** Whether an open tab shows a notification for each request. */
  readonly notify: boolean;
  /** Whether this browser receives Web Push. It's `ask` until the user has chosen. */
  readonly push: 'ask' | 'on' | 'off';
  /** Shows only this person's or sender's sessions. An empty string shows everyone's. */
  readonly person: string;
  /** Whether the welcome screen was completed or skipped. */
  readonly isWelcomed: boolean;
  /** Refusals up to this time are hidden. */
  readonly refusalsClearedAt: number;
}

const STORAGE_KEY = 'aepkit-settings';
const DEFAULTS: Preferences = {
  theme: 'system',
  keys: true,
  notify: false,
  push: 'ask',
  person: '',
  isWelcomed: false,
  refusalsClearedAt: 0,
};

export const preferences = signal<Preferences>(readPreferences());

function readPreferences(): Preferences {
  // Fall back to the defaults if the storage is blocked or corrupt.
  const stored = ignoreErrors(
    () => JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '{}') as Partial<Preferences>,
  );
  return { ...DEFAULTS, ...stored };
}

/** Applies the preferences now and whenever they change, in this tab or another. */
export function applyPreferences(): void {
  addEventListener('storage', ({ key }) => {
    if (key === STORAGE_KEY) preferences.value = readPreferences();
  });
  const { person } = preferences.value;
  effect(() => {
    // Everything loaded so far was filtered by the previous person.
    if (preferences.value.person !== person) setTimeout(() => location.reload());
    document.documentElement.dataset.theme = preferences.value.theme;
    document.documentElement.dataset.singleKeys = String(preferences.value.keys);
  });
}

/** Changes preferences in all tabs. */
export function changePreferences(changes: Partial<Preferences>): void {
  preferences.value = { ...preferences.value, ...changes };
  ignoreErrors(() => localStorage.setItem(STORAGE_KEY, JSON.stringify(preferences.value)));
}
