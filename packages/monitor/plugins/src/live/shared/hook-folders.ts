import { hookFolder } from '@aepkit/agents/folders';
import { endpointSettings } from '@aepkit/config';

/**
 * Returns the hook folder in the data folder. A monitor on the default port also serves the
 * default hook folder, which is where agents and commands look for it.
 */
export function hookFolders(data: string, url: string): readonly string[] {
  const isDefault = new URL(url).port === String(endpointSettings.port.default);
  return [...new Set([hookFolder(data), ...(isDefault ? [hookFolder()] : [])])];
}
