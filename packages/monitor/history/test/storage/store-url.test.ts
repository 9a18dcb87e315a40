import { startPlugins } from '@aepkit/endpoint/testing';
import { expect, it } from 'vitest';

import { historyStore } from '../../src/storage/index.js';

it("refuses a relay's log, without quoting its URL", async () => {
  const settings = { store: 'nats://ada:hunter2@a:4222,b:4222' };
  await expect(startPlugins([], { store: historyStore, settings })).rejects.toThrow(
    /^a collector keeps its history [^@]* aep relay$/,
  );
});
