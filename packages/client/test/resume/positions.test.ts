import { buildWire, tick } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import type { SavedPosition } from '../../src/resume/index.js';
import { ProcessedPositions } from '../../src/resume/positions.js';

const saved = (session: string, seq: number): SavedPosition => ({
  source: 'aep://test/agent/a1/session/s1',
  session,
  epoch: 0,
  seq,
});
const at = (session: string, seq: number) => buildWire({ id: `${session}-${seq}`, session, seq });

/** Returns positions with a store whose calls the test ends. */
function setup(stored: unknown = [], maxSessions = 10) {
  const calls: { readonly changed: readonly SavedPosition[]; end(error?: Error): void }[] = [];
  const save = (changed: readonly SavedPosition[]) =>
    new Promise<void>(
      (resolve, reject) =>
        void calls.push({
          changed,
          end: (error) => (error === undefined ? resolve() : reject(error)),
        }),
    );
  const positions = new ProcessedPositions({
    maxSessions,
    positions: { load: () => stored as SavedPosition[], save },
  });
  return { positions, calls, saves: () => tick().then(() => calls.map(({ changed }) => changed)) };
}

it('positions only move forward, and each change is saved once [B-169]', async () => {
  const { positions, calls, saves } = setup([saved('s', 3)]);
  await positions.load();
  positions.processed(at('s', 2));
  expect(await saves()).toEqual([]);
  for (const seq of [5, 4]) positions.processed(at('s', seq));
  positions.processed(buildWire({ type: 'control.cancel', seq: undefined }));
  expect(positions.list()).toEqual([saved('s', 5)]);
  await tick();
  calls[0]!.end();
  expect(await saves()).toEqual([[saved('s', 5)]]);
});

it('the session that changed longest ago is dropped, even if it was not saved yet', async () => {
  const { positions, saves } = setup([], 2);
  for (let i = 0; i < 100; i += 1) positions.processed(at(`s${i}`, 1));
  expect(positions.list()).toEqual([saved('s98', 1), saved('s99', 1)]);
  expect(await saves()).toEqual([positions.list()]);
});

it('positions are saved one call at a time, and flush waits for the last one', async () => {
  const { positions, calls, saves } = setup();
  for (const session of ['a', 'b']) positions.processed(at(session, 1));
  await tick();
  for (const seq of [2, 3]) positions.processed(at('a', seq));
  expect(await saves()).toEqual([[saved('a', 1), saved('b', 1)]]);
  const flushed = positions.flush().then(() => true);
  calls[0]!.end();
  expect((await saves())[1]).toEqual([saved('a', 3)]);
  expect(await Promise.race([flushed, tick()])).toBeUndefined();
  calls[1]!.end();
  await flushed;
});

it('an error of the store is thrown by flush and by the next Event', async () => {
  const { positions, calls } = setup();
  const error = { code: 'store-failed', cause: new Error('disk full') };
  positions.processed(at('a', 1));
  await tick();
  calls[0]!.end(error.cause);
  await expect(positions.flush()).rejects.toMatchObject(error);
  expect(() => positions.processed(at('a', 2))).toThrow(expect.objectContaining(error));
});

it('load returns saved positions, none for an empty store, and rejects other data', async () => {
  const load = (value: unknown) => setup(value).positions.load();
  expect(await load([saved('a', 1)])).toEqual([saved('a', 1)]);
  expect([await load(null), await load(Promise.resolve())]).toEqual([[], []]);
  for (const junk of [
    'text',
    {},
    [null],
    [{ ...saved('a', 1), source: 1 }],
    [{ ...saved('a', 1), seq: '1' }],
  ]) {
    await expect(load(junk)).rejects.toThrow('cannot load positions');
  }
  await expect(load(Promise.reject(new Error('gone')))).rejects.toMatchObject({
    cause: { message: 'gone' },
  });
});
