import { DEFAULT_ACK_WINDOW_MS } from '@aepkit/binding/internal';
import { type AepEvent, parseEvent } from '@aepkit/envelope';
import { checkEmission, validatePayload } from '@aepkit/taxonomy';
import { buildEvent, tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it } from 'vitest';

import { REJECT_REASONS } from '../../src/control/acks.js';
import { MAX_COMMANDS } from '../../src/control/correlation.js';
import {
  type CommandOutcome,
  ControlError,
  createDispatcher,
  type Dispatcher,
  type DispatcherOptions,
  type SendRequest,
} from '../../src/control/index.js';
import { CORE, requestOf } from './support.js';

const SOURCE = 'aep://desk/agent/desk';
const TARGET = 'aep://test/agent/a1/session/s1';

function testUploader(options: Partial<DispatcherOptions> = {}) {
  const clock = fakeClock();
  let count = 0;
  const dispatcher = createDispatcher({
    source: SOURCE,
    agent: 'desk',
    createId: () => `c-${String(++count)}`,
    ...options,
  });
  return { clock, dispatcher };
}

function ack(cause: string, overrides: Record<string, unknown> = {}): AepEvent {
  return buildEvent({
    type: 'control.accepted',
    cause,
    source: TARGET,
    data: undefined,
    ...overrides,
  });
}

/** Returns the result of a promise, or `undefined` while it is pending. */
async function now(outcome: Promise<CommandOutcome>): Promise<CommandOutcome | undefined> {
  let found: CommandOutcome | undefined;
  void outcome.then((value) => (found = value));
  await tick();
  return found;
}

const pause = (dispatcher: Dispatcher, request: Partial<SendRequest> = {}) =>
  dispatcher.command('control.pause', { session: 's1', ...request });

describe('a command', () => {
  it('dispatcher creates an ordinary Event for a session, without a position [C-003, C-004, C-005, C-006]', () => {
    const { dispatcher } = testUploader();
    const { wire, id } = dispatcher.command('control.cancel', {
      session: 's1',
      run: 'r1',
      cause: 'why',
      data: { scope: 'run' },
    });
    expect(wire.event).toEqual({
      aep: '0.1',
      id: 'c-1',
      type: 'control.cancel',
      time: expect.stringMatching(/^\d{4}-.*Z$/) as string,
      source: SOURCE,
      agent: 'desk',
      session: 's1',
      run: 'r1',
      cause: 'why',
      data: { scope: 'run' },
    });
    expect(id).toBe('c-1');
    expect(parseEvent(wire.json).event).toEqual(wire.event);
    expect('seq' in wire.event || 'epoch' in wire.event).toBe(false);
  });

  it.each([
    'control.accepted',
    'control.restart',
    'tool.requested',
    'x.acme.tool.go',
    'x.acme.control',
    'control',
    '',
  ])('dispatcher rejects the type %j [C-003, C-056]', (type) => {
    const { dispatcher, clock } = testUploader();
    expect(() => dispatcher.command(type, { session: 's1' })).toThrow(
      expect.objectContaining({ code: 'not-a-command' }),
    );
    expect(clock.pending()).toBe(0);
  });

  it.each([
    [
      'an answer without subject',
      'control.attention.respond',
      { session: 's1', data: { answer: { option: 'a' } } },
    ],
    [
      'an answer without answer',
      'control.attention.respond',
      { session: 's1', subject: 'r', data: {} },
    ],
    ['an answer without data', 'control.attention.respond', { session: 's1', subject: 'r' }],
    ['a cancel command without scope', 'control.cancel', { session: 's1', data: {} }],
    ['a cancel command without data', 'control.cancel', { session: 's1' }],
    [
      'a cancel command with an unknown scope',
      'control.cancel',
      { session: 's1', data: { scope: 'all' } },
    ],
    [
      'a cancel command for a run without id',
      'control.cancel',
      { session: 's1', data: { scope: 'run' } },
    ],
    ['a command without session', 'control.pause', {} as SendRequest],
    ['a command with an empty session', 'control.pause', { session: '' }],
    ['a command with invalid text', 'control.pause', { session: '\ud800' }],
  ])('dispatcher rejects %s [C-049, C-052, C-004]', (_, type, request) => {
    const { dispatcher, clock } = testUploader();
    expect(() => dispatcher.command(type, request)).toThrow(
      expect.objectContaining({ name: 'ControlError', code: 'invalid-command' }),
    );
    expect(clock.pending()).toBe(0);
  });

  it('dispatcher creates valid payloads for each type', () => {
    const { dispatcher } = testUploader();
    const made = [
      dispatcher.command('control.cancel', { session: 's1', data: { scope: 'session' } }),
      dispatcher.command('control.pause', { session: 's1' }),
      dispatcher.command('control.resume', { session: 's1', data: {} }),
      dispatcher.respond(
        requestOf({ kind: 'permission', options: [{ id: 'allow', label: 'Allow' }] }).event,
        { option: 'allow' },
      ),
      dispatcher.command('x.acme.control.rewind', { session: 's1', data: { steps: 3 } }),
    ];
    for (const { wire } of made) {
      expect(
        [...validatePayload(wire.event), ...checkEmission(wire.event)].filter(
          ({ severity }) => severity === 'error',
        ),
      ).toEqual([]);
    }
    expect(new Set(made.map(({ wire }) => wire.event.type))).toEqual(
      new Set([...CORE, 'x.acme.control.rewind']),
    );
  });
});

