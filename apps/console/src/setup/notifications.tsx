// The step that sets up and tests each notification channel, and says when.
import { CodedError } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { api } from '../api.js';
import { Tabs, withValues } from '../controls.js';
import { useAction } from '../load.js';
import { Field, Switch } from './fields.js';
import { Step } from './steps.js';
import { saveSettings, useSetting } from './values.js';

/** A notification channel. It is on if `setting` is set. */
interface ChannelInfo {
  readonly channel: string;
  readonly title: string;
  readonly setting: string;
  /** How to get the values of the fields. */
  readonly advice?: string;
  /** Without fields, `setting` is true or false. */
  readonly fields: readonly ChannelField[];
}

interface ChannelField {
  readonly setting: string;
  readonly label: string;
  readonly isOptional?: true;
  readonly suggest?: () => string;
}

const CHANNELS: readonly ChannelInfo[] = [
  { channel: 'desktop', title: 'This desktop', setting: 'notify-desktop', fields: [] },
  {
    channel: 'ntfy',
    title: 'ntfy',
    setting: 'notify-ntfy',
    advice:
      'Subscribe to this topic in the app of ntfy first. Its name is a password, and is not shown again.',
    fields: [
      {
        setting: 'notify-ntfy',
        label: 'URL of the topic',
        suggest: () => `https://ntfy.sh/${crypto.randomUUID().replaceAll('-', '')}`,
      },
      { setting: 'notify-ntfy-token', label: 'Token, if it needs one', isOptional: true },
    ],
  },
  {
    channel: 'slack',
    title: 'Slack',
    setting: 'notify-slack',
    advice: 'Create an app at api.slack.com/apps, and add an incoming webhook for a channel.',
    fields: [{ setting: 'notify-slack', label: 'URL of the webhook' }],
  },
  {
    channel: 'discord',
    title: 'Discord',
    setting: 'notify-discord',
    advice: 'In the settings of a channel, choose Integrations, and create a webhook.',
    fields: [{ setting: 'notify-discord', label: 'URL of the webhook' }],
  },
  {
    channel: 'telegram',
    title: 'Telegram',
    setting: 'notify-telegram-token',
    advice:
      'Create a bot with @BotFather, and send it a message. api.telegram.org/botTOKEN/getUpdates then shows the id of your chat.',
    fields: [
      { setting: 'notify-telegram-token', label: 'Token of the bot' },
      { setting: 'notify-telegram-chat', label: 'Id of the chat' },
    ],
  },
];

const REASONS = [
  ['asks-you', 'Asks you'],
  ['your-turn', 'Your turn'],
  ['failed', 'Failed'],
  ['limit', 'Usage limit'],
] as const;
const DELAYS = [
  [0, 'No wait'],
  [10_000, '10 s'],
  [60_000, '1 min'],
  [300_000, '5 min'],
] as const;

/** All notification channels besides Web Push, and the settings that count for all. */
export function Notifications() {
  return (
    <Step
      id="notifications"
      title="Notifications"
      text="They name the session, the agent and the tool. If you answer during the wait, none is sent."
    >
      <ul class="list">
        {CHANNELS.map((info) => (
          <ChannelRow key={info.channel} info={info} />
        ))}
      </ul>
      <Switch
        setting="notify-text"
        title="Add the command or answer"
        hint="ntfy, Slack, Discord and Telegram can then read it"
      />
      <When />
      <Field
        setting="notify-quiet"
        label="Quiet hours"
        placeholder="none, or such as 22:00-07:00"
      />
    </Step>
  );
}

/** Sends a test notification on one channel. Rejects with the reason if it was not taken. */
async function sendTest(channel: string): Promise<void> {
  const { results } = await api.call('POST /api/notifications/test', { channel });
  const problem =
    results.length === 0
      ? 'this channel is off'
      : results.find(({ error }) => error !== null)?.error;
  if (typeof problem !== 'string') return;
  throw new CodedError('not-sent', `the test has failed: ${problem}`);
}

/** Runs work that ends with a test. `result` says how that went. */
function useTest() {
  const { run, isBusy, alert } = useAction();
  const [isSent, setSent] = useState(false);
  const test = (work: () => Promise<void>): void => {
    setSent(false);
    run(() => work().then(() => setSent(true)));
  };
  const sent = isSent && (
    <p class="note" role="status">
      A test is on its way.
    </p>
  );
  return { test, isBusy, result: alert === false ? sent : alert };
}

