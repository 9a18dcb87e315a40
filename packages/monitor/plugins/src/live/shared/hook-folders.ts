import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { endpointSettings } from '@aepkit/config';
import { hookFolder } from '@aepkit/config/folders';
import { ignoreErrors } from '@aepkit/utils';

/**
 * Returns the hook folder in the data folder. A collector on the default port also serves the
 * default hook folder, which is where agents and commands look for it.
 */
export function hookFolders(data: string, url: string): readonly string[] {
  const isDefault = new URL(url).port === String(endpointSettings.port.default);
  return [...new Set([hookFolder(data), ...(isDefault ? [hookFolder()] : [])])];
}

/** A file in each hook folder, which hook commands check when the collector is slow to respond. */
export class MarkerFile {
  /** Empty until the collector is listening, because the folders depend on its port. */
  folders: readonly string[] = [];
  readonly #name: string;

  constructor(name: string) {
    this.#name = name;
  }

  /** Best effort: without the file, a call only slips through while the collector is busy. */
  set(isPresent: boolean): void {
    for (const folder of this.folders) {
      const file = join(folder, this.#name);
      ignoreErrors(() => (isPresent ? writeFileSync(file, '') : rmSync(file, { force: true })));
    }
  }
}
