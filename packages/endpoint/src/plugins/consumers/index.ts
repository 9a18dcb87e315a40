import type { Principal } from '@aepkit/access';
import { definePlugin, type Host, json } from '@aepkit/plugin';
import type { Context } from 'hono';

import { httpError } from '../../http-statuses.js';
import { readObject, withLog } from '../store-routes.js';
import { Listing } from './listing.js';
import { parseListedName, parseName, parseOpen, parseReset, parseSave } from './requests.js';
import { Consumers } from './service.js';

const NOT_OFFERED =
  "this server's log can't keep a consumer's place. That takes a collector on files, PostgreSQL or JetStream";
const ACCEPTED = 202;

interface Services {
  readonly consumers: Consumers;
  readonly listing: Listing;
}

type Handler = (services: Services, c: Context, caller: Principal) => Promise<Response>;

const ROUTES: Readonly<Record<string, Handler>> = {
  async GET({ listing }, _c, caller) {
    return json({ consumers: await listing.describe(caller) });
  },
  async POST({ consumers }, c, caller) {
    const name = parseName(c.req.query('name'));
    const consumer = await consumers.open(name, caller, parseOpen(await readObject(c)));
    // A standby asks all day, so this isn't a refusal, which would be logged and counted.
    if (consumer === undefined) return json({ waiting: true }, ACCEPTED);
    return json({ id: consumer.id, cursor: consumer.cursor });
  },
  async PUT({ consumers }, c, caller) {
    const name = parseName(c.req.query('name'));
    return json(await consumers.save(name, caller, parseSave(await readObject(c))));
  },
  async PATCH({ consumers }, c, caller) {
    const name = parseListedName(c.req.query('name'));
    return json(await consumers.reset(name, caller, parseReset(await readObject(c))));
  },
  async DELETE({ consumers }, c, caller) {
    const name = parseListedName(c.req.query('name'));
    await consumers.delete(name, caller);
    return json({ deleted: name });
  },
};

/** Serves `/consumers`, where consumers keep their places by name, and measures their lag. */
export const consumersPlugin = definePlugin({
  name: 'consumers',
  setup(host) {
    const services = createServices(host);
    for (const [method, handle] of Object.entries(ROUTES)) {
      const respond = async (c: Context, caller: Principal): Promise<Response> => {
        if (services === undefined) throw httpError('not-offered', NOT_OFFERED);
        const task = () => handle(services, c, caller);
        return await withLog(host.logger, "reach the consumers' places", task);
      };
      host.route('/consumers', [method], 'observe', respond, { admitsRestricted: true });
    }
    services?.listing.addMetrics(host);
  },
});

function createServices({ store: { events: log }, logger }: Host): Services | undefined {
  if (log.names === undefined || log.findTime === undefined) return undefined;
  const consumers = new Consumers(log, log.names, (error) => {
    logger.error(
      { err: error },
      "cannot save the consumers' places. They read on, and may repeat Events",
    );
  });
  return { consumers, listing: new Listing(log, consumers.registry) };
}
