import '@aepkit/testkit/home-guard';

import type { AepEvent } from '@aepkit/envelope';
import { HISTORY } from '@aepkit/history/storage';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import type { Span } from '../../../src/otlp/index.js';
import { AGENT, buildTrace, send, startIngest, TOOL } from '../../otlp-ingest/support.js';

/** Sends each span list in a request, has them stored together, and returns the commits. */
async function store(requests: readonly Span[][]): Promise<AepEvent[][]> {
  // The clock stands still, so the traces are stored when the monitor stops.
  vi.setSystemTime(Date.now());
  onTestFinished(() => void vi.useRealTimers());
  const commits: AepEvent[][] = [];
  await using monitor = await startIngest();
  monitor
    .service(HISTORY)!
    .onCommit(({ events }) => commits.push(events.map(({ event }) => event)));
  for (const spans of requests) await send(monitor, spans);
  return commits;
}

function buildTurn(session: string): Span[] {
  return buildTrace(
    'bot',
    { attributes: { ...AGENT, 'session.id': session } },
    { attributes: TOOL },
  );
}

it('stores the due turns of a session in one commit, in order', async () => {
  const turns = Array.from({ length: 5 }, () => buildTurn('s'));
  const commits = await store(turns);
  expect(commits).toHaveLength(1);
  const types = ['run.started', 'tool.requested', 'tool.completed', 'run.finished'];
  expect(commits.flat().map(({ type, run }) => [type, run])).toEqual([
    ['session.started', undefined],
    ...turns.flatMap(([root]) => types.map((type) => [type, root!.spanId])),
  ]);
});

it('lets the turns of different sessions share commits', async () => {
  const turns = Array.from({ length: 120 }, (_, index) => buildTurn(`s${index}`));
  const commits = await store([turns.flat()]);
  expect(commits.length).toBeLessThan(turns.length / 2);
  const sessions = Map.groupBy(commits.flat(), ({ session }) => session);
  const positions = [...sessions.values()].map((events) => events.map(({ seq }) => seq));
  expect(positions).toEqual(turns.map(() => [0, 1, 2, 3, 4]));
});

it.for([
  ['predates', [5, 6, 7, 8]],
  ['spans', [5, 6, 7, 8, 9]],
] as const)(
  "leaves no gap for a turn that %s its session's deletion",
  async ([relation, positions]) => {
    await using dir = await tempDir();
    vi.setSystemTime(Date.now());
    onTestFinished(() => void vi.useRealTimers());
    const start = () => startIngest({ data: dir.path });
    {
      await using monitor = await start();
      await send(monitor, buildTurn('s'));
    }
    {
      await using monitor = await start();
      // The history takes the time of the deletion from the real clock.
      const startMs = vi.getRealSystemTime() + 120_000;
      const [root, call] = buildTurn('s');
      await send(monitor, [relation === 'spans' ? { ...root!, endMs: startMs - 1 } : root!, call!]);
      await monitor.service(HISTORY)!.delete([1]);
      await send(
        monitor,
        buildTurn('s').map((span) => ({ ...span, startMs, endMs: startMs })),
      );
    }
    await using monitor = await start();
    const events = monitor.service(HISTORY)!.events();
    expect(await Array.fromAsync(events, ({ event }) => event.seq)).toEqual(positions);
  },
);
