import { headOf } from '@aepkit/envelope/internal';
import { describe, expect, it } from 'vitest';

import { ALL, at, command, from, position, replay, testStore, told } from '../support.js';

const SECOND = { source: 'aep://test/agent/a2/session/s1' };

describe('a resume from a position', () => {
  it('a resume starts after the requested position, by epoch and seq [B-165]', async () => {
    await using store = await testStore();
    await store.history.append([at(0), at(1), at(2), at(0, { epoch: 1 }), at(1, { epoch: 1 })]);
    expect(await told(store.history, from(position(1)))).toEqual([
      's1 0:2',
      's1 1:0',
      's1 1:1',
      '/s1',
    ]);
    // All positions of a later epoch are after those of an earlier one.
    expect(await told(store.history, from(position(50)))).toEqual(['s1 1:0', 's1 1:1', '/s1']);
    expect(await told(store.history, from(position(1, 1)))).toEqual(['/s1']);
    expect(await told(store.history, from(position(7, 9)))).toEqual(['/s1']);
  });

  it('a resume compares positions whose epoch and seq do not fit into one number', async () => {
    await using store = await testStore();
    const epoch = Number.MAX_SAFE_INTEGER;
    await store.history.append([
      at(epoch - 1, { epoch }),
      at(epoch, { epoch }),
      at(5, { epoch: 1_767_225_600_000 }),
    ]);
    expect(await told(store.history, from(position(epoch - 1, epoch)))).toEqual([
      `s1 ${epoch}:${epoch}`,
      '/s1',
    ]);
    expect(await told(store.history, ALL)).toEqual([
      's1 1767225600000:5',
      `s1 ${epoch}:${epoch - 1}`,
      `s1 ${epoch}:${epoch}`,
      '/s1',
    ]);
  });

  it('a resume returns late Events at their position', async () => {
    await using store = await testStore();
    await store.history.append([at(0), at(1), at(4)]);
    await store.history.append([at(3), at(2)]);
    expect(await told(store.history, from(position(0)))).toEqual([
      's1 0:1',
      's1 0:2',
      's1 0:3',
      's1 0:4',
      '/s1',
    ]);
  });

  it('a resume serves one copy of a redelivered Event, and duplicates move no window [B-109]', async () => {
    await using store = await testStore({ buffer: 3 });
    const events = [at(0), at(1), at(2)];
    await store.history.append(events);
    for (let round = 0; round < 3; round += 1) {
      expect(await store.history.append(events)).toEqual(['duplicate', 'duplicate', 'duplicate']);
    }
    expect(await told(store.history, from(position(0)))).toEqual(['s1 0:1', 's1 0:2', '/s1']);
    expect(await told(store.history, ALL)).toEqual(['s1 0:0', 's1 0:1', 's1 0:2', '/s1']);
  });

  it('a resume says that an unknown session may have a gap', async () => {
    await using store = await testStore();
    expect(await told(store.history, from(position(3, 0, 'nobody')))).toEqual(['/nobody gap']);
  });

  it('a resume takes the lower of two positions of one session', async () => {
    await using store = await testStore();
    await store.history.append([at(0), at(1), at(2)]);
    expect(await told(store.history, from(position(1), position(0)))).toEqual([
      's1 0:1',
      's1 0:2',
      '/s1',
    ]);
  });

  it('a resume replays each named session after its own position', async () => {
    await using store = await testStore();
    const other = { session: 's2', source: 'aep://test/agent/a1/session/s2' };
    await store.history.append([at(0), at(0, other), at(1), at(1, other), at(2)]);
    expect(await told(store.history, from(position(0, 0, 's2'), position(1)))).toEqual([
      's2 0:1',
      '/s2',
      's1 0:2',
      '/s1',
    ]);
  });

  it('a resume reads only the Events that it returns', async () => {
    await using store = await testStore({ buffer: 10 });
    for (let first = 0; first < 10_000; first += 1000) {
      await store.history.append(Array.from({ length: 1000 }, (_, index) => at(first + index)));
    }
    expect(await told(store.history, from(position(9998)))).toEqual(['s1 0:9999', '/s1']);
  });
});

