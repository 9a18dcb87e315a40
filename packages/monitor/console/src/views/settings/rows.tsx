// Settings rows, each with a label, a hint and a control. Changes are saved immediately.
import type { SettingState } from '@aepkit/model/api';
import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';

import { offlineReason } from '../../data/live.js';
import { showNotice } from '../../data/notices.js';
import { asErrorResponse, errorText } from '../../data/source.js';
import { useFlash } from '../../lib/hooks.js';
import { readQuery } from '../../lib/route.js';
import { classes } from '../../lib/utils.js';
import { useAction } from '../../ui/action.js';
import { Button, Segmented } from '../../ui/button.js';
import { Dialog } from '../../ui/dialog.js';
import { Icon } from '../../ui/icon.js';
import * as icons from '../../ui/icons.js';
import { findSetting, saveSettings } from './values.js';

/** Returns props that highlight and focus a row or card when the URL links to it. */
function useTarget<T extends HTMLElement>(label: string) {
  const ref = useRef<T>(null);
  const isTarget = readQuery('row') === label;
  useEffect(() => {
    if (isTarget) ref.current?.focus();
  }, [isTarget]);
  return { ref, tabIndex: isTarget ? -1 : undefined };
}

interface CardProps {
  readonly title: string;
  readonly mark?: ComponentChildren;
  /** Follows the title in the header. */
  readonly aside?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function Card({ title, mark, aside, children }: CardProps) {
  return (
    <section class="card" aria-label={title} {...useTarget(title)}>
      <header class="wrap">
        {mark}
        <h2>{title}</h2>
        {aside}
      </header>
      {children}
    </section>
  );
}

interface RowProps {
  readonly label: string;
  /** A one-sentence hint. */
  readonly children?: ComponentChildren;
}

/** Attributes that link a control to its row's label and hint. */
interface AriaProps {
  readonly id: string;
  readonly 'aria-labelledby': string;
  readonly 'aria-describedby': string;
}

type Saving = ReturnType<typeof useSaving>;

export function useSaving() {
  const { run, isBusy, alert } = useAction();
  const [message, flash] = useFlash<string>();
  /** `done` is shown for a moment after success. */
  const save = (work: () => Promise<unknown>, done = 'Saved'): void =>
    run(() => work().then(() => flash(done)));

  const [dialog, setDialog] = useState<ComponentChildren>();
  /** Like `save`, but asks first. `action` is the label of the button that confirms. */
  const confirm = (
    action: string,
    question: ComponentChildren,
    ...args: Parameters<typeof save>
  ) => {
    const onClick = (): void => {
      setDialog(undefined);
      save(...args);
    };
    const button = (
      <Button variant="primary" onClick={onClick}>
        {action}
      </Button>
    );
    setDialog(
      <Dialog title={`${action}?`} actions={button} onClose={() => setDialog(undefined)}>
        <p>{question}</p>
      </Dialog>,
    );
  };
  return { save, confirm, dialog, isBusy, alert, message: isBusy || alert ? undefined : message };
}

export function Row(
  props: RowProps & { saving?: Saving; control?: (aria: AriaProps) => ComponentChildren },
) {
  const { label, children, saving, control } = props;
  const id = useId();
  return (
    <div class="setting" aria-busy={saving?.isBusy} {...useTarget<HTMLDivElement>(label)}>
      <div>
        <label id={`${id}-label`} for={id}>
          {label}
        </label>
        <p id={`${id}-hint`} class="dim">
          {children}
        </p>
        {saving?.alert}
        {saving?.dialog}
      </div>
      <span class="with-icon small good" role="status">
        {saving?.message && [<Icon svg={icons.check} />, saving.message]}
      </span>
      {control?.({ id, 'aria-labelledby': `${id}-label`, 'aria-describedby': `${id}-hint` })}
    </div>
  );
}

interface SwitchProps extends RowProps {
  readonly isOn: boolean;
  readonly disabledReason?: string | undefined;
  readonly onChange: (isOn: boolean) => Promise<unknown>;
}

/** Updates optimistically, and reverts if saving fails. */
export function Switch({ isOn, disabledReason, onChange, ...row }: SwitchProps) {
  const saving = useSaving();
  const [pendingValue, setPendingValue] = useState(isOn);
  const toggle = (event: Event): void => {
    if (saving.isBusy) {
      event.preventDefault();
      return;
    }
    setPendingValue(!isOn);
    saving.save(() => onChange(!isOn));
  };
  const control = (aria: AriaProps) => (
    <input
      type="checkbox"
      role="switch"
      checked={saving.isBusy ? pendingValue : isOn}
      {...disabledProps(disabledReason)}
      onClick={toggle}
      {...aria}
    />
  );
  return <Row {...row} saving={saving} control={control} />;
}

interface SettingProps extends RowProps {
  /** The setting's name. The row is hidden if the monitor doesn't have it. */
  readonly setting: string;
}

export function getDisabledReason(state: SettingState | undefined): string | undefined {
  const isFixed = state?.origin === 'flag' || state?.origin === 'environment';
  return isFixed ? 'A flag or environment variable sets this.' : offlineReason();
}

/** Returns the attributes that disable a control, with the reason as its tooltip. */
export function disabledProps(reason: string | undefined) {
  return { disabled: reason !== undefined, title: reason };
}

export function SettingSwitch({ setting, ...row }: SettingProps) {
  const state = findSetting(setting);
  if (state === undefined) return null;
  return (
    <Switch
      {...row}
      isOn={state.value === true}
      disabledReason={getDisabledReason(state)}
      onChange={(isOn) => saveSettings({ [setting]: isOn })}
    />
  );
}

export function SettingChoice(
  props: SettingProps & { choices: readonly (readonly [value: number, label: string])[] },
) {
  const { setting, choices, ...row } = props;
  const saving = useSaving();
  const state = findSetting(setting);
  if (state === undefined) return null;
  const control = () => (
    <fieldset {...disabledProps(getDisabledReason(state))}>
      <Segmented
        label={row.label}
        choices={choices}
        value={Number(state.value)}
        onChoose={(value) => saving.save(() => saveSettings({ [setting]: value }))}
      />
    </fieldset>
  );
  return <Row {...row} saving={saving} control={control} />;
}

/**
 * A text field for a number, string or list, which saves on Enter or blur. `placeholder` says what
 * an empty field means, and is also shown for 0.
 */
export function SettingField({
  setting,
  placeholder,
  ...row
}: SettingProps & { placeholder?: string }) {
  const saving = useSaving();
  const [draft, setDraft] = useState<string>();
  // Leaving the tab saves the field, and takes the row's alert with it.
  const lastSave = useRef<Promise<void>>(undefined);
  useEffect(() => {
    const report = (error: unknown): void =>
      showNotice({ id: setting, text: `“${row.label}” wasn’t changed.`, remedy: errorText(error) });
    return () => void lastSave.current?.catch(report);
  }, [setting, row.label]);
  const state = findSetting(setting);
  if (state === undefined) return null;

  const isNumber = typeof state.value === 'number';
  const savedText = state.value === 0 && placeholder !== undefined ? '' : formatValue(state);
  const save = (event: Event): void => {
    event.preventDefault();
    if (draft === undefined) return;
    saving.save(() => {
      lastSave.current = saveSettings({ [setting]: toText(draft, state) })
        .catch((error: unknown) => {
          // A refused value would look as if it applied.
          if (asErrorResponse(error) !== undefined) setDraft(undefined);
          // The error refers to the setting by its internal name, which this row doesn't show.
          if (error instanceof Error) {
            error.message = error.message.replace(`${setting} must`, 'this must');
          }
          throw error;
        })
        .then(() => setDraft(undefined));
      return lastSave.current;
    });
  };
  const control = (aria: AriaProps) => (
    <form class={classes('field', isNumber ? 'short' : 'long')} onSubmit={save}>
      <input
        inputMode={isNumber ? 'decimal' : undefined}
        autoComplete="off"
        placeholder={state.isSecret && state.origin !== 'default' ? 'Set' : placeholder}
        {...disabledProps(getDisabledReason(state))}
        value={draft ?? savedText}
        onInput={({ currentTarget }) => setDraft(currentTarget.value)}
        onKeyDown={(event) => {
          // Discard the draft on Escape, which would otherwise blur the field and save it.
          if (event.key !== 'Escape' || draft === undefined) return;
          event.stopPropagation();
          setDraft(undefined);
        }}
        onBlur={save}
        {...aria}
      />
      <span class="number dim">{(draft ?? savedText) !== '' && state.unit}</span>
    </form>
  );
  return <Row {...row} saving={saving} control={control} />;
}

function formatValue({ value }: SettingState): string {
  return value !== null && typeof value === 'object' ? value.join(', ') : String(value ?? '');
}

/** Only drops a number's unit. The monitor parses the text, by the same rule as a flag's. */
function toText(draft: string, { unit = '' }: SettingState): string | null {
  const text = (unit.endsWith('dollars') ? draft.replace(/^\s*\$|\$\s*$/, '') : draft).trim();
  const [, digits = '', suffix = ''] = /^(\d+)\s*([a-z]{2,})$/.exec(text.toLowerCase()) ?? [];
  if (suffix !== '' && [suffix, `${suffix}s`].includes(unit.toLowerCase())) return digits;
  return text === '' ? null : text;
}
