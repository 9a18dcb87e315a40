import { buildSession, reservePort, tempDir } from '@aepkit/testkit';
import { EventSource } from 'eventsource';
import { expect, it, onTestFinished } from 'vitest';

import { startHistory } from '../../../core/support.js';

it('a standard EventSource misses nothing across a restart, and gets one session without repeats', async () => {
  await using dir = await tempDir();
  const settings = { data: dir.path, port: await reservePort() };
  const sessions = ['a', 'b'].map((session) =>
    buildSession(2, { session, type: 'progress.status' }),
  );
  const round = (seq: number) => sessions.map((events) => events[seq]!.event);
  await using first = await startHistory(settings);

  function watch(query: string) {
    const seen: string[] = [];
    const source = new EventSource(`${first.url}/stream?${query}`);
    onTestFinished(() => source.close());
    source.addEventListener('progress.status', ({ data }) => {
      const { session, seq } = JSON.parse(data as string) as { session: string; seq: number };
      seen.push(`${session}${seq}`);
    });
    return { source, seen };
  }
  const all = watch('from=all');
  const one = watch(`filter=${encodeURIComponent('{"session":"a"}')}`);
  await expect.poll(() => one.source.readyState).toBe(EventSource.OPEN);
  await first.emit(round(0));
  await expect.poll(() => one.seen).toEqual(['a0']);
  await first.close();

  await using second = await startHistory(settings);
  await second.emit(round(1));
  await expect.poll(() => one.seen).toEqual(['a0', 'a1']);
  await expect.poll(() => new Set(all.seen)).toEqual(new Set(['a0', 'b0', 'a1', 'b1']));
});
