import { ignoreErrors } from '@aepkit/utils';

/** What an emitter with undelivered Events does when the process ends. */
export interface ExitHandler {
  /** The program has nothing left to do, but the process can still be kept alive. */
  beforeExit(): void;
  exit(): void;
}

interface NodeGlobals {
  readonly process: { on(name: keyof ExitHandler, listener: () => void): unknown };
}

const handlers = new Set<ExitHandler>();
let isListening = false;

export function watchExit(handler: ExitHandler): void {
  handlers.add(handler);
  if (isListening) return;
  isListening = true;
  // Browsers have no `process`, and an edge runtime's stub may throw.
  ignoreErrors(() => {
    const { process: runtime } = globalThis as unknown as NodeGlobals;
    for (const name of ['beforeExit', 'exit'] as const) {
      runtime.on(name, () => handlers.forEach((each) => each[name]()));
    }
  });
}

export function unwatchExit(handler: ExitHandler): void {
  handlers.delete(handler);
}
