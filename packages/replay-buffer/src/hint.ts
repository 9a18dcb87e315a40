import { hasSessionPrefix } from '@aepkit/envelope/internal';

import type { ReplayHint } from './contracts.js';

/** Returns whether a session passes both the `sessions` and the `sessionPrefixes` of a hint. */
export function wantsSession({ sessions, sessionPrefixes }: ReplayHint, session: string): boolean {
  if (sessions?.has(session) === false) return false;
  return sessionPrefixes === undefined || hasSessionPrefix(session, sessionPrefixes);
}
