import { exitWithParent } from './exit-with-parent.js';
import type { PauseResponse } from './protocol/pause-point.js';

/**
 * Maximum size of the calls that wait in memory, in characters. Further calls wait in the agent.
 */
const MAX_WAITING_CHARS = 67_108_864;

/** Beginning of a line that is not a hook call, but a {@link HostRequest}. */
const HOST_REQUEST = /^\{"(?:listen|gate)":/;

/** A request from `plugin-host.ts` of `@aepkit/agents`. */
type HostRequest = { readonly listen: readonly string[] } | { readonly gate: string };

/** Handlers of {@link passLines} for each kind of line. No function throws or rejects. */
export interface LineHandlers {
  /**
   * Passes on a hook call. It calls `onPending` if the collector has the call, and the call waits
   * for a decision, as a permission prompt does.
   */
  readonly pass: (body: Buffer, onPending: () => void) => Promise<unknown>;
  readonly waitAtPausePoint: (ticket: string) => Promise<PauseResponse>;
  /** Sets the sessions that get messages. */
  readonly listen: (sessions: readonly string[]) => void;
}

/**
 * Passes on the hook calls of a plugin, one from each line of standard input, in order. It reads
 * ahead, so that the agent can exit while the collector is slow.
 */
export async function passLines(handlers: LineHandlers): Promise<void> {
  // Only plugins need `readline`. Importing it here lets the other hook calls start faster.
  const { createInterface } = await import('node:readline');
  const lines = createInterface({ input: process.stdin });
  let passed = Promise.resolve();
  let waiting = 0;

  // The agent may be gone when a decision comes.
  process.stdout.on('error', () => undefined);
  lines.on('error', () => lines.close());
  lines.on('line', (line) => {
    if (line.trim() === '') return;
    waiting += line.length;
    if (waiting > MAX_WAITING_CHARS) process.stdin.pause();
    passed = passed.then(async () => {
      // The next call starts when this one is done, or as soon as this one waits for a decision.
      await new Promise<void>((startNext) => {
        if (HOST_REQUEST.test(line)) void serveHost(line, handlers, startNext).catch(startNext);
        else void handlers.pass(Buffer.from(line), startNext).then(() => startNext());
      });
      waiting -= line.length;
      if (waiting <= MAX_WAITING_CHARS) process.stdin.resume();
    });
  });
  // After the last call, only requests that wait for a decision keep this process running. They
  // must not outlive the agent.
  lines.on('close', () => {
    void passed.then(() => {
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