describe('an answer to a request', () => {
  it('dispatcher.respond copies session, subject and cause from the request [C-049, C-057]', () => {
    const { dispatcher } = testUploader();
    const request = requestOf({
      kind: 'permission',
      options: [{ id: 'allow', label: 'Allow' }],
    }).event;
    const { wire } = dispatcher.respond(request, { option: 'allow' });
    expect(wire.event).toMatchObject({
      type: 'control.attention.respond',
      session: 's1',
      subject: request.id,
      cause: request.id,
      data: { answer: { option: 'allow' } },
    });
  });

  it('dispatcher.respond rejects other Events than requests', () => {
    const { dispatcher } = testUploader();
    expect(() => dispatcher.respond(buildEvent(), { option: 'a' })).toThrow(
      expect.objectContaining({ code: 'invalid-command' }),
    );
  });

  const form = requestOf({
    kind: 'form',
    fields: [
      {
        id: 'env',
        type: 'select',
        label: 'Where',
        choices: [{ id: 'prod', label: 'Production' }],
        other: true,
      },
      { id: 'n', type: 'number', label: 'How many' },
    ],
  }).event;

  it.each([
    ['an option', { option: 'allow' }, undefined],
    ['numbers', { values: { n: 3 } }, undefined],
    ['ids of choices', { values: { env: 'prod' } }, undefined],
    ['text', { text: 'because' }, 'full'],
    ['text in a form', { values: { env: 'elsewhere' } }, 'full'],
  ])(
    'dispatcher uses the capture level that an answer with %s needs [C-050]',
    (_, answer, capture) => {
      const { dispatcher } = testUploader();
      const { wire } = dispatcher.respond(form, answer);
      expect(wire.event.capture).toBe(capture);
      expect(wire.event.data).toEqual({ answer });
      expect(checkEmission(wire.event)).toEqual([]);
    },
  );

  it('dispatcher redacts text but not ids, and sends it at redacted [C-050]', () => {
    const { dispatcher } = testUploader({ redact: (text) => text.replace('hunter2', '***') });
    const { wire } = dispatcher.respond(form, {
      option: 'hunter2',
      text: 'it is hunter2',
      values: { env: 'prod', m: ['hunter2'], n: 4 },
    });
    expect(wire.event).toMatchObject({
      capture: 'redacted',
      data: {
        answer: { option: 'hunter2', text: 'it is ***', values: { env: 'prod', m: ['***'], n: 4 } },
      },
    });
    const cancel = dispatcher.command('control.cancel', {
      session: 's1',
      data: { scope: 'session', reason: 'hunter2' },
    });
    expect(cancel.wire.event).toMatchObject({
      capture: 'redacted',
      data: { scope: 'session', reason: '***' },
    });
  });

  it('dispatcher rejects text below redacted, and at redacted without `redact` [C-050, C-052]', () => {
    const { dispatcher } = testUploader();
    for (const capture of ['none', 'metadata', 'redacted'] as const) {
      expect(() => dispatcher.respond(form, { text: 'secret' }, { capture })).toThrow(
        expect.objectContaining({ code: 'content-above-capture' }),
      );
      expect(() =>
        dispatcher.command('control.cancel', {
          session: 's1',
          capture,
          data: { scope: 'session', reason: 'secret' },
        }),
      ).toThrow(expect.objectContaining({ code: 'content-above-capture' }));
    }
    expect(
      dispatcher.respond(form, { text: 'secret' }, { capture: 'full' }).wire.event.capture,
    ).toBe('full');
  });

  it("a vendor command's text is never labeled redacted [E-102]", () => {
    const { dispatcher } = testUploader();
    const send = (capture: 'redacted' | 'full') =>
      dispatcher.command('x.acme.control.say', { session: 's1', capture, data: { text: 'Hi' } });
    expect(() => send('redacted')).toThrow(
      expect.objectContaining({ code: 'content-above-capture' }),
    );
    expect(send('full').wire.event).toMatchObject({ capture: 'full', data: { text: 'Hi' } });
  });
});

