/** Exit codes of `aep`. */
export const EXIT = {
  ok: 0,
  /** The command failed, or its answer is no. */
  failure: 1,
  /** Wrong flags, arguments or settings. */
  usage: 2,
  /** An agent or the endpoint rejected a command. */
  refused: 3,
  /** No answer came in time. */
  timeout: 4,
  /** Ctrl-C ended the command early. */
  interrupted: 130,
} as const;

/** An error that ends the command with one line on standard error. */
export class CliError extends Error {
  override readonly name = 'CliError';
  readonly exitCode: number;

  constructor(message: string, exitCode: number = EXIT.failure) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Values of the flags of a command. */
export type FlagsOf<T extends { opts(): object }> = Readonly<ReturnType<T['opts']>>;

/** Returns the action of a command whose work returns an exit code. */
export function withExitCode<Args extends unknown[]>(work: (...args: Args) => Promise<number>): (...args: Args) => Promise<void> {
  return async (...args) => {
    process.exitCode = await work(...args);
  };
}

/** Runs a function with a signal that Ctrl-C or SIGTERM aborts. A second Ctrl-C ends the program immediately. */
export async function interruptible<T>(run: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const stopping = new AbortController();
  const stop = (): void => {
    stopping.abort();
  };
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  try {
    return await run(stopping.signal);
  } finally {
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
  }
}
