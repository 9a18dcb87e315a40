// Tracks which turn the running code belongs to, so that a question or a nested turn deep inside a
// tool ends with that turn, without anyone passing a signal down. Browsers have no way to do this.
import { ignoreErrors } from '@aepkit/utils';

/** What a session needs from a turn that was started with `run` or `startRun`. */
export interface RunScope {
  readonly id: string;
  readonly signal: AbortSignal;
  readonly messages: { interrupt(): void };
  /** Whether it was aborted or has ended, so that nothing more may start in it. */
  readonly isClosed: boolean;
  /** Whether it has ended, and none of its code is still running. */
  readonly isDone: boolean;
  /** Calls `withdraw` when the turn closes. Returns a function that unregisters it. */
  onClose(withdraw: () => void): () => void;
  /** Aborts its signal. `cause` is the id of the command that asked for it. */
  abort(reason: unknown, cause?: string): void;
  /** Ends it now, because its session can't report on it any longer. */
  shutDown(): void;
}

/** The turn that some code belongs to, and a signal that stops only that part of it. */
interface RunContext {
  readonly run: RunScope;
  readonly signal: AbortSignal | undefined;
}

interface Storage {
  getStore(): RunContext | undefined;
  run<Result>(store: RunContext | undefined, work: () => Result): Result;
}

interface NodeGlobals {
  readonly process: {
    getBuiltinModule(name: 'node:async_hooks'): { AsyncLocalStorage: new () => Storage };
  };
}

// An import would break bundles for browsers, and an edge runtime's stub may throw.
const storage = ignoreErrors(() => {
  const { process: runtime } = globalThis as unknown as NodeGlobals;
  return new (runtime.getBuiltinModule('node:async_hooks').AsyncLocalStorage)();
});

/** Calls `work` as part of a turn, or of none. */
export function withRun<Result>(context: RunContext | undefined, work: () => Result): Result {
  return storage === undefined ? work() : storage.run(context, work);
}

/** A timer or connection can outlive the turn that created it, and then belongs to none. */
export function currentRun(): RunContext | undefined {
  const context = storage?.getStore();
  return context?.run.isDone === false ? context : undefined;
}
