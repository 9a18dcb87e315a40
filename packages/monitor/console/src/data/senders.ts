// Lazy-loads the team features. A single-user monitor never needs them, since every session and
// decision is the owner's.
import { OWNER, UNKNOWN } from '@aepkit/access/internal/principal';
import { signal } from '@preact/signals';

import type * as Team from './team.js';

/** The team module, once it has loaded. */
export const team = signal<typeof Team | undefined>(undefined);

/** Loads {@link team} and the senders' names, if any sender is someone other than the owner. */
export function registerSenders(senders: readonly (string | null)[]): void {
  const others = senders.filter(
    (sender) => sender !== null && sender !== OWNER && sender !== UNKNOWN,
  );
  if (others.length > 0) loadTeam(others);
}

/** Errors are ignored, because the next session change retries the load. */
export function loadTeam(senders: readonly (string | null)[] = []): void {
  import('./team.js')
    .then((loaded) => {
      team.value = loaded;
      return loaded.loadPeople(senders);
    })
    .catch(() => undefined);
}
