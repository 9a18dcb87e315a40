import type { WireEvent } from '@aepkit/envelope';
import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import {
  type Commands,
  HubError,
  type Ingress,
  type PeerConnection,
  type Refused,
} from '../src/index.js';
import { EVERYTHING, POST, principal, settle, testEndpoint, TestSink } from './support.js';

const COMMAND = { type: 'control.cancel', seq: undefined, data: { scope: 'run' } };

function peer(role: PeerConnection['role'] = 'both'): PeerConnection {
  return { id: 'peer', principal: EVERYTHING, role, send: () => true };
}

function overConnection(role?: PeerConnection['role'], by = EVERYTHING): Ingress {
  return { principal: by, via: 'connection', connection: peer(role) };
}

function commandsOf(refusal?: Refused): Commands & { readonly calls: string[] } {
  const calls: string[] = [];
  return {
    calls,
    hello: ({ id }) => void calls.push(`hello ${id}`),
    seen: (_, { event }) => void calls.push(`seen ${String(event.session)}`),
    closed: ({ id }) => void calls.push(`closed ${id}`),
    route: ({ event }) => {
      calls.push(`route ${event.id}`);
      return refusal ?? { type: 'target', connection: 'x', deliver: () => calls.push('deliver') };
    },
    roster: () => [],
  };
}

/** Returns the error with which a batch is rejected. */
function rejectionOf(receipt: Promise<unknown>): Promise<unknown> {
  return receipt.then(
    () => expect.unreachable('the batch was accepted'),
    (error: unknown) => error,
  );
}

describe('ingest', () => {
  it('hub answers after the commit, with one admission per Event', async () => {
    const { hub, log } = testEndpoint();
    const [one, two] = buildSession(2) as [
      ReturnType<typeof buildWire>,
      ReturnType<typeof buildWire>,
    ];
    let answered = false;
    const receipt = hub.ingest([one, two, one], POST).then((each) => {
      answered = true;
      return each;
    });
    await settle();
    expect(answered).toBe(false);
    log.commit();
    expect((await receipt).admissions).toEqual(['admitted', 'admitted', 'duplicate']);
  });

  it('hub accepts an Event that is stored already [B-031]', async () => {
    const { publish } = testEndpoint();
    const event = buildWire();
    expect(await publish(event)).toEqual(['admitted']);
    expect(await publish(event)).toEqual(['duplicate']);
  });

  it('hub keeps the order within and between batches, in the log and for consumers [B-020]', async () => {
    const { hub, log } = testEndpoint();
    const sink = new TestSink();
    hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
    const events = buildSession(9);
    const receipts = [0, 3, 6].map((at) => hub.ingest(events.slice(at, at + 3), POST));
    log.commit();
    await Promise.all(receipts);
    expect(sink.ids).toEqual(events.map(({ event }) => event.id));
    expect(sink.writes).toHaveLength(1);
  });

  it('hub accepts an empty batch without calling the log', async () => {
    const { hub, log } = testEndpoint();
    expect(await hub.ingest([], POST)).toEqual({ admissions: [] });
    expect(log.waiting).toBe(0);
  });

  it.each([
    ['post', principal('observe', 'control')],
    ['adapter', principal()],
    ['link', principal('observe')],
  ] as const)(
    'rejects Events over %s without the scope emit and admits none of the batch [B-026]',
    async (via, by) => {
      const { hub, log } = testEndpoint();
      const error = await rejectionOf(hub.ingest(buildSession(2), { principal: by, via }));
      expect(error).toMatchObject({ code: 'unauthorized', index: 0 });
      expect(log.waiting).toBe(0);
    },
  );

  it('hub rejects a batch with an entry that is not a parsed Event, and names its index', async () => {
    const { hub, log } = testEndpoint();
    for (const bad of [
      undefined,
      null,
      7,
      {},
      { json: '{}' },
      { event: {}, json: '{}' },
      { event: { type: 'tool.requested' } },
    ]) {
      const error = await rejectionOf(hub.ingest([buildWire(), bad as never], POST));
      expect(error).toMatchObject({ code: 'invalid-event', index: 1 });
    }
    expect(log.waiting).toBe(0);
  });

  it('hub answers unavailable if the log fails, and sends nothing to consumers [B-227]', async () => {
    const { hub, log, publish } = testEndpoint();
    const sink = new TestSink();
    hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
    log.failing = new Error('disk full');
    const lost = hub.ingest(buildSession(3), POST);
    log.commit();
    await expect(lost).rejects.toMatchObject({
      name: 'HubError',
      code: 'unavailable',
      cause: log.failing,
    });
    expect(sink.seen).toEqual([]);
    log.failing = undefined;
    const kept = buildWire({ session: 'after' });
    await publish(kept);
    expect(sink.ids).toEqual([kept.event.id]);
    expect(hub.stats()).toMatchObject({ rejected: 1, ingested: 1, uncommittedBytes: 0 });
  });

  it('hub calls `accepted` before `ingest` returns and before the commit', async () => {
    const { hub, log } = testEndpoint();
    const calls: string[] = [];
    const from: Ingress = {
      ...POST,
      accepted: () => calls.push(`accepted with ${String(log.waiting)} batch in the log`),
    };
    await expect(hub.ingest([buildWire(), undefined as never], from)).rejects.toThrow(HubError);
    expect(calls).toEqual([]);
    const receipt = hub.ingest([buildWire()], from);
    expect(calls).toEqual(['accepted with 1 batch in the log']);
    log.commit();
    await receipt;
  });

  it('hub rejects a batch if more than maxUncommittedBytes would wait for their commit', async () => {
    const [one, two, three] = buildSession(3) as [never, never, never];
    const size = (one as { json: string }).json.length;
    const { hub, log } = testEndpoint({ maxUncommittedBytes: 2 * size });
    const first = hub.ingest([one], POST);
    const second = hub.ingest([two], POST);
    expect(await rejectionOf(hub.ingest([three], POST))).toMatchObject({ code: 'overloaded' });
    log.commit();
    await Promise.all([first, second]);
    const third = hub.ingest([three], POST);
    log.commit();
    expect((await third).admissions).toEqual(['admitted']);
  });

  it('hub has room for the owner while the batches of another caller fill its share', async () => {
    const [one, two] = buildSession(2) as [WireEvent, WireEvent];
    const three = buildWire({ id: 'own', session: 's2' });
    const { hub, log } = testEndpoint({ maxUncommittedBytes: one.json.length });
    const flood = hub.ingest([one], POST);
    expect(await rejectionOf(hub.ingest([two], POST))).toMatchObject({ code: 'overloaded' });
    const own = hub.ingest([three], { ...POST, principal: { ...EVERYTHING, name: 'owner' } });
    log.commit();
    await flood;
    expect((await own).admissions).toEqual(['admitted']);
  });

  it('hub accepts a batch above maxUncommittedBytes if no other waits', async () => {
    const { hub, log } = testEndpoint({ maxUncommittedBytes: 1 });
    const receipt = hub.ingest(buildSession(5), POST);
    log.commit();
    expect((await receipt).admissions).toHaveLength(5);
  });

  it('hub includes Events in a replay that starts in the tick of their answer [B-216]', async () => {
    const { hub, log } = testEndpoint();
    const sink = new TestSink();
    const event = buildWire();
    const asked = hub
      .ingest([event], POST)
      .then(() => hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's', from: 'all' }));
    log.commit();
    await asked;
    await settle();
    expect(sink.ids).toEqual([event.event.id]);
  });
});

