import { expect, it } from 'vitest';

import { DEFAULT_LIMITS } from '../src/limits.js';

it('limits have these defaults [W-069, W-118, W-403, W-404, W-405, W-406, W-411]', () => {
  expect(DEFAULT_LIMITS).toEqual({
    maxHeaderBytes: 16_384,
    maxHeaderStreams: 64,
    headerTimeoutMs: 10_000,
    maxConcurrentUniStreams: 2048,
    maxConcurrentBidiStreams: 1024,
    streamReceiveWindowBytes: 1024 ** 2,
    connectionReceiveWindowBytes: 16 * 1024 ** 2,
    keepAliveMs: 10_000,
    idleTimeoutMs: 30_000,
    helloTimeoutMs: 10_000,
    maxSubscriptions: 256,
    subscriberBufferBytes: 8 * 1024 ** 2,
    maxLocalStreams: 255,
    maxParkedReverse: 8,
    maxConnections: 1024,
    maxConnectionsPerPeer: 64,
    maxHandshakes: 256,
    retryAboveHandshakes: 64,
    endpointQueue: 256,
    maxResolvedAddresses: 8,
    connectAttemptTimeoutMs: 250,
    shutdownTimeoutMs: 1000,
  });
});
