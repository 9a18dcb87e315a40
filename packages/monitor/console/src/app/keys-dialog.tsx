import './palette.css';

import { changePreferences, preferences } from '../data/preferences.js';
import { Dialog } from '../ui/dialog.js';
import { MOD } from '../ui/keys.js';
import { SECTIONS } from './sections.js';

const KEYS: Readonly<
  Record<string, readonly (readonly [description: string, ...keys: string[]])[]>
> = {
  Anywhere: [
    ['Command palette', `${MOD} K`],
    ['Search sessions', '/'],
    ...SECTIONS.map(({ name, key }) => [`Go to ${name}`, key] as const),
    ['Oldest request', 'A'],
    ['Confirm the focused card or dialog', `${MOD} ↵`],
    ['Next or previous row', 'J', 'K'],
    ['Open, or go back', '↵', 'Esc'],
    ['Select a row in Sessions', 'X'],
    ['This list', '?'],
  ],
  'In a session': [
    ['Reply', 'R'],
    ['Open terminal', 'T'],
    ['Stop', `${MOD} .`],
    ['Next tab', 'V'],
    ['Next failure', 'E'],
    ['Comment on a line', 'C'],
    ['Select more lines', 'Shift ↑', 'Shift ↓'],
    ['Previous or next turn or file', '[', ']'],
  ],
};

export function KeysDialog({ onClose }: { onClose: () => void }) {
  const { keys } = preferences.value;
  return (
    <Dialog title="Keyboard shortcuts" class="shortcuts" onClose={onClose}>
      {Object.entries(KEYS).map(([scope, rows]) => (
        <section key={scope}>
          <h3 class="caption">{scope}</h3>
          <dl>
            {rows.map(([description, ...names]) => (
              <div key={description} class="inline">
                <dt>{description}</dt>
                <dd>
                  {names.map((name) => (
                    <kbd key={name}>{name}</kbd>
                  ))}
                </dd>
              </div>
            ))}
          </dl>
        </section>
      ))}
      <label class="inline">
        <input type="checkbox" checked={keys} onChange={() => changePreferences({ keys: !keys })} />
        Use single-key shortcuts
      </label>
    </Dialog>
  );
}
