import { OWNER, type Principal } from '@aepkit/access';
import type { Ingress } from '@aepkit/hub';

/**
 * The owner's own agents, whose calls arrive on the hook socket, with the hook key, or from a spool
 * or transcript. Tokens and browsers never get this principal.
 */
export const HOOKS: Principal = Object.freeze({
  name: 'hooks',
  sender: OWNER,
  scopes: new Set(['emit'] as const),
  authenticated: true,
  isHook: true,
});

/** Spools and transcripts count as hook calls, because only the owner can write to them. */
export const FROM_HOOKS: Ingress = { principal: HOOKS, via: 'adapter' };
