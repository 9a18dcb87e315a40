// Where notifications go, and when.
import { CodedError } from '@aepkit/utils';
import { useRef, useState } from 'preact/hooks';

import { offlineReason } from '../../data/live.js';
import { loadNotices, notices } from '../../data/notices.js';
import { changePreferences, preferences } from '../../data/preferences.js';
import { api } from '../../data/source.js';
import {
  pushError,
  requestPermission,
  turnPushOff,
  turnPushOn,
  vapidKey,
} from '../../pairing/push.js';
import { useAction, withValues } from '../../ui/action.js';
import { Button } from '../../ui/button.js';
import { Dialog } from '../../ui/dialog.js';
import {
  Card,
  disabledProps,
  getDisabledReason,
  Row,
  SettingChoice,
  SettingField,
  SettingSwitch,
  Switch,
  useSaving,
} from './rows.js';
import { findSetting, saveSettings } from './values.js';

/** A notification channel, which is enabled if its first field is set. */
interface Channel {
  readonly id: string;
  readonly title: string;
  /** Setup instructions. */
  readonly advice: string;
  readonly fields: readonly {
    readonly setting: string;
    readonly label: string;
    readonly isOptional?: true;
    readonly suggest?: () => string;
  }[];
}

const CHANNELS: readonly Channel[] = [
  {
    id: 'ntfy',
    title: 'ntfy',
    advice:
      'Subscribe to this topic in the ntfy app first. Its name acts as a password, and won’t be shown again.',
    fields: [
      {
        setting: 'notify-ntfy',
        label: 'Topic URL',
        suggest: () => `https://ntfy.sh/${crypto.randomUUID().replaceAll('-', '')}`,
      },
      { setting: 'notify-ntfy-token', label: 'Token (optional)', isOptional: true },
    ],
  },
  {
    id: 'slack',
    title: 'Slack',
    advice: 'Create an app at api.slack.com/apps, and add an incoming webhook for a channel.',
    fields: [{ setting: 'notify-slack', label: 'Webhook URL' }],
  },
  {
    id: 'discord',
    title: 'Discord',
    advice: 'In a channel’s settings, choose Integrations and create a webhook.',
    fields: [{ setting: 'notify-discord', label: 'Webhook URL' }],
  },
  {
    id: 'telegram',
    title: 'Telegram',
    advice:
      'Create a bot with @BotFather and send it a message. Your chat ID then appears at api.telegram.org/botTOKEN/getUpdates.',
    fields: [
      { setting: 'notify-telegram-token', label: 'Bot token' },
      { setting: 'notify-telegram-chat', label: 'Chat ID' },
    ],
  },
];
const REASONS = [
  ['asks-you', 'Needs you', 'An agent is waiting for your decision.'],
  ['your-turn', 'Your turn', 'An agent has finished.'],
  ['failed', 'Failed', 'A turn has failed, or an agent has crashed.'],
  ['limit', 'Usage limit', 'A limit is nearly or fully used.'],
] as const;
const DELAYS = [
  [0, 'None'],
  [10_000, '10s'],
  [60_000, '1m'],
  [300_000, '5m'],
] as const;

/** Sends a test notification, and rejects if it couldn't be delivered. */
export async function sendTest(channel: string): Promise<void> {
  const { results } = await api.call('POST /api/notifications/test', { channel });
  // A test that gets through clears its channel's notice.
  void loadNotices();
  const problem =
    results.length === 0
      ? 'this channel is off'
      : results.find(({ error }) => error !== null)?.error;
  if (typeof problem === 'string') throw new CodedError('not-sent', `the test failed: ${problem}`);
}

/** Toggles desktop notifications. If the test fails, turns them back off and rejects. */
export async function toggleDesktop(isOn: boolean): Promise<void> {
  await saveSettings({ 'notify-desktop': isOn || null });
  if (!isOn) return;
  await sendTest('desktop').catch(async (error: unknown) => {
    await saveSettings({ 'notify-desktop': null });
    throw error;
  });
}

export function BrowserNotifications() {
  const { notify, push } = preferences.value;
  const label = 'Notify me when an agent needs me';
  const isBlocked = !('Notification' in globalThis) || Notification.permission === 'denied';
  const toggleInTab = async (isOn: boolean): Promise<void> => {
    if (isOn) await requestPermission();
    changePreferences({ notify: isOn });
  };
  return (
    <Card title="This browser">
      {vapidKey.value === undefined ? (
        <Switch
          label={label}
          isOn={notify && !isBlocked}
          disabledReason={isBlocked ? 'Blocked by your browser' : undefined}
          onChange={toggleInTab}
        >
          {isBlocked
            ? 'Your browser blocks notifications from this page.'
            : 'Only while this page is open.'}{' '}
          {pushError.value}
        </Switch>
      ) : (
        <Switch
          label={label}
          isOn={push === 'on' && Notification.permission === 'granted'}
          onChange={(isOn) => (isOn ? turnPushOn() : turnPushOff())}
        >
          Even while this page is closed. {pushError.value}
        </Switch>
      )}
    </Card>
  );
}

