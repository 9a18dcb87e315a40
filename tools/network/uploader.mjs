// Usage: uploader.mjs ADDRESS KEY FIRST. Sends the Events from the number FIRST on. After each
// batch, it prints how many are acknowledged.
import { connect, loadIdentity } from '@aepkit/binding-weida/client';

import { createEvent, EVENTS } from './events.mjs';

const BATCH_EVENTS = 1000;

const [address, key, first] = process.argv.slice(2);
const identity = await loadIdentity(key);
const client = connect(address, {
  identity,
  maxAttempts: Infinity,
  maxRetryMs: Infinity,
  maxBackoffMs: 500,
});
for (let sent = Number(first); sent < EVENTS; sent += BATCH_EVENTS) {
  await client.send(Array.from({ length: BATCH_EVENTS }, (_, index) => createEvent(sent + index)));
  console.log(sent + BATCH_EVENTS);
}
await client.close();
