import type { WireEvent } from '@aepkit/envelope';
import { ReplayBuffer, type ReplayBufferOptions } from '@aepkit/replay-buffer';

import {
  createHub,
  type EventLog,
  type HubOptions,
  memoryLog,
  type SubscribeRequest,
} from '../../src/index.js';
import { MAX_TURNS } from '../../src/replay/turns.js';
import { EVERYTHING, POST, settle, TestSink } from '../support.js';

/** A sink that takes cursors too. Its story has each Event's id, each marker and each gap. */
export class StorySink extends TestSink {
  readonly story: string[] = [];

  override write(batch: Parameters<TestSink['write']>[0]): boolean {
    this.story.push(...batch.deliveries.map(({ wire }) => wire.event.id));
    return super.write(batch);
  }

  override exhausted(...[marker, sub]: Parameters<TestSink['exhausted']>): void {
    this.story.push(`(${marker.session} from ${marker.seq})`);
    super.exhausted(marker, sub);
  }

  gap(): void {
    this.story.push('(gap)');
  }
}

/** A hub on a real log in memory, which writes one Event at a time and counts its open replays. */
export function replayingHub(limits: ReplayBufferOptions = {}, options: Partial<HubOptions> = {}) {
  const log = memoryLog(new ReplayBuffer({ chunk: 3, ...limits }));
  const replays = { open: 0, mostOpen: 0, started: 0 };
  const events: EventLog = {
    ...log,
    async *replay(...range) {
      replays.started += 1;
      replays.open += 1;
      replays.mostOpen = Math.max(replays.mostOpen, replays.open);
      try {
        yield* log.replay(...range);
      } finally {
        replays.open -= 1;
      }
    },
  };
  const hub = createHub({ events, replayWriteBytes: 1, ...options });

  async function subscribe(
    request: Partial<SubscribeRequest>,
    room = Infinity,
    principal = EVERYTHING,
  ) {
    const sink = new StorySink(room);
    const connection = hub.connect({ sink, principal });
    connection.subscribe({ id: 's', ...request });
    await settle();
    return { sink, connection };
  }

  return {
    hub,
    log,
    replays,
    subscribe,
    /** Commits the Events one by one. */
    async publish(...wires: WireEvent[]) {
      for (const wire of wires) await hub.ingest([wire], POST);
    },
    /** Makes every stalled replay give up its page, by filling all lines for a moment. */
    async crowd() {
      const count = MAX_TURNS + 1;
      const names = Array.from({ length: count }, (_, i) => `reader ${i}`);
      const readers = names.map((name) => {
        const principal = { ...EVERYTHING, name };
        const connection = hub.connect({ sink: new TestSink(1), principal });
        connection.subscribe({ id: 's', from: 'all' });
        return connection;
      });
      await settle();
      for (const connection of readers) connection.close();
      await settle();
    },
  };
}
