import '@aepkit/testkit/home-guard';

import { expect, it, vi } from 'vitest';

import { Context } from '../src/index.js';
import { createTestHost } from '../src/testing.js';

it('batched lines share a write, which needs no further line or call', async () => {
  const host = createTestHost();
  const context = new Context(host);
  const write = vi.spyOn(host.stdout, 'write');
  await Promise.all([context.printBatched('a'), context.printBatched('b')]);
  if (host.written.stdout === '') await host.changed.wait();
  expect(write.mock.calls).toEqual([['a\nb\n']]);
});

it('batched lines come before whatever is printed or said after them', async () => {
  const host = createTestHost();
  const context = new Context({ ...host, stderr: host.stdout } as typeof host);
  await context.printBatched('a');
  context.say('b');
  await context.printBatched('c');
  await context.print('d');
  expect(host.written.stdout).toBe('a\nb\nc\nd\n');
});

it('a full batch is written at once, and waits for a slow reader', async () => {
  const host = createTestHost();
  host.stdout.cork();
  const printing = new Context(host).printBatched('a'.repeat(100_000));
  expect(host.stdout.writableLength).toBe(100_001);
  setImmediate(() => host.stdout.uncork());
  await printing;
  expect(host.written.stdout).toHaveLength(100_001);
});
