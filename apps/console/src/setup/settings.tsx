import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { visible } from '../format.js';
import { useAction } from '../load.js';
import type { Chosen } from '../schemas/index.js';
import { Option, Step } from './parts.js';

interface SettingProps<Key extends keyof Chosen> {
  readonly choice: Chosen[Key];
  /** Saves settings, and loads them again. */
  readonly save: (changes: object) => Promise<void>;
}

const LEVELS = [
  { value: 'redacted', title: 'Readable, secrets removed', hint: 'recommended', sample: <>curl -H "Authorization: <i class="main">removed</i>" api.test/refunds</> },
  { value: 'default', title: 'Names and numbers only', hint: 'questions for you stay readable', sample: null },
] as const;

/** Asks what to keep. Nothing readable is stored before a click. */
export function Keep({ choice, save }: SettingProps<'capture'>): VNode {
  const isChosen = choice.origin !== 'default';
  const [picked, setPicked] = useState<string>();
  const { run, isBusy, alert } = useAction();
  const shown = picked ?? (isChosen ? choice.value : LEVELS[0].value);
  // Afterwards the page shows the level in force, also if saving has failed.
  const keep = (capture: string): void => run(() => save({ capture }).finally(() => setPicked(undefined)));
  const pick = (value: string): void => {
    setPicked(value);
    // The first choice needs a click of its own, since one is selected already.
    if (isChosen) keep(value);
  };
  return (
    <Step title="What to keep" text="Keys, tokens and passwords are removed before anything is written. You can change this later.">
      <div class="list" aria-busy={isBusy}>
        {LEVELS.map(({ value, title, hint, sample }) => (
          <Option key={value} group="keep" title={title} hint={hint} checked={shown === value} onChange={() => pick(value)}>
            <span class="sample well line"><code class="words">Bash {sample}</code><span class="num">0.8 s</span></span>
          </Option>
        ))}
      </div>
      {!isChosen && <p class="wrap"><button class="btn main" onClick={() => keep(shown)}>Confirm this choice</button><span class="quiet">Until you choose, aepkit keeps names and numbers only.</span></p>}
      {!LEVELS.some(({ value }) => value === shown) && <p class="note">Your settings say <code>capture = "{visible(shown)}"</code>.</p>}
      {alert}
    </Step>
  );
}

/** Asks whether hooks start the collector. */
export function Running({ choice: { value }, save }: SettingProps<'autostart'>): VNode {
  const { run, alert } = useAction();
  return (
    <Step title="Keep it running" text="If aepkit does not run, what your agents do waits on disk.">
      <Option title="Start aepkit with your agents" hint="in the background, never in CI" checked={value} onChange={() => run(() => save({ autostart: !value }))} />
      {alert}
    </Step>
  );
}
