import { mkdir, readdir, stat } from 'node:fs/promises';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { connect } from '@aepkit/client';
import { runEndpoint } from '@aepkit/endpoint';
import { buildSession, buildWire, tempDir, tick } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { startRelay } from '../../src/index.js';
import { RELAY } from '../../src/relay.js';
import { launchRelay, post, seqs, stream } from '../support.js';

const socketOf = (url: string): string => `${url.replace('http', 'ws')}/socket`;
const cancel = (id: string, session = 's1') =>
  buildWire({
    type: 'control.cancel',
    seq: undefined,
    session,
    source: 'aep://test/ops',
    agent: 'ops',
    id,
    data: { reason: 'x' },
  });

describe('relay', () => {
  it('relay accepts Events by POST and WebSocket, and delivers them unchanged by SSE and WebSocket [B-049, B-051]', async () => {
    const relay = await startRelay({ port: 0, 'local-read': 'metadata' });
    const events = buildSession(4);
    expect(await post(relay.url, events.slice(0, 2))).toBe(202);
    const emitter = connect(socketOf(relay.url), { role: 'emitter', identity: { agent: 'a1' } });
    await emitter.send(events.slice(2));
    expect(
      await (await stream(relay.url, { from: 'all' })).until((all) => all.length === 4),
    ).toEqual(events.map(({ json }) => json));
    const consumer = connect(socketOf(relay.url));
    const got: string[] = [];
    for await (const item of consumer.subscribe({ from: 'all' }).items()) {
      if (item.type === 'event' && got.push(item.json) === 4) break;
    }
    expect(got).toEqual(events.map(({ json }) => json));
    expect(await (await fetch(`${relay.url}/events`)).json()).toMatchObject({
      role: 'relay',
      endpoints: { events: '/events', stream: '/stream', socket: '/socket' },
    });
    expect((await fetch(`${relay.url}/healthz`)).status).toBe(200);
    await Promise.all([emitter.close(), consumer.close()]);
    await relay.close();
  });

  it('relay refuses a store, and names the collector', async () => {
    await expect(startRelay({ port: 0, store: './events' })).rejects.toThrow(
      /--store must be unset.*aep collector/,
    );
  });

  it('relay stores the configured number of Events per session, and reports a gap for older ones [B-097, B-099]', async () => {
    const relay = await startRelay({ port: 0, buffer: 3, 'local-read': 'metadata' });
    await post(relay.url, buildSession(9));
    const { capabilities } = (await (await fetch(`${relay.url}/events`)).json()) as {
      capabilities: { replay: unknown };
    };
    expect(capabilities.replay).toEqual({ buffer: 3, all: true });
    const back = await stream(relay.url, {
      from: JSON.stringify([{ session: 's1', epoch: 0, seq: 2 }]),
    });
    expect(seqs(await back.until((all) => all.length === 4))).toEqual([
      ': replay-exhausted s1 0:6',
      6,
      7,
      8,
    ]);
    await relay.close();
  });

  it('relay neither routes nor announces commands if nobody can authenticate [C-026, B-212]', async () => {
    const relay = await startRelay({ port: 0 });
    const { capabilities } = (await (await fetch(`${relay.url}/events`)).json()) as {
      capabilities: object;
    };
    expect(capabilities).not.toHaveProperty('control');
    const handed: string[] = [];
    const target = connect(socketOf(relay.url), {
      role: 'both',
      identity: { agent: 'a1' },
      capabilities: { control: { accepts: ['control.cancel'] } },
      onCommand: ({ event }) => void handed.push(event.id),
    });
    await target.send(buildSession(1));
    const refused: string[] = [];
    const sender = connect(socketOf(relay.url), {
      onRejected: ({ code, cause }) => void refused.push(`${code} ${cause}`),
    });
    await sender.command(cancel('c1'));
    await sender.subscribe().opened;
    await target.send(buildSession(1, { first: 1 }));
    expect([handed, refused, relay.stats().admitted]).toEqual([[], ['unauthorized c1'], 2]);
    await Promise.all([target.close(), sender.close()]);
    await relay.close();
  });

  it('relay routes commands of its owner if owner-token names a file [C-035, C-037, C-043, C-044]', async () => {
    needs('file modes');
    await using dir = await tempDir();
    const file = dir.file('owner');
    const relay = await startRelay({ port: 0, 'owner-token': file });
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    const { token = '' } = (await proveOwner(file, { url: relay.url })) ?? {};
    const { capabilities } = (await (await fetch(`${relay.url}/events`)).json()) as {
      capabilities: object;
    };
    expect(capabilities).toMatchObject({ control: { accepts: [] }, roster: {} });
    const handed: string[] = [];
    const target = connect(socketOf(relay.url), {
      token,
      role: 'both',
      identity: { agent: 'a1', instance: 'i1' },
      capabilities: { control: { accepts: ['control.cancel'] } },
      onCommand: ({ json }) => void handed.push(json),
    });
    await target.send(buildSession(1));
    const refused: string[] = [];
    const sender = connect(socketOf(relay.url), {
      token,
      onRejected: ({ code, cause }) => void refused.push(`${code} ${cause}`),
    });
    expect(await sender.roster()).toEqual([
      { session: 's1', agent: 'a1', instance: 'i1', control: { accepts: ['control.cancel'] } },
    ]);
    await sender.command(cancel('c1'));
    await sender.command(cancel('c2', 'unknown'));
    await sender.subscribe().opened;
    await target.send(buildSession(1, { first: 1 }));
    expect([handed, refused]).toEqual([[cancel('c1').json], ['no-route c2']]);
    expect(
      (
        await (
          await stream(relay.url, { from: 'all' }, { authorization: `Bearer ${token}` })
        ).until((all) => all.length === 3)
      ).filter((line) => line.includes('control.cancel')),
    ).toEqual([cancel('c1').json]);
    await Promise.all([target.close(), sender.close()]);
    await relay.close();
    expect(await readdir(dir.path)).toEqual([]);
  });

  it('relay does not deliver a command while two clients claim the session, and later delivers to the remaining one [C-040, C-046, E-125]', async () => {
    await using dir = await tempDir();
    const relay = await startRelay({ port: 0, 'owner-token': dir.file('owner') });
    const { token = '' } = (await proveOwner(dir.file('owner'))) ?? {};
    const handed: string[] = [];
    const target = (name: string) =>
      connect(socketOf(relay.url), {
        token,
        role: 'both',
        identity: { agent: 'a1', instance: name },
        capabilities: { control: { accepts: ['control.cancel'] } },
        onCommand: ({ event }) => void handed.push(`${name} ${event.id}`),
      });
    const [one, two] = [target('one'), target('two')];
    await one.send(buildSession(1));
    await two.send(buildSession(1, { first: 1 }));
    const refused: string[] = [];
    const sender = connect(socketOf(relay.url), {
      token,
      onRejected: ({ code, cause }) => void refused.push(`${code} ${cause}`),
    });
    await sender.command(cancel('c1'));
    await sender.subscribe().opened;
    expect([handed, refused]).toEqual([[], ['ambiguous c1']]);
    await two.close();
    // The roster shows when the claim has ended.
    while ((await sender.roster()).length > 1) await tick();
    await sender.command(cancel('c1'));
    await one.send(buildSession(1, { first: 2 }));
    expect([handed, refused]).toEqual([['one c1'], ['ambiguous c1']]);
    await Promise.all([one.close(), sender.close()]);
    await relay.close();
  });

  it('relay does not start if it cannot write the owner token', async () => {
    await using dir = await tempDir();
    await mkdir(dir.file('owner'));
    await expect(startRelay({ port: 0, 'owner-token': dir.file('owner') })).rejects.toMatchObject({
      code: 'owner-token-unusable',
    });
  });

  it.each(['0.0.0.0', '::'])(
    'relay does not listen on %s without a token [B-172]',
    async (host) => {
      await using dir = await tempDir();
      await expect(
        startRelay({ host, port: 0, 'owner-token': dir.file('owner') }),
      ).rejects.toMatchObject({ name: 'AccessConfigError', code: 'token-required' });
      expect(await readdir(dir.path)).toEqual([]);
    },
  );
});

