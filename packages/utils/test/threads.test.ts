import { expect, it, onTestFinished, vi } from 'vitest';

import { Thread, type ThreadOptions } from '../src/threads.js';

interface Tasks {
  count(): number;
  fail(): void;
  exit(): void;
  hang(): Promise<void>;
  announce(value: string): void;
  heapLimit(): number;
  hoard(): void;
}

const HELPER = new URL('../dist/threads.js', import.meta.url);
const MODULE = `
  import { sendNotice, serveTasks } from '${HELPER.href}';
  import { resourceLimits } from 'node:worker_threads';
  let count = 0;
  serveTasks(() => ({
    count: () => ++count,
    fail() { throw Object.assign(new RangeError('too far'), { code: 'EFAR', errno: -7 }); },
    exit: () => process.exit(1),
    hang: () => new Promise(() => {}),
    announce: sendNotice,
    heapLimit: () => resourceLimits.maxOldGenerationSizeMb,
    hoard() { for (let list; ; ) list = { list }; },
  }));`;

function createThread(options?: ThreadOptions<string>) {
  const url = new URL(`data:text/javascript,${encodeURIComponent(MODULE)}`);
  const thread = new Thread<Tasks, string>(url, options);
  onTestFinished(() => thread.close());
  return thread;
}

it('a thread keeps its state after an error of a task, which reaches the caller with its code', async () => {
  const notices: string[] = [];
  const thread = createThread({ onNotice: (notice) => notices.push(notice) });
  expect(await Promise.all([thread.call('count'), thread.call('count')])).toEqual([1, 2]);
  await expect(thread.call('fail')).rejects.toMatchObject({
    name: 'RangeError',
    message: 'too far',
    code: 'EFAR',
    errno: -7,
  });
  await thread.call('announce', 'hello');
  expect([await thread.call('count'), notices]).toEqual([3, ['hello']]);
});

it('open calls reject when a thread dies or is stopped, and only close prevents a new thread', async () => {
  const thread = createThread();
  const ended = { code: 'thread-ended' };
  await thread.call('count');
  await expect(thread.call('exit')).rejects.toMatchObject(ended);
  expect(await thread.call('count')).toBe(1);

  await Promise.all([expect(thread.call('hang')).rejects.toMatchObject(ended), thread.stop()]);
  expect(await thread.call('count')).toBe(1);

  await thread.close();
  await expect(thread.call('count')).rejects.toMatchObject(ended);
});

it('every thread has a memory limit, and one that exceeds it is replaced', async () => {
  const young = { maxYoungGenerationSizeMb: 4 };
  expect(await createThread({ resourceLimits: young }).call('heapLimit')).toBe(1024);

  const thread = createThread({ resourceLimits: { ...young, maxOldGenerationSizeMb: 16 } });
  await expect(thread.call('hoard')).rejects.toMatchObject({
    code: 'thread-ended',
    cause: { code: 'ERR_WORKER_OUT_OF_MEMORY' },
  });
  expect(await thread.call('count')).toBe(1);
});

it("a thread's heap is no larger than its caller's", async () => {
  vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=200');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await createThread({ env: {} }).call('heapLimit')).toBe(200);
});
