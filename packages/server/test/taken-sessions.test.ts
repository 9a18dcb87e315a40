import { connect } from '@aepkit/client';
import { createEmitter, SESSION_COMMANDS, type Transport } from '@aepkit/emitter';
import { httpTransport } from '@aepkit/emitter/http';
import { spoolTransport } from '@aepkit/emitter/spool';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { buildWire, tempDir } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { createServer } from '../src/index.js';

const WEB = { name: 'web', token: 'the-token-of-the-web-server', scopes: ['emit'] } as const;
const WORKER = { name: 'worker', token: 'the-token-of-the-worker', scopes: ['emit'] } as const;
const READER = { name: 'reader', token: 'the-token-of-a-reader', scopes: ['observe'] } as const;

/** Starts a server on which the session `chat` belongs to the web server. */
async function start() {
  const stored: (string | undefined)[] = [];
  const aep = createServer({
    tokens: [WEB, WORKER, READER],
    onEvent: ({ session }) => void stored.push(session),
  });
  onTestFinished(aep.close);
  const url = await aep.listen(0);
  const web = connect(url, { token: WEB.token });
  await web.send([buildWire({ session: 'chat' })]);
  await web.close();
  return { aep, url, stored };
}

function startEmitter(transport: Transport) {
  const onIssue = vi.fn();
  const emitter = createEmitter({
    agent: 'worker',
    transport,
    epochs: 'clock',
    accepts: transport.attach === undefined ? undefined : SESSION_COMMANDS,
    onIssue,
  });
  onTestFinished(async () => void (await emitter.close({ timeoutMs: 0 })));
  async function emit(...names: string[]) {
    for (const name of names) (await emitter.session(name)).emit('progress.status');
  }
  return { emitter, emit, onIssue };
}

type Server = Awaited<ReturnType<typeof start>>;
const OVER_NETWORK: [string, (server: Server, token: string) => Transport][] = [
  ['HTTP', ({ url }, token) => httpTransport({ url, token })],
  ['a WebSocket', ({ url }, token) => webSocketTransport({ url, token })],
];
const TRANSPORTS: typeof OVER_NETWORK = [
  ...OVER_NETWORK,
  ['aep.transport', ({ aep }) => aep.transport],
];

describe.each(TRANSPORTS)('over %s', (_, createTransport) => {
  it.each(['without', 'with'])(
    "a taken session's new Events are lost in one attempt and the others arrive, %s a spool",
    async (spool) => {
      await using dir = await tempDir();
      const server = await start();
      let transport = createTransport(server, WORKER.token);
      if (spool === 'with') {
        transport = await spoolTransport({ path: dir.path, transport, directTimeoutMs: 60_000 });
      }
      const { emitter, emit, onIssue } = startEmitter(transport);
      await emit('first', 'chat', 'second', 'chat', 'chat', 'third');

      const issue = { code: 'session-taken' };
      expect(await emitter.close()).toMatchObject({ done: true, spooled: 0, lost: 3, issue });
      expect(emitter.stats()).toMatchObject({ sent: 3, failures: 1, lost: { rejected: 3 } });
      expect(onIssue.mock.calls).toMatchObject([
        [{ error: { message: expect.stringMatching(/were lost.*another sender/) } }],
      ]);
      await expect.poll(() => server.stored).toEqual(['chat', 'first', 'second', 'third']);
    },
  );

  it('a backlog survives a start with the wrong token, and arrives with the right one', async () => {
    await using dir = await tempDir();
    const server = await start();
    async function runJob(inner: Transport, ...names: string[]) {
      const options = { path: dir.path, transport: inner, onError: vi.fn() };
      const { emitter, emit } = startEmitter(await spoolTransport(options));
      await emit(...names);
      return emitter.close();
    }
    await runJob({ send: () => Promise.reject(new Error('an outage')) }, 'chat', 'chat');

    expect(await runJob(createTransport(server, WORKER.token))).toMatchObject({
      spooled: 2,
      lost: 0,
      issue: { code: 'session-taken' },
    });
    await runJob(httpTransport({ url: server.url, token: WEB.token }));
    await expect.poll(() => server.stored).toEqual(['chat', 'chat', 'chat']);
  });
});

it.each(OVER_NETWORK)('over %s, Events wait for a missing scope', async (_, createTransport) => {
  const { emitter, emit } = startEmitter(createTransport(await start(), READER.token));
  await emit('first');
  void emitter.flush();
  await expect.poll(() => emitter.stats().failures).toBeGreaterThan(0);
  expect(emitter.stats()).toMatchObject({ queued: 1, lost: { rejected: 0 } });
});
