// Receives the monitor's messages for a plugin, with one long poll per session.
import { setTimeout as sleep } from 'node:timers/promises';

import { ownString, parseBoundedJson } from '@aepkit/utils';

import { postHook } from './hook-post.js';
import { findHookTarget } from './hook-target.js';
import { LISTEN_MS, LISTEN_TYPE, RELEASED } from './protocol/pause-point.js';

const RETRY_DELAY_MS = 2000;
const TIMEOUT_MS = 2000;

/**
 * Returns a function that sets the sessions to listen for. Each message is printed as one line,
 * `{"message":…}`. An empty list ends all polls.
 */
export function createListener(agent: string): (sessions: readonly string[]) => void {
  const polls = new Map<string, AbortController>();
  return (sessions) => {
    for (const [session, controller] of polls) {
      if (sessions.includes(session)) continue;
      controller.abort();
      polls.delete(session);
    }
    for (const session of sessions.filter((each) => !polls.has(each))) {
      const controller = new AbortController();
      polls.set(session, controller);
      void listen(agent, session, controller.signal);
    }
  };
}

async function listen(agent: string, session: string, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const message = await pollMessage(agent, session, signal).catch(() => undefined);
    const isEmpty = message === undefined || ownString(message, 'type') === RELEASED;
    if (isEmpty) await sleep(RETRY_DELAY_MS, undefined, { signal }).catch(() => undefined);
    else process.stdout.write(`${JSON.stringify({ message })}\n`);
  }
}

/** Long-polls for a session's next message. Rejects like {@link postHook}. */
async function pollMessage(agent: string, session: string, signal: AbortSignal): Promise<unknown> {
  const target = await findHookTarget(agent, process.env);
  // The plugin obeys each message, so only the user's own monitor may send one.
  if (!target.isOwn) return undefined;
  const request = { body: Buffer.from(session), approvalWaitMs: LISTEN_MS, signal };
  const { body } = await postHook(target, { ...request, type: LISTEN_TYPE }, TIMEOUT_MS);
  return (parseBoundedJson(body) as { readonly message?: unknown }).message;
}
