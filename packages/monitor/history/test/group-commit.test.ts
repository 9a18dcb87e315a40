import type { WireEvent } from '@aepkit/envelope';
import type { CommittedBatch } from '@aepkit/hub';
import { describe, expect, it } from 'vitest';

import { HistoryError } from '../src/errors.js';
import { GroupCommit } from '../src/group-commit.js';
import type { Outcome } from '../src/writer.js';
import { at, large } from './support.js';

const FAILED = { code: 'unavailable', message: 'no' } as const;

/**
 * Returns a group commit whose writer answers when the test says so. `groups` has the sizes of the
 * batches that it got.
 */
function setUp() {
  const waiting: (PromiseWithResolvers<Outcome> & { readonly admitted: 'admitted'[][] })[] = [];
  const groups: number[][] = [];
  const commits = new GroupCommit(0, (group) => {
    groups.push(group.map(([rows]) => rows.length));
    const call = {
      ...Promise.withResolvers<Outcome>(),
      admitted: group.map(([rows]) => rows.map(() => 'admitted' as const)),
    };
    waiting.push(call);
    return call.promise;
  });
  /** Answers the oldest group. */
  const answer = (result?: HistoryError | Outcome['batches']): Promise<void> => {
    const { admitted, resolve, reject } = waiting.shift()!;
    if (result instanceof HistoryError) reject(result);
    else resolve({ batches: result ?? admitted, offset: commits.offset + admitted.flat().length });
    return Promise.resolve();
  };
  return { commits, writer: { groups, answer } };
}

function batch(size: number): WireEvent[] {
  return Array.from({ length: size }, (_, seq) => at(seq));
}

