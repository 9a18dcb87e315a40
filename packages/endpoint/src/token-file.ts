// Without tokens, an endpoint lets local callers in. So a token file that a crash or a careless
// command has emptied must not look like one that never had any.
import { existsSync } from 'node:fs';

import { AccessConfigError, NO_TOKENS_LINE, parseTokenFile } from '@aepkit/access';
import type { EndpointValues } from '@aepkit/config';
import type { Log, State, StateDefinition } from '@aepkit/plugin';
import { readState } from '@aepkit/plugin/state-files';
import { isCount } from '@aepkit/utils';

import { EndpointError } from './errors.js';
import type { EndpointState } from './state-store.js';

/** The length of the token file when it last had tokens. */
const TOKEN_FILE_LENGTH: StateDefinition<number> = {
  name: 'token-file-length',
  schema: isCount,
  ifLost: 'Your tokens are not affected.',
};

const NOTICE_ID = 'tokens-lost';

/** A token file as it was read. */
export interface TokenFile {
  readonly path: string;
  /** Empty if the file is missing. */
  readonly text: string;
  readonly hasTokens: boolean;
  /** Whether it should have tokens, but has none. */
  readonly isLost: boolean;
}

/**
 * Compares the text of a token file with what is known about it. It changes nothing.
 *
 * @throws AccessConfigError for an invalid line, and EndpointError `token-file-unusable` for one
 *   that was cut short
 */
export async function checkTokenFile(
  path: string,
  text: string,
  { data, 'token-file': chosen }: EndpointValues,
): Promise<TokenFile> {
  const hasTokens = countTokens(path, text) > 0;
  if (data === undefined) return { path, text, hasTokens, isLost: false };
  const { value: length, damage } = await readState(data, TOKEN_FILE_LENGTH);
  // `aep access` ends each line, and never leaves the file empty. Other tools may do both.
  const isOwnFile = chosen === undefined;

  // The limits of a token come last, so what is left of its line would grant more.
  if (hasTokens && isOwnFile && text.length < (length ?? 0) - 1 && !text.endsWith('\n')) {
    throw new EndpointError(
      'token-file-unusable',
      `${path} seems to be cut short. Delete its last line, or end it with a line break if it is complete`,
    );
  }
  const hadTokens =
    (length ?? damage) !== undefined || (isOwnFile && text === '' && existsSync(path));
  const isEmptyOnPurpose = text.split('\n').some((line) => line.trim() === NO_TOKENS_LINE);
  return { path, text, hasTokens, isLost: hadTokens && !hasTokens && !isEmptyOnPurpose };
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

/**
 * Returns a function that remembers whether the file has tokens, and tells the owner if it has lost
 * them.
 */
export function createTokenRecorder(
  state: EndpointState,
  log: Log,
): (file: TokenFile) => Promise<void> {
  let opened: Promise<State<number>> | undefined;
  return async ({ path, text, hasTokens, isLost }) => {
    opened ??= state.open(TOKEN_FILE_LENGTH);
    const length = await opened;
    if (isLost) {
      await state.notices.add({
        id: NOTICE_ID,
        text: `The tokens in ${path} are gone. Callers without a token stay locked out.`,
        remedy: `Restore the file, or run: aep access create-token NAME. To do without tokens, put the line "${NO_TOKENS_LINE}" in the file and restart.`,
      });
    } else await state.notices.remove(NOTICE_ID);

    const found = hasTokens ? text.length : undefined;
    const remembered = isLost ? (length.value ?? 0) : found;
    if (remembered === length.value) return;
    await length.save(remembered).catch((err: unknown) => {
      log.error({ err }, 'cannot record that the token file has changed');
    });
  };
}
