// Agents can read their user's files, so the token on disk can't answer requests or change the
// endpoint. The full token stays in memory, for callers who prove they can write next to that file.
import { createSecret, proofNeeded, singleToken } from '@aepkit/access/internal';
import {
  localUrl,
  removeOwnerToken,
  takeWriteProof,
  WRITE_PROOF_HEADER,
  WRITE_PROOF_PATH,
  writeOwnerToken,
} from '@aepkit/access/internal/owner-token';
import { json, type Logger } from '@aepkit/plugin';
import { backgroundTimers, defined, delay, succeeds } from '@aepkit/utils';
import { isDiskFull } from '@aepkit/utils/files';

import { wrapErrors } from './errors.js';
import type { Router } from './router.js';

const RETRY_MS = 1000;

/** The owner's tokens, valid for one run. */
export interface Owner {
  /** Has all rights. */
  readonly token: string;
  /** Can emit and observe. */
  readonly limitedToken: string;
  /** Where `limitedToken` is written. */
  readonly file: string;
  /** Tells `aep` whether the `AEP_TOKEN` of its shell is only there to configure this server. */
  readonly tokenSetting: string | undefined;
}

export function createOwner(file: string, setting: string | undefined): Owner {
  const tokenSetting = setting === undefined ? undefined : singleToken(setting).token;
  return { token: createSecret(), limitedToken: createSecret(), file, tokenSetting };
}

/**
 * Writes the limited token where the owner's other programs can find it. On a full disk, it keeps
 * trying in the background. Returns a function that removes the file again.
 */
export async function publishOwnerToken(
  { file, limitedToken: token, tokenSetting }: Owner,
  url: string,
  logger: Logger,
): Promise<() => Promise<void>> {
  const content = { url: localUrl(url), token, pid: process.pid, ...defined({ tokenSetting }) };
  const write = () => writeOwnerToken(file, content);
  const stopping = new AbortController();
  async function retry(): Promise<void> {
    while (await delay(backgroundTimers, RETRY_MS, stopping.signal)) {
      if (await succeeds(write())) return;
    }
  }

  let retrying: Promise<void> | undefined;
  await wrapErrors('owner-token-unusable', `cannot write the owner token to ${file}`, () =>
    write().catch((error: unknown) => {
      if (!isDiskFull(error)) throw error;
      logger.warn(
        { file },
        "the disk is full, so until there's room for the owner token, local commands need --url and a token",
      );
      retrying = retry();
    }),
  );
  return async () => {
    stopping.abort();
    await retrying;
    await removeOwnerToken(file, token);
  };
}

/** Adds the route that `proveOwner` calls. */
export function addWriteProofRoute({ route }: Router, { token, file }: Owner): void {
  route(WRITE_PROOF_PATH, ['POST'], 'observe', async (c, caller) => {
    const secret = c.req.header(WRITE_PROOF_HEADER) ?? '';
    const isProven = caller.needsProof === true && (await takeWriteProof(file, secret));
    if (!isProven) throw proofNeeded();
    return json({ token });
  });
}
