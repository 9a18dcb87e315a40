import { parseTokenFile } from '@aepkit/access';
import type { EventLog } from '@aepkit/hub';

const MAX_NAMES = 5;

/** Returns a warning if a valid token file has readers that this log is going to refuse. */
export function checkOwnSessions(
  text: string,
  log: Pick<EventLog, 'findSessions'>,
): string | undefined {
  if (log.findSessions !== undefined) return undefined;
  const readers = parseTokenFile(text).filter(
    ({ ownSessions, scopes }) => ownSessions === true && scopes.includes('observe'),
  );
  const names = [...new Set(readers.map(({ name }) => name))];
  if (names.length === 0) return undefined;
  // The newest are last in the file.
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
  return `${names.slice(-MAX_NAMES).join(', ')}${more} cannot read here, because --own-sessions needs a monitor or a collector on PostgreSQL. Use --prefix instead`;
}
