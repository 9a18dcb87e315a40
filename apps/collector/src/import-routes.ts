// Imports Events, from `aep import FILE` and from uplinks. For the past sessions of agents, see `api/transcript-routes.ts`.
import { AsyncLocalStorage } from 'node:async_hooks';

import type { Principal } from '@aepkit/access';
import { httpBinding } from '@aepkit/binding-http/server';
import { number, object } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import { isCommand } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { type Hub, HubError } from '@aepkit/hub';

import type { ApiPlugin } from './api/api.js';
import { inPath, text } from './api/parameters.js';

/** Request header of an uplink: the id of its collector, the offset in its log before these Events, and the one after them. */
export const UPLINK_HEADER = 'aep-uplink';

/**
 * Adds `POST /api/import/events` for Events from another log, and `GET /api/uplinks/{id}`. Commands among the Events are stored and shown, but not sent
 * to agents. They need the scope `control`. Otherwise a sender could forge who has given a command to an agent.
 */
export function importRoutes(history: Pick<History, 'note' | 'setNote'>): ApiPlugin {
  return ({ app, api, http, id: ownId }) => {
    const requests = new AsyncLocalStorage<{ readonly uplink: string | undefined; duplicates: number }>();
    const hub: Pick<Hub, 'ingest' | 'info'> = {
      info: () => http.hub.info(),
      async ingest(events, { principal }) {
        const index = principal.authenticated && !principal.scopes.has('control') ? events.findIndex(({ event }) => isCommand(event.type)) : -1;
        if (index >= 0) throw new HubError('command-refused', 'a recorded command needs the scope control', { index });
        const request = requests.getStore();
        const range = request?.uplink === undefined ? undefined : rangeOf(request.uplink, principal);
        if (range !== undefined && range.after > ((await history.note(range.note)) ?? 0)) {
          throw new RouteError(409, 'events-missing', 'earlier Events are missing here. Send them first');
        }
        const receipt = await http.hub.ingest(events, { principal, via: 'link' });
        // After the Events, so that no backup has the offset without them.
        if (range !== undefined) await history.setNote(range.note, range.through);
        if (request !== undefined) request.duplicates = receipt.admissions.filter((admission) => admission === 'duplicate').length;
        return receipt;
      },
    };
    app.use('/api/import/events', async (c, next) => {
      const request = { uplink: c.req.header(UPLINK_HEADER), duplicates: 0 };
      await requests.run(request, next);
      if (c.res.status === 202) c.res.headers.set('aep-duplicates', String(request.duplicates));
    });
    app.route('/api/import', httpBinding({ ...http, hub }));

    const summary = 'offset in the log of another collector up to which its uplink has sent everything';
    const parameters = { id: inPath(text('id of that collector')) };
    api('GET /api/uplinks/{id}', { summary, scope: 'emit', parameters, answer: object({ offset: number }) }, async ({ id }, caller) => {
      if (id === ownId) throw new RouteError(400, 'invalid-parameter', 'the uplink leads to its own collector. Set it to another one');
      return { offset: (await history.note(noteOf(id, caller))) ?? 0 };
    });
  };
}

function rangeOf(header: string, sender: Principal): { readonly note: string; readonly after: number; readonly through: number } {
  const [, id, after, through] = /^(\w{26}) (\d{1,15}) (\d{1,15})$/.exec(header) ?? [];
  if (id === undefined) throw new RouteError(400, 'invalid-parameter', `${UPLINK_HEADER} must be an id and two offsets`);
  return { note: noteOf(id, sender), after: Number(after), through: Number(through) };
}

/** With the name of the token, no sender can change the offset of another. `rescueHistory` knows these notes by their first words. */
function noteOf(id: string, { name }: Principal): string {
  return `received from ${id} ${name}`;
}
