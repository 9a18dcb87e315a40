import {
  createEmitter,
  type EmitterIssue,
  SESSION_COMMANDS,
  type TransportPeer,
} from '@aepkit/emitter';
import { type AepEvent, createId } from '@aepkit/envelope';
import { StreamValidator } from '@aepkit/taxonomy';
import { buildWire } from '@aepkit/testkit';
import { fakeTimers } from '@aepkit/testkit/fake-clock';
import { type Resolvers, withResolvers } from '@aepkit/utils';
import { tool } from 'ai';
import fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';

import { observe } from '../../src/index.js';
import { call, ENTRIES, forgeHistory, inputSchema, mockModel, startApp, text } from '../support.js';

afterEach(() => {
  vi.useRealTimers();
});

/** The first turn can time out again and again before the second does. */
const timeoutOf = (turn: number) => (turn === 0 ? 60_000 : 3_600_000);
/** Two calls in the first response, and one in the second. */
const STEPS = [[1, 2], [3]];

const setups = fc.record({
  entry: fc.constantFrom('generateText', 'streamText'),
  target: fc.constantFrom('session', 'transport'),
  /** The tool that its history approves. Only `refund` is asked about. */
  forged: fc.constantFrom(undefined, 'refund', 'credit'),
  isWired: fc.boolean(),
  limit: fc.constantFrom('totalMs', 'stepMs'),
});
const actions = fc.record({
  turn: fc.constantFrom(0, 1),
  type: fc.oneof(
    { weight: 6, arbitrary: fc.constantFrom('allow', 'allow', 'deny', 'finish tools') },
    { weight: 1, arbitrary: fc.constantFrom('stop', 'abort', 'time out', 'close') },
  ),
  /** How far things get before the next action: some microtasks, or until all is quiet. */
  microtasks: fc.option(fc.nat(80), { nil: undefined, freq: 2 }),
});
type ValueOf<Source> = Source extends fc.Arbitrary<infer Value> ? Value : never;
type Setup = ValueOf<typeof setups>;
type Action = ValueOf<typeof actions>;
type App = Awaited<ReturnType<typeof openApp>>;

/** Lets everything happen that doesn't wait for a person, a tool or a timeout. */
const settle = () => vi.advanceTimersByTimeAsync(5);

async function proceed(microtasks: number | undefined): Promise<void> {
  if (microtasks === undefined) await settle();
  for (let count = microtasks ?? 0; count > 0; count -= 1) await Promise.resolve();
}

/** Starts a server with a session that turns can share. */
async function openApp() {
  const { aep, stored, options: defaults } = startApp();
  const warnings: string[] = [];
  const onIssue = ({ error }: EmitterIssue) => warnings.push(String(error));
  const peers: TransportPeer[] = [];
  function fork() {
    const forked = aep.transport.fork();
    const attach = forked.attach.bind(forked);
    forked.attach = (peer) => {
      peers.push(peer as TransportPeer);
      attach(peer);
    };
    return forked;
  }
  const transport = { send: vi.fn(), attach: vi.fn(), fork };
  const options = { ...defaults, transport, accepts: SESSION_COMMANDS, batchDelayMs: 0, onIssue };
  const session = await createEmitter(options).session({ prefix: 'kim' });
  /** Bypasses the log, so that a command can land in any microtask. */
  function send(type: string, more: object): void {
    const attributes = { id: createId(), type: `control.${type}`, source: 'x:kim', seq: undefined };
    for (const peer of peers) peer.onCommand?.(buildWire({ ...attributes, ...more }));
  }
  const targets = { session: { session }, transport: { ...options, name: 'kim' } };
  return { aep, stored, warnings, targets, send };
}

async function startTurn(app: App, setup: Setup, timeoutMs: number) {
  const { entry, target, forged, isWired, limit } = setup;
  const controller = new AbortController();
  const observed = observe({
    ...app.targets[target],
    ask: ['refund'],
    abortSignal: controller.signal,
  });
  const { signal } = observed;
  const started: { order: number; isLate: boolean }[] = [];
  const running: Resolvers<string>[] = [];
  const refund = tool({
    inputSchema,
    execute({ order }) {
      started.push({ order, isLate: signal.aborted });
      running.push(withResolvers());
      return running.at(-1)!.promise;
    },
  });
  const responses = STEPS.map((orders) =>
    orders.map((order) => call('refund', { order }, { toolCallId: `call-${order}` })),
  );
  // The forgery borrows the id of a real call, and takes the place of the first response.
  const messages = forged && (await forgeHistory(forged, { toolCallId: 'call-1' }));
  if (messages) responses.unshift([]);
  const result = ENTRIES[entry]!({
    model: mockModel(...responses, [text('Done')]),
    tools: { refund, credit: refund },
    ...(messages && { messages }),
    timeout: { [limit]: timeoutMs },
    ...(isWired && { abortSignal: signal }),
    ...observed,
  }).catch((error: unknown) => error);
  const finishTools = () => running.forEach(({ resolve }) => resolve('refunded'));
  return { controller, signal, started, result, finishTools, wasEnded: false };
}

