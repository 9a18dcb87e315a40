import { cpSync, rmSync } from 'node:fs';

import { createServer } from '@aepkit/server';
import { tempDir } from '@aepkit/testkit';
import { type NatsCluster, startNats } from '@aepkit/testkit/nats';
import { needsNats, needsNatsCluster } from '@aepkit/testkit/stores';
import { describe, expect, it, vi } from 'vitest';

import type { NatsLog } from '../../src/index.js';
import { createStream, PATIENT, post, readIds, TOKEN, watchIds, wire } from './support.js';

/** Sends a session's Events one by one, as an emitter would, until it's stopped. */
function keepSending(log: NatsLog, session: string) {
  const acknowledged: string[] = [];
  const stop = new AbortController();
  const sending = (async () => {
    while (!stop.signal.aborted) {
      const event = wire(session, acknowledged.length);
      await log.append([event]).then(
        () => acknowledged.push(event.event.id),
        () => undefined,
      );
    }
  })();
  return {
    acknowledged,
    async progress() {
      const before = acknowledged.length;
      await expect.poll(() => acknowledged.length, PATIENT).toBeGreaterThan(before + 10);
    },
    async stop() {
      stop.abort();
      await sending;
    },
  };
}

/** A stream can take writes again while reads still fail, since those need a cluster leader too. */
const readIdsOnceElected = (log: NatsLog) => vi.waitFor(() => readIds(log), PATIENT);

async function restartAll(nats: NatsCluster): Promise<void> {
  await Promise.all(nats.members.map((member) => member.kill()));
  await Promise.all(nats.members.map((member) => member.start()));
}

describe('when servers fail', { timeout: 240_000 }, () => {
  needsNats();

  it.for<[string, (nats: NatsCluster, stream: string) => Promise<void>]>([
    ['the leader is killed', async (nats, stream) => (await nats.leader(stream)).kill()],
    ['the leader freezes', async (nats, stream) => (await nats.leader(stream)).freeze()],
    ['all servers are killed', restartAll],
  ])('nothing is lost or doubled if %s', async ([, fail]) => {
    needsNatsCluster();
    await using nats = await startNats({ servers: 3 });
    const stream = createStream(nats);
    await using a = await stream.open();
    await using b = await stream.open();
    const watched = [watchIds(a), watchIds(b)];
    const senders = [keepSending(a, 'a'), keepSending(b, 'b')];
    try {
      await Promise.all(senders.map((each) => each.progress()));
      await fail(nats, stream.name);
      await Promise.all(senders.map((each) => each.progress()));
    } finally {
      await Promise.all(senders.map((each) => each.stop()));
    }

    await Promise.all([a.shared.sync(), b.shared.sync()]);
    await using late = await stream.open();
    const stored = await readIds(late);
    expect(stored.toSorted()).toEqual(senders.flatMap((each) => each.acknowledged).sort());
    expect(watched).toEqual([stored, stored]);
  });

  it('senders get 503 with the reason until there is a quorum again', async () => {
    needsNatsCluster();
    await using nats = await startNats({ servers: 3 });
    await using events = await createStream(nats).open();
    await using aep = createServer({ token: TOKEN, events });
    const send = (seq: number) => aep.fetch(post('http://localhost', wire('s', seq)));
    expect((await send(0)).ok).toBe(true);

    await Promise.all(nats.members.slice(1).map((member) => member.kill()));
    for (const refused of await Promise.all([send(1), send(2)])) {
      expect([refused.status, await refused.text()]).toEqual([
        503,
        expect.stringContaining('no quorum'),
      ]);
    }
    await nats.members[1]?.start();
    for (const seq of [1, 2]) {
      await expect.poll(async () => (await send(seq)).ok, PATIENT).toBe(true);
    }
    expect((await readIdsOnceElected(events)).sort()).toEqual(['s-0', 's-1', 's-2']);
  });

  it('a power failure that undoes commits resets the log, and voids their cursors', async () => {
    await using nats = await startNats();
    await using disk = await tempDir();
    const server = nats.members[0]!;
    const stream = createStream(nats);
    await using log = await stream.open();
    const onReset = vi.fn();
    log.shared.onReset(onReset);
    await log.append([wire('s', 0)]);
    const kept = log.cursor();
    await server.kill();
    cpSync(server.folder, disk.path, { recursive: true });
    await server.start();
    await log.append([wire('s', 1)]);
    const undone = log.cursor();
    await log.shared.sync();
    expect(onReset).not.toHaveBeenCalled();

    // Another server writes to the old files, so that the log finds its sequence number in use.
    await using other = await startNats();
    const replace = async (member: typeof server, folder: string): Promise<void> => {
      await member.kill();
      rmSync(member.folder, { recursive: true });
      cpSync(folder, member.folder, { recursive: true });
      await member.start();
    };
    await replace(other.members[0]!, disk.path);
    await using early = await stream.open({ url: `${other.url}/${stream.name}` });
    await early.append([wire('other', 0)]);
    await other.members[0]!.kill();
    await replace(server, other.members[0]!.folder);

    await log.shared.sync();
    expect(onReset).toHaveBeenCalledOnce();
    const { offset, hasGap } = (await log.resolveCursor(kept))!;
    expect(hasGap).toBe(false);
    expect(await log.resolveCursor(undone)).toEqual({ offset, hasGap: true });
    expect(await log.append([wire('s', 1)])).toEqual(['admitted']);
    expect(await readIds(log)).toEqual(['s-0', 'other-0', 's-1']);
  });
});
