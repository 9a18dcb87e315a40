import { createServer } from 'node:http';

import { tempDir, tick } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocketServer } from 'ws';

import { connectToServer } from '../../../src/live/session/agent-server.js';

it('a call on a connection that has closed rejects instead of hanging', async () => {
  needs('Unix sockets');
  await using dir = await tempDir();
  await using server = createServer().listen(dir.file('socket'));
  new WebSocketServer({ server });
  const { call, close, messages } = await connectToServer(dir.file('socket'));
  close();
  await expect(Array.fromAsync(messages)).rejects.toThrow('is closed');
  await expect(Promise.race([call('ping', {}), tick()])).rejects.toThrow('is closed');
});

it('a failed call says whether it was rejected or timed out', async () => {
  needs('Unix sockets');
  await using dir = await tempDir();
  await using server = createServer().listen(dir.file('socket'));
  new WebSocketServer({ server }).on('connection', (socket) => {
    socket.once('message', () => socket.send('{"id":1,"error":{"code":-32601}}'));
  });
  const { call } = await connectToServer(dir.file('socket'));
  await expect(call('ping', {})).rejects.toMatchObject({ cause: { code: -32601 } });

  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const response = call('ping', {});
  vi.runOnlyPendingTimers();
  await expect(response).rejects.toThrow('ping timed out');
});