describe('the marker', () => {
  it('a gap marker is sent first if the position is older than the buffer [B-100, B-213]', async () => {
    await using store = await testStore({ buffer: 3 });
    await store.history.append([0, 1, 2, 3, 4, 5].map((seq) => at(seq)));
    expect(await told(store.history, from(position(0)))).toEqual([
      '!s1 0:3',
      's1 0:3',
      's1 0:4',
      's1 0:5',
      '/s1',
    ]);
    expect(await told(store.history, from(position(1)))).toEqual([
      '!s1 0:3',
      's1 0:3',
      's1 0:4',
      's1 0:5',
      '/s1',
    ]);
    // A consumer at the highest evicted position has missed nothing.
    expect(await told(store.history, from(position(2)))).toEqual([
      's1 0:3',
      's1 0:4',
      's1 0:5',
      '/s1',
    ]);
    expect(await told(store.history, from(position(3)))).toEqual(['s1 0:4', 's1 0:5', '/s1']);
  });

  it('no gap marker is sent if no Event was lost, even if seq skips numbers [B-213]', async () => {
    await using store = await testStore({ buffer: 3 });
    await store.history.append([at(0), at(7), at(5, { epoch: 4 })]);
    for (const behind of [position(0), position(3), position(7), position(0, 1), position(4, 4)]) {
      expect(await told(store.history, from(behind))).not.toContainEqual(
        expect.stringMatching(/^!/),
      );
    }
  });

  it('gap markers follow the new buffer size after the history is opened again', async () => {
    await using store = await testStore({ buffer: 3 });
    await store.history.append([0, 1, 2, 3, 4, 5].map((seq) => at(seq)));
    const larger = await store.reopen({ buffer: 5 });
    expect(await told(larger, from(position(1)))).toEqual([
      's1 0:2',
      's1 0:3',
      's1 0:4',
      's1 0:5',
      '/s1',
    ]);
    const smaller = await store.reopen({ buffer: 1 });
    expect(await told(smaller, from(position(3)))).toEqual(['!s1 0:5', 's1 0:5', '/s1']);
    expect(await told(smaller, from(position(4)))).toEqual(['s1 0:5', '/s1']);
  });

  it.each([
    ['a session whose start we do not know', 5, {}, [4, 5], [3, 0]],
    ['one that began with session.started', 5, { type: 'session.started' }, [4, 3, 0], []],
    ['one that began at 0:0', 0, {}, [0, 1], []],
  ])(
    'a resume decides correctly about a gap marker for %s',
    async (_, first, overrides, fine, exhausted) => {
      await using store = await testStore();
      await store.history.append([at(first, overrides), at(first + 1), at(first + 2)]);
      for (const seq of fine) {
        expect(await told(store.history, from(position(seq)))).not.toContainEqual(
          expect.stringMatching(/^!/),
        );
      }
      for (const seq of exhausted) {
        expect(await told(store.history, from(position(seq)))).toEqual([
          `!s1 0:${first}`,
          ...[0, 1, 2].map((next) => `s1 0:${first + next}`),
          '/s1',
        ]);
      }
    },
  );

  it('a gap marker depends on the lowest Event, also after the history is opened again', async () => {
    await using store = await testStore();
    await store.history.append([at(5)]);
    await store.history.append([at(2)]);
    const again = await store.reopen();
    expect(await told(again, from(position(0)))).toEqual(['!s1 0:2', 's1 0:2', 's1 0:5', '/s1']);
    expect(await told(again, from(position(1)))).toEqual(['s1 0:2', 's1 0:5', '/s1']);
    expect(await told(again, from(position(2)))).toEqual(['s1 0:5', '/s1']);
  });

  it('an Event that is older than the buffer is stored, but not replayed by position', async () => {
    await using store = await testStore({ buffer: 2 });
    await store.history.append([at(1), at(4), at(6), at(8)]);
    await store.history.append([at(0), at(3), at(5), at(7)]);
    expect(await told(store.history, ALL)).toHaveLength(9);
    expect(await told(store.history, from(position(5)))).toEqual([
      '!s1 0:7',
      's1 0:7',
      's1 0:8',
      '/s1',
    ]);
    expect(await told(store.history, from(position(6)))).toEqual(['s1 0:7', 's1 0:8', '/s1']);
    expect((await store.history.stats()).events).toBe(8);
  });

  it('the history keeps two Events on one position, in order of arrival, and counts them once', async () => {
    await using store = await testStore({ buffer: 2 });
    const [first, second] = [at(1, { id: 'first' }), at(1, { id: 'second' })];
    expect(await store.history.append([at(0), first, second])).toEqual([
      'admitted',
      'admitted',
      'admitted',
    ]);
    const ids = (await replay(store.history, from(position(0)))).flatMap((step) =>
      step.type === 'event' ? [step.wire.event.id] : [],
    );
    expect(ids).toEqual(['first', 'second']);
    await store.history.append([at(2)]);
    expect(await told(store.history, from(position(0)))).toEqual([
      's1 0:1',
      's1 0:1',
      's1 0:2',
      '/s1',
    ]);
    expect(await told(store.history, from(position(1)))).toEqual(['s1 0:2', '/s1']);
  });
});

