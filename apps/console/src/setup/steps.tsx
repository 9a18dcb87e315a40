// The steps of set-up that choose a setting: what to keep, and whether aepkit starts automatically.
import type { Chosen } from '@aepkit/api';
import type { Input } from '@aepkit/api/client';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';

import { visible } from '../format.js';
import { useAction } from '../load.js';

/** One step of set-up. */
export function Step({
  title,
  text,
  children,
}: {
  title: string;
  text: string;
  children: ComponentChildren;
}) {
  return (
    <section class="step stack">
      <header class="list">
        <h2>{title}</h2>
        <p class="note">{text}</p>
      </header>
      <div class="stack" role="group" aria-label={title}>
        {children}
      </div>
    </section>
  );
}

interface OptionProps {
  /** Name of a group of radio buttons. Without it, the option is a checkbox. */
  readonly group?: string;
  readonly title: string;
  readonly hint: string;
  readonly checked: boolean;
  readonly onChange: () => void;
  readonly children?: ComponentChildren;
}

/** Something to choose in a step. */
export function Option({ group, title, hint, checked, onChange, children }: OptionProps) {
  return (
    <label class="box wrap">
      <input
        type={group === undefined ? 'checkbox' : 'radio'}
        name={group}
        checked={checked}
        onChange={onChange}
      />
      <span class="grow wrap apart">
        <b>{title}</b>
        <span class="note">{hint}</span>
      </span>
      {children}
    </label>
  );
}

/** Saves settings, and loads them again. */
export type SaveSettings = (changes: Input<'PUT /api/setup/settings'>['body']) => Promise<void>;

interface SettingProps<Key extends keyof Chosen> {
  readonly choice: Chosen[Key];
  readonly save: SaveSettings;
}

const REDACTED_SAMPLE = (
  <>
    curl -H "Authorization: <i class="primary">removed</i>" api.test/refunds
  </>
);
/**
 * Values of the setting `capture`. The value `default` is a level that people can choose. The
 * origin `default` means that nobody has chosen.
 */
const LEVELS = [
  {
    value: 'redacted',
    title: 'Readable, secrets removed',
    hint: 'recommended',
    sample: REDACTED_SAMPLE,
  },
  {
    value: 'default',
    title: 'Names and numbers only',
    hint: 'questions for you stay readable',
    sample: null,
  },
  {
    value: 'full',
    title: 'Everything, unchanged',
    hint: 'also keys, tokens and passwords',
    sample: 'curl -H "Authorization: k7Gw2Zt" api.test/refunds',
  },
] as const;

/** Asks what to keep. Nothing readable is stored before a click. */
export function CaptureLevel({ choice, save }: SettingProps<'capture'>) {
  const isChosen = choice.origin !== 'default';
  const [picked, setPicked] = useState<string>();
  const { run, isBusy, alert } = useAction();
  const shown = picked ?? (isChosen ? choice.value : LEVELS[0].value);
  // Afterwards the page shows the level in force, also if saving has failed.
  const keep = (capture: string): void =>
    run(() => save({ capture }).finally(() => setPicked(undefined)));
  const pick = (value: string): void => {
    setPicked(value);
    // The first choice is saved by the button below: a click on the preselected level would not
    // call `onChange`.
    if (isChosen) keep(value);
  };
  return (
    <Step
      title="What to keep"
      text="Whatever you leave out is removed before anything is written. You can change this later."
    >
      <div class="list" aria-busy={isBusy}>
        {LEVELS.map(({ value, title, hint, sample }) => (
          <Option
            key={value}
            group="keep"
            title={title}
            hint={hint}
            checked={shown === value}
            onChange={() => pick(value)}
          >
            <span class="sample well line">
              <code class="grow">Bash {sample}</code>
              <span class="num">0.8 s</span>
            </span>
          </Option>
        ))}
      </div>
      {!isChosen && (
        <p class="wrap">
          <button class="btn primary" onClick={() => keep(shown)}>
            Confirm this choice
          </button>
          <span class="quiet">Until you choose, aepkit keeps names and numbers only.</span>
        </p>
      )}
      {!LEVELS.some(({ value }) => value === shown) && (
        <p class="note">
          Your settings say <code>capture = "{visible(shown)}"</code>.
        </p>
      )}
      {alert}
    </Step>
  );
}

/** Asks whether hooks start the collector. */
export function Autostart({ choice: { value }, save }: SettingProps<'autostart'>) {
  const { run, alert } = useAction();
  const toggle = (): void => run(() => save({ autostart: !value }));
  return (
    <Step title="Keep it running" text="If aepkit does not run, what your agents do waits on disk.">
      <Option
        title="Start aepkit with your agents"
        hint="in the background, never in CI"
        checked={value}
        onChange={toggle}
      />
      {alert}
    </Step>
  );
}

/**
 * Shortens a path for display. The browser does not know the home folder, so this recognises the
 * usual ones.
 */
export function withTilde(file: string): string {
  return visible(file.replace(/^\/(?:home\/[^/]+|Users\/[^/]+|root)(?=\/)/, '~'));
}

/** Returns a diff without its head, which names files and lines. */
export function changedLines(diff: string): string {
  const lines = diff.split('\n').filter((line) => !/^(?:---|\+\+\+|@@|\\)/.test(line));
  return visible(lines.join('\n').trimEnd());
}
