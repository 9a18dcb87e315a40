import { readFile } from 'node:fs/promises';

import type { Verifier } from '@aepkit/identity';

/** Returns a verifier for the keys in a file. Rejects with a message that names the setting. */
export async function loadVerifier(file: string): Promise<Verifier> {
  const { createVerifier, parseKeys } = await import('@aepkit/identity');
  try {
    return await createVerifier(parseKeys(await readFile(file, 'utf8')));
  } catch (cause) {
    throw new Error(`cannot use identity-keys ${file}: ${(cause as Error).message}`, { cause });
  }
}
