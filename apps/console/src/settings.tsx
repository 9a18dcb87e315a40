// Settings that this browser stores, and the list of keys.
import { ignoreErrors } from '@aepkit/utils';
import { effect, signal } from '@preact/signals';

import { Dialog } from './controls.js';

/** Settings of this browser. */
export interface Settings {
  readonly theme: 'system' | 'light' | 'dark';
  readonly density: 'comfortable' | 'compact';
  /** Whether shortcuts of one character are on. */
  readonly keys: boolean;
  /** The browser shows a notification when an agent asks. */
  readonly notify: boolean;
  /** Whether the collector sends Web Push to this browser. `ask`: nobody has chosen yet. */
  readonly push: 'ask' | 'on' | 'off';
  /** The only person or sender whose sessions are shown. Empty: everyone. */
  readonly person: string;
}

const STORAGE_KEY = 'aepkit-settings';
const DEFAULTS: Settings = {
  theme: 'system',
  density: 'comfortable',
  keys: true,
  notify: false,
  push: 'ask',
  person: '',
};

/** The settings in force. */
export const settings = signal<Settings>(readSettings());

function readSettings(): Settings {
  // If the storage is blocked or damaged, the defaults apply.
  const stored = ignoreErrors(
    () => JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '{}') as Partial<Settings>,
  );
  return { ...DEFAULTS, ...stored };
}

/** Applies settings now and when they change, also in another tab. */
export function applySettings(): void {
  addEventListener('storage', () => {
    settings.value = readSettings();
  });
  const { person } = settings.value;
  effect(() => {
    const { theme, density } = settings.value;
    // All that the page has loaded is about the person that was chosen before.
    if (settings.value.person !== person) setTimeout(() => location.reload());
    document.documentElement.dataset.theme = theme;
    document.documentElement.dataset.density = density;
    // Lists measure the height of their rows again.
    dispatchEvent(new Event('resize'));
  });
}

/** Changes settings, in all tabs. */
export function changeSettings(changes: Partial<Settings>): void {
  settings.value = { ...settings.value, ...changes };
  // Last, since it throws in a browser that stores nothing.
  localStorage.setItem(STORAGE_KEY, JSON.stringify(settings.value));
}

const KEYS: readonly (readonly [keys: readonly string[], does: string])[] = [
  [['1', '2', '3', '4'], 'Now, Find, Trends, Settings'],
  [['/'], 'search'],
  [['a'], 'the question that waits longest'],
  [['j', 'k'], 'next, previous row'],
  [['Enter', 'Esc'], 'open, back'],
  [['v'], 'next tab of a session'],
  [['r'], 'reply'],
  [['e', 'E'], 'next, previous failure'],
  [['[', ']'], 'previous, next turn'],
  [['f'], 'follow the end'],
  [['c'], 'copy a link to this row'],
  [['?'], 'this list'],
];

/** Lists all keys. */
export function ShortcutsDialog() {
  const { keys } = settings.value;
  return (
    <Dialog label="Shortcuts" className="help link num desktop" title="Shortcuts">
      <label class="line">
        <input type="checkbox" checked={keys} onChange={() => changeSettings({ keys: !keys })} />
        Single keys
      </label>
      <dl class="well list">
        {KEYS.map(([names, does]) => (
          <div class="setting cells">
            <dt class="line">
              {names.map((name) => (
                <kbd>{name}</kbd>
              ))}
            </dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  );
}
