// An endpoint without tokens admits local callers, so a token file that was emptied by accident
// must not look like one that never had any.
import { existsSync } from 'node:fs';

import { AccessConfigError, parseTokenFile } from '@aepkit/access';
import { NO_TOKENS_LINE } from '@aepkit/access/internal';
import type { EndpointValues } from '@aepkit/config';
import type { Logger, State, StateDefinition } from '@aepkit/plugin';
import { readState } from '@aepkit/plugin/internal/state-files';
import { isCount } from '@aepkit/utils';

import { EndpointError, wrapErrors } from './errors.js';
import type { EndpointState } from './state-store.js';

/** The length of the token file when it last had tokens. */
const TOKEN_FILE_LENGTH: StateDefinition<number> = {
  name: 'token-file-length',
  schema: isCount,
  ifLost: 'Your tokens are not affected.',
};

const NOTICE_ID = 'tokens-lost';

export interface TokenFile {
  readonly path: string;
  /** Empty if the file is missing. */
  readonly text: string;
  readonly hasTokens: boolean;
  /** Whether it should have tokens, but has none. */
  readonly isLost: boolean;
  /** Whether it's the default file, rather than one that `token-file` names. */
  readonly isDefault: boolean;
}

/**
 * Detects lost tokens by comparing a token file with its recorded length. Has no side effects.
 *
 * @throws {@link AccessConfigError} if a line is invalid
 * @throws {@link EndpointError} `token-file-unusable` if the file looks truncated, or
 * `data-unusable` if a newer version recorded its length
 */
export async function checkTokenFile(
  path: string,
  text: string,
  { data, 'token-file': customPath }: EndpointValues,
): Promise<TokenFile> {
  const hasTokens = countTokens(path, text) > 0;
  const isDefault = customPath === undefined;
  const file = { path, text, hasTokens, isDefault };
  // Whoever names a token file wants tokens to be required.
  if (!isDefault || data === undefined) return { ...file, isLost: !isDefault && !hasTokens };
  const { value: length, damage } = await wrapErrors(
    'data-unusable',
    'cannot check the token file',
    () => readState(data, TOKEN_FILE_LENGTH),
  );

  // Restrictions come last on a line, so a truncated one would grant more rights. Only
  // `aep access` writes the default file, and it terminates every line.
  if (hasTokens && text.length < (length ?? 0) - 1 && !text.endsWith('\n')) {
    throw new EndpointError(
      'token-file-unusable',
      `${path} seems to be cut short. Delete its last line, or end it with a line break if it is complete`,
    );
  }
  const hadTokens = (length ?? damage) !== undefined || (text === '' && existsSync(path));
  const isEmptyOnPurpose = text.split('\n').some((line) => line.trim() === NO_TOKENS_LINE);
  return { ...file, isLost: hadTokens && !hasTokens && !isEmptyOnPurpose };
}

function countTokens(path: string, text: string): number {
  try {
    return parseTokenFile(text).length;
  } catch (error) {
    if (!(error instanceof AccessConfigError)) throw error;
    const remedy = `Correct ${path}, or delete it and create the tokens again`;
    throw new AccessConfigError(error.code, `${error.message}. ${remedy}`, error.line);
  }
}

/** Returns a function that records the token file's length, and tells the owner of lost tokens. */
export function createTokenRecorder(
  state: EndpointState,
  logger: Logger,
): (file: TokenFile) => Promise<void> {
  let opening: Promise<State<number>> | undefined;
  return async ({ path, text, hasTokens, isLost, isDefault }) => {
    opening ??= state.open(TOKEN_FILE_LENGTH);
    const lengthState = await opening;
    if (isLost) {
      await state.notices.add({
        id: NOTICE_ID,
        text: `There are no tokens in ${path}. Callers without a token stay locked out.`,
        remedy: isDefault
          ? `Restore the file, or run: aep access create-token NAME --scope emit. To run without tokens, put the line "${NO_TOKENS_LINE}" in the file and restart.`
          : `Restore the file, or run: aep access create-token NAME --scope emit --token-file ${path}`,
      });
    } else {
      await state.notices.remove(NOTICE_ID);
    }

    const currentLength = hasTokens ? text.length : undefined;
    const lengthToSave = isLost ? (lengthState.value ?? 0) : currentLength;
    if (lengthToSave === lengthState.value) return;
    await lengthState.save(lengthToSave).catch((err: unknown) => {
      logger.error({ err }, 'cannot record that the token file has changed');
    });
  };
}
