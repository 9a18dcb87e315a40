import { readFileSync, truncateSync } from 'node:fs';

import { expect, it, vi } from 'vitest';

import { event, range, read, readAll, setup } from './support.js';

const heartbeat = (number: number, data?: object) =>
  event(0, { id: `h${number}`, type: 'agent.heartbeat', session: undefined, seq: undefined, data });
const largeHeartbeat = (number: number) => heartbeat(number, { text: 'x'.repeat(10_000) });

it('an Event without a session is stored once, on an indented line, and takes no offset', async () => {
  const { open, files } = await setup();
  const log = await open();
  await log.append([heartbeat(0), event(0), heartbeat(1)]);
  await log.append([heartbeat(1), heartbeat(2)]);
  const lines = readFileSync(files()[0]!, 'utf8').split('\n');
  expect(lines.filter((line) => line.startsWith(' '))).toEqual(
    range(0, 3).map((number) => ` ${heartbeat(number).json}`),
  );
  expect(log.offset()).toBe(1);
});

it('a replay from the files passes over Events without a session', async () => {
  const { open } = await setup();
  const before = await open();
  await before.append([heartbeat(0), event(0), heartbeat(1), event(1)]);
  for (const number of range(2, 40)) await before.append([largeHeartbeat(number)]);
  await before.append([event(2), heartbeat(40)]);
  await before.close();
  const onError = vi.fn();
  const log = await open({ bufferBytes: 1, onError });
  expect([await read(log), await read(log, 2), await readAll(log)]).toEqual([
    [0, 1, 2],
    [2],
    [0, 1, 2],
  ]);
  expect(onError).not.toHaveBeenCalled();
});

it('Events without a session count toward the size limit, and their deletion is no gap', async () => {
  const { open, size } = await setup();
  const log = await open({ maxBytes: 80_000 });
  await log.append([heartbeat(0)]);
  const cursor = log.cursor();
  for (const number of range(1, 20)) await log.append([largeHeartbeat(number)]);
  expect(size()).toBeGreaterThan(60_000);
  expect(size()).toBeLessThanOrEqual(80_000);
  expect(await log.resolveCursor(cursor)).toEqual({ offset: 0, hasGap: false });
});

it("heartbeats don't make a restart forget an upstream's loss", async () => {
  const { open } = await setup();
  const before = await open();
  await before.append([event(0)]);
  for (const number of range(0, 60)) {
    await before.append([largeHeartbeat(number)]);
    if (number === 20) await before.missed({ session: 's1', epoch: 0, seq: 5 });
  }
  await before.close();
  const log = await open({ bufferBytes: 800_000 });
  const positions = [{ session: 's1', epoch: 0, seq: 0 }];
  const steps = await Array.fromAsync(log.replay({ type: 'positions', positions }, log.offset()));
  expect(steps.flat()).toMatchObject([{ type: 'exhausted', seq: 5 }, { type: 'session-end' }]);
});

it("a torn batch's Events without a session are no damage, and can be sent again", async () => {
  const { open, files, size } = await setup();
  const before = await open();
  await before.append([heartbeat(0), event(0)]);
  await before.close();
  truncateSync(files()[0]!, size() - 5);
  const onError = vi.fn();
  const log = await open({ onError });
  expect(await log.append([heartbeat(0), event(0)])).toEqual(['unbuffered', 'admitted']);
  expect(onError).not.toHaveBeenCalled();
});

it('a last marker that has run into an indented line is a loss', async () => {
  const { open, edit } = await setup();
  const before = await open();
  await before.append([event(0), heartbeat(0)]);
  await before.close();
  edit((lines) => lines.toSpliced(1, 2, lines.slice(1, 3).join('?')));
  expect(await (await open()).findLoss(0)).toBe(1);
});

it("an Event that the buffer can't take is stored anyway, and a cursor gets it", async () => {
  const { open } = await setup();
  const before = await open({ buffer: 1, bufferBytes: 100_000 });
  const late = event(0);
  const unanchored = event(0, { id: 'c', type: 'control.cancel', session: 'no', seq: undefined });
  const huge = event(3, { data: { text: 'x'.repeat(200_000) } });
  await before.append([event(1), event(2), late, unanchored, huge]);
  await before.close();
  expect(await read(await open())).toEqual([1, 2, 0, undefined, 3]);
});
