import { manualClock } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { Watcher } from '../src/watcher.js';

function setup(options: { readonly signal?: AbortSignal; readonly fails?: boolean; readonly pollMs?: number } = {}) {
  const clock = manualClock();
  const watches = new Map<string, (name: string | undefined) => void>();
  const stopped: string[] = [];
  const watcher = new Watcher({
    pollMs: options.pollMs ?? 1_000,
    timers: clock,
    signal: options.signal,
    watch: (directory, changed, failed) => {
      watches.set(directory, changed);
      if (options.fails === true) failed(new Error('no'));
      return () => void stopped.push(directory);
    },
  });
  const places = (...bases: string[]) => bases.map((base) => ({ directory: '/d', base }));
  return { clock, watches, stopped, watcher, places };
}

const alive = async (): Promise<string> => '1';

describe('Watcher', () => {
  it('watcher checks immediately, and then only after a change', async () => {
    const { clock, watcher } = setup();
    expect(watcher.take()).toEqual({ polled: true, siblingsChanged: true });
    expect(watcher.take()).toEqual({ polled: false, siblingsChanged: false });
    let woken = false;
    const wait = watcher.wait().then(() => (woken = true));
    await clock.advance(999);
    expect(woken).toBe(false);
    await clock.advance(1);
    await wait;
    expect(watcher.take()).toEqual({ polled: true, siblingsChanged: true });
    watcher.close();
    expect(clock.pending()).toBe(0);
  });

  it('watcher remembers changes between a check and the next wait', async () => {
    const { watches, watcher, places } = setup({ pollMs: Infinity });
    await watcher.watch(places('a'), alive);
    watcher.take();
    watches.get('/d')!('a');
    expect(await watcher.wait()).toBe(true);
    expect(watcher.take()).toEqual({ polled: false, siblingsChanged: false });
    watches.get('/d')!('a.1');
    expect(await watcher.wait()).toBe(true);
    expect(watcher.take()).toEqual({ polled: false, siblingsChanged: true });
    watches.get('/d')!(undefined);
    expect(await watcher.wait()).toBe(true);
    watcher.close();
  });

  it('watcher ignores other files in the folder', async () => {
    const { watches, watcher, places } = setup();
    await watcher.watch(places('a', 'b'), alive);
    watcher.take();
    for (const name of ['c', 'x.a', '']) watches.get('/d')!(name);
    expect(watcher.take()).toEqual({ polled: false, siblingsChanged: false });
    watches.get('/d')!('b');
    expect(await watcher.wait()).toBe(true);
    await watcher.watch(places('c'), alive);
    watcher.take();
    watches.get('/d')!('c');
    expect(await watcher.wait()).toBe(true);
    watcher.close();
  });

  it('watcher watches a replaced folder again, and stops watching unneeded folders', async () => {
    const { watches, stopped, watcher, places } = setup();
    await watcher.watch(places('a'), async () => undefined);
    expect(watches.size).toBe(0);
    await watcher.watch(places('a'), async () => '1');
    await watcher.watch(places('a'), async () => '1');
    expect(stopped).toEqual([]);
    await watcher.watch(places('a'), async () => '2');
    expect(stopped).toEqual(['/d']);
    await watcher.watch([], async () => '2');
    expect(stopped).toEqual(['/d', '/d']);
    watcher.close();
    expect(stopped).toHaveLength(2);
  });

  it('watcher reports once that a folder cannot be watched', async () => {
    const { watcher, places } = setup({ fails: true });
    await watcher.watch(places('a'), alive);
    expect(watcher.failures()).toMatchObject([{ directory: '/d' }]);
    await watcher.watch(places('a'), alive);
    expect(watcher.failures()).toEqual([]);
    watcher.close();
  });

  it('watcher ends a wait if the signal aborts', async () => {
    const control = new AbortController();
    const { watcher } = setup({ signal: control.signal });
    watcher.take();
    const wait = watcher.wait();
    control.abort();
    expect(await wait).toBe(false);
    expect(await watcher.wait()).toBe(false);
    watcher.close();
  });
});