/** Everything that was asked to run in this tick has run. */
function tick(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

describe('groups', () => {
  it('a group starts immediately, and the next one has what arrived meanwhile', async () => {
    const { commits, writer } = setUp();
    for (const size of [2, 3, 1]) void commits.append(batch(size));
    expect(writer.groups).toEqual([[2]]);
    await writer.answer();
    expect(writer.groups).toEqual([[2], [3, 1]]);
    await writer.answer();
    expect(writer.groups).toHaveLength(2);
  });

  it('a group never splits a batch, and ends at 1,000 Events unless one batch has more', async () => {
    const { commits, writer } = setUp();
    const groups = [[1], [750], [600, 400], [1], [1001], [500], [501, 1]];
    for (const size of groups.flat()) void commits.append(Array<WireEvent>(size).fill(at(0)));
    for (const _ of groups) await writer.answer();
    expect(writer.groups).toEqual(groups);
  });

  it('the next group is prepared during a commit if it is large enough', async () => {
    const { commits, writer } = setUp();
    const answers: number[] = [];
    for (const [index, size] of [1, 700, 49, 200, 1].entries()) {
      void commits.append(batch(size)).then(
        () => answers.push(index),
        () => undefined,
      );
    }
    expect(writer.groups).toEqual([[1], [700, 49, 200]]);
    for (let count = 0; count < 800; count += 1) void commits.append(batch(1));
    expect(writer.groups).toHaveLength(2);
    await writer.answer(new HistoryError('unavailable', 'disk full'));
    expect(writer.groups.map((group) => group.length)).toEqual([1, 3, 801]);
    await writer.answer();
    await tick();
    expect(answers).toEqual([1, 2, 3]);
    await writer.answer();
    await commits.drained();
    expect(writer.groups).toHaveLength(3);
  });

  it('a group ends at 4 MiB of text as well', async () => {
    const { commits, writer } = setUp();
    for (let count = 0; count < 5; count += 1) void commits.append([large(count, 1.5 * 1024 ** 2)]);
    for (let answered = 0; answered < 3; answered += 1) await writer.answer();
    expect(writer.groups.map((group) => group.length)).toEqual([1, 2, 2]);
  });

  it('an empty batch is answered without a commit', async () => {
    const { commits, writer } = setUp();
    expect(await commits.append([])).toEqual([]);
    expect(writer.groups).toEqual([]);
  });
});

describe('one tick', () => {
  it('a commit moves the offset, calls the listeners in order, and then settles the appends [B-216]', async () => {
    const { commits, writer } = setUp();
    const log: string[] = [];
    const seen: CommittedBatch[] = [];
    commits.listeners.add((committed) => {
      seen.push(committed);
      log.push(`first ${committed.offset} at ${commits.offset}`);
    });
    const second = ({ offset }: CommittedBatch): void => void log.push(`second ${offset}`);
    commits.listeners.add(second);
    const [one, two, three] = [batch(1), batch(2), batch(1)];
    for (const [index, events] of [one, two, three].entries()) {
      void commits
        .append(events)
        .then((admissions) => log.push(`append ${index}: ${admissions.join()}`));
    }
    await writer.answer();
    log.push('end of the call');
    // Only microtasks run before this, so the appends settle in the same tick.
    await Promise.resolve().then(() => undefined);
    expect(log).toEqual(['first 1 at 1', 'second 1', 'end of the call', 'append 0: admitted']);
    commits.listeners.delete(second);
    log.length = 0;
    await writer.answer([['duplicate', 'late'], ['unbuffered']]);
    await tick();
    expect(log).toEqual(['first 4 at 4', 'append 1: duplicate,late', 'append 2: unbuffered']);
    expect(seen.map(({ events }) => events)).toEqual([one, [...two, ...three]]);
    expect(seen[1]?.admissions).toEqual(['duplicate', 'late', 'unbuffered']);
  });

  it('an append that a listener makes belongs to a later group', async () => {
    const { commits, writer } = setUp();
    let answered = false;
    commits.listeners.add(() => {
      if (!answered) void commits.append(batch(5));
      answered = true;
    });
    void commits.append(batch(1));
    void commits.append(batch(2));
    await writer.answer();
    await writer.answer();
    expect(writer.groups).toEqual([[1], [2], [5]]);
  });

  it('a listener that throws does not stop the others, and its error is uncaught', async () => {
    const { commits, writer } = setUp();
    const faults: unknown[] = [];
    const others = process.listeners('uncaughtException');
    process.removeAllListeners('uncaughtException');
    process.once('uncaughtException', (error) => faults.push(error));
    const heard: number[] = [];
    commits.listeners.add(() => {
      throw new Error('listener');
    });
    commits.listeners.add(({ offset }) => void heard.push(offset));
    const appended = commits.append(batch(1));
    await writer.answer();
    expect(await appended).toEqual(['admitted']);
    await tick();
    for (const other of others) process.on('uncaughtException', other);
    expect(heard).toEqual([1]);
    expect(faults).toEqual([new Error('listener')]);
  });
});

describe('a failure', () => {
  it('a failed group rejects all its appends, and no others', async () => {
    const { commits, writer } = setUp();
    const offsets: number[] = [];
    commits.listeners.add(({ offset }) => void offsets.push(offset));
    const [first, second, third] = [
      commits.append(batch(1)),
      commits.append(batch(1)),
      commits.append(batch(1)),
    ];
    await writer.answer(new HistoryError('unavailable', 'disk full'));
    const fourth = commits.append(batch(1));
    await writer.answer();
    await writer.answer();
    await expect(first).rejects.toMatchObject({ code: 'unavailable', message: 'disk full' });
    expect(await Promise.all([second, third, fourth])).toEqual([
      ['admitted'],
      ['admitted'],
      ['admitted'],
    ]);
    expect(offsets).toEqual([2, 3]);
  });

  it('a failed batch does not affect the others of its group', async () => {
    const { commits, writer } = setUp();
    const announced: string[][] = [];
    commits.listeners.add(({ events }) => void announced.push(events.map(({ event }) => event.id)));
    void commits.append(batch(1));
    const batches = [batch(2), batch(1), batch(2)];
    const answers = batches.map((each) => commits.append(each));
    await writer.answer();
    await writer.answer([['admitted', 'duplicate'], FAILED, ['late', 'unbuffered']]);
    expect(await answers[0]).toEqual(['admitted', 'duplicate']);
    await expect(answers[1]).rejects.toMatchObject({ code: 'unavailable' });
    expect(await answers[2]).toEqual(['late', 'unbuffered']);
    expect(announced[1]).toEqual(
      [...(batches[0] ?? []), ...(batches[2] ?? [])].map(({ event }) => event.id),
    );
  });

  it('listeners are not called if all batches fail', async () => {
    const { commits, writer } = setUp();
    let called = 0;
    commits.listeners.add(() => (called += 1));
    const appended = commits.append(batch(1));
    await writer.answer([FAILED]);
    await expect(appended).rejects.toMatchObject({ code: 'unavailable' });
    expect(called).toBe(0);
  });
});

it('drained resolves when every append is answered', async () => {
  const { commits, writer } = setUp();
  await commits.drained();
  let drained = false;
  void commits.append(batch(1));
  void commits.append(batch(1));
  const done = commits.drained().then(() => (drained = true));
  await writer.answer();
  await tick();
  expect(drained).toBe(false);
  await writer.answer();
  await done;
});