describe('relay program', () => {
  it('program logs streams and sockets, exits with 0 after a signal, and writes nothing to disk', async () => {
    needs('signals');
    await using dir = await tempDir();
    const before = process.cwd();
    process.chdir(dir.path);
    let relay: Awaited<ReturnType<typeof launchRelay>>;
    try {
      relay = await launchRelay();
    } finally {
      process.chdir(before);
    }
    await post(relay.url, buildSession(3));
    const lines = await stream(relay.url, { from: 'all' });
    await lines.until((all) => all.length === 3);
    const closed = Promise.withResolvers<string | undefined>();
    const client = connect(socketOf(relay.url), {
      onStatus: (status) => {
        if (status.type === 'closed') closed.resolve(status.detail);
      },
    });
    await client.subscribe().opened;
    const exit = await relay.process.stop('SIGTERM');
    expect(exit.code).toBe(0);
    await expect(lines.until(() => false)).rejects.toThrow(/the stream ended/);
    expect(await closed.promise).toBe('shutdown');
    await client.close();
    expect(await readdir(dir.path)).toEqual([]);
  });

  it('program rejects unknown settings and suggests the right name', async () => {
    // The program's signal handlers would outlive the test, and report the end of this worker.
    const on = vi.spyOn(process, 'on').mockReturnThis();
    onTestFinished(() => on.mockRestore());
    await expect(
      runEndpoint({ ...RELAY, sources: { flags: { upsteam: 'http://127.0.0.1:1' } } }),
    ).rejects.toMatchObject({ code: 'unknown-key', suggestion: 'upstream' });
    await expect(
      runEndpoint({ ...RELAY, sources: { flags: { upstream: 'http://elsewhere.example' } } }),
    ).rejects.toMatchObject({ code: 'upstream-unusable' });
  });
});

it.each([
  [{ 'local-read': 'none' }, 'invalid-value'],
  [{ buffer: 0 }, 'invalid-value'],
  [{ tokn: 'secret' }, 'unknown-key'],
])('startRelay rejects the option %j with %s', async (given: object, code) => {
  await expect(startRelay({ port: 0, ...given })).rejects.toMatchObject({
    name: 'ConfigError',
    code,
  });
});
