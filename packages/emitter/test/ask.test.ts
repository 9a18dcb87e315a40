import { createRedactor } from '@aepkit/redaction';
import { afterEach, expect, it, vi } from 'vitest';

import {
  createEmitter,
  type EmitterOptions,
  memoryTransport,
  TransportError,
} from '../src/index.js';
import { SESSION_COMMANDS } from '../src/options.js';
import { target } from './command-target.js';
import { denialOf, faults, redactorOf } from './support.js';

afterEach(() => {
  vi.useRealTimers();
});

/** An emitter that obeys commands without `onCommand`. */
async function agent(options: Partial<EmitterOptions> = {}) {
  const program = await target(undefined, { accepts: SESSION_COMMANDS, ...options });
  const send = (type: string, id: string, more: object = {}) =>
    program.deliver(program.command({ type: `control.${type}`, id, capture: 'full', ...more }));
  const answer = (id: string, answer: object) =>
    send('attention.respond', id, { subject: program.session.openRequests[0], data: { answer } });
  /** Returns type or phase of each Event that a command has caused, without the ack. */
  const results = (id: string) =>
    program
      .events()
      .filter(({ cause, type }) => cause === id && type !== 'control.accepted')
      .map(({ type, data }) => data?.phase ?? type);
  return { ...program, send, answer, results };
}

it('ask offers allow and deny, stays open after an invalid answer, and rejects after Deny', async () => {
  const { session, answer, events, results } = await agent();
  const decision = denialOf(session.ask('May I?'));
  await answer('wrong', { option: 'maybe' });
  await answer('right', { option: 'deny', text: 'not today' });

  expect(await decision).toEqual({ outcome: 'answered', option: 'deny', text: 'not today' });
  expect(events()[0]?.data).toMatchObject({ kind: 'permission', respond_via: ['control'] });
  expect(events()[0]?.data?.['aepkit.shown_in']).toBeUndefined();
  expect([results('wrong'), results('right')]).toEqual([
    ['control.rejected'],
    ['attention.answered'],
  ]);
  expect(faults(events())).toEqual([]);
});

it.each([
  ['redacted', 'nowhere', 'deny'],
  ['metadata', 'nowhere', 'deny'],
  ['full', undefined, 'allow'],
] as const)(
  'at %s, a question with a secret can be allowed only if all of it is shown',
  async (attention, shownIn, option) => {
    const { session, answer, events } = await agent({ ceilings: { attention } });
    const asking = session.ask('Run API_TOKEN=a8Kq2LmZ9xTw4Rv7 ./deploy?');
    const decision = option === 'allow' ? asking : denialOf(asking);
    await answer('first', { option: 'allow' });
    if (session.openRequests.length > 0) await answer('second', { option: 'deny' });

    expect(await decision).toEqual({ outcome: 'answered', option });
    expect(events()[0]?.data?.['aepkit.shown_in']).toBe(shownIn);
  },
);

it.each([{}, { kind: 'permission' }] as const)(
  'the code after ask(%j) never runs on Deny',
  async (more) => {
    const { session, answer } = await agent();
    const refund = vi.fn();
    const result = session.ask({ prompt: 'Refund?', ...more }).then(refund, String);
    await answer('c', { option: 'deny', text: 'too late' });
    expect(await result).toContain('the user denied the action: too late');
    expect(refund).not.toHaveBeenCalled();
  },
);

it.each([
  { kind: 'input' },
  { options: [{ id: 'deny', label: 'No' }] },
  { kind: 'permission', options: [{ id: 'deny', label: 'No' }] },
  { fields: [{ id: 'name', type: 'string', label: 'Name' }] },
] as const)('a question with %j resolves without an Allow', async (more) => {
  const { session } = await agent();
  const decision = session.ask({ prompt: 'Which?', ...more });
  session.end();
  expect(await decision).toEqual({ outcome: 'dismissed' });
});

it('an unrelated Event whose subject is the request does not end ask', async () => {
  const { session, answer } = await agent();
  const decision = denialOf(session.ask('May I?'));
  const [subject = ''] = session.openRequests;
  session.emit('x.acme.attention.reminded', { subject, data: { answer: { option: 'allow' } } });
  await answer('real', { option: 'deny' });

  expect(await decision).toEqual({ outcome: 'answered', option: 'deny' });
});

