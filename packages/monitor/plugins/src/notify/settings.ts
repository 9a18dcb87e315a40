import { isLoopbackHost } from '@aepkit/access/internal';
import { boolean, choice, ConfigError, integer, list, string } from '@aepkit/config';
import type { PluginValues } from '@aepkit/plugin';

const REASONS = ['asks-you', 'your-turn', 'failed', 'limit'];

const LIVE = { flag: false, live: true } as const;
const EDITABLE = { ...LIVE, editable: true } as const;

/** All of these take effect without a restart. */
export const settings = {
  'notify-desktop': boolean({
    default: false,
    live: true,
    editable: true,
    help: 'Whether to show desktop notifications on this machine.',
  }),
  'notify-ntfy': string({
    ...EDITABLE,
    secret: true,
    help: 'The ntfy topic URL to send notifications to, such as `https://ntfy.sh/TOPIC`.',
  }),
  'notify-ntfy-token': string({
    ...EDITABLE,
    secret: true,
    sentTo: 'notify-ntfy',
    help: 'Access token for the ntfy server, if it needs one.',
  }),
  'notify-slack': string({
    ...EDITABLE,
    secret: true,
    help: 'The Slack incoming webhook URL to send notifications to.',
  }),
  'notify-discord': string({
    ...EDITABLE,
    secret: true,
    help: 'The Discord webhook URL to send notifications to.',
  }),
  'notify-telegram-token': string({
    ...EDITABLE,
    secret: true,
    help: 'The token of the Telegram bot that sends notifications.',
  }),
  'notify-telegram-chat': string({
    ...EDITABLE,
    help: 'The id of the Telegram chat to send notifications to.',
  }),
  'notify-webhook': string({
    ...LIVE,
    secret: true,
    help: 'A URL to post each notification to, as JSON.',
  }),
  'notify-webhook-secret': string({
    ...LIVE,
    secret: true,
    help: 'The secret used to sign webhook requests.',
  }),
  'notify-command': list({
    path: 'first',
    ...LIVE,
    help: 'A program and its arguments to run for each notification, which it reads as JSON from standard input.',
  }),
  'notify-on': list({
    ...EDITABLE,
    default: REASONS,
    help: 'Which session states send a notification, plus `limit` for reaching 80% and 100% of a usage limit.',
  }),
  'notify-delay-ms': integer({
    ...EDITABLE,
    default: 10_000,
    max: 3_600_000,
    unit: 'ms',
    help: 'How long to wait before notifying you. Nothing is sent if you respond in the meantime.',
  }),
  'notify-quiet': string({
    ...EDITABLE,
    help: 'Quiet hours in local time, such as `22:00-07:00`.',
  }),
  'notify-text': boolean({
    ...EDITABLE,
    default: false,
    help: 'Whether a notification includes the command, message or error, and a title taken from a prompt.',
  }),
  'notify-buttons': choice({
    ...LIVE,
    values: ['off', 'ntfy', 'public-url'],
    default: 'off',
    help: 'Adds Allow and Deny buttons. They answer through a second topic on your ntfy server, or at the first `public-url`.',
  }),
};

export type NotifyValues = PluginValues<typeof settings>;

type SettingName = keyof typeof settings;
type ChatSetting = 'notify-slack' | 'notify-discord' | 'notify-telegram-token';

