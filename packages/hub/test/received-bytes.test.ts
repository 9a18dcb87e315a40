import { Access } from '@aepkit/access';
import { connectionInfo } from '@aepkit/binding';
import type { WireEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import {
  type CommittedBatch,
  createBackend,
  createHub,
  type EventLog,
  memoryLog,
} from '../src/index.js';
import { settle, TestSink } from './support.js';

const LOCAL = connectionInfo({ remoteAddress: '127.0.0.1', encrypted: false });
const event = (seq: number) => buildWire({ id: `e${seq}`, seq, data: { card: '4242' } });

/** Like the file log, it passes Events on without reading them. */
function unreadingLog(): EventLog {
  const listeners = new Set<(batch: CommittedBatch) => void>();
  let offset = 0;
  return {
    ...memoryLog(),
    onCommit(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    async append(events) {
      await settle();
      const admissions = events.map(() => 'admitted' as const);
      offset += events.length;
      for (const listener of listeners) listener({ events, admissions, offset });
      return admissions;
    },
  };
}

async function setUp(sink = new TestSink()) {
  const hub = createHub({ events: unreadingLog() });
  const access = new Access({ host: '127.0.0.1', anonymousCeiling: 'full' });
  const caller = await createBackend({ hub, access }).admit(LOCAL);
  await caller.subscribe({ capture: 'full' }, sink, new AbortController().signal);
  await settle();
  return { hub, caller, sink };
}

it('a binding may reuse its buffer as soon as it has called ingest', async () => {
  const { caller, sink } = await setUp();
  const body = Buffer.from(event(0).json);
  const storing = caller.ingest(body);
  body.fill('x');
  await storing;
  expect(sink.events.map(({ json }) => json)).toEqual([event(0).json]);
});

it("an Event that waits for a slow consumer doesn't keep its request's bytes", async () => {
  const { caller, sink } = await setUp(new TestSink(1));
  await caller.ingest(Buffer.from(event(0).json));
  const body = Buffer.from(`${event(1).json}\n${event(2).json}`);
  await caller.ingest(body, 'batch', { transfer: true });
  body.fill('x');
  expect(sink.events.slice(1)).toEqual([]);
  sink.drain(Infinity);
  await settle();
  expect(sink.events.map(({ json }) => json)).toEqual([0, 1, 2].map((seq) => event(seq).json));
});

it('a policy and a sink get items that they can spread, clone and serialize', async () => {
  const { hub, caller, sink } = await setUp();
  const copies: WireEvent[] = [];
  hub.addPolicy({ check: (events) => void copies.push(...structuredClone(events)) });
  await caller.ingest(Buffer.from(event(0).json));
  copies.push({ ...sink.events[0]! }, JSON.parse(JSON.stringify(sink.events[0])) as WireEvent);
  expect(copies).toStrictEqual([event(0), event(0), event(0)].map((wire) => ({ ...wire })));
});