it('ask returns the values of a form, also if the ceiling removes them from the Event', async () => {
  const { session, answer, events } = await agent({ ceiling: 'metadata' });
  const fields = [{ id: 'name', type: 'string', label: 'Name' }] as const;
  const decision = session.ask({ prompt: 'Who?', fields });
  await answer('c', { values: { name: 'Ada Lovelace' } });
  expect(await decision).toEqual({ outcome: 'answered', values: { name: 'Ada Lovelace' } });
  expect(JSON.stringify(events())).not.toContain('Lovelace');
});

it('ask closes its question after its time, and rejects a late answer', async () => {
  const { session, send, events, results } = await agent();
  expect(await denialOf(session.ask({ prompt: 'May I?', timeoutMs: 1 }))).toEqual({
    outcome: 'timeout',
  });
  await send('attention.respond', 'late', {
    subject: events()[0]?.id,
    data: { answer: { option: 'allow' } },
  });
  expect(results('late')).toEqual(['control.rejected']);
});

it.each([
  { sleptMs: 300_000, timeoutMs: 300_000, outcome: 'timeout' },
  { sleptMs: 299_999, timeoutMs: 300_000, outcome: 'answered' },
  { sleptMs: 86_400_000, timeoutMs: Infinity, outcome: 'answered' },
])(
  'after a sleep of $sleptMs ms, Allow with a timeout of $timeoutMs ms gives $outcome',
  async ({ sleptMs, timeoutMs, outcome }) => {
    // While a machine sleeps, the date moves on and timers don't.
    vi.useFakeTimers({ toFake: ['Date'] });
    const { session, answer, events, results } = await agent();
    const decision = session.ask({ prompt: 'May I?', timeoutMs }).catch(({ cause }) => cause);
    vi.setSystemTime(Date.now() + sleptMs);
    await answer('allow', { option: 'allow' });

    expect(await decision).toMatchObject({ outcome });
    expect(results('allow')).toEqual([
      outcome === 'timeout' ? 'control.rejected' : 'attention.answered',
    ]);
    expect(faults(events())).toEqual([]);
  },
);

it.each(['signal', 'end', 'release', 'close'] as const)('%s dismisses a question', async (way) => {
  const { emitter, session, events } = await agent();
  const controller = new AbortController();
  const decision = denialOf(session.ask({ prompt: 'May I?', signal: controller.signal }));
  if (way === 'signal') controller.abort();
  else if (way === 'close') await emitter.close();
  else session[way]();

  expect(await decision).toEqual({ outcome: 'dismissed' });
  await emitter.flush();
  expect(events().map(({ type }) => type)).toContain('attention.resolved');
});

it('ask rejects if no answer could reach the emitter', async () => {
  const session = await createEmitter({ agent: 'a', transport: memoryTransport() }).session();
  await expect(session.ask('May I?')).rejects.toMatchObject({ code: 'cannot-ask' });
});

it('ask rejects with the reason of the transport if its question is not delivered', async () => {
  vi.useFakeTimers();
  const memory = memoryTransport();
  memory.fail(new Error('nobody listens'));
  const transport = { ...memory, attach: () => undefined };
  const emitter = createEmitter({ agent: 'a', transport, accepts: SESSION_COMMANDS });
  const session = await emitter.session();
  const failure = session.ask('May I?').catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(11_000);
  expect(await failure).toMatchObject({
    code: 'undelivered',
    message: expect.stringContaining('nobody listens') as string,
  });
  expect(session.openRequests).toEqual([]);
});

it('ask rejects if the endpoint rejects its question', async () => {
  const memory = memoryTransport();
  memory.fail(new TransportError('too large', { retryable: false, index: 0 }));
  const transport = { ...memory, attach: () => undefined };
  const emitter = createEmitter({ agent: 'a', transport, accepts: SESSION_COMMANDS });
  await expect((await emitter.session()).ask('May I?')).rejects.toMatchObject({
    code: 'undelivered',
    message: expect.stringContaining('too large') as string,
  });
});

it('onCommand does not get the answers to ask', async () => {
  const onCommand = vi.fn(() => ({ type: 'accepted' }) as const);
  const { session, answer } = await agent({ onCommand });
  const decision = session.ask('May I?');
  await answer('c', { option: 'allow' });
  expect(await decision).toMatchObject({ option: 'allow' });
  expect(onCommand).not.toHaveBeenCalled();
});

it('without onCommand, the answer to a request that nobody awaits is rejected', async () => {
  const { session, answer, results } = await agent();
  session.emit('attention.requested', { data: { kind: 'input', prompt: 'Name?' } });
  await answer('c', { text: 'Ada' });
  expect(results('c')).toEqual(['control.rejected']);
});

