import { ANONYMOUS, LOCAL_PROGRAMS, OWNER, UNKNOWN } from '@aepkit/access/internal/principal';

const OWN_SENDERS: ReadonlySet<string> = new Set([
  OWNER,
  ANONYMOUS,
  UNKNOWN,
  'plugin:follow',
  LOCAL_PROGRAMS,
]);

/** Returns whether a sender stands for the owner's own machine, and so doesn't make a team. */
export function isOwnSender(sender: string): boolean {
  return OWN_SENDERS.has(sender);
}
