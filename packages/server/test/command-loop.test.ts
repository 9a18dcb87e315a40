import type { Sink } from '@aepkit/binding';
import {
  type AckDraft,
  checkAnswer,
  createDispatcher,
  createInbox,
  type Decision,
  type Dispatcher,
  type Inbox,
} from '@aepkit/client/control';
import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { type Connection, createHub, type PeerConnection } from '@aepkit/hub';
import { StreamValidator } from '@aepkit/taxonomy';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { commandOf, CORE, EVERYBODY, NOBODY, requestOf } from '../../hub/test/router/support.js';
import { placeAt, topology } from '../../hub/test/router/topology.js';

/** An endpoint with a router, as an app connects them. */
async function startRelay() {
  const { replicas, settle } = await topology.start({});
  const place = placeAt(
    replicas.map(({ log, ...rest }) => createHub({ ...rest, events: log, id: 'relay' })),
  );
  let count = 0;

  const connect = (peer: Partial<PeerConnection>, seen: WireEvent[] = []) => {
    const sink: Sink = {
      write: (batch) => {
        for (const { wire } of batch.deliveries) seen.push(wire);
        return true;
      },
      drained: () => Promise.resolve(),
      exhausted: () => undefined,
      close: () => undefined,
    };
    const full: PeerConnection = {
      id: `c${String(++count)}`,
      principal: EVERYBODY,
      role: 'both',
      agent: 'a1',
      capabilities: {},
      send: () => true,
      ...peer,
    };
    const hub = place(full.role === 'emitter');
    const connection = hub.connect({ sink, principal: full.principal, peer: full });
    return {
      connection,
      seen,
      say: async (...events: WireEvent[]) =>
        await hub.ingest(events, {
          principal: full.principal,
          via: 'connection',
          connection: full,
        }),
    };
  };

  /** A target of one session, in the same process. */
  const target = (
    decide: (command: AepEvent, emit: (draft: Record<string, unknown>) => WireEvent) => Decision,
  ) => {
    let seq = 0;
    const createAck = (draft: AckDraft | Record<string, unknown>): WireEvent =>
      wireEvent({
        aep: '0.1',
        id: `t${String(count)}-${String(seq)}`,
        time: '2026-01-01T00:00:00Z',
        source: 'aep://test/agent/a1/session/s1',
        agent: 'a1',
        session: 's1',
        seq: seq++,
        ...draft,
      } as AepEvent);
    const inbox: Inbox = createInbox({
      accepts: CORE,
      owns: (session) => session === 's1',
      createAck,
      emit: (ack) => void peer.say(ack),
      decide: (command) =>
        decide(command, (draft) => {
          const wire = createAck(draft);
          void peer.say(wire);
          return wire;
        }),
    });
    const got: WireEvent[] = [];
    const peer = connect({
      role: 'emitter',
      capabilities: { control: inbox.control },
      send: (command) => {
        got.push(command);
        // The command is stored after `send` returns. An answer within the call would come before
        // it in the log.
        queueMicrotask(() => inbox.receive(command));
        return true;
      },
    });
    return { ...peer, createAck, got };
  };

  const replay = async (session = 's1'): Promise<WireEvent[]> => {
    await settle();
    const { connection, seen } = connect({ role: 'consumer' });
    connection.subscribe({ id: 'r', filter: { value: { session } }, from: 'all', live: false });
    for (let i = 0; i < 6; i++) await settle();
    return seen;
  };

  return { hub: place(false), router: replicas[0]!.commands, connect, target, replay, settle };
}

type Relay = Awaited<ReturnType<typeof startRelay>>;

/** A dispatcher that subscribes to everything. */
function desk(relay: Relay): {
  dispatcher: Dispatcher;
  seen: WireEvent[];
  connection: Connection;
  send: (wire: WireEvent) => Promise<unknown>;
} {
  const dispatcher = createDispatcher({
    source: 'aep://desk/agent/desk',
    agent: 'desk',
    ackWindowMs: Infinity,
  });
  const { connection, seen, say } = relay.connect({ role: 'both', agent: 'desk' });
  connection.subscribe({ id: 'all' });
  return {
    dispatcher,
    seen,
    connection,
    send: (wire) => say(wire).catch((error: unknown) => error),
  };
}

const types = (all: readonly WireEvent[]) => all.map(({ event }) => event.type);

