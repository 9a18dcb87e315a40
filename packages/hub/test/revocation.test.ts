import type { Principal } from '@aepkit/access';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { createHub, memoryLog } from '../src/index.js';

function setUp() {
  const revoked = new Set<Principal>();
  const log = memoryLog(new ReplayBuffer({}));
  const hub = createHub({
    events: log,
    id: 'hub',
    isRevoked: (principal) => revoked.has(principal),
  });
  const connect = (name: string) => {
    const principal: Principal = {
      name,
      scopes: new Set(['emit', 'observe']),
      authenticated: true,
    };
    const sink = { write: () => true, drained: async () => {}, exhausted: vi.fn(), close: vi.fn() };
    return { principal, sink, connection: hub.connect({ sink, principal }) };
  };
  return { hub, revoked, connect };
}

it('a revoked caller can neither send, nor connect, nor subscribe', async () => {
  const { hub, revoked, connect } = setUp();
  const { principal, sink, connection } = connect('gone');
  revoked.add(principal);
  const unauthorized = expect.objectContaining({ code: 'unauthorized' });
  await expect(hub.ingest([buildWire()], { principal, via: 'post' })).rejects.toThrow(unauthorized);
  expect(() => hub.connect({ sink, principal })).toThrow(unauthorized);
  expect(() => connection.subscribe({ id: 's' })).toThrow(unauthorized);
});

it('closeRevoked ends the connections of revoked callers, and no others', () => {
  const { hub, revoked, connect } = setUp();
  const gone = connect('gone');
  const stays = connect('stays');
  revoked.add(gone.principal);
  hub.closeRevoked();
  expect(gone.sink.close).toHaveBeenCalledWith('revoked', []);
  expect(stays.sink.close).not.toHaveBeenCalled();
});
