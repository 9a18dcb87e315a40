import { runHook } from '../src/index.js';

/** Passes the hook call on standard input to your collector, or puts it into the spool. */
export async function onHook(): Promise<void> {
  await runHook(['claude-code']);
}
