import { after, backgroundTimers, ignoreErrors } from '@aepkit/utils';

/** How long all emitters together may hold up a process that has crashed. */
const CRASH_TIMEOUT_MS = 1_000;

/** What an emitter with undelivered Events does when the process ends. */
export interface ExitHandler {
  /** The program has nothing left to do, but the process can still be kept alive. */
  beforeExit(): void;
  /** Comes before `exit` after an uncaught error. Only synchronous work can still be done. */
  crash(timeoutMs: number): void;
  exit(): void;
}

interface NodeGlobals {
  readonly process: { on(name: string, listener: () => void): unknown };
}

const handlers = new Set<ExitHandler>();
let isListening = false;
let isCrashing = false;

export function watchExit(handler: ExitHandler): void {
  handlers.add(handler);
  if (isListening) return;
  isListening = true;
  // Browsers have no `process`, and an edge runtime's stub may throw.
  ignoreErrors(() => {
    const { process: runtime } = globalThis as unknown as NodeGlobals;
    runtime.on('beforeExit', () => handlers.forEach((each) => each.beforeExit()));
    runtime.on('exit', handleExit);
    // Unlike `uncaughtException`, this doesn't change what becomes of the process.
    runtime.on('uncaughtExceptionMonitor', noteCrash);
  });
}

function noteCrash(): void {
  isCrashing = true;
  // This only runs if the program has a handler that lets it carry on.
  after(backgroundTimers, 0, () => {
    isCrashing = false;
  });
}

function handleExit(): void {
  const deadline = performance.now() + CRASH_TIMEOUT_MS;
  for (const handler of handlers) {
    const leftMs = deadline - performance.now();
    if (isCrashing && leftMs > 0) ignoreErrors(() => handler.crash(leftMs));
    handler.exit();
  }
}

export function unwatchExit(handler: ExitHandler): void {
  handlers.delete(handler);
}