describe('replay of everything', () => {
  it('a replay of everything starts each session at its earliest position without a marker, however small the buffer [B-101, B-106]', async () => {
    await using store = await testStore({ buffer: 2 });
    const other = { session: 's2', source: 'aep://test/agent/a1/session/s2' };
    await store.history.append([at(5), at(6), at(7), at(9, other), at(10, other)]);
    expect(await told(store.history, ALL)).toEqual([
      's1 0:5',
      's1 0:6',
      's1 0:7',
      '/s1',
      's2 0:9',
      's2 0:10',
      '/s2',
    ]);
  });

  it('a replay of everything covers each session once, in the order in which they began [B-105]', async () => {
    await using store = await testStore();
    const names = Array.from({ length: 401 }, (_, index) => `s${index}`);
    await store.history.append(names.map((session) => at(0, { session })));
    await store.history.append([at(1, SECOND)]);
    const ends = (await told(store.history, ALL)).filter((step) => step.startsWith('/'));
    expect(ends).toEqual(names.map((name) => `/${name}`));
  });

  it('a replay of everything has both Events of a position at the end of a page', async () => {
    await using store = await testStore();
    await store.history.append([at(0, { data: { large: 'x'.repeat(300_000) } }), at(0), at(1)]);
    expect(await told(store.history, ALL)).toEqual(['s1 0:0', 's1 0:0', 's1 0:1', '/s1']);
  });

  it('a replay of everything leaves Events of agents out, which belong to no session', async () => {
    await using store = await testStore();
    const agent = at(0, { type: 'agent.started', session: undefined, seq: undefined });
    expect(await store.history.append([agent, at(0)])).toEqual(['unbuffered', 'admitted']);
    expect(await store.history.append([agent])).toEqual(['duplicate']);
    expect(await told(store.history, ALL)).toEqual(['s1 0:0', '/s1']);
    expect(await told(store.history, { type: 'offset', offset: 0 })).toEqual(['s1 0:0']);
  });

  it('a replay of some prefixes has their sessions, oldest first', async () => {
    await using store = await testStore();
    const names = ['c7/b', 'c70', 'c7', 'c7.', 'd/a\0b', 'c7/a'];
    await store.history.append(names.map((session) => at(0, { session })));
    const steps = await told(store.history, ALL, undefined, { sessionPrefixes: ['d', 'c7/'] });
    expect(steps).toEqual(
      ['c7/b', 'c7', 'd/a\0b', 'c7/a'].flatMap((name) => [`${name} 0:0`, `/${name}`]),
    );
  });

  it('a replay of everything skips sessions that the hint excludes', async () => {
    await using store = await testStore({ buffer: 1 });
    const other = { session: 's2', source: 'aep://test/agent/a1/session/s2' };
    await store.history.append([at(0), at(1), at(0, other), at(1, other)]);
    const hint = { sessions: new Set(['s2']) };
    expect(await told(store.history, ALL, undefined, hint)).toEqual(['s2 0:0', 's2 0:1', '/s2']);
    expect(
      await told(
        store.history,
        from({ ...position(0), seq: -1 }, position(0, 0, 's2')),
        undefined,
        hint,
      ),
    ).toEqual(['/s1', 's2 0:1', '/s2']);
    expect(await told(store.history, { type: 'offset', offset: 0 }, undefined, hint)).toEqual([
      's2 0:0',
      's2 0:1',
    ]);
  });
});

