// Several replicas on one log, which can fail or be slow.
import type { Principal } from '@aepkit/access';
import { addToChecksum, EMPTY_CHECKSUM } from '@aepkit/client/internal';
import { memoryLog, type Names } from '@aepkit/hub';
import { buildWire } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { withResolvers } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import { parseOpen, parseSave } from '../../src/plugins/consumers/requests.js';
import { Consumers } from '../../src/plugins/consumers/service.js';

const CALLER = { name: 'worker', scopes: new Set(['observe']) } as unknown as Principal;

function setup() {
  const log = memoryLog();
  const texts = new Map<string, string>();
  const names = {
    get: async (name: string) => texts.get(name),
    list: vi.fn(async () => new Map(texts)),
    compareAndSet: vi.fn<Names['compareAndSet']>(async (name, expected, next) => {
      if (texts.get(name) !== expected) return false;
      if (next === undefined) texts.delete(name);
      else texts.set(name, next);
      return true;
    }),
  };
  const onOutage = vi.fn();
  function startReplica() {
    const consumers = new Consumers(log, names, onOutage);
    return {
      open: (body: Record<string, unknown>, name = 'w', caller = CALLER) =>
        consumers.open(name, caller, parseOpen({ wait: true, ...body })),
      save: (body: Record<string, unknown>) => consumers.save('w', CALLER, parseSave(body)),
    };
  }
  return { log, texts, names, onOutage, one: startReplica(), two: startReplica() };
}

it('of the processes that race for a new name, one gets it', async () => {
  const { one, two } = setup();
  const results = await Promise.all(
    [one, two, one, two].map((replica, index) => replica.open({ holder: `p${index}` })),
  );
  expect(results.filter(Boolean)).toHaveLength(1);
});

it("a token's limit holds across replicas", async () => {
  const { one, two } = setup();
  const results = await Promise.allSettled(
    Array.from({ length: 300 }, (_, index) => (index % 2 ? one : two).open({}, `n${index}`)),
  );
  expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(100);
});

it("opening the server's 1,000 names doesn't list them each time, and the next is refused", async () => {
  fakeClock();
  const { one, names } = setup();
  const open = (index: number) => one.open({}, `n${index}`, { ...CALLER, name: `t${index}` });
  for (let index = 0; index < 1000; index += 1) await open(index);
  expect(names.list).toHaveBeenCalledOnce();
  await expect(open(1000)).rejects.toThrow('the server has 1000 names');
});

it.each([
  ['fail', () => Promise.reject(new Error('the disk is full'))],
  ['hang', () => new Promise<boolean>(() => undefined)],
])('while writes %s, the holder reads on, and each replica admits one reader', async (_, fault) => {
  const clock = fakeClock();
  const { log, names, onOutage, one, two } = setup();
  const settle = async <T>(promise: Promise<T>) =>
    (await Promise.all([promise, clock.advance(3000)]))[0];
  const { id } = (await one.open({ holder: 'a' }))!;
  await log.append([buildWire()]);
  names.compareAndSet.mockImplementation(fault);

  for (const _ of 'abcd') {
    const saved = await settle(one.save({ id, holder: 'a', cursor: log.cursor() }));
    expect(saved).toEqual({ id, cursor: log.cursor(), saved: false });
  }
  expect(onOutage).toHaveBeenCalledOnce();
  expect(await settle(one.open({ holder: 'b' }))).toBeUndefined();
  await settle(two.open({ holder: 'b' }));
  await clock.advance(5000);
  const admitted = await settle(
    Promise.all([two.open({ holder: 'b' }), two.open({ holder: 'c' })]),
  );
  expect(admitted.filter(Boolean)).toHaveLength(1);

  names.compareAndSet.mockReset();
  expect(await one.save({ id, holder: 'a' })).toEqual({ id, cursor: log.cursor(), saved: true });
  await expect(two.save({ id, holder: 'b' })).rejects.toMatchObject({ code: 'name-held' });
});

it('a long search renews the hold, and the next one goes on from its end', async () => {
  const clock = fakeClock();
  const { log, one } = setup();
  const { id, cursor } = (await one.open({ holder: 'a', filter: { type: 'tool.failed' } }))!;
  const wires = [0, 1].map((seq) => buildWire({ type: 'tool.failed', seq }));
  await log.append(wires);
  const save = (count: number) => {
    const events = wires.slice(0, count).map(({ event }) => event);
    const handled = events.reduce(addToChecksum, EMPTY_CHECKSUM);
    return one.save({ id, holder: 'a', cursor, handled, release: true });
  };
  const slow = withResolvers<undefined>();
  const read = log.replay.bind(log);
  const replay = vi.spyOn(log, 'replay').mockImplementation(async function* (...request) {
    await slow.promise;
    yield* read(...request);
  });

  for (const _ of 'abcdefghijkl') {
    const [saved] = await Promise.all([save(1), clock.advance(0).then(() => clock.advance(1000))]);
    expect(saved).toMatchObject({ cursor, pending: true });
  }
  expect(await one.open({ holder: 'b', filter: { type: 'tool.failed' } })).toBeUndefined();
  slow.resolve(undefined);
  expect(await save(1)).toMatchObject({ cursor: expect.stringMatching(/~1$/), saved: true });
  expect(await save(2)).toMatchObject({ cursor: expect.stringMatching(/~2$/), saved: true });
  const hint = { typePrefixes: ['tool.failed'] };
  expect(replay.mock.calls).toMatchObject([0, 1].map((offset) => [{ offset }, 2, hint]));
});

it('a name that an earlier version has left without a place gets one', async () => {
  const { log, texts, one } = setup();
  await log.append([buildWire()]);
  const stored = { id: 'i', token: 'worker', filter: '{}', cursor: '', seenAt: Date.now() };
  texts.set('consumer w', JSON.stringify(stored));
  expect(await one.open({ holder: 'a', since: 'now' })).toMatchObject({
    id: 'i',
    cursor: `${log.cursor()}~0`,
  });
});

it("a token's name that passes to another customer doesn't bring its consumers", async () => {
  const { one } = setup();
  const under = (...sessionPrefixes: string[]) => ({ ...CALLER, only: { sessionPrefixes } });
  const { id } = (await one.open({}, 'w', under('c7')))!;
  await expect(one.open({}, 'w', under('c8'))).rejects.toMatchObject({ code: 'forbidden' });
  expect(await one.open({}, 'w', under('c9', 'c7'))).toMatchObject({ id });
});
