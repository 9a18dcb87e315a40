import { exitWithParent } from './exit-with-parent.js';
import type { PauseResponse } from './protocol/pause-point.js';

/** How much input to buffer before applying backpressure to the agent. */
const MAX_QUEUED_CHARS = 67_108_864;

/** Matches a line that holds a {@link HostRequest} rather than a hook call. */
const HOST_REQUEST = /^\{"(?:listen|gate)":/;

/** A request from `plugin-host.ts` in `@aepkit/agents`. */
type HostRequest = { readonly listen: readonly string[] } | { readonly gate: string };

/** One handler for each kind of line. They must never throw or reject. */
export interface LineHandlers {
  /** Forwards a hook call. Calls `onPending` once the monitor is holding it for a decision. */
  readonly forward: (body: Buffer, onPending: () => void) => Promise<unknown>;
  readonly waitAtPausePoint: (ticket: string) => Promise<PauseResponse>;
  /** Sets which sessions to receive messages for. */
  readonly listen: (sessions: readonly string[]) => void;
}

/**
 * Forwards a plugin's hook calls in order, one per line of standard input. It reads ahead, so that
 * a slow monitor doesn't keep the agent from exiting.
 */
export async function forwardLines(handlers: LineHandlers): Promise<void> {
  // Only plugins need `readline`, so other hooks shouldn't pay for loading it.
  const { createInterface } = await import('node:readline');
  const lines = createInterface({ input: process.stdin });
  let queue = Promise.resolve();
  let queuedChars = 0;

  // The agent may be gone by the time a decision arrives.
  process.stdout.on('error', () => undefined);
  lines.on('error', () => lines.close());
  lines.on('line', (line) => {
    if (line.trim() === '') return;
    queuedChars += line.length;
    if (queuedChars > MAX_QUEUED_CHARS) process.stdin.pause();
    queue = queue.then(async () => {
      // Start the next call as soon as this one finishes or begins waiting for a decision.
      await new Promise<void>((startNext) => {
        if (HOST_REQUEST.test(line)) void serveHost(line, handlers, startNext).catch(startNext);
        else void handlers.forward(Buffer.from(line), startNext).then(() => startNext());
      });
      queuedChars -= line.length;
      if (queuedChars <= MAX_QUEUED_CHARS) process.stdin.resume();
    });
  });
  // After the last call, only pending requests keep this process alive, and they must not outlive
  // the agent.
  lines.on('close', () => {
    void queue.then(() => {
      handlers.listen([]);
      exitWithParent();
    });
  });
}

async function serveHost(line: string, handlers: LineHandlers, onStart: () => void): Promise<void> {
  const request = JSON.parse(line) as HostRequest;
  onStart();
  if ('listen' in request) {
    handlers.listen(request.listen);
    return;
  }
  const { verdict, reason } = await handlers.waitAtPausePoint(request.gate);
  process.stdout.write(`${JSON.stringify({ gate: request.gate, verdict, reason })}\n`);
}