describe('two sources under one name', () => {
  it('two sources with one session name are merged by position, with one marker that has the lowest position that follows', async () => {
    await using store = await testStore({ buffer: 2 });
    await store.history.append([0, 1, 2, 3].map((seq) => at(seq)));
    await store.history.append([at(0, SECOND), at(4, SECOND)]);
    expect(await told(store.history, from(position(0)))).toEqual([
      '!s1 0:3',
      's1 0:3',
      's1 0:4',
      '/s1',
    ]);
    expect(await told(store.history, ALL)).toEqual([
      's1 0:0',
      's1 0:0',
      's1 0:1',
      's1 0:2',
      's1 0:3',
      's1 0:4',
      '/s1',
    ]);
  });

  it('two sources with one session name have a buffer each, and can use the same id', async () => {
    await using store = await testStore({ buffer: 1 });
    expect(await store.history.append([at(0, { id: 'x' }), at(0, { id: 'x', ...SECOND })])).toEqual(
      ['admitted', 'admitted'],
    );
    expect(await told(store.history, ALL)).toEqual(['s1 0:0', 's1 0:0', '/s1']);
  });
});

describe('Events without a position', () => {
  it('Events without a position are replayed after the highest position at their arrival', async () => {
    await using store = await testStore();
    expect(await store.history.append([at(0), at(1), command(), at(2)])).toEqual([
      'admitted',
      'admitted',
      'admitted',
      'admitted',
    ]);
    await store.history.append([at(5), at(4)]);
    expect(await told(store.history, ALL)).toEqual([
      's1 0:0',
      's1 0:1',
      's1 control.cancel',
      's1 0:2',
      's1 0:4',
      's1 0:5',
      '/s1',
    ]);
    // The anchor itself was processed, the command perhaps not.
    expect(await told(store.history, from(position(1)))).toEqual([
      's1 control.cancel',
      's1 0:2',
      's1 0:4',
      's1 0:5',
      '/s1',
    ]);
    expect(await told(store.history, from(position(2)))).toEqual(['s1 0:4', 's1 0:5', '/s1']);
  });

  it('Events without a position do not create an unknown session', async () => {
    await using store = await testStore();
    const early = command();
    expect(await store.history.append([early])).toEqual(['admitted']);
    expect(await told(store.history, ALL)).toEqual([]);
    expect(await store.history.append([early, at(0), command()])).toEqual([
      'duplicate',
      'admitted',
      'admitted',
    ]);
    expect(await told(store.history, ALL)).toEqual(['s1 0:0', 's1 control.cancel', '/s1']);
    expect((await store.history.sessions()).map(({ source }) => source)).toEqual([
      'aep://test/agent/a1/session/s1',
    ]);
  });

  it('Events without a position do not count for the buffer', async () => {
    await using store = await testStore({ buffer: 2 });
    await store.history.append([at(0), at(1)]);
    const about = [command(), command(), command(), command()];
    await store.history.append(about);
    const steps = await replay(store.history, from(position(-1)));
    expect(
      steps.map((step) =>
        step.type === 'event' ? (step.wire.event.seq ?? step.wire.event.id) : step.type,
      ),
    ).toEqual([0, 1, ...about.map(({ event }) => event.id), 'session-end']);
  });

  it('Events without a position leave the buffer with the Event that they follow', async () => {
    await using store = await testStore({ buffer: 2 });
    await store.history.append([at(0), command(), at(1), command()]);
    expect(await told(store.history, ALL)).toEqual([
      's1 0:0',
      's1 control.cancel',
      's1 0:1',
      's1 control.cancel',
      '/s1',
    ]);
    await store.history.append([at(2)]);
    expect(await told(store.history, from(position(0)))).toEqual([
      's1 0:1',
      's1 control.cancel',
      's1 0:2',
      '/s1',
    ]);
  });
});

