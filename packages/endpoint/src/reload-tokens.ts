import { parseTokenFile, type TokenEntry } from '@aepkit/access';
import { singleToken } from '@aepkit/access/internal';
import { ignoreErrors } from '@aepkit/utils';
import { readExposedFile } from '@aepkit/utils/files';

import { parseTokens, readTokenFile } from './endpoint-access.js';
import type { EndpointDeps } from './endpoint-hub.js';
import { checkTokenFile, type TokenFile } from './token-file.js';

/** How long tokens outlive a missing or unreadable file, which may be in the middle of a save. */
const GRACE_MS = 5000;

export interface TokenReloadOptions extends Omit<EndpointDeps, 'watermarks'> {
  /** The token file as read at startup. */
  readonly tokenFile: TokenFile | undefined;
  readonly recordTokens: (file: TokenFile) => Promise<void>;
}

/**
 * Returns a function that applies the token file and the `token` setting. If either is unusable, it
 * rejects and grants nothing, but still revokes every token whose line has changed or is gone.
 */
export function createTokenReloader({
  values,
  reloaded,
  access,
  logger,
  tokenFile,
  recordTokens,
}: TokenReloadOptions): () => Promise<void> {
  let file = tokenFile;
  let { token } = values;
  let hasFailed = false;
  let lastText = file?.text ?? '';
  let unreadableSince: number | undefined;

  async function load(): Promise<void> {
    const text = await readTokenFile(file?.path, { mayBeMissing: file?.hasTokens !== true });
    lastText = text;
    unreadableSince = undefined;
    if (!hasFailed && text === (file?.text ?? '') && reloaded().token === token) return;
    const checked = file && (await checkTokenFile(file.path, text, values));
    access.setTokens(parseTokens(text, reloaded().token));
    [file, token, hasFailed] = [checked, reloaded().token, false];
    logger.info({}, 'loaded the new tokens');
    if (file !== undefined) await recordTokens(file);
  }

  /** Returns undefined once the file has been unreadable for too long. */
  async function readWhatIsLeft(): Promise<string | undefined> {
    try {
      lastText = file === undefined ? '' : await readExposedFile(file.path);
      unreadableSince = undefined;
    } catch {
      unreadableSince ??= performance.now();
      if (performance.now() - unreadableSince >= GRACE_MS) return undefined;
    }
    return lastText;
  }

  async function revoke(): Promise<void> {
    const text = await readWhatIsLeft();
    const names = access.retainTokens(parseValidTokens(text ?? '', reloaded().token));
    if (names.length === 0) return;
    logger.warn({ names }, 'revoked the tokens whose lines have changed or are gone');
    if (file !== undefined && text === undefined) {
      await recordTokens({ ...file, text: '', hasTokens: false, isLost: true });
    }
  }

  return async () => {
    try {
      await load();
    } catch (error) {
      hasFailed = true;
      await revoke();
      throw error;
    }
  };
}

function parseValidTokens(text: string, token: string | undefined): TokenEntry[] {
  const fromFile = text
    .split('\n')
    .flatMap((line) => ignoreErrors(() => parseTokenFile(line)) ?? []);
  const fromSetting = token === undefined ? undefined : ignoreErrors(() => singleToken(token));
  return fromSetting === undefined ? fromFile : [...fromFile, fromSetting];
}
