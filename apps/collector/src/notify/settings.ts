import { isLoopbackHost } from '@aepkit/access';
import { collectorSettings, type CollectorValues, ConfigError } from '@aepkit/config';

type NotifyKey = Extract<keyof CollectorValues, `notify-${string}`>;

/** Settings of notifications. They take effect while the collector runs. */
export const NOTIFY_KEYS: readonly NotifyKey[] = Object.keys(collectorSettings).filter(
  (key): key is NotifyKey => key.startsWith('notify-'),
);

const REASONS = ['asks-you', 'your-turn', 'failed'];
const QUIET_HOURS = /^(?:[01]\d|2[0-3]):[0-5]\d-(?:[01]\d|2[0-3]):[0-5]\d$/;
/**
 * ntfy allows 64 characters in a topic. Buttons use a second topic, with `-answers` appended, which
 * leaves 56.
 */
const TOPIC_URL = /^https?:\/\/[^?#]+\/([\w-]{1,56})$/;
const MIN_SECRET_CHARS = 16;

/**
 * Checks the settings of notifications. Error messages never quote a value, since most values are
 * secret. Throws ConfigError `invalid-value`.
 */
export function checkNotifySettings(values: CollectorValues): void {
  const {
    'notify-ntfy': ntfy,
    'notify-ntfy-token': token,
    'notify-webhook': webhook,
    'notify-buttons': buttons,
    'notify-quiet': quiet,
  } = values;
  const hasButtons = buttons !== 'off';
  check(
    'notify-on',
    values['notify-on'].every((reason) => REASONS.includes(reason)),
    `can list only ${REASONS.join(', ')}`,
  );
  check(
    'notify-quiet',
    quiet === undefined || QUIET_HOURS.test(quiet),
    'must be two times of day, such as 22:00-07:00',
  );
  check(
    'notify-buttons',
    buttons !== 'ntfy' || ntfy !== undefined,
    'needs a topic: set notify-ntfy',
  );
  check(
    'notify-buttons',
    buttons !== 'public-url' || values['public-url'].length > 0,
    'needs an address that your phone reaches: set public-url, and restart aepkit',
  );
  // This checks only that the token fits into a header. The server checks the rest.
  check(
    'notify-ntfy-token',
    token === undefined || /^[\w.~+/=-]+$/.test(token),
    'must be an access token of ntfy, which begins with tk_',
  );
  if (ntfy !== undefined) {
    const topic = TOPIC_URL.exec(ntfy)?.[1] ?? '';
    check(
      'notify-ntfy',
      topic !== '',
      'must be the URL of a topic with up to 56 letters, digits and dashes, such as https://ntfy.sh/TOPIC',
    );
    checkUrl('notify-ntfy', ntfy, { getsSecrets: hasButtons || token !== undefined });
    check(
      'notify-ntfy',
      !hasButtons || topic.length >= MIN_SECRET_CHARS,
      `needs a topic of at least ${MIN_SECRET_CHARS} random characters, since its readers can press the buttons`,
    );
  }
  if (webhook !== undefined) {
    checkUrl('notify-webhook', webhook, { getsSecrets: hasButtons });
    check(
      'notify-webhook-secret',
      signingKey(values).length >= MIN_SECRET_CHARS,
      `must have at least ${MIN_SECRET_CHARS} bytes. Create one with: openssl rand -hex 16`,
    );
  }
}

function checkUrl(key: NotifyKey, text: string, { getsSecrets }: { getsSecrets: boolean }): void {
  const url = URL.parse(text);
  check(
    key,
    url !== null && /^https?:$/.test(url.protocol) && url.username === '' && url.password === '',
    'must be an http or https URL, without a user and a password',
  );
  check(
    key,
    !getsSecrets || url.protocol === 'https:' || isLoopbackHost(url.hostname),
    'must use https, because it gets tokens',
  );
}

function check(key: NotifyKey, isValid: boolean, remedy: string): asserts isValid {
  // Flags, variables and the file are merged by now, so the origin of the value is unknown.
  if (!isValid) throw new ConfigError('invalid-value', key, undefined, `${key} ${remedy}`);
}

/**
 * Returns the key that signs webhooks. Receivers that follow Standard Webhooks write it in base64,
 * after `whsec_`.
 */
export function signingKey({ 'notify-webhook-secret': secret = '' }: CollectorValues): Buffer {
  return secret.startsWith('whsec_')
    ? Buffer.from(secret.slice('whsec_'.length), 'base64')
    : Buffer.from(secret);
}

/**
 * Returns whether a time is within quiet hours such as `22:00-07:00`, by the time zone of this
 * machine.
 */
export function isQuietTime(hours: string | undefined, time: Date): boolean {
  const [from = '', until = ''] = hours?.split('-') ?? [];
  const clock = time.toTimeString().slice(0, 5);
  return from <= until ? clock >= from && clock < until : clock >= from || clock < until;
}