describe('an ack', () => {
  it.each([undefined, {}])(
    'dispatcher reports control.accepted with data %j as accepted, not as done [C-013, C-002]',
    async (data) => {
      const { dispatcher, clock } = testUploader();
      const { id, outcome } = pause(dispatcher);
      const event = ack(id, { data });
      expect(dispatcher.observe(event)).toEqual({
        type: 'ack',
        command: id,
        outcome: { type: 'accepted', ack: event },
        late: false,
      });
      expect(await now(outcome)).toEqual({ type: 'accepted', ack: event });
      expect(clock.pending()).toBe(0);
    },
  );

  it.each(REJECT_REASONS)(
    'dispatcher reports the reason %s as an outcome, not as an error [C-012, C-014]',
    async (reason) => {
      const { dispatcher } = testUploader();
      const { id, outcome } = pause(dispatcher);
      const event = ack(id, { type: 'control.rejected', data: { reason, detail: 'later' } });
      dispatcher.observe(event);
      expect(await now(outcome)).toEqual({ type: 'rejected', reason, detail: 'later', ack: event });
    },
  );

  it.each([undefined, {}, { reason: 'timeout' }, { reason: 7 }, Object.create({ reason: 'busy' })])(
    'dispatcher reports control.rejected with data %j without a reason [C-025]',
    async (data) => {
      const { dispatcher } = testUploader();
      const { id, outcome } = pause(dispatcher);
      dispatcher.observe({ ...ack(id, { type: 'control.rejected', capture: 'none' }), data });
      expect(await now(outcome)).toMatchObject({ type: 'rejected', reason: undefined });
    },
  );

  it('dispatcher does not accept an ack from another session or source [C-047]', async () => {
    const { dispatcher } = testUploader();
    const { id, outcome } = pause(dispatcher, { target: TARGET });
    expect(dispatcher.observe(ack(id, { session: 's2' }))).toEqual({
      type: 'misrouted',
      command: id,
    });
    expect(dispatcher.observe(ack(id, { source: 'aep://else/agent/x' }))).toEqual({
      type: 'misrouted',
      command: id,
    });
    expect(await now(outcome)).toBeUndefined();
  });

  it('dispatcher does not accept a second ack [C-047]', async () => {
    const { dispatcher } = testUploader();
    const { id, outcome } = pause(dispatcher);
    const first = ack(id);
    dispatcher.observe(first);
    expect(
      dispatcher.observe(ack(id, { type: 'control.rejected', data: { reason: 'busy' } })),
    ).toEqual({ type: 'misrouted', command: id });
    expect(dispatcher.observe(first)).toEqual({ type: 'duplicate', command: id });
    expect(await now(outcome)).toMatchObject({ type: 'accepted' });
    expect(dispatcher.outcome(id)).toMatchObject({ type: 'accepted' });
  });

  it('dispatcher ignores acks for commands of other senders', () => {
    const { dispatcher } = testUploader();
    expect(dispatcher.observe(ack('theirs'))).toBeUndefined();
    expect(
      dispatcher.observe(buildEvent({ type: 'control.accepted', data: undefined })),
    ).toBeUndefined();
  });
});

