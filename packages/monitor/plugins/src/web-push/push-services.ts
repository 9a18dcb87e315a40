// The browser chooses the URL that the monitor posts to. Without an allowlist, a stolen phone
// could make the monitor call any host on its network.
import { isLoopbackHost } from '@aepkit/access/internal';
import { ConfigError } from '@aepkit/config';

/** The push services of Chrome, Firefox, Safari and Edge. */
export const PUSH_SERVICES = [
  'https://fcm.googleapis.com',
  'https://*.push.services.mozilla.com',
  'https://*.push.apple.com',
  'https://*.notify.windows.com',
];

/** Returns whether a subscription's endpoint belongs to one of these origins. */
export function isPushService(endpoint: string, origins: readonly string[]): boolean {
  const url = URL.parse(endpoint);
  if (url?.username !== '' || url.password !== '' || url.host === '') return false;
  return origins.some((origin) => {
    const [scheme = '', domain] = origin.split('*');
    if (domain === undefined) return url.origin === origin;
    return url.origin.startsWith(scheme) && url.origin.endsWith(domain);
  });
}

/**
 * Validates the `push-services` setting.
 *
 * @throws {@link ConfigError} `invalid-value`
 */
export function checkPushServices(origins: readonly string[]): void {
  for (const pattern of origins) {
    const origin = pattern.replace('//*.', '//any.');
    const url = URL.parse(origin);
    const isOrigin = url?.origin === origin && !origin.includes('*');
    if (isOrigin && (url.protocol === 'https:' || isLoopbackHost(url.hostname))) continue;
    const message = 'push-services must list https origins, such as https://*.push.example';
    throw new ConfigError('invalid-value', 'push-services', undefined, message);
  }
}
