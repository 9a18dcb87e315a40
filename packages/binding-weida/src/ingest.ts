import type { Principal } from '@aepkit/access';
import { type Hub, HubError } from '@aepkit/hub';
import { type EventLimits, readEvents, toRejection } from '@aepkit/hub/batch';
import type { IncomingRequest } from '@aepkit/weida';

import type { ReadBody } from './read-body.js';

interface IngestDeps {
  readonly hub: Pick<Hub, 'ingest'>;
  readonly readBody: ReadBody;
  readonly limits: EventLimits & { readonly maxBodyBytes: number };
}

/**
 * Creates the `/events` handler, which stores a request's Events atomically and resolves to their
 * count after the commit.
 */
export function createIngestHandler({
  hub,
  readBody,
  limits,
}: IngestDeps): (request: IncomingRequest, caller: Principal) => Promise<number> {
  return (request, caller) =>
    readBody(request, { caller, maxBytes: limits.maxBodyBytes }, async (body) => {
      const { events, lines } = await readEvents(body, 'batch', limits);
      try {
        await hub.ingest(events, { principal: caller, via: 'post' });
        return events.length;
      } catch (error) {
        const index = error instanceof HubError ? error.index : undefined;
        if (index === undefined) throw error;
        throw toRejection(error, { index, line: lines[index] ?? 1 });
      }
    });
}
