import { parseEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { scripted, tick } from './scripted-socket.js';

const emitter = { role: 'both' as const, identity: { agent: 'a1', instance: 'i' } };
const event = (seq: number, extra: object = {}) =>
  buildWire({ seq, id: `e${String(seq)}`, ...extra });
const size = (wire: { json: string }): number => Buffer.byteLength(wire.json) + 512;

/** Returns whether a promise is settled. */
async function settled(promise: Promise<unknown>): Promise<boolean> {
  let done = false;
  void promise.then(
    () => (done = true),
    () => (done = true),
  );
  await tick();
  return done;
}

describe('send', () => {
  it('send waits for the connection, sends the original JSON text, and resolves after the pong', async () => {
    const { client, socket } = scripted(emitter);
    const text =
      '{ "aep":"0.1","id":"z","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"x:1","agent":"a1","session":"s","seq":0,"big":9007199254740993 }';
    const wire = parseEvent(text);
    const sending = client.send([wire, event(1).event]);
    socket().greet();
    expect(socket().texts.slice(1, 3)).toEqual([text, event(1).json]);
    expect(await settled(sending)).toBe(false);
    expect(client.stats().queuedBytes).toBeGreaterThan(0);
    socket().confirm();
    await sending;
    expect(client.stats().queuedBytes).toBe(0);
    await client.close();
  });

  it('a large send is confirmed in parts, so that a slow link shows progress', async () => {
    const { client, socket } = scripted(emitter);
    const events = [0, 1, 2].map((seq) => event(seq, { data: { text: 'x'.repeat(70_000) } }));
    const sending = client.send(events);
    socket().greet();
    socket().confirm(1);
    expect(client.stats().queuedBytes).toBe(size(events[2]!));
    socket().confirm();
    await sending;
    await client.close();
  });

  it('send gives up by default, and names the last cause', async () => {
    const { client, socket } = scripted(emitter);
    const sending = client.send(event(0));
    for (let attempt = 1; attempt <= 8; attempt += 1) {
      client.reconnect();
      socket().error({ error: { code: attempt < 8 ? 'ECONNRESET' : 'ECONNREFUSED' } });
      socket().end();
    }
    expect(client.stats().queuedBytes).toBe(0);
    await expect(sending).rejects.toMatchObject({
      code: 'disconnected',
      reason: 'not-written',
      message: expect.stringContaining('ECONNREFUSED'),
    });
    await client.close();
  });

  it('send keeps going for as long as each connection confirms something', async () => {
    const { client, socket } = scripted({ ...emitter, maxAttempts: 2, maxUnconfirmedBytes: 1 });
    const calls = [client.send([event(0), event(1), event(2)]), client.send(event(3))];
    for (let connections = 0; connections < 4; connections += 1) {
      client.reconnect();
      socket().greet();
      socket().confirm();
      socket().end();
    }
    await expect(Promise.all(calls)).resolves.toHaveLength(2);
    await client.close();
  });

  it('send gives up after maxAttempts, even if an earlier connection confirmed something', async () => {
    const { client, socket } = scripted({ ...emitter, maxAttempts: 2, maxUnconfirmedBytes: 1 });
    const sending = client.send([event(0), event(1)]);
    socket().greet();
    socket().confirm();
    socket().end();
    expect(await settled(sending)).toBe(false);

    client.reconnect();
    socket().end();
    expect(await settled(sending)).toBe(true);
    await expect(sending).rejects.toMatchObject({ code: 'disconnected', accepted: 1, attempts: 2 });
    await client.close();
  });

  it('send replaces a connection that has stopped confirming, but not a slow or idle one', async () => {
    const limits = { requestTimeoutMs: 1000, maxUnconfirmedBytes: 1 };
    const { client, socket, sockets, clock } = scripted({ ...emitter, ...limits });
    const sending = client.send([event(0), event(1)]);
    socket().greet();
    await clock.advance(999);
    socket().confirm();
    await clock.advance(999);
    expect(socket().closedWith).toBeUndefined();
    await clock.advance(500);
    expect(sockets).toHaveLength(2);
    socket().greet();
    socket().confirm();
    await sending;
    await clock.advance(5000);
    expect(sockets).toHaveLength(2);
    await client.close();
  });

  it('send repeats unconfirmed Events first and in order after a reconnect', async () => {
    const { client, socket, clock } = scripted({ ...emitter, maxUnconfirmedBytes: 1 });
    const calls = [0, 1, 2, 3].map((seq) => client.send([event(seq)]));
    socket().greet();
    // A limit of one byte means one Event at a time.
    expect(
      socket()
        .frames('tool.requested')
        .map(({ id }) => id),
    ).toEqual(['e0']);
    socket().confirm(1);
    socket().end();
    const late = client.send([event(9)]);
    await clock.advance(250);
    socket().greet();
    for (let i = 0; i < 4; i += 1) socket().confirm();
    expect(
      socket()
        .frames('tool.requested')
        .map(({ id }) => id),
    ).toEqual(['e1', 'e2', 'e3', 'e9']);
    await Promise.all([...calls, late]);
    await client.close();
  });

  it('send fails for the Event that the endpoint rejects, and sends the others', async () => {
    const rejections: unknown[] = [];
    const { client, socket } = scripted({
      ...emitter,
      onRejected: (rejection) => void rejections.push(rejection),
    });
    const sending = client.send([event(0), event(1), event(2)]);
    const next = client.send([event(3)]);
    socket().greet();
    socket().say(
      { type: 'error', cause: 'e1', code: 'invalid-event', detail: '$.x' },
      { type: 'error', cause: 'e0', code: 'other' },
    );
    socket().confirm();
    await expect(sending).rejects.toMatchObject({ code: 'rejected', reason: 'other', index: 0 });
    await next;
    expect(rejections).toEqual([
      { type: 'error', cause: 'e1', code: 'invalid-event', detail: '$.x' },
      { type: 'error', cause: 'e0', code: 'other' },
    ]);
    expect(client.stats().queuedBytes).toBe(0);
    await client.close();
  });

  it('send accepts all Events of a call or none', async () => {
    const { client } = scripted({
      ...emitter,
      maxQueuedBytes: size(event(0)) + size(event(1)),
      maxEventBytes: 5_000,
    });
    const sending = client.send([event(0)]);
    await expect(client.send([event(1), event(2)])).rejects.toMatchObject({ code: 'queue-full' });
    await expect(
      client.send([event(1), event(2, { data: { text: 'x'.repeat(5_000) } })]),
    ).rejects.toMatchObject({ code: 'too-large', index: 1 });
    await expect(client.send([{ ...event(1).event, id: '' }])).rejects.toMatchObject({
      name: 'EnvelopeError',
    });
    expect(client.stats().queuedBytes).toBe(size(event(0)));
    const last = client.send([event(1)]);
    await client.close();
    await expect(sending).rejects.toMatchObject({ code: 'closed' });
    await expect(last).rejects.toMatchObject({ code: 'closed' });
    await expect(client.send([event(1)])).rejects.toMatchObject({ code: 'closed' });
  });

  it('send stops sending Events alone after the endpoint has confirmed one of that size', async () => {
    const { client, socket, clock } = scripted(emitter);
    const calls = [0, 1, 2].map((seq) => client.send([event(seq)]));
    for (const each of calls) each.catch(() => undefined);
    socket().greet();
    socket().end(1009);
    await clock.advance(250);
    socket().greet();
    expect(
      socket()
        .frames('tool.requested')
        .map(({ id }) => id),
    ).toEqual(['e0']);
    socket().confirm();
    // It was not this Event, so both remaining ones were sent.
    expect(
      socket()
        .frames('tool.requested')
        .map(({ id }) => id),
    ).toEqual(['e0', 'e1', 'e2']);
    socket().end(1009);
    await clock.advance(500);
    socket().greet();
    expect(
      socket()
        .frames('tool.requested')
        .map(({ id }) => id),
    ).toEqual(['e1']);
    socket().end(1009);
    await clock.advance(1_000);
    socket().greet();
    socket().confirm();
    expect(await Promise.allSettled(calls)).toMatchObject([
      { status: 'fulfilled' },
      { status: 'rejected', reason: { code: 'too-large', index: 0 } },
      { status: 'fulfilled' },
    ]);
    await client.close();
  });

  it.each([true, false])(
    'send finds an Event that is too large with one reconnect, if resend is %s',
    async (resend) => {
      const { client, socket, clock } = scripted(emitter);
      const batch = [event(0), event(1), { ...event(2).event, subject: 'x'.repeat(200) }, event(3)];
      const send = () => client.send(batch, { resend }).catch((error: unknown) => error);
      const sentIds = () =>
        socket()
          .frames('tool.requested')
          .map(({ id }) => id);
      const first = send();
      socket().greet();
      socket().end(1009);
      await clock.advance(500);
      const outcome = resend ? first : send();
      socket().greet();
      expect(sentIds()).toEqual(['e0', 'e1']);
      socket().confirm();
      expect(sentIds()).toEqual(['e0', 'e1', 'e2']);
      socket().end(1009);
      await clock.advance(500);
      socket().greet();
      expect(sentIds()).toEqual(resend ? ['e3'] : []);
      if (resend) socket().confirm();
      expect(await outcome).toMatchObject({ code: 'too-large', index: 2 });
      expect(client.stats().queuedBytes).toBe(0);
      await client.close();
    },
  );

  it('close between two connections reports which Events may have arrived', async () => {
    const { client, socket } = scripted(emitter);
    const written = client.send([event(0)]);
    socket().greet();
    socket().end();
    const outcomes = Promise.allSettled([written, client.send([event(1)])]);
    await client.close();
    expect(await outcomes).toMatchObject([
      { reason: { code: 'closed', reason: 'written' } },
      { reason: { code: 'closed', reason: undefined } },
    ]);
  });

  it('send without resend fails with the connection, and opens a new one immediately', async () => {
    const { client, sockets, socket, clock } = scripted(emitter);
    const first = client.send([event(0)], { resend: false });
    socket().greet();
    socket().end();
    await expect(first).rejects.toMatchObject({ code: 'disconnected', reason: 'written' });
    const second = client.send([event(1)], { resend: false });
    expect(sockets).toHaveLength(2);
    socket().end();
    await expect(second).rejects.toMatchObject({ code: 'disconnected', reason: 'not-written' });
    await clock.advance(60_000);
    socket().greet();
    expect(socket().frames('tool.requested')).toEqual([]);
    await client.close();
  });

  it('send stops when its signal aborts', async () => {
    const { client, socket, clock } = scripted(emitter);
    const stop = new AbortController();
    const written = client.send([event(0)], { signal: stop.signal });
    socket().greet();
    const more = client.send([event(1)]);
    stop.abort(new Error('enough'));
    await expect(written).rejects.toMatchObject({ code: 'aborted' });
    await expect(client.send([event(2)], { signal: stop.signal })).rejects.toMatchObject({
      code: 'aborted',
    });
    socket().end();
    await clock.advance(250);
    socket().greet();
    expect(
      socket()
        .frames('tool.requested')
        .map(({ id }) => id),
    ).toEqual(['e1']);
    socket().confirm();
    await more;
    expect(client.stats().queuedBytes).toBe(0);
    await client.close();
  });

  it('send confirms each Event exactly after a pong on the same connection, for random actions', async () => {
    const step = fc.oneof(
      fc.record({ do: fc.constant('send' as const), count: fc.integer({ min: 1, max: 3 }) }),
      fc.record({ do: fc.constant('confirm' as const), count: fc.integer({ min: 1, max: 4 }) }),
      fc.constant({ do: 'cut' as const, count: 0 }),
    );
    await fc.assert(
      fc.asyncProperty(
        fc.array(step, { maxLength: 25 }),
        fc.integer({ min: 1, max: 4_000 }),
        async (steps, maxUnconfirmedBytes) => {
          const { client, socket, clock } = scripted({
            ...emitter,
            maxUnconfirmedBytes,
            minBackoffMs: 100,
            maxBackoffMs: 100,
          });
          let seq = 0;
          // The model: a pong means that all earlier Events are stored. At the end, each is stored
          // once and in order.
          const kept: string[] = [];
          const calls: { readonly ids: string[]; done: boolean }[] = [];
          const answered = new WeakMap<object, number>();
          const keep = (pings: number): void => {
            const current = socket();
            const done = answered.get(current) ?? 0;
            const until = current.sent
              .flatMap((frame, index) =>
                frame.type === 'ping' && String(frame.t).startsWith('kept-') ? [index] : [],
              )
              .slice(0, done + pings);
            const last = until.at(-1);
            if (last === undefined) return;
            const marks = until.slice(done).map((index) => current.sent[index]!.t);
            for (const { type, id } of current.sent.slice(0, last)) {
              if (type === 'tool.requested' && !kept.includes(id as string)) {
                kept.push(id as string);
              }
            }
            answered.set(current, until.length);
            for (const t of marks) current.say({ type: 'pong', t });
          };
          socket().greet();
          for (const { do: what, count } of steps) {
            if (what === 'send') {
              const events = Array.from({ length: count }, () => event(seq++));
              const call = { ids: events.map(({ event: { id } }) => id), done: false };
              calls.push(call);
              void client.send(events).then(
                () => (call.done = true),
                () => undefined,
              );
            } else if (what === 'confirm') keep(count);
            else {
              socket().end();
              await clock.advance(100);
              socket().greet();
            }
            await tick();
            for (const { ids, done } of calls) {
              expect(done).toBe(ids.every((id) => kept.includes(id)));
            }
          }
          for (let rounds = 0; rounds < 100 && calls.some(({ done }) => !done); rounds += 1) {
            keep(1);
            await tick();
          }
          expect(kept).toEqual(Array.from({ length: seq }, (_, index) => `e${String(index)}`));
          expect(calls.every(({ done }) => done)).toBe(true);
          await client.close();
        },
      ),
      { numRuns: 60 },
    );
  });
});

describe('a command', () => {
  const command = (id = 'c1') =>
    buildWire({
      id,
      type: 'control.pause',
      seq: undefined,
      data: undefined,
      agent: 'me',
      source: 'x:me',
    });

  it('command opens a connection if there is none', async () => {
    const { client, sockets, socket } = scripted();
    client.subscribe();
    const sending = client.command(command());
    expect(sockets).toHaveLength(2);
    socket().greet();
    expect(socket().sent.map(({ type }) => type)).toEqual(['hello', 'control.pause', 'ping']);
    socket().confirm();
    expect(await sending).toEqual({ type: 'sent' });
    await client.close();
  });

  it.each(['no-route', 'unauthorized', 'ambiguous', 'a-code-of-later'])(
    'command is rejected by any error frame with its id as cause, such as %s [C-038]',
    async (code) => {
      const { client, socket } = scripted();
      const sending = client.command(command());
      socket().greet();
      socket().say({ type: 'error', cause: 'c1', code, detail: 'because' });
      expect(await sending).toEqual({ type: 'rejected', code, detail: 'because' });
      await client.close();
    },
  );

  it('command has the result unknown if the client closes after it was written', async () => {
    const { client, socket } = scripted();
    const sending = client.command(command());
    socket().greet();
    void client.close();
    expect(await sending).toMatchObject({ type: 'unknown' });
  });

  it('command is never repeated automatically', async () => {
    const { client, socket, clock } = scripted();
    const sending = client.command(command());
    socket().greet();
    socket().end();
    expect(await sending).toMatchObject({ type: 'unknown' });
    expect(await client.command(command())).toMatchObject({ type: 'not-sent' });
    await clock.advance(250);
    socket().end();
    await clock.advance(60_000);
    socket().greet();
    expect(socket().frames('control.pause')).toEqual([]);
    // A retry by the sender works.
    const retry = client.command(command());
    socket().confirm();
    expect(await retry).toEqual({ type: 'sent' });
    await client.close();
  });

  it('target receives commands separately from subscriptions [C-045]', async () => {
    const commands: string[] = [];
    const { client, sockets } = scripted({
      ...emitter,
      capabilities: { control: { accepts: ['control.pause'], ack_window_ms: 5_000 } },
      onCommand: ({ event: { id } }) => {
        commands.push(id);
        throw new Error('of the handler');
      },
    });
    client.subscribe();
    expect(sockets).toHaveLength(2);
    for (const socket of sockets) socket.greet();
    expect(sockets.map((socket) => socket.frames('subscribe').length)).toEqual([0, 1]);
    expect(sockets[0]!.sent[0]).toMatchObject({
      role: 'both',
      capabilities: { control: { accepts: ['control.pause'], ack_window_ms: 5_000 } },
    });
    expect(sockets[1]!.sent[0]).toMatchObject({ role: 'consumer' });
    sockets[0]!.say(command('mine'), event(0));
    sockets[1]!.say(command('seen'));
    expect(commands).toEqual(['mine']);
    await client.close();
  });
});

describe('roster', () => {
  const entries = [
    { session: 's1', agent: 'a1', control: { accepts: ['control.pause'], other: [1] } },
  ];

  it('roster uses a new id for each request, and returns the answer [B-079, B-093]', async () => {
    const { client, socket } = scripted();
    const first = client.roster();
    socket().greet();
    const second = client.roster();
    const ids = socket()
      .frames('roster')
      .map(({ id }) => id);
    expect(new Set(ids).size).toBe(2);
    socket().say(
      { type: 'roster', id: 'unknown', entries: [] },
      { type: 'roster', id: ids[1], entries: [] },
      { type: 'roster', id: ids[0], entries },
    );
    expect(await first).toEqual(entries);
    expect(await second).toEqual([]);
    await client.close();
  });

  it.each([[{}], [undefined], [{ roster: null }]])(
    'roster is not requested from an endpoint with the capabilities %j [B-075, B-078]',
    async (capabilities) => {
      const { client, socket } = scripted();
      const asking = client.roster();
      socket().greet({ capabilities });
      await expect(asking).rejects.toMatchObject({ code: 'not-offered' });
      expect(socket().frames('roster')).toEqual([]);
      await client.close();
    },
  );

  it('roster fails after a rejection, a timeout or a disconnect', async () => {
    const { client, socket, clock } = scripted(emitter);
    socket().greet();
    const [rejected, silent] = [client.roster(), client.roster()];
    socket().say({ type: 'error', id: 'r-1', code: 'unauthorized', detail: 'no' });
    await expect(rejected).rejects.toMatchObject({ code: 'unauthorized' });
    void silent.catch(() => undefined);
    await clock.advance(30_000);
    await expect(silent).rejects.toMatchObject({ code: 'timeout' });
    expect(socket().closedWith).toBeDefined();
    client.reconnect();
    const cut = client.roster();
    socket().end();
    await expect(cut).rejects.toMatchObject({ code: 'disconnected' });
    await expect(client.roster()).rejects.toMatchObject({ code: 'disconnected' });
    await client.close();
  });
});
