import { callbackSink, createHub, type EventLog, type Hub, type HubOptions } from '@aepkit/hub';
import { MAX_TURNS } from '@aepkit/hub/internal';

import { principal } from './consumer.js';

const ENDLESS = { [Symbol.asyncIterator]: () => ({ next: () => new Promise<never>(() => {}) }) };

/**
 * Creates a hub with one free turn, for which a rival asks whenever the consumer has it. Neither
 * the crowd nor the rivals reach the log.
 */
export function createCrowdedHub(options: HubOptions): Hub {
  const { events: log } = options;
  const replay: EventLog['replay'] = (from, upTo, hint) => {
    if (hint?.sessions?.has('crowd') === true) return ENDLESS;
    if (hint?.sessions?.has('rival') === true) return ReadableStream.from([]);
    subscribe('rival', 'rival');
    return log.replay(from, upTo, hint);
  };
  const events = new Proxy(log, {
    get: (_, name): unknown => (name === 'replay' ? replay : Reflect.get(log, name)),
  });
  const hub = createHub({ ...options, events });

  function subscribe(name: string, session: string): void {
    const sink = callbackSink(() => undefined);
    const from = [{ session, epoch: 0, seq: 0 }];
    const request = { id: 's', from, live: false, filter: { value: { session } } };
    hub.connect({ sink, principal: principal(name) }).subscribe(request);
  }

  for (let index = 1; index < MAX_TURNS; index++) subscribe(`crowd ${index}`, 'crowd');
  return hub;
}
