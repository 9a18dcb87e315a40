import { DEFAULT_ACK_WINDOW_MS } from '@aepkit/binding/internal';
import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { checkEmission, StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { buildWire, tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';

import { MAX_DECISION_LENGTH, MAX_DECISIONS, MAX_PENDING } from '../../src/control/inbox.js';
import {
  type AckDraft,
  createInbox,
  type Decision,
  type InboxIncident,
  type InboxOptions,
} from '../../src/control/index.js';
import { commandOf, CORE } from './support.js';

/** A target that owns the session `s1`, numbers its Events and remembers what it has sent. */
function testTarget(options: Partial<InboxOptions> = {}) {
  const clock = fakeClock();
  const sent: WireEvent[] = [];
  const incidents: InboxIncident[] = [];
  const asked: AepEvent[] = [];
  const executed: string[] = [];
  let seq = 0;
  const createAck = (draft: AckDraft | Record<string, unknown>): WireEvent =>
    wireEvent({
      aep: '0.1',
      id: `t-${String(seq)}`,
      time: new Date(clock.now()).toISOString(),
      source: 'aep://test/agent/a1/session/s1',
      agent: 'a1',
      seq: seq++,
      ...draft,
    } as AepEvent);
  const inbox = createInbox({
    accepts: CORE,
    owns: (session) => session === 's1',
    decide: (command): Decision | Promise<Decision> => {
      asked.push(command);
      return { type: 'accepted', execute: () => void executed.push(command.id) };
    },
    createAck,
    emit: (ack) => void sent.push(ack),
    onIncident: (incident) => incidents.push(incident),
    ...options,
  });
  return { inbox, clock, sent, incidents, asked, executed, createAck };
}

type TestTarget = ReturnType<typeof testTarget>;

const acks = (sent: readonly WireEvent[]) =>
  sent.map(({ event }) => [event.type, event.cause, event.data?.reason]);

afterEach(() => void vi.restoreAllMocks());

describe('a command', () => {
  it('inbox sends control.accepted with cause and position, then executes the command once [C-007, C-013, C-017, C-016]', () => {
    const order: string[] = [];
    const target = testTarget({
      emit: () => void order.push('ack'),
      decide: () => ({
        type: 'accepted',
        execute: (ack) => void order.push(`execute ${ack.event.id}`),
      }),
    });
    expect(target.inbox.receive(commandOf({ id: 'c1' }))).toBe('decided');
    expect(order).toEqual(['ack', 'execute t-0']);
    const other = testTarget();
    other.inbox.receive(commandOf({ id: 'c1' }));
    expect(other.sent[0]?.event).toEqual({
      aep: '0.1',
      id: 't-0',
      time: '1970-01-01T00:00:00.000Z',
      source: 'aep://test/agent/a1/session/s1',
      agent: 'a1',
      session: 's1',
      seq: 0,
      type: 'control.accepted',
      cause: 'c1',
    });
  });

  it.each(['unauthorized', 'busy', 'refused', 'invalid'] as const)(
    'inbox can reject a command as %s, and does not execute it [C-011, C-014]',
    (reason) => {
      const target = testTarget({ decide: () => ({ type: 'rejected', reason }) });
      target.inbox.receive(commandOf({ id: 'c1' }));
      expect(acks(target.sent)).toEqual([['control.rejected', 'c1', reason]]);
      expect(
        target.sent.flatMap(({ event }) => [...validatePayload(event), ...checkEmission(event)]),
      ).toEqual([]);
    },
  );

  it.each(['control.resume', 'x.acme.control.go', 'control.restart'])(
    'inbox rejects %s as unsupported without asking the target [C-029, C-066, C-056, E-115]',
    (type) => {
      const target = testTarget({ accepts: ['control.pause', 'x.acme.control.stop'] });
      const command =
        type === 'control.restart'
          ? buildWire({ id: 'c1', type, data: undefined })
          : commandOf({ id: 'c1', type });
      target.inbox.receive(command);
      expect(acks(target.sent)).toEqual([['control.rejected', 'c1', 'unsupported']]);
      expect([target.asked, target.executed]).toEqual([[], []]);
    },
  );

  it('inbox never rejects a listed type as unsupported [C-030]', () => {
    const target = testTarget({ accepts: [...CORE, 'x.acme.control.go'] });
    const all = [
      commandOf({ type: 'control.pause' }),
      commandOf({ type: 'control.resume', data: { x: 1 } }),
      commandOf({ type: 'control.cancel', data: {} }),
      commandOf({
        type: 'control.attention.respond',
        data: { answer: { option: 'gone' } },
        subject: 'nobody-knows',
      }),
      commandOf({ type: 'x.acme.control.go' }),
    ];
    for (const each of all) target.inbox.receive(each);
    expect(acks(target.sent).map(([, , reason]) => reason)).toEqual([
      undefined,
      undefined,
      'invalid',
      undefined,
      undefined,
    ]);
  });

  it.each([
    ['no data', 'control.attention.respond', { subject: 'r' }],
    ['no answer', 'control.attention.respond', { subject: 'r', data: {} }],
    ['an empty answer', 'control.attention.respond', { subject: 'r', data: { answer: {} } }],
    [
      'an answer without known members',
      'control.attention.respond',
      { subject: 'r', data: { answer: { toString: 'x' } } },
    ],
    ['no subject', 'control.attention.respond', { data: { answer: { option: 'a' } } }],
    ['no scope', 'control.cancel', {}],
    ['another scope', 'control.cancel', { data: { scope: 'all' } }],
    ['a run without an id', 'control.cancel', { data: { scope: 'run' } }],
  ])(
    'inbox rejects a command with %s as invalid without asking the target',
    (_, type, overrides) => {
      const target = testTarget();
      target.inbox.receive(commandOf({ id: 'c1', type, ...overrides }));
      expect(acks(target.sent)).toEqual([['control.rejected', 'c1', 'invalid']]);
      expect(target.asked).toEqual([]);
    },
  );

  it('inbox accepts unknown members, and a run beside the scope session', () => {
    const target = testTarget();
    target.inbox.receive(commandOf({ data: { reason: 'lunch' } }));
    target.inbox.receive(
      commandOf({ type: 'control.cancel', run: 'r', data: { scope: 'session', extra: 1 } }),
    );
    expect(target.executed).toHaveLength(2);
  });

  it.each([
    ['denies', () => false],
    [
      'fails',
      () => {
        throw new Error('down');
      },
    ],
  ])(
    'inbox rejects a command as unauthorized if the policy of the target %s [C-042, C-064, E-115]',
    (_, authorize) => {
      const target = testTarget({ authorize });
      target.inbox.receive(commandOf({ id: 'c1' }));
      expect(acks(target.sent)).toEqual([['control.rejected', 'c1', 'unauthorized']]);
      expect(target.asked).toEqual([]);
    },
  );

  it('inbox neither answers nor executes a command for a session of another target [C-067]', () => {
    const target = testTarget();
    expect(target.inbox.receive(commandOf({ session: 's2' }))).toBe('not-owned');
    expect([target.sent, target.asked]).toEqual([[], []]);
  });

  it.each([
    { type: 'control.accepted', data: undefined },
    { type: 'tool.requested' },
    { type: 'agent.idle', session: undefined, seq: undefined, data: undefined },
  ])('inbox ignores an Event that is not a command: %j', (overrides) => {
    const target = testTarget();
    expect(target.inbox.receive(buildWire(overrides))).toBe('not-a-command');
    expect(target.sent).toEqual([]);
  });
});

describe('a hello', () => {
  it('inbox announces its types and its ack window [C-061, E-114]', () => {
    expect(testTarget().inbox.control).toEqual({
      accepts: [...CORE],
      ack_window_ms: DEFAULT_ACK_WINDOW_MS,
    });
    expect(
      testTarget({ accepts: ['control.pause', 'control.pause'], ackWindowMs: 500 }).inbox.control,
    ).toEqual({ accepts: ['control.pause'], ack_window_ms: 500 });
  });

  it.each(['control.*', 'control.restart', 'tool.requested', ''])(
    'inbox cannot announce %j',
    (type) => {
      expect(() => testTarget({ accepts: [type] })).toThrow(TypeError);
    },
  );
});

describe('a second delivery', () => {
  it('inbox sends the same ack for a second copy of a command, and decides only once [C-019, C-020, C-010, C-016]', async () => {
    const target = testTarget();
    const command = commandOf();
    target.inbox.receive(command);
    await target.clock.advance(5_000);
    for (let i = 0; i < 3; i++) expect(target.inbox.receive(command)).toBe('duplicate');
    expect(new Set(target.sent.map(({ json }) => json)).size).toBe(1);
    expect(target.sent).toHaveLength(4);
    expect([target.asked.length, target.executed.length]).toEqual([1, 1]);
  });

  it('inbox sends the same nack for a second copy, even if it would accept the command now [C-019, C-020]', () => {
    let willing = false;
    const target = testTarget({
      decide: () => (willing ? { type: 'accepted' } : { type: 'rejected', reason: 'busy' }),
    });
    const command = commandOf();
    target.inbox.receive(command);
    willing = true;
    target.inbox.receive(command);
    expect(target.sent[1]?.json).toBe(target.sent[0]?.json);
    expect(acks(target.sent)[1]?.[2]).toBe('busy');
  });

  it('inbox identifies a command by source and id [C-009]', () => {
    const target = testTarget();
    const one = commandOf({ id: 'same', source: 'aep://one/agent/x' });
    target.inbox.receive(one);
    expect(target.inbox.receive(commandOf({ id: 'same', source: 'aep://two/agent/x' }))).toBe(
      'decided',
    );
    expect(
      target.inbox.receive(
        commandOf({ id: 'same', source: 'aep://one/agent/x', data: { other: 'bytes' } }),
      ),
    ).toBe('duplicate');
    expect(target.executed).toHaveLength(2);
    expect(new Set(target.sent.map(({ event }) => event.id)).size).toBe(2);
  });

  it('inbox sends one ack for all copies that arrive during a decision [C-021]', async () => {
    const decision = Promise.withResolvers<Decision>();
    let asked = 0;
    const target = testTarget({
      decide: () => {
        asked++;
        return decision.promise;
      },
    });
    const command = commandOf();
    expect([1, 2, 3].map(() => target.inbox.receive(command))).toEqual([
      'pending',
      'pending',
      'pending',
    ]);
    expect([target.sent, target.clock.pending()]).toEqual([[], 1]);
    decision.resolve({ type: 'accepted' });
    await tick();
    expect(target.sent).toHaveLength(1);
    expect([asked, target.clock.pending()]).toEqual([1, 0]);
  });

  it('inbox sends the ack again after the session has ended [C-019]', () => {
    let owned = true;
    const target = testTarget({ owns: () => owned });
    const command = commandOf();
    target.inbox.receive(command);
    owned = false;
    expect(target.inbox.receive(command)).toBe('duplicate');
    expect(target.sent).toHaveLength(2);
    expect(target.inbox.receive(commandOf())).toBe('not-owned');
  });

  it('inbox finds the ack if a second copy arrives during execution [C-010]', () => {
    const target: TestTarget = testTarget({
      decide: (command) => ({
        type: 'accepted',
        execute: () => {
          expect(target.inbox.receive(commandOf({ id: command.id, source: command.source }))).toBe(
            'duplicate',
          );
        },
      }),
    });
    target.inbox.receive(commandOf());
    expect(target.sent).toHaveLength(2);
    expect(target.sent[0]?.json).toBe(target.sent[1]?.json);
  });
});

describe('a decision that is confirmed when the ack is made', () => {
  it.each([
    [
      'inbox keeps a decision that confirm does not change',
      () => undefined,
      'control.accepted',
      undefined,
    ],
    [
      'inbox rejects the command if confirm does',
      () => ({ type: 'rejected', reason: 'invalid' }) as const,
      'control.rejected',
      'invalid',
    ],
    [
      'inbox answers busy if confirm throws',
      () => {
        throw new Error('down');
      },
      'control.rejected',
      'busy',
    ],
  ])('%s', async (_, confirm, type, reason) => {
    for (const later of [false, true]) {
      let executed = 0;
      const accepted = {
        type: 'accepted',
        confirm,
        execute: () => {
          executed++;
        },
      } as const;
      const target = testTarget({ decide: () => (later ? Promise.resolve(accepted) : accepted) });
      target.inbox.receive(commandOf({ id: 'c1' }));
      await tick();
      expect(acks(target.sent)).toEqual([[type, 'c1', reason]]);
      expect(executed).toBe(type === 'control.accepted' ? 1 : 0);
      expect(target.incidents.map((incident) => incident.type)).toEqual(
        reason === 'busy' ? ['decide-failed'] : [],
      );
    }
  });
});

describe('the window', () => {
  it('inbox answers busy before the end of its window, and ignores a later decision [C-018, C-016, E-116]', async () => {
    const decision = Promise.withResolvers<Decision>();
    let executed = 0;
    const target = testTarget({ decide: () => decision.promise });
    const command = commandOf();
    target.inbox.receive(command);
    await target.clock.advance(7_999);
    expect(target.sent).toEqual([]);
    await target.clock.advance(1);
    expect(acks(target.sent)).toEqual([['control.rejected', command.event.id, 'busy']]);
    decision.resolve({
      type: 'accepted',
      execute: () => {
        executed++;
      },
    });
    await tick();
    target.inbox.receive(command);
    expect([target.sent.length, executed]).toEqual([2, 0]);
    expect(target.sent[0]?.json).toBe(target.sent[1]?.json);
  });

  it('inbox uses the ack window that it announces', async () => {
    const target = testTarget({ ackWindowMs: 100, decide: () => new Promise(() => undefined) });
    target.inbox.receive(commandOf());
    await target.clock.advance(99);
    expect(target.sent).toHaveLength(1);
  });

  it('inbox requires a finite ack window', () => {
    expect(() => testTarget({ ackWindowMs: Infinity })).toThrow(RangeError);
  });
});

describe('memory', () => {
  it('inbox drops a decision together with its ack, and treats a later copy as new [C-022, C-023]', async () => {
    const target = testTarget({ ackWindowMs: 100 });
    const [one, two, three] = [commandOf(), commandOf(), commandOf()];
    for (const each of [one, two]) target.inbox.receive(each);
    for (let i = 2; i < MAX_DECISIONS; i++) target.inbox.receive(commandOf());
    expect(target.inbox.receive(three)).toBe('overloaded');
    await target.clock.advance(600);
    expect(target.inbox.receive(three)).toBe('decided');
    expect(target.inbox.receive(two)).toBe('duplicate');
    expect(target.inbox.receive(one)).toBe('decided');
    expect(target.executed.filter((id) => id === one.event.id)).toHaveLength(2);
    expect(new Set(target.sent.map(({ event }) => event.id)).size).toBe(MAX_DECISIONS + 2);
  });

  it('inbox accepts no command while all its decisions are recent, because dropping one could execute it twice [C-010]', async () => {
    const target = testTarget();
    for (let i = 0; i < MAX_DECISIONS; i++) target.inbox.receive(commandOf());
    await target.clock.advance(59_999);
    expect(target.inbox.receive(commandOf())).toBe('overloaded');
    expect([target.sent.length, target.executed.length]).toEqual([MAX_DECISIONS, MAX_DECISIONS]);
  });

  it('inbox accepts no command if its remembered decisions are too long', () => {
    const target = testTarget();
    const most = MAX_DECISION_LENGTH / (1024 * 1024);
    const received = Array.from({ length: most }, (_, i) =>
      target.inbox.receive(
        commandOf({ id: String.fromCharCode(97 + i).repeat(1024 * 1024 - 1_000) }),
      ),
    );
    expect(received.indexOf('overloaded')).toBe(target.executed.length);
    expect(target.executed.length).toBeLessThan(most);
  });

  it('inbox answers busy if too many decisions are pending', () => {
    const target = testTarget({ decide: () => new Promise(() => undefined) });
    const received = Array.from({ length: MAX_PENDING + 1 }, () =>
      target.inbox.receive(commandOf()),
    );
    expect([received.indexOf('decided'), target.clock.pending()]).toEqual([
      MAX_PENDING,
      MAX_PENDING,
    ]);
    expect(acks(target.sent).map(([, , reason]) => reason)).toEqual(['busy']);
  });

  it('inbox can drop a decision whose ack was not stored, and treats a later copy as new [C-022, C-023]', () => {
    const target = testTarget();
    const command = commandOf();
    target.inbox.receive(command);
    target.inbox.forget(command);
    target.inbox.forget(commandOf());
    expect([target.inbox.receive(command), target.executed.length]).toEqual(['decided', 2]);
    expect(new Set(target.sent.map(({ event }) => event.id)).size).toBe(2);
  });

  it('inbox cannot drop a pending decision [C-016]', async () => {
    const decision = Promise.withResolvers<Decision>();
    const target = testTarget({ decide: () => decision.promise });
    const command = commandOf();
    target.inbox.receive(command);
    target.inbox.forget(command);
    expect(target.inbox.receive(command)).toBe('pending');
    decision.resolve({ type: 'accepted' });
    await tick();
    expect(target.sent).toHaveLength(1);
  });

  it('inbox sends and executes nothing after close', async () => {
    const decision = Promise.withResolvers<Decision>();
    const target = testTarget({ decide: () => decision.promise });
    target.inbox.receive(commandOf());
    target.inbox.close();
    decision.resolve({ type: 'accepted' });
    await tick();
    expect([target.sent, target.clock.pending(), target.inbox.receive(commandOf())]).toEqual([
      [],
      0,
      'closed',
    ]);
  });
});

describe('failures', () => {
  const boom = (): never => {
    throw new Error('boom');
  };

  it.each([
    ['throws', boom],
    ['rejects', () => Promise.reject(new Error('boom'))],
  ])('inbox answers busy if a decision %s', async (_, decide) => {
    const target = testTarget({ decide: decide });
    target.inbox.receive(commandOf());
    await tick();
    expect(acks(target.sent).map(([, , reason]) => reason)).toEqual(['busy']);
    expect(target.incidents.map(({ type }) => type)).toEqual(['decide-failed']);
  });

  it('inbox executes nothing if the ack cannot be created, and decides again for the next copy [C-016]', () => {
    let broken = true;
    const { createAck } = testTarget();
    const target = testTarget({ createAck: (draft) => (broken ? boom() : createAck(draft)) });
    const command = commandOf();
    target.inbox.receive(command);
    expect([target.sent, target.executed]).toEqual([[], []]);
    broken = false;
    expect(target.inbox.receive(command)).toBe('decided');
    expect([target.sent.length, target.executed.length]).toEqual([1, 1]);
    expect(target.incidents.map(({ type }) => type)).toEqual(['ack-failed']);
  });

  it.each([
    ['throws', boom],
    ['rejects', () => Promise.reject(new Error('boom'))],
  ])('inbox keeps its decision if sending the ack %s, so that a retry gets it', async (_, fail) => {
    let broken = true;
    const sent: WireEvent[] = [];
    const target = testTarget({
      emit: (ack) => (broken ? (fail as () => Promise<void>)() : void sent.push(ack)),
    });
    const command = commandOf();
    target.inbox.receive(command);
    await tick();
    broken = false;
    expect(target.inbox.receive(command)).toBe('duplicate');
    expect([sent.length, target.executed.length]).toEqual([1, 1]);
    expect(target.incidents.map(({ type }) => type)).toEqual(['emit-failed']);
  });

  it('inbox reports errors of execute', async () => {
    const target = testTarget({
      decide: () => ({ type: 'accepted', execute: () => Promise.reject(new Error('boom')) }),
    });
    target.inbox.receive(commandOf({ id: 'c1' }));
    await tick();
    expect(target.incidents).toEqual([
      { type: 'execute-failed', command: 'c1', error: new Error('boom') },
    ]);
  });
});

describe('the detail of a nack', () => {
  const decide = (): Decision => ({ type: 'rejected', reason: 'refused', detail: 'hunter2' });

  it.each([
    [undefined, undefined, undefined, undefined],
    ['metadata', undefined, undefined, undefined],
    ['redacted', undefined, undefined, undefined],
    ['full', undefined, 'full', 'hunter2'],
    ['redacted', (): string => '***', 'redacted', '***'],
    ['metadata', (): string => '***', undefined, undefined],
  ] as const)(
    'a nack at ceiling %s contains only what that level allows [C-015]',
    (capture, redact, level, detail) => {
      const target = testTarget({
        decide,
        ...(capture === undefined ? {} : { capture }),
        ...(redact === undefined ? {} : { redact }),
      });
      target.inbox.receive(commandOf());
      expect(target.sent[0]?.event.capture).toBe(level);
      expect(target.sent[0]?.event.data).toEqual(
        detail === undefined ? { reason: 'refused' } : { reason: 'refused', detail },
      );
      expect(checkEmission(target.sent[0]!.event)).toEqual([]);
    },
  );

  it('inbox sends no data in an ack at capture none', () => {
    const target = testTarget({ decide, capture: 'none' });
    target.inbox.receive(commandOf());
    expect(target.sent[0]?.event).toMatchObject({ type: 'control.rejected', capture: 'none' });
    expect('data' in target.sent[0]!.event).toBe(false);
    const other = testTarget({ capture: 'none' });
    other.inbox.receive(commandOf());
    expect(other.sent[0]?.event).toMatchObject({ type: 'control.accepted', capture: 'none' });
    expect(checkEmission(other.sent[0]!.event)).toEqual([]);
  });
});

describe('any order and number of copies', () => {
  const act = fc.oneof(
    fc.record({
      do: fc.constant('deliver' as const),
      id: fc.nat(4),
      source: fc.nat(1),
      type: fc.constantFrom('control.pause', 'control.resume', 'x.acme.control.go'),
    }),
    fc.record({ do: fc.constant('decide' as const), at: fc.nat(9), yes: fc.boolean() }),
    fc.record({ do: fc.constant('wait' as const), ms: fc.constantFrom(1, 500, 900) }),
  );

  /** Checks all acks of one command, and how often it was executed. */
  function expectOneDecision(id: string, acks: readonly WireEvent[], executions: number): void {
    const first = acks[0]?.event;
    expect(new Set(acks.map(({ json }) => json)).size).toBeLessThanOrEqual(1);
    expect(executions).toBe(first?.type === 'control.accepted' ? 1 : 0);
    expect(first?.data?.reason).not.toBe('timeout');
    expect(first?.data?.reason === 'unsupported').toBe(acks.length > 0 && id.endsWith('resume'));
  }

  it('inbox sends one ack and executes a command at most once, for any order and number of copies [C-016, C-018, C-019, C-020, C-021, C-025]', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(act, { maxLength: 40 }), async (acts) => {
        const open: ((decision: Decision) => void)[] = [];
        const executed = new Map<string, number>();
        const target = testTarget({
          accepts: ['control.pause', 'x.acme.control.go'],
          ackWindowMs: 1_000,
          decide: (command) =>
            new Promise((resolve) => {
              open.push((decision) => {
                resolve(
                  decision.type === 'accepted'
                    ? {
                        type: 'accepted',
                        execute: () =>
                          void executed.set(command.id, (executed.get(command.id) ?? 0) + 1),
                      }
                    : decision,
                );
              });
            }),
        });
        const delivered = new Map<string, { wire: WireEvent; at: number }>();
        for (const each of acts) {
          if (each.do === 'deliver') {
            const id = `${String(each.id)}-${String(each.source)}-${each.type}`;
            const known = delivered.get(id) ?? {
              wire: commandOf({
                id,
                source: `aep://h${String(each.source)}/agent/x`,
                type: each.type,
              }),
              at: target.clock.now(),
            };
            delivered.set(id, known);
            target.inbox.receive(known.wire);
          } else if (each.do === 'decide') {
            open[each.at]?.(
              each.yes ? { type: 'accepted' } : { type: 'rejected', reason: 'refused' },
            );
            await tick();
          } else {
            await target.clock.advance(each.ms);
          }
          // Every command has its ack within its window.
          for (const [id, { at }] of delivered) {
            if (target.clock.now() - at >= 1_000) {
              expect(target.sent.some(({ event }) => event.cause === id)).toBe(true);
            }
          }
        }
        for (const id of delivered.keys()) {
          const acks = target.sent.filter(({ event }) => event.cause === id);
          expectOneDecision(id, acks, executed.get(id) ?? 0);
        }
        const validator = new StreamValidator();
        const issues = [...delivered.values()].flatMap(({ wire }) => validator.push(wire.event));
        expect(
          [...issues, ...target.sent.flatMap(({ event }) => validator.push(event))].filter(
            ({ severity }) => severity === 'error',
          ),
        ).toEqual([]);
      }),
      { numRuns: 60 },
    );
  });
});
