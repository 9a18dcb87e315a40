// Who has sent a session, and who has answered. On the page of one person it is always the owner,
// so the rest is in `team.tsx` and loads on demand.
import { OWNER, UNKNOWN } from '@aepkit/access/principal';
import { signal } from '@preact/signals';

import type * as Team from './team.js';

/** The parts of the page for several senders. Undefined until there is a second one. */
export const team = signal<typeof Team | undefined>(undefined);

/** Loads {@link team} if one of some senders is not the owner, and the names of their people. */
export function noticeSenders(senders: readonly (string | null)[]): void {
  const others = senders.filter(
    (sender) => sender !== null && sender !== OWNER && sender !== UNKNOWN,
  );
  if (others.length > 0) loadTeam(others);
}

/** Loads {@link team}. After an error, the next change of a session tries again. */
export function loadTeam(senders: readonly (string | null)[] = []): void {
  import('./team.js')
    .then((loaded) => {
      team.value = loaded;
      return loaded.loadPeople(senders);
    })
    .catch(() => undefined);
}
