import type { Principal } from '@aepkit/access';
import { adapter as claudeCode } from '@aepkit/adapters/claude-code';
import { adapter as codex } from '@aepkit/adapters/codex';
import type { Sink } from '@aepkit/binding';
import { createDispatcher, type Dispatcher } from '@aepkit/client/control';
import { SILENT_LOGGER } from '@aepkit/endpoint/internal';
import type { AepEvent, Capture, WireEvent } from '@aepkit/envelope';
import { openHistory } from '@aepkit/history';
import {
  createHub,
  createRouter,
  type EventLog,
  type Hub,
  HubError,
  type PeerConnection,
} from '@aepkit/hub';
import { checkEmission, StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { buildWire, tempDir, tick } from '@aepkit/testkit';
import { type FakeClock, fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it, vi } from 'vitest';

import { Approvals, type ApprovalsDeps } from '../../../../src/live/approvals/approvals.js';
import type { PendingApproval } from '../../../../src/live/approvals/holds.js';
import { HookIngest } from '../../../../src/live/ingest/ingest.js';
import type { Sessions } from '../../../../src/live/session/sessions.js';
import { createSessions } from '../../../live/fakes.js';

const OWNER: Principal = {
  name: 'owner',
  scopes: new Set(['emit', 'observe', 'control']),
  authenticated: true,
  isHook: true,
};

const CALL = {
  session_id: 's',
  prompt_id: 'p',
  tool_name: 'Bash',
  tool_input: { command: 'rm -rf build' },
};
const asks = (members: object = {}): object => ({
  ...CALL,
  hook_event_name: 'PermissionRequest',
  cwd: '/',
  ...members,
});
const RAN = { ...CALL, hook_event_name: 'PostToolUse', tool_use_id: 'u', tool_response: 'done' };
const STOPS = { session_id: 's', prompt_id: 'p', turn_id: 'p', hook_event_name: 'Stop' };
let calls = 0;
const callKey = (): string => `01K0000000000000000${String(++calls).padStart(5, '0')}00`;

interface Bench {
  readonly clock: FakeClock;
  readonly hub: Hub;
  sessions: Sessions;
  approvals: Approvals;
  /** Ends the approvals and their claims, as the end of a monitor does. */
  stop(): void;
  /** Ends the approvals and starts new ones, with adapters that know no session. */
  restart(instance?: string): void;
  readonly dispatcher: Dispatcher;
  /** Events of a subscriber. */
  readonly events: AepEvent[];
  readonly texts: string[];
  onEvent: (event: AepEvent) => void;
  /** Makes the next batches fail. */
  failing: boolean;
  /** The next batches wait for it. */
  latch: Promise<undefined> | undefined;
  /** The next batches are in the history, but are confirmed only after this. */
  afterCommit: (() => Promise<unknown>) | undefined;
  /** Takes a call as the route does. */
  hold(
    payload?: object,
    options?: { agent?: string; waitMs?: number; key?: string },
  ): Promise<{
    pending: PendingApproval | undefined;
    request: AepEvent | undefined;
    answer: () => Promise<unknown>;
    key: string;
  }>;
  take(payload: object, agent?: string): Promise<unknown>;
  /** Sends a command. Returns the error code of the hub, or `sent`. */
  send(wire: WireEvent): Promise<string>;
  answer(request: AepEvent, answer: Readonly<Record<string, string>>): Promise<unknown>;
}

let lastCommit: Promise<unknown> = Promise.resolve();

async function bench(
  use: (fixture: Bench) => Promise<void>,
  deps: Partial<ApprovalsDeps> & { ceiling?: Capture } = {},
): Promise<void> {
  await using dir = await tempDir();
  const history = await openHistory({ path: dir.file('history.sqlite'), buffer: 1_000 });
  const { ceiling, ...more } = deps;
  const clock = fakeClock();
  const log: EventLog = {
    ...history,
    append: async (batch, sender) => {
      await fixture.latch;
      if (fixture.failing) throw new Error('disk full');
      const committed = history.append(batch, sender);
      lastCommit = committed;
      if (fixture.afterCommit !== undefined) await committed.then(fixture.afterCommit);
      return await committed;
    },
  };
  const hub = createHub({ events: log, id: 'c', commands: createRouter() });
  const definitions = [claudeCode, codex];
  const adapters = new Map(
    definitions.map((definition) => [
      definition.agent,
      definition.create({ host: 'box', ...(ceiling === undefined ? {} : { ceiling }) }),
    ]),
  );
  const hookIngest = new HookIngest({ adapters, history, hub });
  hookIngest.setObserver({
    onEvents: (name, stored) => fixture.sessions.get(name)?.onEvents(stored),
  });
  const times = new Map(definitions.map(({ agent }) => [agent, 60_000]));
  const start = (instance = 'c1') => {
    const shared = { hookIngest, history, instance, logger: SILENT_LOGGER };
    const sessions = createSessions({ ...shared, hub });
    return { sessions, approvals: new Approvals({ ...shared, sessions, times, ...more }) };
  };
  const events: AepEvent[] = [];
  const texts: string[] = [];
  const sink: Sink = {
    write: ({ deliveries }) => {
      for (const { wire } of deliveries) {
        events.push(wire.event);
        texts.push(wire.json);
        dispatcher.observe(wire.event);
        fixture.onEvent(wire.event);
      }
      return true;
    },
    drained: () => Promise.resolve(),
    exhausted: () => undefined,
    close: () => undefined,
  };
  const dispatcher = createDispatcher({
    source: 'aep://desk/agent/desk',
    agent: 'desk',
    ackWindowMs: Infinity,
  });
  const desk: PeerConnection = {
    id: 'desk',
    principal: OWNER,
    role: 'both',
    agent: 'desk',
    send: () => true,
  };
  hub.connect({ sink, principal: OWNER, peer: desk }).subscribe({ id: 'all' });
  const fixture: Bench = {
    clock,
    hub,
    ...start(),
    stop() {
      void fixture.sessions.close();
    },
    restart(instance) {
      fixture.stop();
      for (const adapter of adapters.values()) adapter.forget('s');
      Object.assign(fixture, start(instance));
    },
    dispatcher,
    events,
    texts,
    onEvent: () => undefined,
    failing: false,
    latch: undefined,
    afterCommit: undefined,
    async hold(payload = asks(), { agent = 'claude-code', waitMs = 60_000, key = callKey() } = {}) {
      const deadline = fixture.approvals.deadline(agent, waitMs, OWNER);
      const record = adapters.get(agent)?.read(payload, {
        idempotencyKey: key,
        isWaiting: deadline !== undefined,
        expiresAt: deadline,
      });
      if (record === undefined) throw new Error(`no adapter of ${agent}`);
      const { events: made, pending } =
        deadline === undefined
          ? {
              events: await hookIngest.take(record, { principal: OWNER, via: 'adapter' }),
              pending: undefined,
            }
          : await fixture.approvals.take(record, deadline, OWNER);
      let found: unknown;
      void pending?.result.then((value) => (found = value));
      return {
        pending,
        key,
        request: made.find(({ event }) => event.type === 'attention.requested')?.event,
        answer: async () => {
          await settle();
          return found;
        },
      };
    },
    take: (payload, agent = 'claude-code') =>
      hookIngest.take(adapters.get(agent)!.read(payload, { idempotencyKey: callKey() }), {
        principal: OWNER,
        via: 'adapter',
      }),
    async send(wire) {
      try {
        await hub.ingest([wire], { principal: OWNER, via: 'connection', connection: desk });
        return 'sent';
      } catch (error) {
        return codeOf(error);
      }
    },
    async answer(request, answer) {
      const { wire, outcome, id } = dispatcher.respond(request, answer);
      const sent = await fixture.send(wire);
      if (sent !== 'sent') dispatcher.refused({ cause: id, code: sent });
      return await outcome;
    },
  };
  try {
    await use(fixture);
  } finally {
    await fixture.sessions.close();
    await hub.close();
    await history.close();
  }
}

function codeOf(error: unknown): string {
  if (!(error instanceof HubError)) throw error;
  return error.refusal?.code ?? error.code;
}

async function settle(): Promise<void> {
  for (let i = 0; i < 20; i++) await lastCommit.then(tick, tick);
}

const types = (events: readonly AepEvent[]): string[] => events.map(({ type }) => type);

describe('a permission prompt that waits', () => {
  it('a pending approval claims its session and announces the commands that it accepts, but other calls claim none [C-061]', async () => {
    await bench(async ({ hub, hold, take }) => {
      await take(asks({ session_id: 'u' }));
      await hold();
      await hold(asks({ session_id: 't', turn_id: 'x' }), { agent: 'codex' });
      const roster = hub
        .connect({
          sink: {
            write: () => true,
            drained: () => Promise.resolve(),
            exhausted: () => undefined,
            close: () => undefined,
          },
          principal: OWNER,
        })
        .roster();
      const control = { accepts: ['control.attention.respond'], ack_window_ms: 10_000 };
      expect(roster).toEqual([
        { session: 's', agent: 'claude-code', instance: 'c1', control },
        { session: 't', agent: 'codex', instance: 'c1', control },
      ]);
    });
  });

  it.each([
    ['claude-code', { option: 'allow' }, 'allow', undefined],
    ['codex', { option: 'deny', text: 'no!' }, 'deny', 'no!'],
    ['claude-code', { text: ' Allow ' }, 'allow', undefined],
    ['claude-code', { text: 'go on then' }, 'deny', 'go on then'],
  ])(
    'a prompt of %s that is answered with %j gets the decision %s [C-016, C-017, C-051, C-058, C-060]',
    async (agent, given, behavior, message) => {
      await bench(async (fixture) => {
        const { request, answer } = await fixture.hold(asks({ turn_id: 'p' }), { agent });
        expect(request?.data?.respond_via).toEqual(['control']);
        const outcome = await fixture.answer(request!, given);
        expect(outcome).toMatchObject({ type: 'accepted' });
        expect(await answer()).toEqual({
          outcome: 'answered',
          decision: { behavior, ...(message === undefined ? {} : { message }) },
        });
        expect(fixture.events.at(-1)).toMatchObject({
          type: 'control.accepted',
          subject: request!.id,
          data: { option: behavior, by: 'desk' },
        });

        await fixture.take(behavior === 'allow' ? RAN : STOPS, agent);
        const [, command, ack, answered, resolved] = fixture.events;
        expect(types(fixture.events).slice(0, 5)).toEqual([
          'attention.requested',
          'control.attention.respond',
          'control.accepted',
          'attention.answered',
          'attention.resolved',
        ]);
        expect([ack?.cause, answered?.cause, resolved?.cause]).toEqual([
          command!.id,
          command!.id,
          answered!.id,
        ]);
        expect([ack?.seq, answered?.seq, resolved?.seq]).toEqual([1, 2, 3]);
        expect([answered?.subject, resolved?.subject]).toEqual([request!.id, request!.id]);
        expect(answered?.data).toEqual({
          answer: { option: behavior, text: message },
          by: 'desk',
          via: 'control',
        });
      });
    },
  );

  it('a pending approval can be answered as soon as a subscriber has seen its request', async () => {
    await bench(async (fixture) => {
      fixture.onEvent = (event) => {
        if (event.type === 'attention.requested') {
          setImmediate(
            () => void fixture.send(fixture.dispatcher.respond(event, { option: 'allow' }).wire),
          );
        }
      };
      const { answer } = await fixture.hold();
      expect(await answer()).toMatchObject({ outcome: 'answered' });
    });
  });

  it.each(['none', 'metadata', 'redacted', 'full'] as const)(
    'a pending approval is answered at the capture level %s, and no content above that level is stored [C-015]',
    async (ceiling) => {
      // The hub lets only a denial through to a request that's marked as partly hidden.
      const isMarked = ceiling === 'metadata' || ceiling === 'redacted';
      await bench(
        async (fixture) => {
          const { request, answer } = await fixture.hold(
            asks({ tool_input: { command: 'echo AKIAIOSFODNN7EXAMPLE hunter-two' } }),
          );
          expect(await fixture.answer(request!, { option: 'perhaps' })).toMatchObject({
            type: isMarked ? 'refused' : 'rejected',
          });
          expect(
            await fixture.answer(request!, {
              option: 'deny',
              text: 'AKIAIOSFODNN7EXAMPLE is no hunter-two',
            }),
          ).toMatchObject({ type: 'accepted' });
          expect(await answer()).toMatchObject({
            outcome: 'answered',
            decision: { behavior: 'deny', message: 'AKIAIOSFODNN7EXAMPLE is no hunter-two' },
          });
          await fixture.take(STOPS);
          const made = fixture.events.filter(
            ({ agent, type }) => agent === 'claude-code' && type !== 'run.finished',
          );
          // At `none` the ack does not say that the answer was a denial, so nothing confirms it.
          expect(made).toHaveLength({ none: 3, metadata: 4, redacted: 4, full: 5 }[ceiling]);
          expect(
            made
              .flatMap((event) => [...validatePayload(event), ...checkEmission(event)])
              .filter(({ severity }) => severity === 'error'),
          ).toEqual([]);
          const text = JSON.stringify(made);
          expect(text.includes('AKIAIOSFODNN7EXAMPLE')).toBe(ceiling === 'full');
          expect(text.includes('hunter-two')).toBe(ceiling === 'full' || ceiling === 'redacted');
          expect(text.includes('"reason":"invalid"')).toBe(ceiling === 'full');
          const validator = new StreamValidator();
          expect(
            [...fixture.events.flatMap((event) => validator.push(event))].filter(
              ({ severity }) => severity === 'error',
            ),
          ).toEqual([]);
        },
        { ceiling },
      );
    },
  );

  it('a pending approval accepts choices for a list of questions', async () => {
    await bench(async (fixture) => {
      const question = (multiSelect: boolean) => ({
        question: 'Which?',
        header: 'H',
        multiSelect,
        options: [{ label: 'a' }, { label: 'b' }],
      });
      const tool_input = { questions: [question(false), question(true)] };
      const call = { ...CALL, tool_name: 'AskUserQuestion', tool_input };
      await fixture.take({ ...call, hook_event_name: 'PreToolUse', tool_use_id: 'q' });
      const { request, answer } = await fixture.hold(asks(call));
      expect(await fixture.answer(request!, { option: 'allow' })).toMatchObject({
        type: 'rejected',
        reason: 'invalid',
      });
      const values = { 1: '2', 2: ['1', '2'] };
      expect(await fixture.answer(request!, { values } as never)).toMatchObject({
        type: 'accepted',
      });
      expect(await answer()).toEqual({
        outcome: 'answered',
        decision: { behavior: 'allow', values },
      });
      await fixture.take({ ...RAN, tool_use_id: 'q', tool_name: 'AskUserQuestion', tool_input });
      expect(fixture.events.find(({ type }) => type === 'attention.answered')?.data).toMatchObject({
        answer: { values },
        via: 'control',
      });
    });
  });

  it('a repeated answer gets the same ack, also after the end of the session [C-019, C-020, C-065]', async () => {
    await bench(async (fixture) => {
      const { request } = await fixture.hold();
      const { wire, outcome } = fixture.dispatcher.respond(request!, { option: 'allow' });
      await fixture.send(wire);
      await outcome;
      await fixture.take(RAN);
      await fixture.take({ session_id: 's', hook_event_name: 'SessionEnd' });
      expect(await fixture.send(wire)).toBe('sent');
      await settle();
      const acks = fixture.texts.filter((text) => text.includes('"control.accepted"'));
      expect([acks.length, new Set(acks).size]).toEqual([2, 1]);
      expect(types(fixture.events).filter((type) => type === 'attention.answered')).toHaveLength(1);
    });
  });

  it.each([
    ['an option that was not offered', { option: 'always' }],
    ['a form', { values: {} }],
    ['nothing', { note: 'x' }],
  ])('a pending approval stays open after an invalid answer: %s [C-018]', async (_, given) => {
    await bench(async (fixture) => {
      const { request, answer } = await fixture.hold();
      expect(await fixture.answer(request!, given as never)).toMatchObject({
        type: 'rejected',
        reason: 'invalid',
      });
      expect(await answer()).toBeUndefined();
      expect(await fixture.answer(request!, { option: 'allow' })).toMatchObject({
        type: 'accepted',
      });
    });
  });

  it('an answer to an unknown request, a closed one, or one of another session is rejected', async () => {
    await bench(async (fixture) => {
      const { request } = await fixture.hold();
      const other = await fixture.hold(asks({ session_id: 't' }));
      expect(await fixture.answer({ ...request!, id: 'else' }, { option: 'allow' })).toMatchObject({
        type: 'rejected',
        reason: 'invalid',
      });
      expect(
        await fixture.answer({ ...other.request!, id: request!.id }, { option: 'allow' }),
      ).toMatchObject({ type: 'rejected', reason: 'invalid' });
      await fixture.answer(request!, { option: 'allow' });
      expect(await fixture.answer(request!, { option: 'deny' })).toMatchObject({
        type: 'rejected',
        reason: 'invalid',
      });
    });
  });

  it('of two answers that arrive together, only the first is accepted', async () => {
    await bench(async (fixture) => {
      const { request, answer } = await fixture.hold();
      const outcomes = await Promise.all(
        ['deny', 'allow'].map((option) => fixture.answer(request!, { option })),
      );
      expect(outcomes).toMatchObject([{ type: 'accepted' }, { type: 'rejected' }]);
      expect(await answer()).toEqual({ outcome: 'answered', decision: { behavior: 'deny' } });
    });
  });

  it('an answer is rejected while another connection claims the session', async () => {
    await bench(async (fixture) => {
      const { request, answer } = await fixture.hold();
      const impostor: PeerConnection = {
        id: 'x',
        principal: OWNER,
        role: 'emitter',
        capabilities: { control: { accepts: ['control.attention.respond'] } },
        send: () => true,
      };
      const connection = fixture.hub.connect({
        sink: {
          write: () => true,
          drained: () => Promise.resolve(),
          exhausted: () => undefined,
          close: () => undefined,
        },
        principal: OWNER,
        peer: impostor,
      });
      await fixture.hub.ingest([buildWire({ session: 's' })], {
        principal: OWNER,
        via: 'connection',
        connection: impostor,
      });
      expect(await fixture.answer(request!, { option: 'allow' })).toEqual({
        type: 'refused',
        code: 'ambiguous',
      });
      expect(await answer()).toBeUndefined();
      connection.close();
      expect(await fixture.answer(request!, { option: 'allow' })).toMatchObject({
        type: 'accepted',
      });
    });
  });
});

describe('a session that is resumed', () => {
  const begins = (source: string) => ({ session_id: 's', hook_event_name: 'SessionStart', source });
  const ends = { session_id: 's', hook_event_name: 'SessionEnd', reason: 'other' };

  it.each([
    ['and has asked before', true],
    ['and never did', false],
  ])('a call with the id of an ended one asks again, and gets an answer: %s', async (_, before) => {
    await bench(async (fixture) => {
      await fixture.take(begins('startup'));
      if (before) {
        const { request, answer } = await fixture.hold();
        expect(await fixture.answer(request!, { option: 'deny' })).toMatchObject({
          type: 'accepted',
        });
        expect(await answer()).toMatchObject({ outcome: 'answered' });
      }
      await fixture.take(ends);
      await fixture.take(begins('resume'));
      const { request, answer } = await fixture.hold();
      expect(await fixture.answer(request!, { option: 'allow' })).toMatchObject({
        type: 'accepted',
      });
      expect(await answer()).toMatchObject({
        outcome: 'answered',
        decision: { behavior: 'allow' },
      });
      expect(
        types(fixture.events).filter(
          (type) => type === 'session.started' || type === 'session.ended',
        ),
      ).toEqual(['session.started', 'session.ended', 'session.started']);
    });
  });
});

describe('the wait of a permission prompt', () => {
  it.each([
    [60_000, 90_000],
    [5_000, 5_000],
  ])(
    'a pending approval uses the shorter timeout of hook and monitor: %i ms',
    async (ms, waitMs) => {
      await bench(async (fixture) => {
        const { request, answer } = await fixture.hold(asks({ turn_id: 'x' }), {
          agent: 'codex',
          waitMs,
        });
        expect(Date.parse(request?.data?.expires_at as string) - Date.now()).toBe(ms);
        await fixture.clock.advance(ms - 1);
        expect(await answer()).toBeUndefined();
        await fixture.clock.advance(1);
        expect(await answer()).toEqual({ outcome: 'expired' });
        const [timeout, again] = fixture.events.slice(-2);
        expect(timeout).toMatchObject({
          type: 'attention.timeout',
          subject: request!.id,
          cause: request!.id,
        });
        // The agent asks in its terminal now.
        expect(again).toMatchObject({
          type: 'attention.requested',
          subject: 'Bash',
          severity: 'notice',
          data: { prompt: request?.data?.prompt, respond_via: ['oob'] },
        });
        expect(again?.data).not.toHaveProperty('expires_at');
        expect(await fixture.answer(request!, { option: 'allow' })).toMatchObject({
          type: 'rejected',
          reason: 'invalid',
        });
        expect(fixture.clock.pending()).toBe(0);
      });
    },
  );

  it('a prompt ends when the agent continues, and its request is closed once', async () => {
    await bench(async (fixture) => {
      await fixture.take({
        session_id: 's',
        prompt_id: 'p',
        hook_event_name: 'UserPromptSubmit',
        prompt: 'x',
      });
      await fixture.take({ ...CALL, hook_event_name: 'PreToolUse', tool_use_id: 'u' });
      const { request, answer } = await fixture.hold();
      await fixture.take({
        ...CALL,
        hook_event_name: 'PostToolUse',
        tool_use_id: 'u',
        tool_response: 'done',
      });
      expect(await answer()).toEqual({ outcome: 'released' });
      await fixture.clock.advance(100_000);
      await settle();
      expect(
        fixture.events.filter(
          ({ subject, type }) => subject === request!.id && /resolved|timeout/.test(type),
        ),
      ).toHaveLength(1);
      expect(await fixture.answer(request!, { option: 'deny' })).toMatchObject({
        type: 'rejected',
        reason: 'invalid',
      });
    });
  });

  it('a prompt waits for an answer that is being stored', async () => {
    await bench(async (fixture) => {
      const { request, answer } = await fixture.hold();
      const latch = Promise.withResolvers<undefined>();
      // The command gets through, but its acknowledgment has to wait.
      fixture.onEvent = () => (fixture.latch = latch.promise);
      const { wire, outcome } = fixture.dispatcher.respond(request!, { option: 'allow' });
      await fixture.send(wire);
      await fixture.clock.advance(60_000);
      expect(await answer()).toBeUndefined();
      latch.resolve(undefined);
      await outcome;
      expect(await answer()).toMatchObject({ outcome: 'answered' });
      expect(types(fixture.events)).not.toContain('attention.timeout');
    });
  });

  it('a prompt ends without an answer if its request is being closed', async () => {
    await bench(async (fixture) => {
      const { answer } = await fixture.hold();
      const latch = Promise.withResolvers<undefined>();
      fixture.latch = latch.promise;
      const ended = fixture.take({ session_id: 's', hook_event_name: 'SessionEnd' });
      await fixture.clock.advance(60_000);
      expect(await answer()).toEqual({ outcome: 'expired' });
      latch.resolve(undefined);
      await ended;
      await settle();
      expect(types(fixture.events)).toEqual([
        'attention.requested',
        'attention.resolved',
        'session.ended',
      ]);
    });
  });

  it('a pending approval ends with the session', async () => {
    await bench(async (fixture) => {
      const { answer } = await fixture.hold();
      await fixture.take({ session_id: 's', hook_event_name: 'SessionEnd' });
      expect(await answer()).toEqual({ outcome: 'released' });
      expect(types(fixture.events)).toContain('attention.resolved');
    });
  });

  it.each([
    [
      'claude-code',
      'the person has answered in the terminal',
      ['attention.answered', 'attention.resolved'],
    ],
    ['codex', 'the terminal may ask now', ['attention.resolved', 'attention.requested']],
  ])('a pending approval ends when the hook command of %s has gone: %s', async (agent, _, ends) => {
    await bench(async (fixture) => {
      const { pending, request, answer } = await fixture.hold(asks({ turn_id: 'x' }), { agent });
      pending?.abandon();
      expect(await answer()).toEqual({ outcome: 'released' });
      await fixture.clock.advance(1000);
      await settle();
      expect(types(fixture.events)).toEqual(['attention.requested', ...ends]);
      expect(await fixture.answer(request!, { option: 'allow' })).toMatchObject({
        type: 'rejected',
        reason: 'invalid',
      });
      expect(fixture.clock.pending()).toBe(0);
    });
  });

  it.each([
    ['the agent may be exiting', 'unknown', true],
    ['its dialog is still there', 'waiting', false],
  ])(
    'a prompt does not count as answered if its hook command ends while %s',
    async (_, state, isExiting) => {
      await bench(async ({ clock, events, hold, sessions }) => {
        const { pending } = await hold();
        const observe = vi.fn(() => ({ state, since: 0 }));
        sessions.all()[0]!.tracker = { observe, mayBeExiting: () => isExiting } as never;
        pending!.abandon();
        await clock.advance(1000);
        await settle();
        expect(events.slice(1)).toMatchObject([
          { type: 'attention.resolved', data: { resolution: 'auto' } },
          { type: 'attention.requested', data: { respond_via: ['oob'] } },
        ]);
        expect(observe).toHaveBeenCalledOnce();
      });
    },
  );

  it('a pending approval ends immediately when the monitor stops, and later commands are rejected', async () => {
    await bench(async (fixture) => {
      const { request, answer } = await fixture.hold();
      fixture.stop();
      expect(await answer()).toEqual({ outcome: 'stopping' });
      expect(
        await fixture.send(fixture.dispatcher.respond(request!, { option: 'allow' }).wire),
      ).toBe('no-route');
      expect(fixture.approvals.deadline('claude-code', 1000, OWNER)).toBeUndefined();
      expect(fixture.clock.pending()).toBe(0);
    });
  });
});

describe('a hook command that loses its connection', () => {
  /** Lets the time pass in which hook commands can reconnect after a start. */
  async function recover({ sessions, clock }: Bench): Promise<void> {
    await sessions.recover();
    await clock.advance(5000);
    await settle();
  }

  it.each<[string, (fixture: Bench, pending: PendingApproval) => void]>([
    ['a restart', (fixture) => fixture.restart()],
    ['a broken connection', (_, pending) => pending.abandon()],
    ['a break that the monitor has not noticed', () => undefined],
  ])('a prompt keeps its id and can be answered after %s', async (_, interrupt) => {
    await bench(async (fixture) => {
      const { key, request, pending } = await fixture.hold();
      interrupt(fixture, pending!);
      const again = await fixture.hold(asks(), { key });
      // The end of the old connection must not end the new wait.
      pending!.abandon();
      await recover(fixture);
      expect(await fixture.answer(request!, { option: 'deny' })).toMatchObject({
        type: 'accepted',
      });
      expect(await again.answer()).toMatchObject({ decision: { behavior: 'deny' } });
      expect(types(fixture.events)).not.toContain('attention.resolved');
    });
  });

  it('an answer right after a start waits for the hook command to reconnect', async () => {
    await bench(async (fixture) => {
      const { key, request } = await fixture.hold();
      await fixture.clock.advance(1000);
      fixture.restart();
      await fixture.sessions.recover();
      // Another question claims the session first.
      await fixture.hold(asks({ tool_input: { command: 'pwd' } }));
      const outcome = fixture.answer(request!, { option: 'deny' });
      await settle();
      const again = await fixture.hold(asks(), { key });
      expect(await outcome).toMatchObject({ type: 'accepted' });
      expect(await again.answer()).toMatchObject({ decision: { behavior: 'deny' } });
    });
  });

  it('an answer during a broken connection waits for the hook command to reconnect', async () => {
    await bench(async (fixture) => {
      const { key, request, pending } = await fixture.hold();
      pending!.abandon();
      const outcome = fixture.answer(request!, { option: 'deny' });
      await settle();
      const again = await fixture.hold(asks(), { key });
      expect(await outcome).toMatchObject({ type: 'accepted' });
      expect(await again.answer()).toMatchObject({ decision: { behavior: 'deny' } });
    });
  });

  it('another input cannot take over a request while its hook command reconnects', async () => {
    await bench(async (fixture) => {
      const write = (content: string): object =>
        asks({ tool_name: 'Write', tool_input: { file_path: '/a', content } });
      const { key, pending } = await fixture.hold(write('reboot'));
      pending!.abandon();
      expect((await fixture.hold(write('harmless'), { key })).pending).toBeUndefined();
    });
  });

  it('a preview lasts exactly as long as a hook command waits', async () => {
    await bench(async ({ approvals, hold, answer }) => {
      const { key, request, pending } = await hold();
      const hasPreview = (session = 's') =>
        approvals.findPreview(session, request!.id) !== undefined;
      expect([hasPreview(), hasPreview('other')]).toEqual([true, false]);
      pending!.abandon();
      expect(hasPreview()).toBe(false);
      await hold(asks(), { key });
      expect(hasPreview()).toBe(true);
      await answer(request!, { option: 'deny' });
      await settle();
      expect(hasPreview()).toBe(false);
    });
  });

  it('deleting a session sends its prompt to the terminal, and stores nothing', async () => {
    await bench(async ({ sessions, events, hold }) => {
      const { answer } = await hold();
      sessions.forget({ agent: 'claude-code', session: 's' });
      expect(await answer()).toEqual({ outcome: 'expired' });
      expect(types(events)).toEqual(['attention.requested']);
    });
  });

  it('a prompt that waits again expires at its first time', async () => {
    await bench(async (fixture) => {
      const { key } = await fixture.hold(asks({ turn_id: 'p' }), { agent: 'codex' });
      await fixture.clock.advance(50_000);
      fixture.restart();
      const { answer } = await fixture.hold(asks({ turn_id: 'p' }), { agent: 'codex', key });
      await fixture.clock.advance(10_000);
      expect(await answer()).toEqual({ outcome: 'expired' });
    });
  });

  it('a request stops offering an answer if its hook command is gone after a restart', async () => {
    await bench(async (fixture) => {
      const { request } = await fixture.hold();
      fixture.restart();
      await recover(fixture);
      expect(fixture.events.slice(1)).toMatchObject([
        { type: 'attention.resolved', subject: request!.id, data: { resolution: 'auto' } },
        { type: 'attention.requested', data: { respond_via: ['oob'], replaces: request!.id } },
      ]);
    });
  });

  it.each([
    ['command', { tool_input: { command: 'ls' } }],
    ['argument', { tool_input: { ...CALL.tool_input, folder: '/' } }],
  ])('a call with the key of a waiting one and another %s does not wait', async (_, members) => {
    await bench(async (fixture) => {
      const { request, key, answer } = await fixture.hold();
      expect((await fixture.hold(asks(members), { key })).pending).toBeUndefined();
      await fixture.answer(request!, { option: 'deny' });
      expect(await answer()).toMatchObject({ outcome: 'answered' });
    });
  });

  it('after a restart, an edit does not get the answer to another edit with its key', async () => {
    const write = (content: string): object =>
      asks({ tool_name: 'Write', tool_input: { file_path: '/a', content } });
    await bench(async (fixture) => {
      const { request, key } = await fixture.hold(write('reboot'));
      fixture.restart();
      await fixture.hold(write('harmless'), { key });
      const { answer } = await fixture.hold(write('reboot'), { key });
      await fixture.answer(request!, { option: 'allow' });
      expect(await answer()).toBeUndefined();
    });
  });

  it('after a restart, a call with the key of a waiting one must fit its stored text', async () => {
    const run = (command: string): object => asks({ tool_input: { command } });
    await bench(
      async (fixture) => {
        const { key } = await fixture.hold(run('TOKEN=a make && TOKEN=b make test'));
        fixture.restart();
        for (const other of ['ls', 'TOKEN=a ls TOKEN=b make test', 'TOKEN=a make && TOKEN=b ls']) {
          expect((await fixture.hold(run(other), { key })).pending).toBeUndefined();
        }
      },
      { ceiling: 'redacted' },
    );
  });

  it('a call with the same key in another session does not end a wait', async () => {
    await bench(async (fixture) => {
      const { request, key, answer } = await fixture.hold();
      await fixture.hold(asks({ session_id: 'other' }), { key });
      await fixture.answer(request!, { option: 'allow' });
      expect(await answer()).toMatchObject({ outcome: 'answered' });
    });
  });

  it('a prompt counts as answered in the terminal if its hook ends during the check after a start', async () => {
    await bench(async ({ sessions, clock, events, hold }) => {
      const { pending } = await hold();
      await sessions.recover();
      await clock.advance(4500);
      pending!.abandon();
      await clock.advance(1000);
      await settle();
      expect(events.slice(1)).toMatchObject([
        { type: 'attention.answered', data: { via: 'oob' } },
        { type: 'attention.resolved', data: { resolution: 'answered' } },
      ]);
    });
  });

  it('a new prompt keeps waiting if it is being stored during the check after a start', async () => {
    await bench(async (fixture) => {
      let recovered: Promise<void> | undefined;
      fixture.afterCommit = async () => {
        fixture.afterCommit = undefined;
        recovered = fixture.sessions.open({ agent: 'claude-code', session: 's' }).recover();
        await tick();
      };
      const { answer } = await fixture.hold();
      await recovered;
      await fixture.clock.advance(5000);
      expect(await answer()).toBeUndefined();
      expect(types(fixture.events)).toEqual(['attention.requested']);
    });
  });

  it('a monitor leaves the requests alone that wait at another one', async () => {
    await bench(async (fixture) => {
      await fixture.hold();
      fixture.restart('central');
      await recover(fixture);
      expect(types(fixture.events)).toEqual(['attention.requested']);
    });
  });

  it('an answer that was sent before a restart is confirmed after it', async () => {
    await bench(async (fixture) => {
      const { request } = await fixture.hold();
      await fixture.answer(request!, { option: 'allow' });
      fixture.restart();
      await recover(fixture);
      await fixture.take(RAN);
      expect(fixture.events[3]).toMatchObject({
        type: 'attention.answered',
        data: { answer: { option: 'allow' }, by: 'desk', via: 'control' },
      });
    });
  });
});

describe('a log that fails', () => {
  it('a failed write leaves the prompt open, and a repeated answer counts as new [C-022, C-023]', async () => {
    await bench(async (fixture) => {
      const { request, answer } = await fixture.hold();
      const { wire, outcome } = fixture.dispatcher.respond(request!, { option: 'allow' });
      const sent = fixture.send(wire);
      fixture.failing = true;
      await sent;
      await settle();
      expect(await answer()).toBeUndefined();
      fixture.failing = false;
      await fixture.send(wire);
      expect(await outcome).toMatchObject({ type: 'accepted' });
      expect(await answer()).toMatchObject({ outcome: 'answered' });
      const seqs = fixture.events.flatMap(({ seq }) => (seq === undefined ? [] : [seq]));
      expect(seqs).toEqual([0, 1]);
    });
  });

  it('a waiting agent continues in time if the log fails', async () => {
    await bench(async (fixture) => {
      const { request, answer } = await fixture.hold();
      fixture.failing = true;
      await fixture.send(fixture.dispatcher.respond(request!, { option: 'allow' }).wire);
      await fixture.clock.advance(60_000);
      expect(await answer()).toEqual({ outcome: 'expired' });
    });
  });
});

describe('a call does not wait', () => {
  it.each([
    ['its agent may not', 'gemini-cli', 1000],
    ['there is no such agent', '__proto__', 1000],
    ['its hook command does not', 'claude-code', 0],
    ['its hook command says no time', 'claude-code', NaN],
  ])('a hook call does not wait if %s', async (_, agent, waitMs) => {
    await bench((fixture) => {
      expect(fixture.approvals.deadline(agent, waitMs, OWNER)).toBeUndefined();
      return Promise.resolve();
    });
  });

  it('at most 64 calls wait. An answer makes room, and a call that could not be stored takes none', async () => {
    await bench(async (fixture) => {
      const { request } = await fixture.hold();
      await Promise.all(
        Array.from({ length: 63 }, (_, index) =>
          fixture.hold(asks({ session_id: `other-${index}` })),
        ),
      );
      expect((await fixture.hold(asks({ session_id: 't' }))).request?.data?.respond_via).toEqual([
        'oob',
      ]);
      await fixture.answer(request!, { option: 'allow' });
      await settle();
      fixture.failing = true;
      await expect(fixture.hold(asks({ session_id: 'u' }))).rejects.toThrow();
      fixture.failing = false;
      expect((await fixture.hold(asks({ session_id: 'u' }))).pending).toBeDefined();
    });
  });

  it('a hook call does not wait if it was stored and answered before', async () => {
    await bench(async (fixture) => {
      const { key, request } = await fixture.hold();
      await fixture.answer(request!, { option: 'allow' });
      expect((await fixture.hold(asks(), { key })).pending).toBeUndefined();
    });
  });

  it('a hook call neither waits nor claims its session if approvals are off for all agents', async () => {
    await bench(
      async (fixture) => {
        const { pending, request } = await fixture.hold();
        expect([pending, request?.data?.respond_via]).toEqual([undefined, ['oob']]);
        expect(await fixture.answer(request!, { option: 'allow' })).toEqual({
          type: 'refused',
          code: 'no-route',
        });
      },
      { times: new Map() },
    );
  });
});

it('each of several pending approvals gets the answer to its own request', async () => {
  await bench(async (fixture) => {
    const all = await Promise.all(
      ['a', 'b', 'c'].map((session_id) => fixture.hold(asks({ session_id }))),
    );
    await fixture.answer(all[2]!.request!, { option: 'allow' });
    await fixture.answer(all[1]!.request!, { option: 'deny' });
    const answers = await Promise.all(all.map(({ answer }) => answer()));
    expect(
      answers.map(
        (each) => (each as { decision?: { behavior: string } } | undefined)?.decision?.behavior,
      ),
    ).toEqual([undefined, 'deny', 'allow']);
  });
});
