// Forwards a relay's tool calls to a collector, without their secrets. To run it, set RELAY_URL,
// RELAY_TOKEN, COLLECTOR_URL and COLLECTOR_TOKEN.
import { connect } from '@aepkit/client/http';
import { createRedactor } from '@aepkit/redaction';

const { RELAY_URL, RELAY_TOKEN, COLLECTOR_URL, COLLECTOR_TOKEN } = process.env;
const relay = connect(RELAY_URL, { token: RELAY_TOKEN });
const collector = connect(COLLECTOR_URL, { token: COLLECTOR_TOKEN });
const redactor = createRedactor();

// After a restart, the collector ignores the Events that it already has.
const calls = relay.subscribe({ filter: { type: 'tool.*' }, from: 'all' });

for await (const event of calls) {
  // Redact only the payload, since the attributes identify the Event.
  const data = event.data && redactor.value(event.data);
  await collector.send({ ...event, data });
  console.log('Forwarded', event.id);
}