describe('the loop of a request', () => {
  it('request, command, ack, answer and end are all stored, linked by subject and cause [C-001, C-044, C-049, C-051, C-057, C-058, C-060]', async () => {
    const relay = await startRelay();
    const request = requestOf(
      { kind: 'permission', options: [{ id: 'allow', label: 'Allow' }] },
      { seq: 0, source: 'aep://test/agent/a1/session/s1' },
    );
    const target = relay.target((command, emit) => {
      const verdict = checkAnswer(request.event, command.data?.answer);
      if (command.subject !== request.event.id || verdict.type === 'invalid') {
        return { type: 'rejected', reason: 'invalid' };
      }
      return {
        type: 'accepted',
        execute: () => {
          const answered = emit({
            type: 'attention.answered',
            subject: request.event.id,
            cause: command.id,
            data: { answer: verdict.answer, via: 'control' },
          });
          emit({
            type: 'attention.resolved',
            subject: request.event.id,
            cause: answered.event.id,
            data: { resolution: 'answered' },
          });
        },
      };
    });
    target.createAck({ type: 'progress.status' });
    const { dispatcher, seen, send } = desk(relay);
    await target.say(request);
    const wrong = dispatcher.respond(request.event, { text: 'perhaps' }, { capture: 'full' });
    await send(wrong.wire);
    const right = dispatcher.respond(request.event, { text: ' Allow ' }, { capture: 'full' });
    await send(right.wire);
    await relay.settle();
    const observed = seen.map(({ event }) => dispatcher.observe(event));
    expect(await wrong.outcome).toMatchObject({ type: 'rejected', reason: 'invalid' });
    expect(await right.outcome).toMatchObject({ type: 'accepted' });
    expect(observed.filter((each) => each?.type === 'outcome')).toEqual([
      { type: 'outcome', command: right.id, via: 'command' },
      { type: 'outcome', command: right.id, via: 'answered' },
    ]);
    const history = await relay.replay();
    expect(types(history).sort()).toEqual(
      [
        'attention.requested',
        'control.attention.respond',
        'control.rejected',
        'control.attention.respond',
        'control.accepted',
        'attention.answered',
        'attention.resolved',
      ].sort(),
    );
    const about = history
      .filter(({ event }) => event.subject === request.event.id)
      .map(({ event }) => event.type);
    expect(about).toEqual(
      expect.arrayContaining([
        'control.attention.respond',
        'attention.answered',
        'attention.resolved',
      ]),
    );
    expect(history.find(({ event }) => event.type === 'attention.answered')?.event.data).toEqual({
      answer: { option: 'allow' },
      via: 'control',
    });
    const validator = new StreamValidator();
    const issues = [...seen.flatMap(({ event }) => validator.push(event)), ...validator.end()];
    expect(issues.filter(({ severity }) => severity === 'error')).toEqual([]);
  });

  it('a retry gets the lost ack again, and subscribers get both copies [C-048, C-019]', async () => {
    const relay = await startRelay();
    let executed = 0;
    const target = relay.target(() => ({
      type: 'accepted',
      execute: () => {
        executed++;
      },
    }));
    await target.say(buildWire({ seq: 0, source: 'aep://test/agent/a1/session/s1' }));
    target.createAck({ type: 'progress.status' });
    const { dispatcher, seen, send } = desk(relay);
    const { wire, id } = dispatcher.command('control.pause', { session: 's1' });
    await send(wire);
    await relay.settle();
    await send(dispatcher.retry(id).wire);
    await relay.settle();
    const acks = seen
      .filter(({ event }) => event.type === 'control.accepted')
      .map(({ json }) => json);
    expect([acks.length, new Set(acks).size, executed]).toEqual([2, 1, 1]);
    expect(target.got).toHaveLength(2);
    expect(types(await relay.replay()).filter((type) => type.startsWith('control.'))).toEqual([
      'control.pause',
      'control.accepted',
    ]);
  });
});

describe('a refused command', () => {
  it.each([
    [
      'unauthorized',
      (relay: Relay): Promise<unknown> =>
        relay
          .connect({ role: 'emitter', capabilities: { control: { accepts: CORE } } })
          .say(buildWire()),
      NOBODY,
    ],
    [
      'no-route',
      (relay: Relay): Promise<unknown> =>
        relay.hub.ingest([buildWire()], { principal: EVERYBODY, via: 'post' }),
      EVERYBODY,
    ],
    [
      'unsupported',
      (relay: Relay): Promise<unknown> => relay.connect({ role: 'emitter' }).say(buildWire()),
      EVERYBODY,
    ],
    [
      'ambiguous',
      async (relay: Relay): Promise<void> => {
        for (const instance of ['one', 'one']) {
          await relay
            .connect({ role: 'emitter', instance, capabilities: { control: { accepts: CORE } } })
            .say(buildWire());
        }
      },
      EVERYBODY,
    ],
  ] as const)(
    'a command that is rejected as %s is in no history and reaches no subscriber, and neither does its rejection [C-035, C-037, C-046]',
    async (code, prepare, who) => {
      const relay = await startRelay();
      const watcher = relay.connect({ role: 'consumer' });
      watcher.connection.subscribe({ id: 'all' });
      await prepare(relay);
      const before = types(await relay.replay());
      const { say } = relay.connect({ role: 'consumer', principal: who });
      await expect(say(commandOf())).rejects.toMatchObject({
        code: 'command-refused',
        refusal: { code },
      });
      expect(types(await relay.replay())).toEqual(before);
      expect(types(watcher.seen)).toEqual(before);
    },
  );

  it('a command from a link is only stored: it claims no session and is not routed', async () => {
    const relay = await startRelay();
    await relay.hub.ingest([buildWire(), commandOf()], { principal: EVERYBODY, via: 'link' });
    expect(relay.router.roster()).toEqual([]);
    expect(types(await relay.replay())).toEqual(['tool.requested', 'control.pause']);
  });
});
