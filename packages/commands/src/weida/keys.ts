import { errorMessage } from '@aepkit/utils';
import { type Identity, loadIdentity } from '@aepkit/weida';
import { Command } from '@commander-js/extra-typings';

import { UsageError } from '../command.js';
import type { Context } from '../context.js';

export const CLIENT_KEY_FLAG = [
  '--key <file>',
  'Client key for a weida:// server (default: none)',
] as const;

export function keyCommand(context: Context) {
  return new Command('key')
    .description(
      'Print the fingerprint of a key for weida://. Creates the key if the file is missing.',
    )
    .argument('<file>', 'Private key in PEM format')
    .action((file) => printFingerprint(context, file));
}

function loadKey(file: string, options?: { readonly create: boolean }): Promise<Identity> {
  return loadIdentity(file, options).catch((error: unknown) => {
    throw new UsageError(`${errorMessage(error)}. To create a key: aep weida key FILE`, {
      cause: error,
    });
  });
}

export async function loadOptionalKey({
  key,
}: {
  readonly key?: string;
}): Promise<Identity | undefined> {
  return key === undefined ? undefined : loadKey(key);
}

async function printFingerprint(context: Context, file: string): Promise<void> {
  const { fingerprint } = await loadKey(file, { create: true });
  await context.print(fingerprint);
}