describe('silence', () => {
  it('dispatcher reports a timeout after the ack window, and sends nothing [C-024, C-025]', async () => {
    const { dispatcher, clock } = testUploader();
    const { outcome, id } = pause(dispatcher);
    await clock.advance(9_999);
    expect(await now(outcome)).toBeUndefined();
    await clock.advance(1);
    expect(await now(outcome)).toEqual({ type: 'timeout' });
    expect(dispatcher.outcome(id)).toEqual({ type: 'timeout' });
    expect(clock.pending()).toBe(0);
  });

  it('dispatcher measures the ack window of the target from the last copy', async () => {
    const { dispatcher, clock } = testUploader();
    const { id, outcome } = pause(dispatcher, { ackWindowMs: 100 });
    await clock.advance(99);
    expect(dispatcher.retry(id).outcome).toBe(outcome);
    await clock.advance(99);
    expect(await now(outcome)).toBeUndefined();
    await clock.advance(1);
    expect(await now(outcome)).toEqual({ type: 'timeout' });
  });

  it('dispatcher waits forever if the ack window is Infinity', async () => {
    const { dispatcher, clock } = testUploader({ ackWindowMs: Infinity });
    const { outcome } = pause(dispatcher);
    await clock.advance(1e9);
    expect(await now(outcome)).toBeUndefined();
    expect(clock.pending()).toBe(0);
  });

  it('dispatcher reports an ack that arrives after the timeout', async () => {
    const { dispatcher, clock } = testUploader();
    const { id, outcome } = pause(dispatcher);
    await clock.advance(DEFAULT_ACK_WINDOW_MS);
    const event = ack(id);
    expect(dispatcher.observe(event)).toEqual({
      type: 'ack',
      command: id,
      outcome: { type: 'accepted', ack: event },
      late: true,
    });
    expect(await now(outcome)).toEqual({ type: 'timeout' });
    expect(await dispatcher.retry(id).outcome).toEqual({ type: 'accepted', ack: event });
    expect(dispatcher.outcome(id)).toEqual({ type: 'accepted', ack: event });
  });
});

describe('a retry', () => {
  it('dispatcher.retry returns the same bytes, and a new outcome after a timeout [C-008]', async () => {
    const { dispatcher, clock } = testUploader();
    const first = pause(dispatcher);
    await clock.advance(DEFAULT_ACK_WINDOW_MS);
    const again = dispatcher.retry(first.id);
    expect(again.wire).toBe(first.wire);
    expect(again.wire.event).toMatchObject({ id: 'c-1', source: SOURCE });
    expect(await now(again.outcome)).toBeUndefined();
    dispatcher.observe(ack(first.id));
    expect(await now(again.outcome)).toMatchObject({ type: 'accepted' });
  });

  it('dispatcher.retry works for a refused command [C-039]', async () => {
    const { dispatcher } = testUploader();
    const first = pause(dispatcher);
    dispatcher.refused({ cause: first.id, code: 'ambiguous' });
    const again = dispatcher.retry(first.id);
    expect(again.wire).toBe(first.wire);
    dispatcher.observe(ack(first.id));
    expect([await now(first.outcome), await now(again.outcome)]).toMatchObject([
      { type: 'refused' },
      { type: 'accepted' },
    ]);
  });

  it('dispatcher.retry keeps the answer of an answered command', async () => {
    const { dispatcher, clock } = testUploader();
    const first = pause(dispatcher);
    dispatcher.observe(ack(first.id));
    const again = dispatcher.retry(first.id);
    expect(again.wire).toBe(first.wire);
    expect(await now(again.outcome)).toMatchObject({ type: 'accepted' });
    expect(clock.pending()).toBe(0);
  });

  it('dispatcher.retry returns an answer that arrived late', async () => {
    const { dispatcher, clock } = testUploader();
    const first = pause(dispatcher);
    await clock.advance(DEFAULT_ACK_WINDOW_MS);
    dispatcher.observe(ack(first.id));
    expect(await now(dispatcher.retry(first.id).outcome)).toMatchObject({ type: 'accepted' });
  });

  it('dispatcher.retry throws for an unknown command', () => {
    const { dispatcher } = testUploader();
    expect(() => dispatcher.retry('x')).toThrow(
      expect.objectContaining({ code: 'unknown-command' }),
    );
  });
});

