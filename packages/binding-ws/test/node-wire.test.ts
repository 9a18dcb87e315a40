import { EventEmitter } from 'node:events';
import { Writable } from 'node:stream';

import { tick } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { NodeWire } from '../src/node-wire.js';

const LOW_WATER_MARK_BYTES = 100;
const FRAME_HEADER_BYTES = 2;

/** Returns a wire whose socket sends nothing until `flush` is called. */
function stalledWire(highWaterMark: number) {
  const writes: (() => void)[] = [];
  const socket = new Writable({ highWaterMark, write: (_, __, done) => writes.push(done) });
  const ws = Object.assign(new EventEmitter(), { readyState: 1, OPEN: 1 });
  /** What was still buffered at each call of `sent`. */
  const reports: number[] = [];
  const sent = (): void => void reports.push(wire.buffered);
  const wire: NodeWire = new NodeWire(ws as never, socket as never, {
    lowWaterMarkBytes: LOW_WATER_MARK_BYTES,
    listener: () => ({ receive: vi.fn(), alive: vi.fn(), sent, closed: vi.fn() }),
    onViolation: vi.fn(),
    onUnfinished: vi.fn(),
  });
  const send = (bytes: number): void => wire.send('x'.repeat(bytes - FRAME_HEADER_BYTES));
  const flush = async (): Promise<number[]> => {
    while (writes.length > 0) writes.shift()?.();
    await tick();
    return reports;
  };
  return { socket, send, flush };
}

describe('reports of sent bytes', () => {
  it('are skipped up to the low-water mark', async () => {
    const { send, flush } = stalledWire(1_000);
    send(50);
    send(50);
    expect(await flush()).toEqual([]);
  });

  it('are made beyond it, even if the socket never emits drain', async () => {
    const { send, flush } = stalledWire(1_000);
    send(50);
    send(51);
    expect(await flush()).toEqual([0]);
  });

  it('end with an empty buffer, even if pongs were queued last', async () => {
    const { socket, send, flush } = stalledWire(200);
    send(120);
    socket.write(Buffer.alloc(LOW_WATER_MARK_BYTES + 1));
    expect(await flush()).toEqual([LOW_WATER_MARK_BYTES + 1, 0]);
  });
});
