import { once } from 'node:events';
import { createServer } from 'node:http';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { findHookTarget, type HookCall } from '../../src/hook-client/hook-target.js';
import { sendCall } from '../../src/hook-client/send-call.js';

it.each([
  [202, 'application/json', '{"accepted":1}', 'accepted'],
  [200, 'text/html', '<html>Sign in', 'failed'],
  [202, 'text/html', '<html>Checking your browser', 'failed'],
  [200, 'application/json', '{"login":"/sso"}', 'failed'],
  [302, 'text/html', '', 'failed'],
  [404, 'text/html', '<html>This tunnel is offline', 'failed'],
  [404, 'application/json', '{"error":"not_found","detail":"no route"}', 'failed'],
  [400, 'application/json', '{"error":"bad-request","detail":"no upstream"}', 'failed'],
  [400, 'application/json', '{"error":"invalid-payload","detail":"not JSON"}', 'rejected'],
  [409, 'application/json', '{"error":"session-taken","detail":"not yours"}', 'rejected'],
  [412, 'application/json', '{"error":"not-held","detail":"cannot wait"}', 'rejected'],
])('a call that gets %i in %s with %j is %s', async (status, type, body, result) => {
  needs('sh');
  await using dir = await tempDir();
  await using server = createServer((_request, response) => {
    response.writeHead(status, { 'content-type': type, 'content-length': body.length }).end(body);
  });
  await once(server.listen(dir.file('socket')), 'listening');
  using _stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);

  const found = await findHookTarget('codex', { XDG_STATE_HOME: dir.path, AEP_DATA: dir.path });
  const target = { ...found, monitor: { socket: dir.file('socket') }, timeoutMs: 60_000 };
  const call = { target, idempotencyKey: 'key', approvalWaitMs: 0 } as HookCall;
  expect(await sendCall(call, { type: 'application/json', body: Buffer.from('{}') })).toBe(result);
});