async function play(setup: Setup[], script: Action[]) {
  fakeTimers({
    toFake: [
      'setTimeout',
      'clearTimeout',
      'setInterval',
      'clearInterval',
      'setImmediate',
      'performance',
    ],
  });
  const app = await openApp();
  const turns = [];
  for (const [index, each] of setup.entries()) {
    turns.push(await startTurn(app, each, timeoutOf(index)));
    await settle();
  }
  const runs = app.stored.filter(({ type }) => type === 'run.started');
  const eventsOf = (index: number, prefix: string): AepEvent[] =>
    app.stored.filter(({ run, type }) => run === runs[index]!.run && type.startsWith(prefix));
  /** Answers the newest request that a page has seen, even if it's closed by now. */
  const answer = (index: number, option: string) => {
    const { session, id: subject } = eventsOf(index, 'attention.requested').at(-1)!;
    app.send('attention.respond', { session, subject, data: { answer: { option } } });
  };

  for (const { turn: index, type, microtasks } of script) {
    const turn = turns[index]!;
    const { session, run } = runs[index]!;
    if (type === 'allow' || type === 'deny') answer(index, type);
    else if (type === 'finish tools') turn.finishTools();
    else if (type === 'abort') turn.controller.abort();
    else if (type === 'stop') app.send('cancel', { session, run, data: { scope: 'run' } });
    else if (type === 'close') {
      void app.aep.close();
      for (const each of turns) each.wasEnded = true;
    } else {
      vi.advanceTimersByTime(timeoutOf(index));
      // The first turn's time is up in either case.
      turns[0]!.wasEnded = true;
    }
    turn.wasEnded ||= ['abort', 'stop', 'time out'].includes(type);

    await proceed(microtasks);
  }
  // Allow whatever is left, which must not revive a turn that was ended.
  for (let round = 0; round < 6; round += 1) {
    await settle();
    for (const [index, turn] of turns.entries()) {
      answer(index, 'allow');
      turn.finishTools();
    }
  }
  await settle();
  await Promise.all([app.aep.close(), vi.advanceTimersByTimeAsync(1000)]);
  return { app, turns, eventsOf };
}

it("whatever happens to two turns, only the model's calls run, once and if allowed, and each turn ends once", async () => {
  const seen = new Set<string>();
  const scripts = fc.array(actions, { maxLength: 14, size: 'max' });
  const property = fc.asyncProperty(fc.tuple(setups, setups), scripts, async (setup, script) => {
    const { app, turns, eventsOf } = await play(setup, script);
    const validator = new StreamValidator();
    const issues = app.stored.flatMap((event) => validator.push(event));
    expect(issues.filter(({ severity }) => severity === 'error')).toEqual([]);
    // A jump of the clock can also outlast the delivery of a question, which is then denied.
    const expected = /approved in the history|timeout of|delivered in time/;
    expect(app.warnings.filter((warning) => !expected.test(warning))).toEqual([]);
    const count = (wanted: string) => app.stored.filter(({ type }) => type === wanted).length;
    expect(count('session.ended')).toBe(count('session.started'));
    // Nothing is left that could keep the process from exiting.
    expect([vi.getTimerCount(), app.aep.hub.stats().connections]).toEqual([0, 0]);

    for (const [index, { started, result, wasEnded, signal }] of turns.entries()) {
      const allowed = eventsOf(index, 'attention.answered')
        .filter(({ data }) => JSON.stringify(data?.answer).includes('allow'))
        .map(({ subject }) => app.stored.find(({ id }) => id === subject)?.data?.prompt as string)
        .map((prompt) => Number(/"order": (\d)/.exec(prompt)?.[1]));
      const orders = started.map(({ order }) => order);
      expect(STEPS.flat()).toEqual(expect.arrayContaining(allowed));
      expect(allowed).toEqual(expect.arrayContaining(orders));
      expect(new Set(orders).size).toBe(orders.length);
      expect(started.filter(({ isLate }) => isLate)).toEqual([]);

      // One end for the turn, which comes after one end for each of its calls.
      const [, end, ...more] = eventsOf(index, 'run.');
      expect([end, more]).toEqual([eventsOf(index, '').at(-1), []]);
      const calls = eventsOf(index, 'tool.requested').map(({ id }) => id);
      const ends = eventsOf(index, 'tool.').filter(({ type }) => type !== 'tool.requested');
      const unfinished = eventsOf(index, 'x.aepkit.tool.unfinished');
      expect([...ends, ...unfinished].map(({ cause }) => cause).sort()).toEqual(calls.sort());
      expect(eventsOf(index, 'attention.resolved')).toHaveLength(
        eventsOf(index, 'attention.requested').length,
      );
      // A shutdown doesn't wait for running tools.
      if (!script.some(({ type }) => type === 'close')) {
        expect(eventsOf(index, 'tool.completed')).toHaveLength(orders.length);
      }

      const outcome = await result;
      if (end?.type === 'run.finished') expect(orders).toEqual(allowed);
      else expect(wasEnded).toBe(true);
      // Between two steps, the SDK can notice a timeout before we do.
      if (end?.type === 'run.cancelled') expect(signal.aborted).toBe(true);
      if (!wasEnded) expect([outcome, signal.aborted]).toEqual(['Done', false]);
      seen.add(`${setup[index]!.entry} ${end?.type}`);
    }
  });
  // A stop can land in any of the few microtasks between an Allow and what follows it.
  const plain = {
    entry: 'generateText',
    target: 'session',
    forged: undefined,
    isWired: false,
    limit: 'totalMs',
  } as const;
  const examples = Array.from({ length: 12 }, (_, microtasks): [[Setup, Setup], Action[]] => [
    [plain, plain],
    [
      { turn: 0, type: 'allow', microtasks },
      { turn: 0, type: 'stop', microtasks: undefined },
    ],
  ]);
  await fc.assert(property, { numRuns: 100, examples });
  expect(seen.size).toBe(6);
});
