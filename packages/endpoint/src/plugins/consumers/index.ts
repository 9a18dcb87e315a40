import { type Principal, senderOf } from '@aepkit/access';
import { definePlugin, type Host, json } from '@aepkit/plugin';
import { systemTimers, within } from '@aepkit/utils';
import type { Context } from 'hono';

import { STORE_TIMEOUT_MS } from '../../health.js';
import { httpError } from '../../http-statuses.js';
import { readObject, withLog } from '../store-routes.js';
import type { Lag } from './places.js';
import { parseName, parseSave, parseSelection } from './requests.js';
import { Consumers, type MeasuredConsumer } from './service.js';

const NOT_OFFERED =
  "this server's log can't keep a consumer's place. That takes a collector on files, PostgreSQL or JetStream";

type Handler = (consumers: Consumers, c: Context, caller: Principal) => Promise<object>;

const ROUTES: Readonly<Record<string, Handler>> = {
  async GET(consumers, _c, caller) {
    // Another consumer's filter could name sessions that a restricted token may not know of.
    const isVisible = ({ token }: MeasuredConsumer): boolean =>
      caller.only === undefined || token === senderOf(caller);
    return { consumers: (await consumers.measure()).filter(isVisible).map(toListed) };
  },
  async POST(consumers, c, caller) {
    const name = parseName(c.req.query('name'));
    const { id, cursor } = await consumers.open(name, caller, parseSelection(await readObject(c)));
    return { id, cursor };
  },
  async PUT(consumers, c, caller) {
    const name = parseName(c.req.query('name'));
    const { id, cursor } = await consumers.save(name, caller, parseSave(await readObject(c)));
    return { id, cursor };
  },
  async DELETE(consumers, c, caller) {
    const name = parseName(c.req.query('name'));
    await consumers.delete(name, caller);
    return { deleted: name };
  },
};

/** Serves `/consumers`, where consumers keep their places by name, and measures their lag. */
export const consumersPlugin = definePlugin({
  name: 'consumers',
  setup(host) {
    const { events: log } = host.store;
    const consumers = log.names && log.findTime && new Consumers(log, log.names);
    for (const [method, handle] of Object.entries(ROUTES)) {
      const respond = async (c: Context, caller: Principal): Promise<Response> => {
        if (consumers === undefined) throw httpError('not-offered', NOT_OFFERED);
        const task = () => handle(consumers, c, caller);
        return json(await withLog(host.logger, "reach the consumers' places", task));
      };
      host.route('/consumers', [method], 'observe', respond, { admitsRestricted: true });
    }
    if (consumers !== undefined) addMetrics(host, consumers);
  },
});

function toListed({ name, token, filter, prefixes, lagSeconds, hasGap, seenAt }: MeasuredConsumer) {
  const lastSeen = new Date(seenAt).toISOString();
  return { name, token, filter, prefixes, lagSeconds, hasGap, lastSeen };
}

function addMetrics(host: Host, consumers: Consumers): void {
  const addGauge = (name: string, member: keyof Lag, help: string): void => {
    const read = async () => {
      const all = await within(systemTimers, STORE_TIMEOUT_MS, consumers.measure());
      return all && Object.fromEntries(all.map((each) => [each.name, Number(each[member])]));
    };
    host.metric({ name, help, label: 'consumer', read });
  };
  addGauge(
    'aep_consumer_lag_seconds',
    'lagSeconds',
    "How long ago the first Event after a named consumer's place arrived.",
  );
  addGauge('aep_consumer_gap', 'hasGap', "1 if Events after a named consumer's place are gone.");
}
