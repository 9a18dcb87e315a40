// The other side is aioquic, and its frames are written by hand from weida §8. So it shares neither
// QUIC, TLS nor CBOR with ours. A stream id has the opener in its lowest bit (1 is the server), and
// the kind in the next (2 is one-way).
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { launch, tempDir } from '@aepkit/testkit';
import { describeQuic } from '@aepkit/testkit/quic';
import { expect, it, onTestFinished } from 'vitest';

import { createIdentity, type Identity } from '../../src/index.js';
import { codeOf, pair, place, quicAddress, SERVER_KEY, take, textOf, until } from '../support.js';

const PYTHON = process.env.AEPKIT_PYTHON ?? 'python3';
const THEIR_KEY = createIdentity();
const THIEF = createIdentity();

const hex = (text: string | Buffer): string => Buffer.from(text).toString('hex');
const byte = (value: number): string => value.toString(16).padStart(2, '0');
/** A CBOR string of at most 23 bytes. */
const text = (value: string): string => byte(0x60 + value.length) + hex(value);
/** A frame with a header of at most 63 bytes. */
const frame = (kind: number, header: string): string =>
  `57${byte(kind)}${byte(header.length / 2)}${header}`;
const HELLO = frame(0, 'a5008100011940000219040003800480');
const data = (path: string): string => frame(1, `a100${text(path)}`);
const subscribe = (path: string): string => frame(3, `a200${text(path)}01${text('')}`);

/**
 * Starts the peer with the certificate of `THEIR_KEY`. `signer` has the private key that it uses.
 */
async function startPeer(role: 'client' | 'server', port: number, signer: Identity = THEIR_KEY) {
  const folder = await tempDir();
  writeFileSync(folder.file('certificate'), THEIR_KEY.certificate.toString());
  writeFileSync(folder.file('key'), signer.privateKey.export({ type: 'pkcs8', format: 'pem' }));
  const script = join(import.meta.dirname, 'aioquic-peer.py');
  const peer = launch(PYTHON, {
    args: [script, role, String(port), folder.file('certificate'), folder.file('key')],
  });
  onTestFinished(async () => {
    await peer.stop('SIGKILL');
    await folder.remove();
  });
  return {
    tell: (...words: (string | number)[]) => peer.child.stdin!.write(`${words.join(' ')}\n`),
    /** Waits for a line that starts with these words, and returns its rest. */
    async sees(...words: (string | number)[]): Promise<string> {
      const [, rest = ''] = await peer.output(new RegExp(`^${words.join(' ')}(?: (.*))?\\n`, 'm'));
      return rest;
    },
  };
}

describeQuic('weida with aioquic', () => {
  if (spawnSync(PYTHON, ['-c', 'import aioquic']).status !== 0) {
    it('works with aioquic', ({ skip }) =>
      skip('needs aioquic. Install it, and set AEPKIT_PYTHON to its Python'));
    return;
  }

  it('our server serves a foreign client, and stops or closes it with the codes of the protocol', async () => {
    const { server, port } = await pair('quic', { clients: [THEIR_KEY.fingerprint] });
    const jobs = server.pull('/j');
    const publisher = server.publisher('/p');
    const { tell, sees } = await startPeer('client', port);
    expect(await sees('connected')).toBe(`weida/0 ${SERVER_KEY.fingerprint}`);
    expect(await sees('ended', 3)).toMatch(/^5700/);

    // This request comes before HELLO, and is larger than a datagram.
    const payload = hex(randomBytes(50_000));
    tell('end', 0, data('/echo') + payload);
    tell('end', 2, HELLO);
    expect(await sees('ended', 0)).toBe(frame(1, 'a10119c350') + payload);

    tell('end', 6, data('/j') + hex('job'));
    const job = await take(jobs);
    expect([await job.text(), job.peer?.fingerprint]).toEqual(['job', THEIR_KEY.fingerprint]);

    tell('end', 10, subscribe('/p'));
    await until(() => publisher.publish('t', 'news'));
    expect(await sees('ended', 7)).toBe(
      frame(1, `a300${text('/p')}010405${text('t')}`) + hex('news'),
    );

    tell('write', 14, data('/nothing'));
    tell('write', 4, data('/j'));
    expect(await Promise.all([sees('stopped', 14), sees('stopped', 4), sees('ended', 4)])).toEqual([
      '8',
      '9',
      frame(2, 'a10003'),
    ]);

    tell('end', 18, HELLO);
    expect(await sees('closed')).toBe('2');
  });

  it('our client passes a Retry of a foreign server, and understands its reply, stop and close', async () => {
    const { client, port } = await place('quic');
    const { tell, sees } = await startPeer('server', port);
    await sees('listening');
    const ends: string[] = [];
    const peer = client(
      { onStatus: (status) => status.type === 'disconnected' && ends.push(status.error.code) },
      quicAddress(port, '127.0.0.1', THEIR_KEY),
    );
    const reply = textOf(peer.request('/r', 'ping'));
    expect(await sees('ended', 2)).toMatch(/^5700/);
    tell('end', 3, HELLO);
    expect(await sees('ended', 0)).toBe(frame(1, `a200${text('/r')}0104`) + hex('ping'));
    tell('end', 0, frame(1, 'a0') + hex('pong'));
    expect(await reply).toBe('pong');

    await peer.push('/r', 'job');
    expect(await sees('ended', 6)).toBe(frame(1, `a200${text('/r')}0103`) + hex('job'));

    const endless = (async function* () {
      yield await Promise.resolve('start');
      await new Promise(() => undefined);
    })();
    const rejected = codeOf(peer.push('/r', endless));
    await sees('began', 10);
    tell('stop', 10, 7);
    expect(await rejected).toBe('rejected');

    // A client does not take requests.
    tell('end', 1, data('/r'));
    expect(await sees('ended', 1)).toBe(frame(2, 'a10001'));

    tell('close', 10);
    await until(() => ends.length);
    expect(ends).toEqual(['restarting']);
  });

  it('pinned certificate without its private key is rejected in both roles', async () => {
    const { client, port, errors } = await pair('quic', { clients: [THEIR_KEY.fingerprint] });
    const { port: theirPort } = await place('quic');
    const [theirClient, theirServer] = await Promise.all([
      startPeer('client', port, THIEF),
      startPeer('server', theirPort, THIEF),
    ]);
    // This is the TLS alert decrypt_error.
    expect([await theirClient.sees('closed'), errors]).toEqual([String(256 + 51), []]);
    await theirServer.sees('listening');
    const peer = client({}, quicAddress(theirPort, '127.0.0.1', THEIR_KEY));
    expect(await codeOf(peer.request('/r'))).toBe('untrusted');
  });
});