describe('an error frame', () => {
  it.each(['unauthorized', 'unsupported', 'ambiguous', 'no-route', 'invalid-event', 'made-up'])(
    'dispatcher reports an error frame with code %s as refused [C-038]',
    async (code) => {
      const { dispatcher, clock } = testUploader();
      const { id, outcome } = pause(dispatcher);
      expect(dispatcher.refused({ cause: id, code, detail: 'why' })).toBe(true);
      expect(await now(outcome)).toEqual({ type: 'refused', code, detail: 'why' });
      expect(clock.pending()).toBe(0);
    },
  );

  it.each([{}, { cause: 'other' }, { cause: 7 }, { code: 'no-route' }])(
    'dispatcher ignores the error frame %j',
    async (frame) => {
      const { dispatcher } = testUploader();
      const { outcome } = pause(dispatcher);
      expect(dispatcher.refused(frame)).toBe(false);
      expect(await now(outcome)).toBeUndefined();
    },
  );

  it('dispatcher reports an error frame without a valid code as refused', async () => {
    const { dispatcher } = testUploader();
    const { id, outcome } = pause(dispatcher);
    dispatcher.refused({ cause: id, code: 4, detail: {} });
    expect(await now(outcome)).toEqual({ type: 'refused', code: 'unknown' });
  });

  it('dispatcher keeps an ack if a retry is rejected, and replaces a rejection with an ack', async () => {
    const { dispatcher } = testUploader();
    const [one, two] = [pause(dispatcher), pause(dispatcher)];
    dispatcher.observe(ack(one.id));
    expect(dispatcher.refused({ cause: one.id, code: 'no-route' })).toBe(true);
    expect(dispatcher.outcome(one.id)).toMatchObject({ type: 'accepted' });
    dispatcher.refused({ cause: two.id, code: 'no-route' });
    expect(dispatcher.observe(ack(two.id))).toMatchObject({ type: 'ack', late: true });
    expect(dispatcher.outcome(two.id)).toMatchObject({ type: 'accepted' });
  });
});

describe('an outcome', () => {
  it('dispatcher distinguishes an outcome from an ack [C-002, C-059]', () => {
    const { dispatcher } = testUploader();
    const request = requestOf({
      kind: 'permission',
      options: [{ id: 'allow', label: 'Allow' }],
    }).event;
    const { id } = dispatcher.respond(request, { option: 'allow' });
    const accepted = ack(id);
    expect(dispatcher.observe(accepted)).toMatchObject({ type: 'ack' });
    const answered = buildEvent({
      type: 'attention.answered',
      subject: request.id,
      cause: accepted.id,
      data: { answer: { option: 'allow' } },
    });
    const resolved = buildEvent({
      type: 'attention.resolved',
      subject: request.id,
      cause: answered.id,
      data: { resolution: 'answered' },
    });
    expect([answered, resolved].map((event) => dispatcher.observe(event))).toEqual([
      { type: 'outcome', command: id, via: 'ack' },
      { type: 'outcome', command: id, via: 'answered' },
    ]);
    expect(
      dispatcher.observe(buildEvent({ type: 'run.cancelled', cause: 'else', data: undefined })),
    ).toBeUndefined();
  });

  it('dispatcher reports no outcome after a misrouted ack [C-047]', () => {
    const { dispatcher } = testUploader();
    const { id } = pause(dispatcher, { target: TARGET });
    const stray = ack(id, { source: 'aep://else/agent/x' });
    dispatcher.observe(stray);
    expect(
      dispatcher.observe(buildEvent({ type: 'progress.status', cause: stray.id, data: undefined })),
    ).toBeUndefined();
  });
});

describe('bounds', () => {
  it('dispatcher rejects a command if too many are waiting, and drops answered ones, oldest first', () => {
    const { dispatcher, clock } = testUploader();
    const [one, two] = [pause(dispatcher), pause(dispatcher)];
    for (let i = 2; i < MAX_COMMANDS; i++) pause(dispatcher);
    expect(() => pause(dispatcher)).toThrow(expect.objectContaining({ code: 'too-many-commands' }));
    expect(clock.pending()).toBe(MAX_COMMANDS);
    dispatcher.observe(ack(one.id));
    pause(dispatcher);
    expect([dispatcher.outcome(one.id), clock.pending()]).toEqual([undefined, MAX_COMMANDS]);
    expect(() => dispatcher.retry(one.id)).toThrow(ControlError);
    expect(dispatcher.retry(two.id).wire).toBe(two.wire);
  });

  it.each([0, -1, 1.5, NaN])('dispatcher rejects the ack window %s', (bad) => {
    expect(() => testUploader({ ackWindowMs: bad })).toThrow(RangeError);
  });

  it('dispatcher.close ends waiting commands with a timeout, and accepts no more', async () => {
    const { dispatcher, clock } = testUploader();
    const { id, outcome } = pause(dispatcher);
    dispatcher.close();
    expect(await now(outcome)).toEqual({ type: 'timeout' });
    expect(clock.pending()).toBe(0);
    expect(() => pause(dispatcher)).toThrow(expect.objectContaining({ code: 'closed' }));
    expect(() => dispatcher.retry(id)).toThrow(expect.objectContaining({ code: 'closed' }));
  });
});
