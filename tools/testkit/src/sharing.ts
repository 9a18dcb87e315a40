/** `Sharing` in `@aepkit/hub`, which we can't import, since its tests import this package. */
interface Sharing {
  readonly sync: () => Promise<void>;
  readonly onReset: () => () => void;
  readonly createRouter: () => never;
  readonly lead: (
    name: string,
    task: (signal: AbortSignal) => Promise<void>,
  ) => { close(): Promise<void> };
}

/**
 * Returns a `shared` for a log in memory, which acts as if no other process were running. Spread it
 * to replace the members that your test is about.
 */
export function loneSharing(): Sharing {
  return {
    sync: () => Promise.resolve(),
    onReset: () => () => undefined,
    createRouter() {
      throw new Error('this log has no router');
    },
    lead(_name, task) {
      const stop = new AbortController();
      async function run(): Promise<void> {
        while (!stop.signal.aborted) await task(stop.signal);
      }
      void run();
      return { close: () => Promise.resolve(stop.abort()) };
    },
  };
}
