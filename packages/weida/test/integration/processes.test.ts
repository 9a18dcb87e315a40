import { hash, randomBytes } from 'node:crypto';
import {
  chmodSync,
  createReadStream,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';

import { launch, type Launched } from '@aepkit/testkit';
import { hasQuic } from '@aepkit/testkit/quic';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { describe, expect, it, vi } from 'vitest';

import { Broker, consume } from '../../src/broker/index.js';
import { connect, serve, unixAddress } from '../../src/index.js';
import {
  codeOf,
  collect,
  data,
  pair,
  place,
  plain,
  rawClient,
  take,
  textOf,
  whole,
} from '../support.js';

needs('Unix sockets');

/** Runs a program with the built package. */
function run(address: string, program: string, ...flags: string[]): Launched {
  const start = `import { connect, serve } from '@aepkit/weida'; import { consume } from '@aepkit/weida/broker'; const address = '${address}';`;
  return launch(process.execPath, {
    args: [...flags, '--input-type=module', '-e', start + program],
    cwd: import.meta.dirname,
  });
}

describe('other processes', () => {
  it('message is delivered again if its consumer is killed after processing and before settling [W-244, W-419]', async () => {
    const { server, peer, address } = await pair();
    new Broker(server, { '/q': {} });
    await peer.request('/q', 'job');
    const child = run(
      address,
      `for await (const each of consume(connect(address), '/q')) console.log(await each.text());`,
    );
    await child.output(/job/);
    await child.stop('SIGKILL');
    const again = await take(consume(peer, '/q'));
    expect([await again.text(), again.attempt]).toEqual(['job', 2]);
  });

  it.each(hasQuic ? (['unix', 'quic'] as const) : (['unix'] as const))(
    'file that is far larger than the buffer reaches two subscribers over %s',
    async (transport) => {
      const { server, address, dir } = await pair(transport, { subscriberBufferBytes: 262_144 });
      const content = randomBytes(4_000_000);
      writeFileSync(dir.file('file'), content);
      const program = `const peer = connect(address); const hash = (await import('node:crypto')).createHash('sha256');
        for await (const chunk of (await peer.subscribe('/p').next()).value) hash.update(chunk);
        console.log(hash.digest('hex')); await peer.close();`;
      const children = [run(address, program), run(address, program)];
      const publisher = server.publisher('/p');
      await vi.waitUntil(() => publisher.subscribers === 2, { timeout: 50_000 });
      const source = createReadStream(dir.file('file'), { highWaterMark: 1_048_576 });
      expect(await publisher.stream('t', source)).toEqual({ delivered: 2, dropped: 0 });
      for (const { exit } of children) {
        expect((await exit).stdout).toBe(`${hash('sha256', content)}\n`);
      }
    },
  );

  it('half reply of a killed server is an error, and the next server replaces its socket [W-368]', async () => {
    const { address, client, start } = await place();
    const child = run(
      address,
      `(await serve(address)).reply('/echo', async function* () { yield 'half'; await new Promise(() => {}); }); console.log('up');`,
    );
    await child.output(/^up/);
    const peer = client();
    const reply = await peer.request('/echo');
    await child.stop('SIGKILL');
    await expect(reply.text()).rejects.toMatchObject({
      code: 'connection-lost',
      indeterminate: true,
    });
    await start();
    expect(await textOf(peer.request('/echo', 'x'))).toBe('x');
  });

  it('server rejects a token that another process has stolen [W-036, W-040]', async () => {
    needs('/proc');
    const { path, server, errors } = await pair();
    const seen = collect(server.pull('/j'));
    const { token } = await rawClient(path);
    const attempts = [plain('\x02', token, whole(data('/j'))), plain('\x03', token)];
    await run(
      '',
      attempts
        .map(
          (bytes) =>
            `(await import('node:net')).connect('${path}').end(Buffer.from([${bytes.join()}])).resume();`,
        )
        .join(''),
    ).exit;
    expect([errors, seen]).toEqual([['rejected', 'rejected'], []]);
  });

  it('server rejects the right token from the same process under another uid [W-035]', async () => {
    skipUnless(process.getuid?.() === 0, 'needs root');
    const { dir, address, errors } = await pair('unix', { socketMode: 0o666 });
    chmodSync(dir.path, 0o755);
    const program = `const peer = connect(address); await peer.request('/echo'); process.seteuid(65534);
      await peer.request('/echo').catch((error) => console.log(error.code)); await peer.close();`;
    expect([(await run(address, program).exit).stdout, errors]).toEqual([
      'rejected\n',
      ['rejected'],
    ]);
  });

  it('serve reports a missing permission for an existing socket', async () => {
    const { dir, address } = await pair('unix', { socketMode: 0 });
    chmodSync(dir.path, 0o755);
    // The first server loads koffi. The other user may be unable to read this folder.
    const program = `await (await serve(address + '2')).close(); if (process.getuid() === 0) process.seteuid(65534);
      await serve(address).catch((error) => console.log(error.message));`;
    expect((await run(address, program).exit).stdout).toContain('you do not have permission');
  });

  it('serve names the folder if only its temporary path is too long', async () => {
    needs('/proc');
    const folder = `/${'a'.repeat(100)}`;
    await expect(serve(unixAddress(`${folder}/s`))).rejects.toThrow(
      `the path ${folder} has more than 97 bytes`,
    );
  });

  it('peer has user and group from LOCAL_PEERCRED, and no pid, with a simulated macOS kernel [W-021]', async () => {
    // Only SOL_LOCAL (0) with LOCAL_PEERCRED (1) succeeds. A `struct xucred` has 76 bytes: version,
    // uid, number of groups, groups.
    const program = `const { default: koffi } = await import('koffi');
      function getsockopt(fd, level, name, value, length) {
        value.set([0, 501, 2, 20, 12]);
        return level === 0 && name === 1 && length[0] >= 76 ? 0 : -1;
      }
      koffi.load = () => ({ func: () => getsockopt });
      Object.defineProperty(process, 'platform', { value: 'darwin' });
      (await serve(address)).reply('/r', (request) => request.peer);
      console.log(await (await connect(address).request('/r')).text());
      process.exit();`;
    expect((await run((await place()).address, program).exit).stdout).toBe(
      '{"uid":501,"gid":20}\n',
    );
  });

  it('nothing keeps a process alive after close', async () => {
    const program = `const options = { shutdownTimeoutMs: 1 };
      const server = await serve(address, options);
      const peers = [connect(address, options), connect(address + 'x', options)];
      server.reply('/r', () => new Promise(() => {}));
      server.pull('/j');
      for (const peer of peers) Promise.allSettled([peer.request('/r'), peer.push('/j', Buffer.alloc(1e6)), consume(peer, '/q').next()]);
      await peers[0].subscribe('/p').ready;
      for (const each of [...peers, server]) await each.close();
      await new Promise(setImmediate);
      console.log(process.getActiveResourcesInfo().includes('Timeout'));`;
    expect(await run((await place()).address, program).exit).toMatchObject({
      code: 0,
      stdout: 'false\n',
      stderr: '',
    });
  });

  it('Unix sockets say what is missing if koffi cannot load, and the other transport still works', async () => {
    const program = `for (const call of [() => serve(address), () => connect(address).request('/r')]) await call().catch((error) => console.log(error.code, error.message));
      (await serve('weida+inproc://a')).reply('/r', () => 'fine');
      console.log(await (await connect('weida+inproc://a').request('/r')).text());`;
    expect((await run((await place()).address, program, '--no-addons').exit).stdout).toMatch(
      /^(unavailable .*npm install koffi\n){2}fine\n$/,
    );
  });
});

describe('addresses and options', () => {
  it('address never reaches a server of another transport [W-026, W-027]', async () => {
    const { address } = await pair('inproc');
    expect(() => connect(address.replace('+inproc', ''))).toThrow('is not a weida address');
    expect(
      await codeOf(
        connect(address.replace('+inproc', '+unix'), { reconnect: false }).request('/echo'),
      ),
    ).toBe('unreachable');
  });

  it('socket file is private, replaces nothing that is in use, and is removed at close', async () => {
    const { dir, path, address, server, client } = await pair();
    expect([
      statSync(path).mode & 0o777,
      await codeOf(serve([unixAddress(dir.file('b')), address])),
    ]).toEqual([0o600, 'unavailable']);
    expect(await codeOf(client({ serverUid: process.getuid!() + 1 }).request('/echo'))).toBe(
      'unavailable',
    );
    await server.close();
    expect(readdirSync(dir.path)).toEqual([]);
    writeFileSync(path, 'mine');
    expect([
      await codeOf(serve(address)),
      readFileSync(path, 'utf8'),
      await codeOf(serve(unixAddress(dir.file('no', 'a')))),
    ]).toEqual(['unavailable', 'mine', 'unavailable']);
  });

  it('invalid addresses, limits, filters and payloads are rejected', async () => {
    const { peer, address } = await pair('inproc');
    const invalid = expect.objectContaining({ code: 'invalid-argument' });
    for (const bad of [
      '',
      '/a.sock',
      'weida+unix:///a',
      'weida+unix://%00a',
      unixAddress('a'.repeat(108)),
    ]) {
      expect(() => connect(bad)).toThrow(invalid);
    }
    for (const bad of [
      { endpointQueue: 0 },
      { maxParkedReverse: 255 },
      { maxHeaderBytes: Infinity },
      { ordering: 'x' as never },
    ]) {
      expect(() => connect(address, bad)).toThrow(RangeError);
    }
    for (const bad of ['a*', 'a'.repeat(257), []]) {
      expect(() => peer.subscribe('/p', bad)).toThrow(invalid);
    }
    for (const bad of [undefined as never, { n: 1n }, () => 1]) {
      await expect(peer.push('/j', bad)).rejects.toThrow(invalid);
    }
  });

  it('client closes the connection of a path that it no longer uses', async () => {
    const { client } = await pair('inproc', { maxConnections: 1 });
    await client({ idleTimeoutMs: 1 }).request('/echo');
    expect(await textOf(client().request('/echo', 'x'))).toBe('x');
  });
});
