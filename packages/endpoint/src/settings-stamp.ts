import { stat } from 'node:fs/promises';

import type { SettingSources } from '@aepkit/config';
import { configPath } from '@aepkit/config/internal';

/**
 * Returns a text that changes whenever the settings file does. It's empty if there is none, and for
 * a pipe, which can't be read again.
 */
export async function readSettingsStamp(sources: SettingSources): Promise<string> {
  const file = configPath(sources);
  const stats = file === undefined ? undefined : await stat(file).catch(() => undefined);
  return stats?.isFile() === true
    ? [stats.ino, stats.size, stats.mtimeMs, stats.ctimeMs].join()
    : '';
}
