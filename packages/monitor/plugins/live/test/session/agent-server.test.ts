import { createServer } from 'node:http';

import { tempDir, tick } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';
import { WebSocketServer } from 'ws';

import { connectToServer } from '../../src/session/agent-server.js';

it('a call on a connection that has closed rejects instead of hanging', async () => {
  needs('Unix sockets');
  await using dir = await tempDir();
  await using server = createServer().listen(dir.file('socket'));
  new WebSocketServer({ server });
  const { call, close, messages } = await connectToServer(dir.file('socket'));
  close();
  await expect(Array.fromAsync(messages)).rejects.toThrow('has ended');
  await expect(Promise.race([call('ping', {}), tick()])).rejects.toThrow('has ended');
});
