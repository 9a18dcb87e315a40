import { mayAccessSender, OWNER } from '@aepkit/access';
import { LOCAL_PROGRAMS, toKeylessSender } from '@aepkit/access/internal/principal';
import type { History, HistoryReader } from '@aepkit/history';
import { ROUTES } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';
import { RouteError } from '@aepkit/utils/http';

import type { People } from './limited-history.js';

const NO_SESSIONS = { sessions: 0, bytes: 0, arrivedAt: null };

export function sendersRoute(
  api: AddRoute,
  history: HistoryReader,
  readPeople: () => People,
): void {
  api(
    ROUTES['GET /api/senders'],
    async (_input, caller) => {
      const people = readPeople();
      const stored = new Map((await history.senders()).map((each) => [each.sender, each]));
      const names = [...new Set([...stored.keys(), ...people.keys()])].sort();
      const senders = names
        .filter((sender) => mayAccessSender(caller, sender))
        .map((sender) => ({
          ...NO_SESSIONS,
          ...stored.get(sender),
          sender,
          person: people.get(sender) ?? null,
        }));
      return { senders };
    },
    { obeysSenders: true },
  );
}

export function moveRoute(api: AddRoute, history: History, readPeople: () => People): void {
  api(ROUTES['POST /api/senders/move'], async ({ body }) => {
    const { from, to, sessions } = body;
    if (to !== OWNER && to !== LOCAL_PROGRAMS && !readPeople().has(to)) {
      throw new RouteError(
        404,
        'unknown-sender',
        'the destination token does not exist. Create it first with: aep access create-token NAME --scope emit',
      );
    }
    if (from === to) {
      throw new RouteError(400, 'invalid-body', 'from and to must be different senders');
    }

    const keyless = { from: toKeylessSender(from), to: toKeylessSender(to), sessions };
    // Keyless sessions that an uplink forwarded move along with its token.
    const moved = (await history.move(keyless)) + (await history.move(body));
    if (moved > 0) return { sessions: moved };
    throw new RouteError(
      404,
      'unknown-session',
      'the old sender has no such sessions. List senders with: aep access list senders',
    );
  });
}
