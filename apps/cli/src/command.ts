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

/** Returns the error for a file or folder that cannot be read. */
export function unreadable(path: string, error: unknown): CliError {
  return new CliError(`cannot read ${path}: ${(error as Error).message}. Check the path, and your right to read it`, EXIT.usage);
}

/** Values of the flags of a command. */
export type FlagsOf<T extends { opts(): object }> = Readonly<ReturnType<T['opts']>>;

/** Returns the action of a command whose work returns an exit code. */
export function withExitCode<Args extends unknown[]>(work: (...args: Args) => Promise<number>): (...args: Args) => Promise<void> {
  return async (...args) => {
    process.exitCode = await work(...args);
  };
}

const interruption = new AbortController();
const interrupt = (): void => interruption.abort();

/** Returns a signal that the next Ctrl-C or SIGTERM aborts. A second Ctrl-C ends the program immediately. */
export function interruptSignal(): AbortSignal {
  for (const name of ['SIGINT', 'SIGTERM']) process.off(name, interrupt).once(name, interrupt);
  return interruption.signal;
}