const QUIET_HOURS = /^([01]?\d|2[0-3]):([0-5]\d) *[-–] *([01]?\d|2[0-3]):([0-5]\d)$/;
/** ntfy allows 64 characters per topic, and the buttons' topic needs 8 of them for `-answers`. */
const TOPIC_URL = /^https?:\/\/[^?#]+\/([\w-]{1,56})$/;
const MIN_SECRET_CHARS = 16;

/**
 * Validates the settings. Errors never quote a value, since most of them are secret.
 *
 * @throws {@link ConfigError} `invalid-value`
 */
export function checkNotifySettings(values: NotifyValues): void {
  const { 'notify-ntfy': ntfy, 'notify-buttons': buttons, 'notify-quiet': quiet } = values;
  ensure(
    'notify-on',
    values['notify-on'].every((reason) => REASONS.includes(reason)),
    `can list only ${REASONS.join(', ')}`,
  );
  ensure(
    'notify-quiet',
    quiet === undefined || QUIET_HOURS.test(quiet),
    'must be a time range, such as 22:00-07:00',
  );
  ensure(
    'notify-buttons',
    buttons !== 'ntfy' || ntfy !== undefined,
    'needs a topic: set notify-ntfy',
  );
  ensure(
    'notify-buttons',
    buttons !== 'public-url' || values['public-url'].length > 0,
    'needs an address that your phone can reach: set public-url',
  );
  checkNtfy(values);
  checkWebhook(values);
  checkChats(values);
}

/** Each message format is only safe for its own service, so no other host is allowed. */
function checkChats(values: NotifyValues): void {
  const matches = (setting: ChatSetting, pattern: RegExp): boolean =>
    values[setting] === undefined || pattern.test(values[setting]);
  ensure(
    'notify-slack',
    matches('notify-slack', /^https:\/\/hooks\.slack(?:-gov)?\.com\/services\/[\w/]+$/),
    'must be the URL of an incoming webhook, which begins with https://hooks.slack.com/services/',
  );
  ensure(
    'notify-discord',
    matches(
      'notify-discord',
      /^https:\/\/(?:\w+\.)?discord(?:app)?\.com\/api\/webhooks\/\d+\/[\w-]+$/,
    ),
    'must be the URL of a webhook, which begins with https://discord.com/api/webhooks/',
  );
  ensure(
    'notify-telegram-token',
    matches('notify-telegram-token', /^\d+:[\w-]+$/),
    'must be a bot token from BotFather',
  );
  const hasBot = values['notify-telegram-token'] !== undefined;
  ensure(
    'notify-telegram-chat',
    !hasBot || /^-?\d+$/.test(values['notify-telegram-chat'] ?? ''),
    'must be a numeric chat id, such as 123456789',
  );
}

function checkNtfy(values: NotifyValues): void {
  const { 'notify-ntfy': ntfy, 'notify-ntfy-token': token } = values;
  const hasButtons = values['notify-buttons'] !== 'off';
  // Only check that the token is safe in a header, and leave the rest to the server.
  ensure(
    'notify-ntfy-token',
    token === undefined || /^[\w.~+/=-]+$/.test(token),
    'must be an ntfy access token, which begins with tk_',
  );
  if (ntfy === undefined) return;

  const topic = TOPIC_URL.exec(ntfy)?.[1] ?? '';
  ensure(
    'notify-ntfy',
    topic !== '',
    'must be the URL of a topic with up to 56 letters, digits and dashes, such as https://ntfy.sh/TOPIC',
  );
  checkUrl('notify-ntfy', ntfy, { getsSecrets: hasButtons || token !== undefined });
  ensure(
    'notify-ntfy',
    !hasButtons || topic.length >= MIN_SECRET_CHARS,
    `needs a topic of at least ${MIN_SECRET_CHARS} random characters, since its readers can press the buttons`,
  );
}

function checkWebhook(values: NotifyValues): void {
  const webhook = values['notify-webhook'];
  if (webhook === undefined) return;

  checkUrl('notify-webhook', webhook, { getsSecrets: values['notify-buttons'] !== 'off' });
  ensure(
    'notify-webhook-secret',
    readSigningKey(values).length >= MIN_SECRET_CHARS,
    `must have at least ${MIN_SECRET_CHARS} bytes. Create one with: openssl rand -hex 16`,
  );
}

function checkUrl(
  setting: SettingName,
  text: string,
  { getsSecrets }: { getsSecrets: boolean },
): void {
  const url = URL.parse(text);
  ensure(
    setting,
    url !== null && /^https?:$/.test(url.protocol) && url.username === '' && url.password === '',
    'must be an http or https URL without a username or password',
  );
  ensure(
    setting,
    !getsSecrets || url.protocol === 'https:' || isLoopbackHost(url.hostname),
    'must use https, because tokens are sent to it',
  );
}

function ensure(setting: SettingName, isValid: boolean, rule: string): asserts isValid {
  // Flags, variables and the file are merged by now, so the value's origin is unknown.
  if (!isValid) throw new ConfigError('invalid-value', setting, undefined, `${setting} ${rule}`);
}

/** Returns the webhook signing key. Standard Webhooks writes it as `whsec_` followed by base64. */
export function readSigningKey({ 'notify-webhook-secret': secret = '' }: NotifyValues): Buffer {
  return secret.startsWith('whsec_')
    ? Buffer.from(secret.slice('whsec_'.length), 'base64')
    : Buffer.from(secret);
}

/** Returns whether a time falls within quiet hours such as `22:00-07:00`, in the local zone. */
export function isQuietTime(hours: string | undefined, time: Date): boolean {
  const [, ...parts] = QUIET_HOURS.exec(hours ?? '') ?? [];
  const toMinutes = (index: number) =>
    Number(parts[index] ?? 0) * 60 + Number(parts[index + 1] ?? 0);
  const from = toMinutes(0);
  const until = toMinutes(2);
  const clock = time.getHours() * 60 + time.getMinutes();
  return from <= until ? clock >= from && clock < until : clock >= from || clock < until;
}