describe('a replay up to an offset', () => {
  it.each([
    { sessions: new Set(['s2']) },
    { sessionPrefixes: ['s2'] },
    { typePrefixes: ['run.', 'run.started'] },
  ])(
    'a replay that looks up its Events returns those in its range once, in log order (%#)',
    async (hint) => {
      await using store = await testStore();
      const run = (seq: number) =>
        at(seq, { session: 's2', type: 'run.started', run: 'r', data: {} });
      const others = Array.from({ length: 1000 }, (_, seq) => at(seq));
      await store.history.append([run(0), run(2), ...others, run(1)]);
      const upTo = store.history.offset();
      await store.history.append([run(3)]);
      expect(await told(store.history, { type: 'offset', offset: 1 }, upTo, hint)).toEqual([
        's2 0:2',
        's2 0:1',
      ]);
    },
  );

  it('a replay up to an offset ignores later commits', async () => {
    await using store = await testStore({ buffer: 3 });
    await store.history.append([0, 1, 2, 4].map((seq) => at(seq)));
    const then = store.history.offset();
    await store.history.append([at(3), command(), at(5), at(6), at(7)]);
    await store.history.append([at(0, SECOND)]);
    expect(await told(store.history, from(position(0)), then)).toEqual([
      's1 0:1',
      's1 0:2',
      's1 0:4',
      '/s1',
    ]);
    expect(await told(store.history, ALL, then)).toEqual([
      's1 0:0',
      's1 0:1',
      's1 0:2',
      's1 0:4',
      '/s1',
    ]);
    expect(await told(store.history, from(position(0)))).toEqual([
      '!s1 0:5',
      's1 0:5',
      's1 0:6',
      's1 0:7',
      '/s1',
    ]);
  });

  it('a replay has no gap and no duplicate, however much is written meanwhile [B-218]', async () => {
    await using store = await testStore({ buffer: 1000 });
    const names = ['s1', 's2'];
    const write = (first: number) =>
      store.history.append(
        names.flatMap((session) =>
          Array.from({ length: 500 }, (_, index) =>
            at(first + index, { session, id: `${session}-${first + index}` }),
          ),
        ),
      );
    let next = 0;
    for (; next < 1000; next += 500) await write(next);
    const upTo = store.history.offset();
    const seen: string[] = [];
    for await (const chunk of store.history.replay(ALL, upTo)) {
      for (const step of chunk) if (step.type === 'event') seen.push(step.wire.event.id);
      // Every two chunks that are read, a whole depth is written: the windows leave the replay
      // far behind, and that of the second session is looked for when its start has been
      // overtaken.
      await write(next);
      next += 500;
      // As every reader does, this brings the index up to what was written.
      await store.history.stats();
    }
    expect(seen.toSorted()).toEqual(
      names
        .flatMap((session) => Array.from({ length: 1000 }, (_, index) => `${session}-${index}`))
        .toSorted(),
    );
    expect(next).toBeGreaterThan(4000);
  });

  it('a replay contains a batch whose append has settled [B-216]', async () => {
    await using store = await testStore();
    for (let seq = 0; seq < 50; seq += 1) {
      await store.history.append([at(seq)]);
      expect(await told(store.history, from(position(seq - 1)))).toEqual([`s1 0:${seq}`, '/s1']);
    }
  });
});

it('a replayed Event has a head that agrees with its text', async () => {
  await using store = await testStore();
  await store.history.append([
    at(0),
    at(1, { epoch: 2, type: 'x.acme.session.synced' }),
    at(5, SECOND),
    command(),
    at(0, { session: 'größe', source: 'aep://test/agent/a3' }),
  ]);
  const events = (await replay(store.history, ALL)).flatMap((step) =>
    step.type === 'event' ? step.wire : [],
  );
  expect(events).toHaveLength(5);
  for (const { event, json, head } of events) {
    expect(head === undefined).toBe(event.type.startsWith('control.'));
    expect(headOf(head === undefined ? { event, json } : { event, json, head })).toEqual(
      headOf({ event, json }),
    );
  }
});