it('a session is paused only when its program waits, and continues after resume [C-054, C-055]', async () => {
  const { session, send, deliver, results } = await agent();
  await session.resumed();
  await send('pause', 'p');
  expect(results('p')).toEqual(['pausing']);

  const continued = vi.fn();
  void session.resumed().then(continued);
  await deliver();
  expect(results('p')).toEqual(['pausing', 'paused']);
  expect(continued).not.toHaveBeenCalled();

  await send('resume', 'r');
  expect(results('r')).toEqual(['working']);
  expect(continued).toHaveBeenCalled();
});

it('a cancel aborts the signal, ends a pause and all questions, and causes the end [C-058]', async () => {
  const { session, send, deliver, results } = await agent();
  const decision = denialOf(session.ask('May I?'));
  await send('pause', 'p');
  const paused = session.resumed();
  await send('cancel', 'c', { data: { scope: 'session', reason: 'enough' } });
  await paused;

  expect(session.signal.reason).toMatchObject({ name: 'AbortError', message: 'enough' });
  expect(await decision).toEqual({ outcome: 'dismissed' });
  expect(await denialOf(session.ask('And now?'))).toEqual({ outcome: 'dismissed' });
  session.end();
  await deliver();
  expect(results('c')).toEqual(['cancelling', 'session.ended']);
});

it('after a cancelled run has ended, the session has a new signal', async () => {
  const { session, send, deliver, results } = await agent();
  session.emit('run.started', { run: 'r1' });
  const { signal } = session;
  await send('cancel', 'c', { run: 'r1', data: { scope: 'run' } });
  session.emit('run.cancelled', { run: 'r1' });
  session.end();
  await deliver();
  expect([signal.aborted, session.signal.aborted]).toEqual([true, false]);
  expect(results('c')).toEqual(['cancelling', 'run.cancelled']);
});

it('the refusal of a call with an email address names piiInQuestions to both sides', async () => {
  const { session, answer, events } = await agent({ ceiling: 'redacted' });
  const call = session.startRun().startTool('send', { to: 'kim@example.com' }).ask();
  await answer('c1', { option: 'allow' });
  expect(JSON.stringify(events().at(-1))).toMatch(/control.rejected.*piiInQuestions/);
  session.emit('attention.timeout', { subject: session.openRequests[0]! });
  await expect(call).rejects.toThrow(/^nobody could allow send.*piiInQuestions/);
});

it.each([
  ['allow', 'control.rejected'],
  ['later', 'attention.resolved'],
])('a partly hidden choice treats the option %s as a server does', async (option, last) => {
  const { session, answer, events } = await agent({ ceiling: 'redacted' });
  const options = ['allow', 'later'].map((id) => ({ id, label: id }));
  void session.ask({ prompt: 'Write to kim@example.com?', options });
  await answer('c1', { option });
  expect(events().at(-1)?.type).toBe(last);
});

it('piiInQuestions leaves an email address in the question, and nowhere else', async () => {
  const { session, answer, events } = await agent({ ceiling: 'redacted', piiInQuestions: true });
  const call = session.startRun().startTool('send', { to: 'kim@example.com' }).ask();
  await answer('c1', { option: 'allow' });
  await call;
  const showing = events().filter((event) => JSON.stringify(event).includes('kim@'));
  expect(showing.map(({ type }) => type)).toEqual(['attention.requested']);
});

it.each([
  ['a rule knows', 'API_TOKEN=a8Kq2LmZ9xTw4Rv7', 'a8Kq2LmZ9xTw4Rv7'],
  ['is configured', 'open sesame', 'sesame'],
  ['the session has seen', 'tiger-42-Zq9', 'tiger'],
])('piiInQuestions still removes a secret that %s, even at full', async (_, text, secret) => {
  const { session, answer, events } = await agent({
    ceiling: 'redacted',
    ceilings: { attention: 'full' },
    piiInQuestions: true,
    redactor: createRedactor({ secretValues: ['open sesame'] }),
  });
  session.startRun('DB_PASSWORD=tiger-42-Zq9');
  void denialOf(session.ask(`Send ${text} to kim@example.com?`));
  await answer('c1', { option: 'allow' });
  expect(events().at(-1)?.type).toBe('control.rejected');
  expect(JSON.stringify(events())).not.toContain(secret);
});

it("piiInQuestions is refused with a redactor that can't keep personal data", async () => {
  const redactor = redactorOf(String);
  await expect(agent({ piiInQuestions: true, redactor })).rejects.toThrow(/keepingPii/);
});