const readReasons = () => findSetting('notify-on')?.value as readonly string[] | undefined;

export function Notifications() {
  const lastSave = useRef(Promise.resolve());
  const reasons = readReasons();
  if (reasons === undefined) return null;
  // These switches share one list, so each save has to build on the previous one.
  const toggle = (reason: string, isOn: boolean): Promise<void> => {
    const save = (): Promise<void> => {
      const others = readReasons()?.filter((each) => each !== reason) ?? [];
      return saveSettings({ 'notify-on': isOn ? [...others, reason] : others });
    };
    lastSave.current = lastSave.current.then(save, save);
    return lastSave.current;
  };
  return (
    <>
      <Card title="Channels">
        <Switch
          label="This computer"
          isOn={findSetting('notify-desktop')?.value === true}
          disabledReason={getDisabledReason(findSetting('notify-desktop'))}
          onChange={toggleDesktop}
        >
          Desktop notifications, even while this page is closed.
        </Switch>
        {CHANNELS.map((channel) => (
          <ChannelRow key={channel.id} channel={channel} />
        ))}
        <SettingSwitch setting="notify-text" label="Include the command or message">
          ntfy, Slack, Discord and Telegram can then read it.
        </SettingSwitch>
      </Card>
      <Card title="When to notify">
        {REASONS.map(([reason, label, text]) => (
          <Switch
            key={reason}
            label={label}
            isOn={reasons.includes(reason)}
            disabledReason={getDisabledReason(findSetting('notify-on'))}
            onChange={(isOn) => toggle(reason, isOn)}
          >
            {text}
          </Switch>
        ))}
        <SettingChoice setting="notify-delay-ms" label="Delay" choices={DELAYS}>
          If you answer within this time, nothing is sent.
        </SettingChoice>
        <SettingField setting="notify-quiet" label="Quiet hours" placeholder="None">
          For example, 22:00-07:00.
        </SettingField>
      </Card>
    </>
  );
}

function ChannelRow({ channel }: { channel: Channel }) {
  const { id, title, fields } = channel;
  const saving = useSaving();
  const [isOpen, setOpen] = useState(false);
  const isOn = (findSetting(fields[0]?.setting ?? '')?.origin ?? 'default') !== 'default';
  const hasFailed = notices.value.some((notice) => notice.id === `notify-failed-${id}`);
  const test = (): void => saving.save(() => sendTest(id), 'Test sent');
  const turnOff = (): void =>
    saving.save(() =>
      saveSettings(Object.fromEntries(fields.map(({ setting }) => [setting, null]))),
    );

  const control = () => (
    <fieldset class="inline" {...disabledProps(offlineReason())}>
      {isOn && (
        <Button variant="ghost" label={`Turn off ${title}`} onClick={turnOff}>
          Turn off
        </Button>
      )}
      <Button
        label={isOn ? `Send a test to ${title}` : `Set up ${title}`}
        onClick={isOn ? test : () => setOpen(true)}
      >
        {isOn ? 'Send a test' : 'Set up'}
      </Button>
    </fieldset>
  );
  return (
    <>
      <Row label={title} saving={saving} control={control}>
        {isOn && (hasFailed ? <span class="bad">The last notification failed</span> : 'On')}
      </Row>
      {isOpen && <ChannelDialog channel={channel} onSaved={test} onClose={() => setOpen(false)} />}
    </>
  );
}

/** Always saves every field, so that an old token is never sent to a new server. */
function ChannelDialog(props: { channel: Channel; onSaved: () => void; onClose: () => void }) {
  const { channel, onSaved, onClose } = props;
  const [suggestions] = useState(() => channel.fields.map(({ suggest }) => suggest?.() ?? ''));
  const { run, alert } = useAction();
  const save = async (form: FormData): Promise<void> => {
    await saveSettings(
      Object.fromEntries([...form].map(([key, value]) => [key, (value as string).trim() || null])),
    );
    onClose();
    onSaved();
  };
  return (
    <Dialog title={`Set up ${channel.title}`} onClose={onClose}>
      <form class="stack channel-form" onSubmit={withValues((form) => run(() => save(form)))}>
        <p class="dim">{channel.advice}</p>
        {channel.fields.map(({ setting, label, isOptional }, index) => (
          <label key={setting}>
            {label}
            <input
              class="field"
              name={setting}
              autoComplete="off"
              spellcheck={false}
              required={!isOptional}
              defaultValue={suggestions[index]}
            />
          </label>
        ))}
        {alert}
        <Button variant="primary" type="submit" class="end">
          Save and send a test
        </Button>
      </form>
    </Dialog>
  );
}
