import { readFile } from 'node:fs/promises';

import type { Verifier } from '@aepkit/identity';
import { errorMessage } from '@aepkit/utils';

/** Creates a verifier from a key file. Errors name the setting. */
export async function loadVerifier(file: string): Promise<Verifier> {
  const { createVerifier, parseKeys } = await import('@aepkit/identity');
  try {
    return await createVerifier(parseKeys(await readFile(file, 'utf8')));
  } catch (cause) {
    throw new Error(`cannot use identity-keys ${file}: ${errorMessage(cause)}`, { cause });
  }
}