/** A button that sends a test, and its result. */
export function TestButton({ channel, title }: Pick<ChannelInfo, 'channel' | 'title'>) {
  const { test, isBusy, result } = useTest();
  return (
    <>
      <button class="btn small" disabled={isBusy} onClick={() => test(() => sendTest(channel))}>
        Send a test<span class="sr-only"> to {title}</span>
      </button>
      {result}
    </>
  );
}

function ChannelRow({ info }: { info: ChannelInfo }) {
  const { channel, title, setting, fields } = info;
  const state = useSetting(setting);
  const [isOpen, setOpen] = useState(false);
  const { test, isBusy, result } = useTest();
  const off = useAction();
  const isOn = state?.isSecret === true ? state.origin !== 'default' : state?.value === true;

  const turnOn = (values: Readonly<Record<string, string | boolean | null>>): void =>
    test(async () => {
      await saveSettings(values);
      setOpen(false);
      await sendTest(channel);
    });
  const keys = [setting, ...fields.map((field) => field.setting)];
  const turnOff = (): void =>
    off.run(() => saveSettings(Object.fromEntries(keys.map((key) => [key, null]))));
  const setUp = (): void => (fields.length === 0 ? turnOn({ [setting]: true }) : setOpen(!isOpen));

  const name = <span class="sr-only"> {title}</span>;
  return (
    <li class="device box wrap" aria-busy={isBusy}>
      <p class="grow wrap apart">
        <b>{title}</b>
        {isOn && <span class="note">on</span>}
      </p>
      {isOn ? (
        <>
          <button class="text-btn" onClick={turnOff}>
            Turn off{name}
          </button>
          <button class="btn small" disabled={isBusy} onClick={() => test(() => sendTest(channel))}>
            Send a test<span class="sr-only"> to {title}</span>
          </button>
        </>
      ) : (
        <button class="btn small" onClick={setUp}>
          {isOpen ? 'Cancel' : 'Set up'}
          {name}
        </button>
      )}
      {isOpen && <ChannelForm info={info} onSave={turnOn} />}
      {(isOn || isOpen || fields.length === 0) && result}
      {off.alert}
    </li>
  );
}

/** It saves all fields, so that an old token never goes to a new server. */
function ChannelForm({
  info,
  onSave,
}: {
  info: ChannelInfo;
  onSave: (values: Record<string, string | null>) => void;
}) {
  const [suggestions] = useState(() => info.fields.map(({ suggest }) => suggest?.() ?? ''));
  const save = withValues((form) => {
    const entries = [...form].map(
      ([key, value]) => [key, (value as string).trim() || null] as const,
    );
    onSave(Object.fromEntries(entries));
  });
  return (
    <form class="stack" onSubmit={save}>
      <p class="note">{info.advice}</p>
      {info.fields.map(({ setting, label, isOptional }, index) => (
        <label key={setting} class="value wrap">
          <span>{label}</span>
          <input
            class="field grow"
            name={setting}
            autocomplete="off"
            spellcheck={false}
            required={isOptional !== true}
            defaultValue={suggestions[index]}
          />
        </label>
      ))}
      <button class="btn primary">Save and send a test</button>
    </form>
  );
}

function When() {
  const reasons = (useSetting('notify-on')?.value ?? []) as readonly string[];
  const delayMs = useSetting('notify-delay-ms')?.value;
  const { run, alert } = useAction();
  const toggle = (reason: string): void => {
    const others = reasons.filter((each) => each !== reason);
    run(() =>
      saveSettings({ 'notify-on': reasons.includes(reason) ? others : [...others, reason] }),
    );
  };
  return (
    <>
      <div class="value wrap" role="group" aria-label="Notify for">
        <span>Notify for</span>
        <div class="wrap apart">
          {REASONS.map(([reason, label]) => (
            <label key={reason} class="line">
              <input
                type="checkbox"
                checked={reasons.includes(reason)}
                onChange={() => toggle(reason)}
              />
              {label}
            </label>
          ))}
        </div>
      </div>
      <div class="value wrap">
        <span>Wait first</span>
        <Tabs
          label="Wait before a notification"
          choices={DELAYS}
          value={delayMs}
          onChoose={(value) => run(() => saveSettings({ 'notify-delay-ms': Number(value) }))}
        />
      </div>
      {alert}
    </>
  );
}
