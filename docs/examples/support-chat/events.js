// Carries what's happening right now to every tab. Whatever has to last is in the tables.
import { createEmitter } from '@aepkit/emitter';
import { openFileLog } from '@aepkit/log-jsonl';
import { openPostgresLog } from '@aepkit/log-postgres';
import { createServer } from '@aepkit/server';

import { findUser } from './login.js';

const { DATA = '.data', DATABASE_URL: url } = process.env;

// Without the encoding, the sessions of a user called "kim/2" would fall under Kim's.
export const prefixOf = (userId) => encodeURIComponent(userId);

const retentionMs = 60 * 60_000;
const events = url
  ? await openPostgresLog({ url, retentionMs })
  : await openFileLog({ path: `${DATA}/events`, retentionMs });

export const aep = createServer({
  basePath: '/aep',
  events,
  async login(request) {
    const user = await findUser(request.headers.get('cookie'));
    if (!user) return undefined;
    return {
      name: prefixOf(user.id),
      scopes: ['observe', 'control'],
      sessions: user.isManager ? 'all' : [prefixOf(user.id)],
    };
  },
});

const emitter = createEmitter({ agent: 'shop', transport: aep.transport });

/** Tells the tabs to load a customer's rows again, from this turn on. Call it after the write. */
export async function announce(table, customer, turnId) {
  const session = await emitter.session({ prefix: prefixOf(customer) });
  session.emit(`x.shop.${table}.changed`, { subject: String(turnId ?? 0) });
  session.end();
}

export async function closeEvents() {
  await aep.close();
  await events.close();
}
