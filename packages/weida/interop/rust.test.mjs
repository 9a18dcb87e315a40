// Each pattern against weida's Rust crates, in both roles and on both transports. A case is left
// out where one of Rust's own limits applies. spec/weida-wire-v0.md lists them.
import { reserveUdpPort } from '@aepkit/testkit/quic';
import { describe, expect, it } from 'vitest';

import { eventually, needsRust, newPath, startPeer } from './support.mjs';

needsRust();

const TRACE = '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01';
const EMPTY_QUEUE = '0 waiting, 0 unsettled';

describe.each([
  ['Rust', 'aepkit', 'QUIC'],
  ['aepkit', 'Rust', 'QUIC'],
  ['Rust', 'aepkit', 'a socket'],
  ['aepkit', 'Rust', 'a socket'],
])('%s client and %s server over %s', (from, to, transport) => {
  const isQuic = transport === 'QUIC';

  async function start(serverEnv, clientEnv) {
    const place = isQuic ? `127.0.0.1:${await reserveUdpPort()}` : await newPath();
    const server = startPeer(to, serverEnv);
    const client = startPeer(from, clientEnv);
    return { server, client, place, at: await server.run(`serve ${place}`) };
  }

  async function startSubscribed(filter, serverEnv) {
    const pair = await start(serverEnv);
    await pair.client.run(`subscribe ${pair.at}/news ${filter}`);
    await eventually(pair.server, 'subscribers').toBe('1');
    return pair;
  }

  async function createKey(implementation) {
    const file = await newPath();
    return { file, fingerprint: await startPeer(implementation).run(`key ${file}`) };
  }

  it('a request carries its body, topic, content type and trace context', async () => {
    const { client, at } = await start();
    for (const body of ['grüß', '', '@60000']) {
      expect(await client.run(`request ${at}/echo ${body}`)).toBe(body);
    }
    const header = `a.b text/plain ${TRACE}`;
    expect(await client.run(`request ${at}/header x ${header}`)).toBe(header);
  });

  it('concurrent requests are all answered', async () => {
    const { server, client, at } = await start();
    await client.run(`requests ${at}/read x 10 64`);
    expect(server.stderr() + client.stderr()).toBe('');
  });

  it('a large body arrives, whether it is sent whole or streamed', async () => {
    const { client, at } = await start();
    expect(await client.run(`request ${at}/read @20000000`)).toBe('@20000000');
    expect(await client.run(`stream ${at}/echo 320`)).toBe(`@${320 * 65_536}`);
  });

  it('a request fails if it is rejected, or gets no reply', async () => {
    const { client, at } = await start();
    for (const body of ['x', '@3000000']) {
      await expect(client.run(`request ${at}/reject ${body}`)).rejects.toThrow(/rejected/i);
    }
    await expect(client.run(`request ${at}/ignore x`)).rejects.toThrow(/no-?reply/i);
  });

  it('small and large pushes all arrive', async () => {
    const { server, client, at } = await start();
    await client.run(`pushes ${at}/pull x 50 16`);
    await client.run(`pushes ${at}/pull @2000000 2 2`);
    await eventually(server, 'count').toBe('804');
    expect(new Set((await server.run('seen')).split(' '))).toEqual(new Set(['x', '@2000000']));
    expect(server.stderr() + client.stderr()).toBe('');
  });

  it("an aborted push isn't taken for a whole one", async () => {
    const { server, client, at } = await start();
    await client.run(`start-push ${at}/watch`);
    await eventually(server, 'seen').toBe('started');
    await client.run('abort');
    await eventually(server, 'seen').toBe('started aborted');
  });

  it('a push arrives although its sender exits at once', async () => {
    const { server, client, at } = await start();
    await client.run(`pushes ${at}/pull last 1 1`);
    expect(await client.run('exit')).toBe('true');
    await eventually(server, 'seen').toBe('last');
  });

  it('a subscriber keeps getting the topics that match its filter', async () => {
    const { server, client } = await startSubscribed('px.*');
    const expected = [];
    // More than the eight sockets that a subscriber parks at first.
    for (let n = 0; n < 20; n += 1) {
      for (const topic of ['fx.eur', 'px.eur.bid', 'px.eur']) {
        await server.run(`publish ${topic} ${n}`);
      }
      expected.push(`px.eur=${n}`);
      await eventually(client, 'seen').toBe(expected.join(' '));
    }
  });

  it('a subscriber gets a streamed publication', async () => {
    const { server, client } = await startSubscribed('#');
    await server.run('publish-stream video 32');
    await eventually(client, 'seen').toBe(`video=@${32 * 65_536}`);
  });

  it('a queue hands out as many jobs as a worker has credit for', async () => {
    const { server, client, at } = await start();
    await client.run(`requests ${at}/jobs job 5 1`);
    await client.run(`consume ${at}/jobs hold 2`);
    await eventually(client, 'seen').toBe('job job');
    await eventually(server, 'queue').toBe('3 waiting, 2 unsettled');
  });

  it('a worker with the default credit runs each job of a backlog once', async () => {
    const { server, client, at } = await start();
    await client.run(`requests ${at}/jobs job 300 1`);
    await client.run(`consume ${at}/jobs settle`);
    await eventually(server, 'queue').toBe(EMPTY_QUEUE);
    expect(await client.run('count')).toBe('300');
  });

  it('a queue confirms a job, and delivers it again if it is released', async () => {
    const { server, client, at } = await start();
    expect(await client.run(`request ${at}/jobs job`)).toBe('accepted');
    await client.run(`consume ${at}/jobs release-first`);
    await eventually(client, 'seen').toBe('job job');
    await eventually(server, 'queue').toBe(EMPTY_QUEUE);
  });

  it("Rust's survey, bus and pair match our requests and pushes", async () => {
    const { server, client, at } = await start();
    expect(await client.run(`survey ${at}/survey a`)).toBe('a');
    await client.run(`bus ${at}/bus b`);
    await eventually(server, 'seen').toBe('b');
    await client.run(`pair ${at}/pair c`);
    await eventually(server, 'seen').toBe('b c');
  });

  it('the connection is refused if Rust requires deduplication', async () => {
    const env = { WEIDA_DEDUPLICATE: '1' };
    const { client, at } = await start(env, env);
    await expect(client.run(`request ${at}/read x`)).rejects.toThrow(/negotiation|LocallyClosed/i);
  });

  if (from === 'aepkit') {
    it("a large request doesn't deadlock if its reply starts early", async () => {
      const { client, at } = await start();
      for (let n = 0; n < 20; n += 1) {
        expect(await client.run(`request ${at}/echo @1000000`)).toBe('@1000000');
      }
    });
  }

  if (!isQuic && to === 'aepkit') {
    it('a busy server gets the pushes of a client that has already exited', async () => {
      const { server, client, at } = await start();
      await client.run(`pushes ${at}/pull x 1 1`);
      await eventually(server, 'count').toBe('1');
      server.child.kill('SIGSTOP');
      await client.run(`pushes ${at}/pull x 10 1`);
      await client.run('exit');
      await client.exit;
      server.child.kill('SIGCONT');
      await eventually(server, 'seen').toMatch(/^x( x){10}$/);
    });
  }

  if (isQuic || to === 'aepkit') {
    it('a request to an unknown path fails', async () => {
      const { client, at } = await start();
      await expect(client.run(`request ${at}/typo x`)).rejects.toThrow(/unknown-?endpoint/i);
    });
  }

  if (isQuic || from === 'aepkit') {
    it('a push gets the report that it asked for, from a puller and from a queue', async () => {
      const { client, at } = await start();
      await client.run(`report ${at}/pull hello 2 5 16`);
      await eventually(client, 'seen').toBe('2:5 5:5 16:5');
      await client.run(`report ${at}/jobs job 2`);
      await eventually(client, 'seen').toBe('2:5 5:5 16:5 2:3');
    });

    it('a subscriber returns after its server restarts', async () => {
      const env = { WEIDA_KEY: (await createKey(to)).file };
      const { server, client, place } = await startSubscribed('#', env);
      await server.run('exit');
      await server.exit;
      const next = startPeer(to, env);
      await next.run(`serve ${place}`);
      await eventually(next, 'subscribers').toBe('1');
      await next.run('publish t again');
      await eventually(client, 'seen').toBe('t=again');
    });
  }

  if (isQuic) {
    it('a server notices that a request was aborted', async () => {
      const { server, client, at } = await start();
      await client.run(`start-request ${at}/hang`);
      await eventually(server, 'seen').toBe('started');
      await client.run('abort');
      await eventually(server, 'seen').toBe('started aborted');
    });

    it('a request to a publisher fails', async () => {
      const { client, at } = await start();
      await expect(client.run(`request ${at}/news x`)).rejects.toThrow(/unsupported/i);
    });

    it('a client refuses a server with another key', async () => {
      const { client, at } = await start();
      const wrong = at.replace(/\w{64}/, '0'.repeat(64));
      await expect(client.run(`request ${wrong}/read x`)).rejects.toThrow(/untrusted/i);
    });

    it('a server admits only its pinned client, whose key file the other side wrote', async () => {
      const { file, fingerprint } = await createKey(to);
      const { client, at } = await start({ WEIDA_CLIENT: fingerprint }, { WEIDA_KEY: file });
      expect(await client.run(`request ${at}/who x`)).toBe(fingerprint);
      for (const env of [{ WEIDA_KEY: (await createKey(from)).file }, {}]) {
        const stranger = startPeer(from, env);
        await expect(stranger.run(`request ${at}/who x`)).rejects.toThrow(/untrusted|tls/i);
      }
    });
  }
});
