import { parseEvent } from '@aepkit/envelope';

import { createHub, type Ingress, type Sink } from '../src/index.js';

/** Stores one Event, and sends `sink` all stored Events about tools. */
export async function show(
  line: string,
  sink: Sink,
  { principal }: Pick<Ingress, 'principal'>,
): Promise<void> {
  const hub = createHub();
  hub
    .connect({ sink, principal })
    .subscribe({ id: 'tools', filter: { text: '{"type":"tool.*"}' }, from: 'all' });
  await hub.ingest([parseEvent(line)], { principal, via: 'post' });
  await hub.close();
}
