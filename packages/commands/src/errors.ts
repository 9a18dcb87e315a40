// Maps library errors to a message and an exit code. Libraries say what happened, and this file
// adds what to do about it, since only the CLI knows its flags. Errors are matched by name and
// code, because importing their classes would load every package on startup.
import { isInstance, own } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

import { CliError, EXIT } from './command.js';

interface ErrorHint {
  /** Appended to the message. */
  readonly advice?: string;
  /** Overrides the exit code implied by the error's class. */
  readonly exitCode?: number;
}

export const PATH_ADVICE = 'Check the path and its permissions';

const usage = (advice: string): ErrorHint => ({ advice, exitCode: EXIT.usage });

/** Keyed by error name, then code. */
const HINTS: Readonly<Record<string, Readonly<Record<string, ErrorHint>>>> = {
  ConformanceError: {
    'not-admitted': usage('Set AEP_TOKEN to a token that may emit, observe and control'),
  },
  HookError: {
    unwritable: { exitCode: EXIT.failure },
    changed: { exitCode: EXIT.failure },
  },
  JsonlLogsError: {
    missing: usage('To wait for it, leave out --no-follow'),
    unreadable: usage(PATH_ADVICE),
    'not-followable': usage('Specify a readable log file'),
    'not-empty': usage('--force replaces an earlier export'),
    'not-replaceable': usage('Choose a new folder'),
  },
  ServiceError: {
    'no-manager': { advice: 'Let your agents start aepkit instead: aep setup' },
    'foreign-file': { advice: 'Stop that service, remove its file, and run this command again' },
  },
  TokenStoreError: {
    'unusable-file': { exitCode: EXIT.usage },
    'unknown-name': { advice: 'To see the names, run: aep access list tokens' },
    'not-rotated': { advice: 'To revoke it anyway, leave out --old' },
  },
};

/** Errors caused by an invalid flag or setting. */
const USAGE_ERRORS: ReadonlySet<string> = new Set([
  'ConfigError',
  'AccessConfigError',
  'ControlError',
  'HookError',
]);

/** `EndpointError` codes caused by a setting or the file it points to. */
const UNUSABLE_SETTINGS: ReadonlySet<string> = new Set([
  'config-unreadable',
  'token-file-unusable',
  'tls-unusable',
  'owner-token-unusable',
  'plugin-unusable',
  'upstream-unusable',
]);

/** These file errors can occur on an open descriptor, and then have no `path`. */
const FILE_ADVICE: Readonly<Record<string, string>> = {
  ENOSPC: 'Free some space on its disk',
  EDQUOT: 'Free some space, or raise your disk quota',
  EFBIG: 'Check the limits on file sizes, of your account and of its disk',
  EISDIR: PATH_ADVICE,
  EIO: 'Check the disk',
  EROFS: 'Choose a folder that can be written to',
};

/** Converts any error to one with a human-readable message and an exit code. */
export function toCliError(error: unknown): CliError {
  if (!isInstance(error, Error)) return new CliError(String(error));
  if (own(error, 'syscall') === 'uv_cwd') {
    return new CliError('the current folder was removed. Change to a folder that exists');
  }
  const hint = own(HINTS[error.name], errorCode(error) ?? '') as ErrorHint | undefined;
  const { message } = error;
  const advice = hint?.advice ?? findFileAdvice(error);
  const exitCode = hint?.exitCode ?? exitCodeOf(error);
  return new CliError(advice === undefined ? message : `${message}. ${advice}`, exitCode);
}

function exitCodeOf(error: Error): number {
  if (error instanceof CliError) return error.exitCode;
  const isUsage = USAGE_ERRORS.has(error.name) || UNUSABLE_SETTINGS.has(errorCode(error) ?? '');
  return isUsage ? EXIT.usage : EXIT.failure;
}

/** Returns advice for a file system error to which no wrapper has appended its own. */
function findFileAdvice(error: Error): string | undefined {
  const { cause } = error;
  if (isInstance(cause, Error)) {
    return error.message.endsWith(cause.message) ? findFileAdvice(cause) : undefined;
  }
  if (!('syscall' in error)) return undefined;
  // Socket and child process errors have a `syscall`, too.
  if ('address' in error || 'spawnargs' in error) return undefined;
  return FILE_ADVICE[errorCode(error) ?? ''] ?? ('path' in error ? PATH_ADVICE : undefined);
}
