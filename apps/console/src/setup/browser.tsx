// The step with the settings that this browser stores.
import { Tabs } from '../controls.js';
import { useAction } from '../load.js';
import { pushProblem, turnPushOff, turnPushOn, vapidKey } from '../phone/push.js';
import { changeSettings, type Settings, settings } from '../settings.js';
import { Option, Step } from './steps.js';

const THEMES = [
  ['system', 'As the system'],
  ['light', 'Light'],
  ['dark', 'Dark'],
] as const;
const DENSITIES = [
  ['comfortable', 'Comfortable'],
  ['compact', 'Compact'],
] as const;

/** Look and notifications of this browser. Every browser may change them. */
export function ThisBrowser() {
  return (
    <Step id="browser" title="This browser" text="These choices count only here.">
      {vapidKey.value === undefined ? <TabNotifications /> : <PushNotifications />}
      {pushProblem.value !== undefined && <p class="note">{pushProblem.value}</p>}
      <Choice name="theme" label="Colours" choices={THEMES} />
      <Choice name="density" label="Rows" choices={DENSITIES} />
      <p class="note">
        To use aepkit as an app, choose Install or Add to Home Screen in your browser.
      </p>
    </Step>
  );
}

function PushNotifications() {
  const isOn = settings.value.push === 'on' && Notification.permission === 'granted';
  const { run, alert } = useAction();
  return (
    <>
      <Option
        title="Notify me when an agent needs me"
        hint="also while this page is closed"
        checked={isOn}
        onChange={() => run(isOn ? turnPushOff : turnPushOn)}
      />
      {alert}
    </>
  );
}

function TabNotifications() {
  const { notify } = settings.value;
  if (!('Notification' in globalThis) || Notification.permission === 'denied') {
    return <p class="note">Your browser does not allow notifications of this page.</p>;
  }
  const toggle = async (): Promise<void> => {
    const permission = notify ? undefined : await Notification.requestPermission();
    changeSettings({ notify: permission === 'granted' });
  };
  return (
    <Option
      title="Notify me when an agent asks"
      hint="while this page is open"
      checked={notify}
      onChange={() => void toggle()}
    />
  );
}

function Choice({
  name,
  label,
  choices,
}: {
  name: keyof Settings;
  label: string;
  choices: typeof THEMES | typeof DENSITIES;
}) {
  const tabs = (
    <Tabs
      label={label}
      choices={choices}
      value={settings.value[name]}
      onChoose={(value) => changeSettings({ [name]: value })}
    />
  );
  return (
    <div class="value wrap">
      <span>{label}</span>
      {tabs}
    </div>
  );
}
