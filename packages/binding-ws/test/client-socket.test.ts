import { fakeClock } from '@aepkit/testkit/fake-clock';
import { systemTimers } from '@aepkit/utils';
import { describe, expect, it, vi } from 'vitest';

import { ClientSocket, SOCKET_LIMITS } from '../src/client/client-socket.js';
import type { WebSocketLike } from '../src/client/index.js';
import { BOTH } from './server-support.js';

function connecting(limits: Partial<typeof SOCKET_LIMITS> = {}) {
  const clock = fakeClock();
  const send = vi.fn();
  const resume = vi.fn();
  const failed = vi.fn();
  const socket: WebSocketLike = {
    binaryType: 'blob',
    onopen: null,
    onmessage: null,
    onclose: null,
    onerror: null,
    send,
    resume,
    pause: vi.fn(),
    close: vi.fn(),
  };
  const client = new ClientSocket(socket, {
    hello: { role: 'consumer' },
    settings: { ...SOCKET_LIMITS, ...limits, versions: ['0.1'], timers: systemTimers },
    events: { opened: vi.fn(), event: vi.fn(), frame: vi.fn(), invalid: vi.fn(), failed },
  });
  const say = (frame: object) => socket.onmessage?.({ data: JSON.stringify(frame) } as never);
  return { client, socket, clock, say, send, resume, failed };
}

/** A client that has received the endpoint's `hello`. */
function opened(limits?: Partial<typeof SOCKET_LIMITS>) {
  const parts = connecting(limits);
  parts.say(BOTH);
  return parts;
}

describe('ClientSocket', () => {
  it('reports a failed connection immediately and only once, even without a close event', () => {
    const { socket, failed } = connecting();
    const error = new Error('Received network error or non-101 status code.');
    Object.assign(socket, { readyState: 0 });
    socket.onerror?.({ error } as never);
    expect(failed.mock.calls).toEqual([[{ reason: 'not-opened', end: { error } }]]);

    socket.onerror?.({ error } as never);
    socket.onclose?.({ code: 1006 } as never);
    expect(failed).toHaveBeenCalledOnce();
  });

  it('pings before it gives up, even if the idle timeout equals the interval', async () => {
    const { clock, send, failed } = opened({ pingIntervalMs: 100, idleTimeoutMs: 100 });
    await clock.advance(100);
    expect(failed).not.toHaveBeenCalled();
    expect(send).toHaveBeenLastCalledWith('{"type":"ping","t":"alive"}');
    await clock.advance(100);
    expect(failed.mock.calls).toEqual([[{ reason: 'silent' }]]);
  });

  it('reads on after closing, to receive the close frame', () => {
    const { client, say, resume } = opened();
    client.pause();
    say({ type: 'closing' });
    expect(resume).toHaveBeenCalledOnce();
  });

  it("doesn't let a repeated closing extend the wait, or undo a pause", async () => {
    const { client, clock, say, resume, failed } = opened();
    say({ type: 'closing', reason: 'first' });
    await clock.advance(1_999);
    client.pause();
    say({ type: 'closing', reason: 'second' });
    expect(resume).not.toHaveBeenCalled();
    await clock.advance(1);
    expect(failed.mock.calls).toEqual([[{ reason: 'ended', detail: 'first' }]]);
  });
});