describe('commands', () => {
  it.each(['post', 'adapter'] as const)(
    'hub rejects a batch with a command over %s, and names its index [B-026, C-027]',
    async (via) => {
      const { hub, log } = testEndpoint();
      for (const type of [
        'control.cancel',
        'control.pause',
        'control.resume',
        'control.attention.respond',
        'x.acme.control.reboot',
      ]) {
        const error = await rejectionOf(
          hub.ingest([buildWire(), buildWire({ ...COMMAND, type }), buildWire()], {
            principal: EVERYTHING,
            via,
          }),
        );
        expect(error).toMatchObject({ code: 'command-refused', index: 1 });
      }
      expect(log.waiting).toBe(0);
    },
  );

  it('hub accepts acks and attention.routed, which are not commands', async () => {
    const { publish } = testEndpoint();
    const events = [
      buildWire({ type: 'control.accepted', cause: 'c1', data: undefined }),
      buildWire({ type: 'control.rejected', cause: 'c2', data: { reason: 'busy' } }),
      buildWire({ type: 'attention.routed', seq: undefined, data: undefined }),
    ];
    expect(await publish(...events)).toEqual(['admitted', 'admitted', 'unbuffered']);
  });

  it('hub stores and sends commands from a link, but never routes them [B-221]', async () => {
    const commands = commandsOf();
    const { hub, log } = testEndpoint({ commands });
    const sink = new TestSink();
    hub.connect({ sink, principal: EVERYTHING }).subscribe({ id: 's' });
    const command = buildWire(COMMAND);
    const receipt = hub.ingest([buildWire(), command], {
      principal: EVERYTHING,
      via: 'link',
      connection: peer(),
    });
    log.commit();
    await receipt;
    expect(sink.ids).toContain(command.event.id);
    expect(commands.calls).toEqual([]);
  });

  it('hub answers no-route if it has no command plugin', async () => {
    const { hub } = testEndpoint();
    const error = await rejectionOf(hub.ingest([buildWire(COMMAND)], overConnection()));
    expect(error).toMatchObject({
      code: 'command-refused',
      index: 0,
      refusal: { code: 'no-route' },
    });
  });

  it.each([
    ['not authenticated', { ...EVERYTHING, authenticated: false }],
    ['without the scope control', principal('emit', 'observe')],
  ])('hub does not route commands of a peer %s [B-212, C-026, C-036]', async (_, by) => {
    const commands = commandsOf();
    const { hub, log } = testEndpoint({ commands });
    const error = await rejectionOf(hub.ingest([buildWire(COMMAND)], overConnection('both', by)));
    expect(error).toMatchObject({ code: 'command-refused', refusal: { code: 'unauthorized' } });
    expect(commands.calls).toEqual([]);
    expect(log.waiting).toBe(0);
  });

  it('hub does not require the scope emit for commands', async () => {
    const commands = commandsOf();
    const { hub, log } = testEndpoint({ commands });
    Object.assign(log, { durable: true });
    const receipt = hub.ingest(
      [buildWire(COMMAND)],
      overConnection('consumer', principal('control')),
    );
    await settle();
    log.commit();
    expect((await receipt).admissions).toHaveLength(1);
  });

  it('hub decides on a command, stores it, and only then passes it on [C-044]', async () => {
    const commands = commandsOf();
    const { hub, log } = testEndpoint({ commands });
    Object.assign(log, { durable: true });
    const command = buildWire(COMMAND);
    const receipt = hub.ingest([command], overConnection());
    await settle();
    expect([commands.calls, log.waiting]).toEqual([[`route ${command.event.id}`], 1]);
    log.commit();
    await receipt;
    expect(commands.calls.at(-1)).toBe('deliver');
  });

  it('hub does not pass on a command that the log could not store', async () => {
    const commands = commandsOf();
    const { hub, log } = testEndpoint({ commands });
    const rejection = rejectionOf(hub.ingest([buildWire(COMMAND)], overConnection()));
    await settle();
    log.failing = new Error('the disk is full');
    log.commit();
    expect(await rejection).toMatchObject({ code: 'unavailable' });
    expect(commands.calls).not.toContain('deliver');
  });

  it('hub does not store a rejected command [C-035]', async () => {
    const commands = commandsOf({ type: 'refused', code: 'ambiguous', detail: 'two claimants' });
    const { hub, log } = testEndpoint({ commands });
    const error = await rejectionOf(hub.ingest([buildWire(COMMAND)], overConnection()));
    expect(error).toMatchObject({
      code: 'command-refused',
      detail: 'two claimants',
      refusal: { type: 'refused', code: 'ambiguous' },
    });
    expect(log.waiting).toBe(0);
  });

  it('hub rejects a batch with a command and other Events before it passes anything on', async () => {
    const commands = commandsOf();
    const { hub } = testEndpoint({ commands });
    const error = await rejectionOf(
      hub.ingest([buildWire(), buildWire(COMMAND)], overConnection()),
    );
    expect(error).toMatchObject({ code: 'command-refused', index: 1 });
    expect(commands.calls).toEqual([]);
  });
});

