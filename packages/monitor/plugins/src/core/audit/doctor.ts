// `aep doctor` checks for ways that an agent could answer its own requests just by reading files.
import { hash } from 'node:crypto';
import { homedir, tmpdir } from 'node:os';
import { resolve } from 'node:path';

import { parseTokenFile } from '@aepkit/access';
import { isInFolder } from '@aepkit/agents/folders';
import { tokenFile } from '@aepkit/history/storage/data-folder';
import { type Finding, warning } from '@aepkit/plugin/doctor';
import { ignoreErrors } from '@aepkit/utils';
import { readExposedFile } from '@aepkit/utils/files';

interface Settings {
  readonly data?: string | undefined;
  readonly token?: string | undefined;
  readonly 'token-file'?: string | undefined;
}

export async function* checkExposedCredentials(values: Settings): AsyncGenerator<Finding> {
  const data = resolve(values.data ?? '');
  const isTemporary = ['/tmp', tmpdir()].some((folder) => isInFolder(data, folder));
  if (isTemporary && !isInFolder(data, homedir())) {
    yield warning(
      `sandboxes can write to ${data}, so an agent could answer its own requests`,
      'Set data to a folder outside of temporary folders and projects.',
    );
  }

  const file = values['token-file'] ?? tokenFile(data);
  const text = await readExposedFile(file).catch(() => '');
  // The settings check reports an invalid file.
  const entries = ignoreErrors(() => parseTokenFile(text)) ?? [];
  const controlTokens = entries.filter(({ scopes }) => scopes.includes('control'));
  // Parsed entries are always hashed. If the hash isn't in the file, the token is in plain text.
  for (const { name } of controlTokens.filter(({ token }) => !text.includes(token))) {
    yield warning(
      `${file} stores the token ${name} in plain text. An agent that reads it could answer its own requests`,
      `Run: aep access revoke token ${name}. Then create a new token, which is stored as a hash.`,
    );
  }

  // Tokens from the settings file are hashed, so a plain one must come from the environment.
  const plainToken = values.token?.startsWith('sha256:') === false ? values.token : undefined;
  if (plainToken === undefined) return;
  const entry = entries.find(({ token }) => token === `sha256:${hash('sha256', plainToken)}`);
  if (entry === undefined || controlTokens.includes(entry)) {
    yield warning(
      'agents that you start here inherit AEP_TOKEN. If it has the control scope, they could answer their own requests',
      'Unset AEP_TOKEN, or use a token without that scope.',
    );
  }
}
