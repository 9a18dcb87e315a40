// A hook can't refuse its settings, and agents hide or misread what it prints. So it leaves its
// complaint in the hook folder, for `aep doctor`.
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';
import { readRegularTextFile, replaceFile } from '@aepkit/utils/files';

const FILE_NAME = 'settings-problem.txt';
/** Each agent has its own environment, so a call without a problem doesn't show that it's fixed. */
const SHOWN_MS = 86_400_000;

/** Saves a problem, which must not quote a secret. Never rejects. */
export async function saveSettingsProblem(folder: string, problem: string): Promise<void> {
  await replaceFile(join(folder, FILE_NAME), problem, { mode: 0o600 }).catch(() => undefined);
}

/** Returns the last problem that a hook had with its settings, unless that was over a day ago. */
export function readSettingsProblem(
  folder: string,
): { readonly problem: string; readonly ageMs: number } | undefined {
  const file = join(folder, FILE_NAME);
  return ignoreErrors(() => {
    const ageMs = Math.max(0, Date.now() - statSync(file).mtimeMs);
    return ageMs < SHOWN_MS ? { problem: readRegularTextFile(file), ageMs } : undefined;
  });
}
