// Our command and the collector, against weida's Rust command and library.
import { homedir } from 'node:os';

import { buildWire } from '@aepkit/testkit';
import { unixAddress } from '@aepkit/weida';
import { describe, expect, it } from 'vitest';

import {
  eventually,
  killAfterTest,
  needsRust,
  newPath,
  startPeer,
  startWeida,
} from '../../../packages/weida/interop/support.mjs';
import { aepIn } from '../test/support.js';

needsRust();

const ADDRESS = /weida(?:\+unix)?:\/\/[^\s,]+(?=[\s,])/;

const startAep = (...args) => killAfterTest(aepIn(homedir()).start(args));
const addressOf = async (server) => (await server.output(ADDRESS))[0];
const event = (seq) => buildWire({ id: `sent-${seq}`, seq }).json;

describe.each(['QUIC', 'a socket'])('over %s', (transport) => {
  const isQuic = transport === 'QUIC';
  const newAddress = async () => (isQuic ? 'weida://127.0.0.1:0' : unixAddress(await newPath()));

  async function startCollector() {
    const key = await newPath();
    const data = ['--data', await newPath()];
    const fingerprint = (await startAep('weida', 'key', key).exit).stdout.trim();
    const rights = ['--scope', 'emit', 'observe', '--key', fingerprint];
    await startAep('access', 'create-token', 'rust', ...rights, ...data).exit;
    const collector = startAep('collector', '--port', '0', '--weida', await newAddress(), ...data);
    const at = await addressOf(collector);
    const client = startPeer('Rust', { WEIDA_KEY: key });
    await client.run(`follow ${at}/stream {}`);
    return { collector, client, at };
  }

  it('aep weida request takes the address that weida serve prints', async () => {
    const server = startWeida(['serve', '--echo', `${await newAddress()}/echo`]);
    const client = startAep('weida', 'request', await addressOf(server), 'hello');
    expect(await client.exit).toMatchObject({ code: 0, stdout: 'hello' });
  });

  it('weida request gets a reply from aep weida serve', async () => {
    const server = startAep('weida', 'serve', await newAddress(), '--echo', '/echo');
    const client = startWeida(['request', `${await addressOf(server)}/echo`], 'hello');
    expect(await client.exit).toMatchObject({ code: 0, stdout: 'hello' });
  });

  it('aep weida serve gets the message of every weida send', async () => {
    const server = startAep('weida', 'serve', await newAddress(), '--pull', '/jobs');
    const at = await addressOf(server);
    for (let n = 0; n < 50; n += 1) await startWeida(['send', `${at}/jobs`], 'job').exit;
    await expect.poll(server.stdout).toBe('job\n'.repeat(50));
  });

  it("the collector stores a Rust program's valid Events, and streams them back", async () => {
    const { client, at } = await startCollector();
    expect(JSON.parse(await client.run(`request ${at}/events {}`))).toMatchObject({ status: 400 });
    const events = Array.from({ length: 100 }, (_, seq) => event(seq));
    for (const each of events) {
      expect(await client.run(`request ${at}/events ${each}`)).toBe('{"accepted":1}');
    }
    await eventually(client, 'seen').toContain('sent-99');
    expect((await client.run('seen')).match(/sent-\d+/g)).toEqual(events.join().match(/sent-\d+/g));
  });

  if (isQuic) {
    it('the collector warns that it has dropped a pushed Event', async () => {
      const { collector, client, at } = await startCollector();
      // The refusal may or may not arrive in time to fail the push.
      await Promise.allSettled([client.run(`pushes ${at}/events ${event(0)} 1 1`)]);
      await collector.output(/push-instead-of-request/);
    });
  } else {
    it('the collector stores the Event of every weida send', async () => {
      const { client, at } = await startCollector();
      for (let seq = 0; seq < 50; seq += 1) {
        await startWeida(['send', `${at}/events`], event(seq)).exit;
      }
      await expect.poll(async () => (await client.run('seen')).match(/sent-/g)).toHaveLength(50);
    });
  }
});
