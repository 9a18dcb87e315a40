// The settings of plugins that this page does not know.
import type { SettingState } from '@aepkit/api';

import { Field, Switch } from './fields.js';
import { Step } from './steps.js';
import { settingStates } from './values.js';

/** These plugins have a step of their own. */
const KNOWN_PLUGINS = ['hooks', 'notify', 'retention', 'replies', 'guardrails'];

/** One step for each other plugin with settings that the owner can change. */
export function OtherPlugins() {
  const entries = Object.entries(settingStates.value ?? {});
  const plugins = new Set(entries.flatMap(([, { plugin }]) => plugin ?? []));
  const others = [...plugins].filter((plugin) => !KNOWN_PLUGINS.includes(plugin));
  return (
    <>
      {others.map((name) => (
        <Step key={name} title={name} text="A plugin that you have added.">
          {entries.map(
            ([key, state]) =>
              state.plugin === name && <Control key={key} setting={key} state={state} />,
          )}
        </Step>
      ))}
    </>
  );
}

function Control({
  setting,
  state: { value, help, choices },
}: {
  setting: string;
  state: SettingState;
}) {
  if (typeof value === 'boolean') return <Switch setting={setting} title={setting} hint={help} />;
  return (
    <div class="list">
      <Field setting={setting} label={setting} />
      <p class="note">
        {help} {choices && `One of: ${choices.join(', ')}.`}
      </p>
    </div>
  );
}
