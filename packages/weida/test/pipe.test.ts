// On Windows, the tests of every transport use a pipe. tools/packaging/drivers/pipes.mjs has those
// between processes, which also run under Wine.
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

import { fakePlatform } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { connect, serve } from '../src/index.js';
import { resolveSettings } from '../src/options.js';
import { toPipePath } from '../src/transport/pipe.js';
import { SocketStream } from '../src/transport/socket-stream.js';

it('a pipe address says what to use instead on another system', async () => {
  fakePlatform('linux');
  expect(() => connect('weida+pipe://app')).toThrow('use a Unix socket');
  await expect(serve('weida+pipe://app')).rejects.toMatchObject({ code: 'unavailable' });
});

it('a pipe name cannot reach a file or another host', () => {
  fakePlatform('win32');
  expect(toPipePath('my_app-1.0')).toBe(String.raw`\\.\pipe\my_app-1.0`);
  for (const name of [
    '',
    '..',
    'a.',
    '../C:/a',
    String.raw`..\UNC\host`,
    'a%2Fb',
    'a\n',
    'a'.repeat(248),
  ]) {
    expect(() => connect(`weida+pipe://${name}`)).toThrow('not a pipe name');
  }
});

it('a push succeeds if its pipe ends before the write is confirmed', async () => {
  const pipe = new Duplex({
    read() {},
    write(_bytes, _encoding, confirm) {
      if (this.readableEnded) confirm(new Error('EPIPE'));
      else this.once('end', confirm).resume().push(null);
    },
  });
  const stream = new SocketStream(pipe as Socket, 'reply', resolveSettings({}, {}), 'chunks');
  await stream.write([Buffer.from('a')], 'fin');
  expect([stream.isClosed, stream.failure]).toEqual([true, undefined]);
});

it('a pipe refuses the access options of Unix sockets', async () => {
  fakePlatform('win32');
  expect(() => connect('weida+pipe://app', { serverUid: 0 })).toThrow('serverUid only applies');
  await expect(serve('weida+pipe://app', { socketMode: 0o666 })).rejects.toThrow(
    'socketMode only applies',
  );
});
