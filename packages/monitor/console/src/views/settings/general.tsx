import type { CommandSetup } from '@aepkit/model/api';

import { aep } from '../../data/aep-command.js';
import { offlineReason } from '../../data/live.js';
import { useLoad } from '../../data/load.js';
import { changePreferences, preferences } from '../../data/preferences.js';
import { api } from '../../data/source.js';
import { sentence, visible, withTilde } from '../../lib/format.js';
import { isPhone } from '../../lib/hooks.js';
import { showOverlay } from '../../shell/overlays.js';
import { Button, LinkButton, Segmented } from '../../ui/button.js';
import { Card, Row, SettingField, SettingSwitch, Switch, useSaving } from './rows.js';
import { findSetting, saveSettings, settingStates } from './values.js';

const THEMES = [
  ['system', 'System'],
  ['light', 'Light'],
  ['dark', 'Dark'],
] as const;
/** Plugins whose settings appear on other tabs. */
const KNOWN_PLUGINS = ['hooks', 'transcripts', 'notify', 'retention', 'replies', 'guardrails'];

export function Appearance() {
  const { theme, keys } = preferences.value;
  return (
    <Card title="This browser">
      <Row
        label="Theme"
        control={() => (
          <Segmented
            label="Theme"
            choices={THEMES}
            value={theme}
            onChoose={(value) => changePreferences({ theme: value })}
          />
        )}
      />
      <Switch
        label="Single-key shortcuts"
        isOn={keys}
        onChange={(isOn) => {
          changePreferences({ keys: isOn });
          return Promise.resolve();
        }}
      >
        Letters and digits act as shortcuts outside text boxes.
      </Switch>
      <Row
        label="Keyboard shortcuts"
        control={() => <Button onClick={() => showOverlay('keys')}>Show all</Button>}
      />
      {isPhone.value && (
        <Row label="Events" control={() => <LinkButton href="inspect">Open</LinkButton>}>
          A live list of raw Events from all senders.
        </Row>
      )}
    </Card>
  );
}

export function General() {
  const byPlugin = Map.groupBy(Object.entries(settingStates.value), ([, { plugin }]) => plugin);
  return (
    <>
      <Card title="This computer">
        <KeepRunning />
        <InstallCommand />
      </Card>
      {[...byPlugin].map(
        ([plugin, settings]) =>
          plugin !== undefined &&
          !KNOWN_PLUGINS.includes(plugin) && (
            <Card key={plugin} title={`Plugin: ${plugin}`}>
              {settings.map(([key, { value, help, choices }]) => {
                const Control = typeof value === 'boolean' ? SettingSwitch : SettingField;
                return (
                  <Control key={key} setting={key} label={key}>
                    {sentence(help)} {choices && `One of: ${choices.join(', ')}.`}
                  </Control>
                );
              })}
            </Card>
          ),
      )}
    </>
  );
}

/** One switch for starting with the agents and, where the system supports it, at login. */
function KeepRunning() {
  const service = useLoad('GET /api/setup/service', {});
  if (service.isStale && service.error === undefined) return null;
  const isInstalled = service.data?.installed === true;
  const isOn = findSetting('autostart')?.value === true || isInstalled;
  const hasService = isInstalled || service.data?.text !== undefined;
  // Change the service first. It's more likely to fail, and then nothing has changed yet.
  const change = async (shouldRun: boolean): Promise<void> => {
    if (hasService && isInstalled !== shouldRun) {
      await api.call(`${shouldRun ? 'PUT' : 'DELETE'} /api/setup/service`).then(service.reload);
    }
    await saveSettings({ autostart: shouldRun });
  };
  const atLogin = hasService && (isInstalled || !isOn) ? 'when you log in, and ' : '';
  return (
    <Switch
      label="Keep aepkit running"
      isOn={isOn}
      disabledReason={offlineReason()}
      onChange={change}
    >
      Starts in the background {atLogin}whenever an agent starts.
    </Switch>
  );
}

const COMMAND_STATES: Readonly<Record<CommandSetup['state'], string>> = {
  ready: 'It’s installed and on your PATH.',
  added: 'It’s installed. Open a new terminal to use it.',
  taken: 'Another program on your PATH already has this name.',
  missing: 'For any terminal.',
};

function InstallCommand() {
  const { data: command, reload } = useLoad('GET /api/setup/command', {});
  const saving = useSaving();
  if (command === undefined) return null;
  const { state, file, profile } = command;
  const install = async (): Promise<void> => {
    await api.call('POST /api/setup/command');
    aep.value = 'aep';
    await reload();
  };
  const control = () =>
    state === 'missing' && (
      <Button disabledReason={offlineReason()} onClick={() => saving.save(install, 'Installed')}>
        Install
      </Button>
    );
  return (
    <Row label="Install the aep command" saving={saving} control={control}>
      {COMMAND_STATES[state]}
      {state === 'missing' && (
        <>
          {' '}
          Creates <code>{visible(withTilde(file))}</code>
          {profile && (
            <>
              , and adds it to your PATH in <code>{visible(withTilde(profile.file))}</code>
            </>
          )}
          .
        </>
      )}
    </Row>
  );
}
