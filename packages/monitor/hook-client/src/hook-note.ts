// A background hook that waits for a note and wakes the agent with it.
import { setTimeout as sleep } from 'node:timers/promises';

import { ownString } from '@aepkit/utils';

import { exitWithParent } from './exit-with-parent.js';
import { pollMessage, RETRY_DELAY_MS } from './hook-listen.js';
import { RELEASED } from './protocol/pause-point.js';

/** For a background hook, this exit code means "wake the agent". */
const WAKE_EXIT_CODE = 2;

/**
 * Waits for a note and prints it to standard error. Returns without one if a newer hook takes over
 * or the session ends.
 */
export async function waitForNote(agent: string, session: string): Promise<void> {
  exitWithParent();
  const collector = { hasAnswered: false };
  const onPending = (): void => {
    collector.hasAnswered = true;
  };
  for (;;) {
    const message = await pollMessage(agent, session, { onPending }).catch(() => undefined);
    const type = ownString(message, 'type');
    if (type === 'note') {
      process.exitCode = WAKE_EXIT_CODE;
      process.stderr.write(ownString(message, 'text') ?? '');
    }
    // Without a collector, nothing would release this process, and each prompt starts another.
    if (type === 'note' || type === RELEASED || !collector.hasAnswered) return;
    await sleep(RETRY_DELAY_MS);
  }
}
