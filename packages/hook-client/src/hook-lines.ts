import { exitWithParent } from './exit-with-parent.js';

/**
 * Maximum size of the calls that wait in memory, in characters. Further calls wait in the agent.
 */
const MAX_WAITING_CHARS = 67_108_864;

/**
 * Passes on the hook calls of a plugin, one from each line of standard input, in order. It reads
 * ahead, so that the agent can exit while the collector is slow.
 *
 * @param pass never rejects. It calls `onPending` if the collector has the call, and the call waits
 *   for a decision, as a permission prompt does
 */
export async function passLines(
  pass: (body: Buffer, onPending: () => void) => Promise<void>,
): Promise<void> {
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
        void pass(Buffer.from(line), startNext).then(startNext);
      });
      waiting -= line.length;
      if (waiting <= MAX_WAITING_CHARS) process.stdin.resume();
    });
  });
  // After the last call, only questions that wait for a decision keep this process running. They
  // must not outlive the agent.
  lines.on('close', () => void passed.then(exitWithParent));
}