describe('claims', () => {
  it('hub reports claims only for numbered Events of an emitter connection [B-084, B-221]', () => {
    const commands = commandsOf();
    const { hub } = testEndpoint({ commands });
    const events = [
      buildWire({ session: 'mine' }),
      buildWire({ type: 'agent.idle', session: undefined, seq: undefined, data: undefined }),
      buildWire({ type: 'attention.routed', session: 'theirs', seq: undefined, data: undefined }),
    ];
    void hub.ingest(events, POST);
    void hub.ingest(events, { principal: EVERYTHING, via: 'adapter' });
    void hub.ingest(events, { principal: EVERYTHING, via: 'link', connection: peer() });
    void hub.ingest(events, overConnection('consumer'));
    expect(commands.calls).toEqual([]);
    void hub.ingest(events, overConnection('emitter'));
    expect(commands.calls).toEqual(['seen mine']);
  });

  it('hub stores an Event although its claim fails', async () => {
    const incidents: string[] = [];
    const commands = {
      ...commandsOf(),
      seen: () => {
        throw new Error('boom');
      },
    };
    const { hub, log } = testEndpoint({ commands, onIncident: ({ type }) => incidents.push(type) });
    const receipt = hub.ingest([buildWire()], overConnection());
    log.commit();
    await receipt;
    expect(incidents).toEqual(['commands-failed']);
  });
});
