// The Events for the repository and the branch of a session. No hook reports them.
import { type VendorData, vendorEvent } from '@aepkit/activity/vendor-events';
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/producer';
import { defined } from '@aepkit/utils';

import type { HookEvent } from './hook-event.js';

/** Returns the Event for the branch that a session works on from now on. */
export function branchEvent(agent: string, branch: string): HookEvent {
  return {
    ...vendorEvent(agent, 'session.branch', { branch: branch.slice(0, MAX_IDENTIFIER_LENGTH) }),
    isContent: true,
  };
}

/** Returns the Event for the project of a session, or for a hint of it. */
export function projectEvent(agent: string, data: VendorData['session.project']): HookEvent {
  const event = vendorEvent(agent, 'session.project', defined(data));
  return { ...event, isContent: true, outsideRun: true };
}

/**
 * Returns the address of a Git remote without its scheme, user and password, so that all forms of
 * it are equal: `github.com/acme/web`. Undefined for a local path.
 */
export function toRemoteName(url = ''): string | undefined {
  const name = url
    .slice(0, 1000)
    .replace(/^(?:\w+:\/\/)?(?:.*@)?/, '')
    .replace(/[?#].*|\/$/g, '')
    .replace(/\.git$/, '')
    .replace(/:(?:\d+\/|\/)?/, '/');
  return /^\w[\w.-]+(?:\/[\w.~%-]+)+$/.test(name) ? name.toLowerCase() : undefined;
}
