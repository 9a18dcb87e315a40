import { type NatsCluster, startNats } from '@aepkit/testkit/nats';
import { needsNats } from '@aepkit/testkit/stores';
import { afterAll, beforeAll, describe } from 'vitest';

import {
  testEveryLog,
  testSharedLog,
} from '../../../endpoint/test/plugins/subscriptions/log-cases.js';
import { createStream } from './support.js';

let nats: NatsCluster;
needsNats();
beforeAll(async () => {
  nats = await startNats();
});
afterAll(() => nats.remove());

describe('subscriptions in JetStream', () => {
  testEveryLog(() => createStream(nats));
  testSharedLog(() => createStream(nats));
});
