import { compileFilter } from '@aepkit/attr-match';
import type { EventFilter, WireEvent } from '@aepkit/envelope';
import { headOf } from '@aepkit/envelope/internal';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { createHub, type EventLog, memoryLog } from '../../src/index.js';
import { EVERYTHING, POST, settle, TestSink } from '../support.js';

describe('a filtered replay', () => {
  const events = [
    buildWire({ id: 'first', session: 's1', seq: 0, type: 'run.started' }),
    buildWire({ id: 'loud', session: 's1', seq: 1, type: 'tool.failed', severity: 'error' }),
    buildWire({ id: 'other', session: 's2', seq: 0, type: 'tool.failed', source: 'aep://b' }),
    buildWire({ id: 'restarted', session: 's2', epoch: 1, seq: 0, type: 'run.started' }),
  ];

  /** Replays from a log that has heads, and notes whether anything had to be parsed. */
  async function replay(filter: EventFilter) {
    let hasParsed = false;
    const toLazy = (wire: WireEvent): WireEvent => ({
      json: wire.json,
      head: headOf(wire),
      get event() {
        hasParsed = true;
        return wire.event;
      },
    });
    const stored = memoryLog();
    const log: EventLog = {
      ...stored,
      async *replay(...range) {
        for await (const chunk of stored.replay(...range)) {
          yield chunk.map((step) => ('wire' in step ? { ...step, wire: toLazy(step.wire) } : step));
        }
      },
    };
    const hub = createHub({ events: log });
    await hub.ingest(events, POST);
    const sink = new TestSink();
    const request = { id: 's', from: 'all', live: false, filter: compileFilter(filter) } as const;
    hub.connect({ sink, principal: EVERYTHING }).subscribe(request);
    await settle();
    await hub.close();
    return { hasParsed, ids: sink.ids };
  }

  it.each<[EventFilter, string[]]>([
    [{ session: 's1' }, ['first', 'loud']],
    [{ type: 'tool.*' }, ['loud', 'other']],
    [{ source: 'aep://b', type: 'tool.failed', session: 's2' }, ['other']],
  ])('a replay of %j parses no Event', async (filter, ids) => {
    expect(await replay(filter)).toEqual({ hasParsed: false, ids });
  });

  it.each<[EventFilter, string[]]>([
    [{ session: 's1', severity: 'error' }, ['loud']],
    [{ epoch: 1 }, ['restarted']],
  ])('a replay of %j reads the attributes that a head lacks', async (filter, ids) => {
    expect(await replay(filter)).toEqual({ hasParsed: true, ids });
  });
});
