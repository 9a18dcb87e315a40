import { askData } from '@aepkit/monitor-plugins/core';
import { buildSession, buildWire, tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { launchMonitor, ndjson, post, readReplay } from '../../monitor/support.js';

/** aepkit promises that it survives this many kills, so do not lower the number to save time. */
const ROUNDS = 20;
const BATCH = 25;

/**
 * Posts batches of one session without pause until the monitor is gone; gives the ids of those
 * that got 202.
 */
async function flood(url: string, session: string, acknowledged: string[][]): Promise<void> {
  for (let first = 0; ; first += BATCH) {
    const events = Array.from({ length: BATCH }, (_, index) =>
      buildWire({ session, seq: first + index, type: 'tool.requested' }),
    );
    try {
      const response = await post(url, ndjson(events));
      if (response.status !== 202) return;
      await response.arrayBuffer();
    } catch {
      return;
    }
    acknowledged.push(events.map(({ event }) => event.id));
  }
}

/** Returns the number of calls in a list of sessions. Each Event of a flood is one. */
async function callsIn(response: Promise<Response>): Promise<number> {
  const { sessions } = (await (await response).json()) as { sessions: { calls: number }[] };
  return sessions.reduce((sum, { calls }) => sum + calls, 0);
}

describe('kill -9 in the middle of a flood', () => {
  it(
    'no acknowledged batch is lost or replayed twice, and the API and the data folder show its calls',
    { timeout: 240_000 },
    async () => {
      await using dir = await tempDir();
      const acknowledged: string[][] = [];
      for (let round = 0; round < ROUNDS; round += 1) {
        const monitor = await launchMonitor({ data: dir.path });
        const floods = Array.from({ length: 4 }, (_, lane) =>
          flood(monitor.url, `r${round}-${lane}`, acknowledged),
        );
        const more = async (count: number): Promise<void> => {
          const wanted = acknowledged.length + count;
          await expect.poll(() => acknowledged.length, { interval: 1 }).toBeGreaterThan(wanted);
        };
        await more(2);
        const known = acknowledged.length * BATCH;
        expect(await callsIn(fetch(`${monitor.url}/api/sessions`))).toBeGreaterThanOrEqual(known);
        // Killed after a different number of answers each time, so at another point of a commit.
        await more(1 + (round % 7));
        const exit = await monitor.process.stop('SIGKILL');
        expect(exit.signal).toBe('SIGKILL');
        await Promise.all(floods);
        expect(await callsIn(askData(dir.path, '/api/sessions'))).toBeGreaterThanOrEqual(
          acknowledged.length * BATCH,
        );
      }
      const monitor = await launchMonitor({ data: dir.path });
      const { data } = await readReplay(monitor.url);
      const ids = data.map((text) => (JSON.parse(text) as { id: string }).id);
      expect(new Set(ids).size).toBe(ids.length);
      const kept = new Set(ids);
      expect(acknowledged.flat().filter((id) => !kept.has(id))).toEqual([]);
      // A batch is kept whole or not at all, answered or not.
      expect(ids.length % BATCH).toBe(0);
      expect((await monitor.process.stop()).code).toBe(0);
    },
  );
});

describe('restart', () => {
  it('a restarted monitor replays earlier Events, and accepts earlier positions', async () => {
    await using dir = await tempDir();
    const events = buildSession(10, { session: 's' });
    const first = await launchMonitor({ data: dir.path });
    expect((await post(first.url, ndjson(events))).status).toBe(202);
    expect((await first.process.stop()).code).toBe(0);

    const second = await launchMonitor({ data: dir.path });
    expect((await readReplay(second.url)).data).toEqual(events.map(({ json }) => json));
    const from = JSON.stringify([{ session: 's', epoch: 0, seq: 6 }]);
    const { data, comments } = await readReplay(second.url, { from });
    expect(data).toEqual(events.slice(7).map(({ json }) => json));
    expect(comments.filter((comment) => comment.includes('exhausted'))).toEqual([]);
    await second.process.stop();
  });

  it('only one monitor can use a data folder', async () => {
    await using dir = await tempDir();
    const first = await launchMonitor({ data: dir.path });
    await expect(launchMonitor({ data: dir.path })).rejects.toThrow(/aepkit is already running/);
    await first.process.stop();
  });
});
