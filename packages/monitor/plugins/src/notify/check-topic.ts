import { type Finding, warning } from '@aepkit/plugin/doctor';
import { bearer } from '@aepkit/utils/http';

import type { NotifyValues } from './settings.js';

const TIMEOUT_MS = 5000;

/**
 * Warns if the settings alone grant read access to the ntfy topic, since an agent that reads them
 * could press the buttons for its own requests. It stays silent if the server is unreachable.
 */
export async function* checkTopicReaders(values: NotifyValues): AsyncGenerator<Finding> {
  const topic = values['notify-ntfy'];
  if (topic === undefined || values['notify-buttons'] === 'off') return;

  const response = await fetch(`${topic}/json?poll=1`, {
    headers: bearer(values['notify-ntfy-token']),
    redirect: 'manual',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch(() => undefined);
  await response?.body?.cancel();
  if (response?.ok !== true) return;
  yield warning(
    'an agent that can read your settings and reach ntfy could press the buttons for its own requests',
    'Let only your phone read the topic, or turn notify-buttons off. docs/monitor/notifications.md shows the steps.',
  );
}
