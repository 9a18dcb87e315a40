// Events for a session's repository and branch, which no hook reports.
import { type VendorData, vendorEvent } from '@aepkit/model/activity/vendor-events';
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/internal';
import { defined } from '@aepkit/utils';

import type { HookEvent } from './hook-event.js';

const MAX_URL_CHARS = 1000;

/** Returns the Event that sets a session's current branch. */
export function branchEvent(agent: string, branch: string): HookEvent {
  return {
    ...vendorEvent(agent, 'session.branch', { branch: branch.slice(0, MAX_IDENTIFIER_LENGTH) }),
    isContent: true,
  };
}

/** Returns the Event that identifies a session's project, or hints at it. */
export function projectEvent(agent: string, data: VendorData['session.project']): HookEvent {
  const event = vendorEvent(agent, 'session.project', defined(data));
  return { ...event, isContent: true, outsideRun: true };
}

/**
 * Normalizes a Git remote to the form `github.com/acme/web`, dropping the scheme and credentials.
 * Returns undefined for a local path.
 */
export function toRemoteName(url = ''): string | undefined {
  const name = url
    .slice(0, MAX_URL_CHARS)
    .replace(/^(?:\w+:\/\/)?(?:.*@)?/, '')
    .replace(/[?#].*|\/$/g, '')
    .replace(/\.git$/, '')
    .replace(/:(?:\d+\/|\/)?/, '/');
  return /^\w[\w.-]+(?:\/[\w.~%-]+)+$/.test(name) ? name.toLowerCase() : undefined;
}
