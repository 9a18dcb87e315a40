import { connect, type Socket } from 'node:net';

import { PROOF_HEADER } from '@aepkit/agents/hook-client/protocol';
import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { spoolFor, storedEvents, waitingIn } from '../hook-support.js';
import { aepIn, fakeMonitor, proofFor, startMonitor, type Stranger } from '../support.js';

const payload =
  '{"session_id":"s","hook_event_name":"UserPromptSubmit","prompt":"secret","prompt_id":"p"}';
const TOKEN = 'a-token-of-the-owner';
const accept = (socket: Socket): void =>
  void socket.end('HTTP/1.1 202 Accepted\r\ncontent-type: application/json\r\n\r\n{"accepted":1}');
/** Everything that another user may see. */
const ASKED = new RegExp(
  `^GET /hooks/[a-z-]+ HTTP/1.1\r\nhost: 127.0.0.1:\\d+\r\n${PROOF_HEADER}: ([0-9A-Z]{26} [0-9a-f]{64})\r\n\r\n$`,
);

/** Proves that an earlier hook command was answered by the monitor. */
function replay(secret?: string): Stranger {
  let earlier = `GET / HTTP/1.1\r\nhost: 127.0.0.1:1\r\n${PROOF_HEADER}: 01K00000000000000000000000 x`;
  return (socket, request, key) => {
    socket.write(proofFor(earlier, secret ?? key));
    earlier = request;
  };
}

describe('another user who listens on the port of an absent monitor', { timeout: 120_000 }, () => {
  it.each<[string, Stranger, Record<string, string>]>([
    ['answers 202 to everything', accept, {}],
    [
      'answers 202 to a hook command that filters calls itself',
      accept,
      { AEP_CAPTURE: 'metadata', AEP_REDACT_ENV: 'HOME' },
    ],
    ['answers garbage', (socket) => void socket.write('\0\r\n\r\n'.repeat(20_000)), {}],
    ['never answers', () => undefined, { AEP_HOOK_TIMEOUT_MS: '300' }],
    ['repeats earlier proofs', replay(), {}],
  ])(
    'an impostor on the port gets no byte of a call if it %s, and the calls still wait',
    async (_, asked, more) => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const stranger = await fakeMonitor(home.path, accept, asked);
      const env = { AEP_URL: stranger.url, AEP_HOOK_TIMEOUT_MS: '20000', ...more };
      // The second call finds the first one waiting.
      for (const input of [payload, payload.replace('UserPromptSubmit', 'Stop')]) {
        expect(await aep.run(['hook', 'claude-code'], { input, env })).toMatchObject({
          code: 0,
          stdout: '',
          stderr: '',
        });
      }
      await stranger[Symbol.asyncDispose]();
      expect(stranger.got).not.toEqual([]);
      for (const text of stranger.got) expect(text).toMatch(ASKED);
      expect(await waitingIn(spoolFor(home.path, stranger.url))).toBe(2);
    },
  );

  it('an impostor on the port gets no waiting call when the owner flushes the spool', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await using stranger = await fakeMonitor(home.path, accept, accept);
    await aep.run(['hook', 'claude-code'], { input: payload, env: { AEP_URL: stranger.url } });
    expect(await aep.run(['monitor', 'flush'], { env: { AEP_URL: stranger.url } })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('failed to prove that it is your monitor') as string,
    });
    expect(stranger.got).toEqual([expect.stringMatching(ASKED), expect.stringMatching(ASKED)]);
  });

  it('the hook command does not contact the port if no monitor has left a key', async () => {
    await using home = await tempDir();
    await using other = await tempDir();
    await using stranger = await fakeMonitor(other.path, accept);
    await aepIn(home.path).run(['hook', 'claude-code'], {
      input: payload,
      env: { AEP_URL: stranger.url },
    });
    expect(stranger.got).toEqual([]);
  });

  it('an impostor on the port gets a new nonce from each hook command that knows only a token, never the token, and no call for an earlier proof', async () => {
    await using home = await tempDir();
    await using other = await tempDir();
    await using stranger = await fakeMonitor(other.path, accept, replay(TOKEN));
    for (const _call of [1, 2]) {
      await aepIn(home.path).run(['hook', 'claude-code'], {
        input: payload,
        env: { AEP_URL: stranger.url, AEP_TOKEN: TOKEN, AEP_HOOK_TIMEOUT_MS: '20000' },
      });
    }
    const asked = stranger.got.map((text) => ASKED.exec(text)?.[1]);
    expect(asked).not.toContain(undefined);
    expect(new Set(asked).size).toBe(2);
  });
});

describe('a monitor with a token', { timeout: 60_000 }, () => {
  it('a monitor with a token recognises a hook command that cannot read its key, but not another user who passes on what it asked on another port', async () => {
    await using home = await tempDir();
    await using elsewhere = await tempDir();
    const monitor = await startMonitor(aepIn(home.path), ['--data', home.file('data')], {
      AEP_TOKEN: TOKEN,
    });
    const hook = (url: string) =>
      aepIn(elsewhere.path).run(['hook', 'claude-code'], {
        input: payload,
        env: { AEP_URL: url, AEP_TOKEN: TOKEN, AEP_HOOK_TIMEOUT_MS: '20000' },
      });

    for (const asIfMeant of [false, true]) {
      await using relay = await fakeMonitor(home.path, accept, (socket, request) => {
        const onward = connect(Number(monitor.port), '127.0.0.1').on('error', () => undefined);
        onward.pipe(socket);
        onward.write(asIfMeant ? request.replace(new URL(relay.url).port, monitor.port) : request);
      });
      await hook(relay.url);
      expect(relay.got).toEqual([expect.stringMatching(ASKED)]);
    }

    await hook(monitor.url);
    expect(await storedEvents(monitor.url, 's', TOKEN)).toMatchObject([{ type: 'run.started' }]);
    await monitor.process.stop();
  });
});

it('a hook command connects to the address that the key names: another user may have the same port of another address', async () => {
  await using home = await tempDir();
  await using monitor = await fakeMonitor(home.path, accept);
  await aepIn(home.path).run(['hook', 'claude-code'], {
    input: payload,
    env: { AEP_URL: monitor.url.replace('127.0.0.1', '127.9.9.9'), AEP_HOOK_TIMEOUT_MS: '20000' },
  });
  expect(monitor.got.join('')).toContain('secret');
});
