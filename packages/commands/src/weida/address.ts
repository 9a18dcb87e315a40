import { unixAddress, WeidaError, type WeidaErrorCode } from '@aepkit/weida';

import { CliError, EXIT, UsageError } from '../command.js';

export const ADDRESS = [
  '<address>',
  'Socket file, or weida://FINGERPRINT@HOST:PORT. A server needs no fingerprint',
] as const;
export const PATH = [
  '[path]',
  'Path on the server, such as /jobs. Omit it if the address ends in it',
] as const;

const EXIT_CODES: Partial<Record<WeidaErrorCode, number>> = {
  'invalid-argument': EXIT.usage,
  rejected: EXIT.rejected,
  'unknown-endpoint': EXIT.rejected,
  unsupported: EXIT.rejected,
  untrusted: EXIT.rejected,
  timeout: EXIT.timeout,
};

export interface Target {
  readonly address: string;
  readonly path?: string | undefined;
}

/** Takes a socket file or an address, which may end in a path, as in weida's Rust programs. */
function parseTarget(text: string): Target {
  if (!text.includes('://')) return { address: unixAddress(text) };
  const [, address = text, path] = /^([^/]+\/\/[^/]+)(\/.*)$/.exec(text) ?? [];
  return { address, path };
}

/** Wraps an action to parse its address and map weida errors to exit codes. */
export function withAddress<Args extends unknown[]>(
  run: (target: Target, ...args: Args) => Promise<void>,
) {
  return async (fileOrAddress: string, ...args: Args): Promise<void> => {
    try {
      await run(parseTarget(fileOrAddress), ...args);
    } catch (error) {
      if (!(error instanceof WeidaError)) throw error;
      const warning = error.indeterminate ? '. The server may have processed the message' : '';
      throw new CliError(`${error.code}: ${error.message}${warning}`, EXIT_CODES[error.code]);
    }
  };
}

/** Like `withAddress`, for the arguments `ADDRESS PATH [VALUE]` or `ADDRESS/PATH [VALUE]`. */
export function withPath<Flags>(
  run: (address: string, path: string, value: string | undefined, flags: Flags) => Promise<void>,
) {
  return withAddress(
    ({ address, path }, first: string | undefined, second: string | undefined, flags: Flags) => {
      if (path === undefined) {
        if (first !== undefined) return run(address, first, second, flags);
        throw new UsageError('the path is missing. Add one after the address, such as /jobs');
      }
      // What looks like a second path must not be sent as the payload.
      if (second === undefined && !first?.startsWith('/')) return run(address, path, first, flags);
      throw new UsageError(
        `the address already ends in the path ${path}. To give the path separately, use ${address}`,
      );
    },
  );
}
