import { EventEmitter } from 'node:events';

import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { NodeWire } from '../src/node-wire.js';

describe('incomplete messages', () => {
  const make = () => {
    let now = 100;
    let sum = 0;
    const socket = Object.assign(new EventEmitter(), { destroyed: false });
    const ws = Object.assign(new EventEmitter(), {
      resume: vi.fn(),
      terminate: () => (socket.destroyed = true),
    });
    const events = { receive: vi.fn(), alive: vi.fn(), sent: vi.fn(), closed: vi.fn() };
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
    onTestFinished(() => clock.mockRestore());
    const wire = new NodeWire(ws as never, socket as never, {
      lowWaterMarkBytes: 0,
      listener: () => events,
      onViolation: vi.fn(),
      onUnfinished: (change) => (sum += change),
    });
    const peer = {
      received: (bytes: number) => socket.emit('data', Buffer.alloc(bytes)),
      control: (bytes: number) => ws.emit('ping', Buffer.alloc(bytes - 6)),
      complete: () => ws.emit('message', Buffer.alloc(0)),
    };
    return { wire, peer, sum: () => sum, tick: () => void (now += 10) };
  };

  it('counts the bytes since the last complete message, and their start time', () => {
    const { wire, peer, sum, tick } = make();
    expect(wire.unfinished).toBeUndefined();
    peer.received(50);
    tick();
    peer.received(30);
    expect(wire.unfinished).toEqual({ bytes: 80, since: 100 });
    expect(sum()).toBe(80);
    peer.complete();
    peer.received(20);
    expect(wire.unfinished).toBeUndefined();
    expect(sum()).toBe(0);
    tick();
    peer.received(5);
    expect(wire.unfinished).toEqual({ bytes: 5, since: 120 });
  });

  it('counts control frames only within a message, even in two parts', () => {
    const { wire, peer } = make();
    peer.received(3);
    peer.control(6);
    peer.received(3);
    expect(wire.unfinished).toBeUndefined();
    peer.received(100);
    peer.control(10);
    peer.received(10);
    expect(wire.unfinished?.bytes).toBe(110);
  });

  it('can restart its time and be stopped', () => {
    const { wire, peer, sum, tick } = make();
    peer.received(7);
    tick();
    wire.resume();
    expect(wire.unfinished).toEqual({ bytes: 7, since: 110 });
    wire.destroy();
    peer.received(9);
    expect(wire.unfinished).toBeUndefined();
    expect(sum()).toBe(0);
  });
});
