import { mayAccess, mayAccessSender, type Principal } from '@aepkit/access';
import { parseFilter } from '@aepkit/attr-match';
import { hasSessionPrefix } from '@aepkit/envelope/internal';
import type { ReadableLog } from '@aepkit/plugin';

import type { Handled } from './places.js';
import type { Selection } from './requests.js';

/** Returns a function that says whether the hub would send a stored Event to a consumer. */
export function createMatcher(
  log: ReadableLog,
  selection: Selection,
  caller: Principal,
): Handled['matches'] {
  const filter = parseFilter(selection.filter);
  const { prefixes } = selection;
  const owners = new Map<string, string | undefined>();
  return async (event) => {
    const { session = '' } = event;
    if (!filter.matches(event) || !mayAccess(caller, event)) return false;
    if (prefixes !== undefined && !hasSessionPrefix(session, prefixes)) return false;
    if (caller.only?.sender === undefined) return true;
    if (!owners.has(session)) owners.set(session, await log.findOwner?.(session));
    return mayAccessSender(caller, owners.get(session));
  };
}
