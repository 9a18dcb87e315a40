import { fakeClock } from '@aepkit/testkit/fake-clock';
import { delay, systemTimers } from '@aepkit/utils';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { type EmitterOptions, type Run, type Transport, TransportError } from '../src/index.js';
import { collect } from './support.js';

const failure = (code: string) => new TransportError(code, { retryable: true, code });

/** An emitter whose endpoint answers after `answerMs`, with `endpoint.error` if that's set. */
async function setUp(answerMs: number, options: Partial<EmitterOptions> = {}, isOptional = false) {
  const clock = fakeClock();
  const endpoint = {
    types: [] as string[],
    error: undefined as Error | undefined,
    refusedType: '',
  };
  const transport: Transport = {
    async send(batch, { signal }) {
      if (!(await delay(systemTimers, answerMs, signal))) throw failure('aborted');
      if (endpoint.error !== undefined) throw endpoint.error;
      if (batch.some(({ event }) => event.type === endpoint.refusedType)) {
        throw failure('bad-request');
      }
      endpoint.types.push(...batch.map(({ event }) => event.type));
    },
    isOptional: () => isOptional,
  };
  const { emitter } = collect({ transport, onLoss() {}, maxBatchEvents: 10, ...options });
  onTestFinished(() => void emitter.close({ timeoutMs: 0 }));
  const session = await emitter.session();

  /** Advances the fake clock until the promise settles, and returns how far. */
  async function timeOf(promise: Promise<unknown>): Promise<number> {
    const start = clock.now();
    let end: number | undefined;
    void Promise.allSettled([promise]).then(() => (end = clock.now()));
    // Calls that only yield to the event loop take no time.
    for (let emitted = -1; end === undefined;) {
      const isBusy = emitted !== emitter.stats().emitted;
      emitted = emitter.stats().emitted;
      await clock.advance(isBusy ? 0 : 10);
    }
    return end - start;
  }
  const emit = (count: number): void => {
    for (let i = 0; i < count; i += 1) session.emit('progress.status');
  };
  return { clock, emitter, session, endpoint, timeOf, emit };
}

const calls = (count: number) => async (run: Run) => {
  for (let i = 0; i < count; i += 1) await run.tool('lookup', {}, () => i);
};
const crash = () => Promise.reject(new Error('no'));
const SMALL = { maxQueuedEvents: 40 };

describe('a burst', () => {
  it('calls that need no I/O lose nothing while the endpoint keeps up', async () => {
    const { emitter, session, endpoint, timeOf } = await setUp(10, SMALL);
    await timeOf(session.run('go', calls(200)).then(() => emitter.close()));
    expect(endpoint.types).toHaveLength(402);
  });

  it('turns that need no I/O lose nothing while the endpoint keeps up', async () => {
    const { emitter, session, endpoint, timeOf } = await setUp(10, SMALL);
    const turns = async () => {
      for (let i = 0; i < 100; i += 1) await session.run('go', () => i);
      await emitter.close();
    };
    await timeOf(turns());
    expect(endpoint.types).toHaveLength(200);
  });

  it('only the size of the queue limits a synchronous burst', async () => {
    const { emitter, emit } = await setUp(10);
    emit(12_000);
    expect(emitter.stats()).toMatchObject({ queued: 12_000 });
  });

  it.each([300, 4900])('an endpoint that takes %i ms sets the pace of a turn', async (ms) => {
    const { emitter, session, endpoint, timeOf } = await setUp(ms, SMALL);
    await timeOf(session.run('go', calls(40)).then(() => emitter.close()));
    expect(endpoint.types).toHaveLength(82);
  });

  it.each([
    ['one reset', failure('network'), 11],
    ['a 429', failure('overloaded'), 3000],
  ])('a turn loses nothing to %s', async (_, error, ms) => {
    const { emitter, session, endpoint, timeOf } = await setUp(10, { ...SMALL, minBackoffMs: 200 });
    endpoint.error = error;
    setTimeout(() => (endpoint.error = undefined), ms);
    await timeOf(session.run('go', calls(50)).then(() => emitter.close()));
    expect(endpoint.types).toHaveLength(102);
  });

  it("a queue that others keep full only holds a turn until what's before it has left", async () => {
    const { session, emit, timeOf } = await setUp(100, SMALL);
    const run = session.startRun();
    emit(29);
    for (const ms of [50, 150, 250]) setTimeout(() => emit(10), ms);
    expect(await timeOf(run.checkpoint())).toBe(300);
  });

  it('an endpoint that hangs holds up turns for five seconds in all, and losses are counted [B-184]', async () => {
    const { clock, emitter, session, timeOf } = await setUp(Infinity, SMALL);
    const first = session.run('go', calls(200));
    await clock.advance(4000);
    expect(await timeOf(Promise.all([first, session.run('go', calls(200))]))).toBe(1000);
    expect(await timeOf(session.run('go', calls(200)))).toBe(0);
    expect(emitter.stats().lost['queue-full']).toBeGreaterThan(0);
  });

  it('in an outage, no turn waits after the second failure, until the endpoint is back', async () => {
    const { emitter, session, endpoint, timeOf } = await setUp(10, SMALL);
    endpoint.error = failure('network');
    await timeOf(session.run('go', calls(30)));
    expect(emitter.stats().failures).toBe(2);
    expect(await timeOf(session.run('go', calls(30)))).toBe(0);
    endpoint.error = undefined;
    await timeOf(emitter.flush());
    const { lost } = emitter.stats();
    await timeOf(session.run('go', calls(100)));
    expect(emitter.stats().lost).toEqual(lost);
  });

  it('a turn that is stopped while it waits starts no more calls', async () => {
    const { session, emit, timeOf } = await setUp(300, SMALL);
    const [stop, execute] = [new AbortController(), vi.fn()];
    emit(30);
    const turn = session.run({ signal: stop.signal }, (run) => run.tool('lookup', {}, execute));
    stop.abort();
    await timeOf(turn);
    expect(execute).not.toHaveBeenCalled();
  });

  it.each([
    ['before a call', (run: Run) => run.checkpoint()],
    ["after the turn's end", (run: Run) => void run.signal],
  ])('an abort ends a wait %s at once', async (_, work) => {
    const { clock, session, emit, timeOf } = await setUp(3000, SMALL);
    const stop = new AbortController();
    emit(30);
    const run = session.startRun({ signal: stop.signal });
    const wait = work(run) ?? session.run({ signal: stop.signal }, () => 1);
    await clock.advance(100);
    stop.abort();
    expect(await timeOf(wait)).toBe(0);
  });
});

describe('a turn that fails', () => {
  it('an error is rethrown once run.failed has arrived, also after a brief outage', async () => {
    const { session, endpoint, timeOf } = await setUp(10);
    endpoint.error = failure('network');
    setTimeout(() => (endpoint.error = undefined), 50);
    const seen = session.run('go', crash).catch(() => endpoint.types.at(-1));
    await timeOf(seen);
    expect(await seen).toBe('run.failed');
  });

  it('an endpoint that hangs holds up a turn for a second, with its error', async () => {
    const { session, timeOf } = await setUp(Infinity);
    expect(await timeOf(session.run('go', (run) => calls(30)(run).then(crash)))).toBe(1000);
  });

  it.each(['network', 'unauthorized'])(
    'after %s, each error still gets one attempt',
    async (code) => {
      const { session, endpoint, timeOf } = await setUp(10, { minBackoffMs: 30_000 });
      endpoint.error = failure(code);
      await timeOf(session.run('go', crash));
      expect(await timeOf(session.run('go', crash))).toBe(10);
      endpoint.error = undefined;
      await timeOf(session.run('go', crash));
      expect(endpoint.types.filter((type) => type === 'run.failed')).toHaveLength(3);
    },
  );

  it("the refusal of an earlier request doesn't use up an error's attempt", async () => {
    const { clock, session, endpoint, timeOf, emit } = await setUp(100);
    endpoint.error = failure('unauthorized');
    setTimeout(() => (endpoint.error = undefined), 150);
    emit(1);
    await clock.advance(50);
    await timeOf(session.run('go', crash));
    expect(endpoint.types.at(-1)).toBe('run.failed');
  });

  it('a turn that has waited for room still has time for its error', async () => {
    const { session, endpoint, timeOf } = await setUp(50, { ...SMALL, maxBatchEvents: 40 });
    const work = (run: Run) => calls(400)(run).then(crash);
    const seen = session.run('go', work).catch(() => endpoint.types.at(-1));
    await timeOf(seen);
    expect(await seen).toBe('run.failed');
  });

  it.each([
    ['unauthorized', false],
    ['network', true],
  ])(
    'after %s (optional endpoint: %s), an error waits for no backoff',
    async (code, isOptional) => {
      const { session, endpoint, timeOf } = await setUp(10, {}, isOptional);
      endpoint.error = failure(code);
      // One request has run.started, and the next is the error's own.
      expect(await timeOf(session.run('go', crash))).toBe(20);
    },
  );
});

it('short flushes still deliver to an endpoint that takes seconds to answer', async () => {
  const { emitter, emit, endpoint, timeOf } = await setUp(3000);
  for (const count of [1, 2]) {
    emit(1);
    while (endpoint.types.length < count) {
      await timeOf(emitter.flush({ timeoutMs: 100 }).then(() => delay(systemTimers, 100)));
    }
  }
  expect(emitter.stats()).toMatchObject({ sent: 2, queued: 0 });
});

describe('close', () => {
  it('close waits for as long as the endpoint keeps accepting Events', async () => {
    const { emitter, emit, timeOf } = await setUp(3000);
    emit(40);
    await timeOf(emitter.close());
    expect(await emitter.close()).toMatchObject({ done: true, lost: 0 });
  });

  it('close gives up five seconds after the last progress', async () => {
    const { emitter, emit, endpoint, timeOf } = await setUp(100);
    emit(40);
    setTimeout(() => (endpoint.error = failure('network')), 150);
    expect(await timeOf(emitter.close())).toBe(5100);
    expect(await emitter.close()).toMatchObject({ done: false, lost: 30 });
  });

  it('a given timeout is final, even for a close that is already waiting', async () => {
    const { emitter, emit, timeOf } = await setUp(300);
    emit(400);
    const first = emitter.close();
    const second = emitter.close({ timeoutMs: 1000 });
    expect(await timeOf(Promise.all([first, second]))).toBe(1000);
    expect(await first).toEqual(await second);
    expect(await first).toMatchObject({ lost: 370 });
  });

  it.each([
    ['unauthorized', 1],
    ['forbidden', 2],
  ])('after %s, close gives up with attempt %i', async (code, failures) => {
    const { emitter, emit, endpoint, timeOf } = await setUp(10);
    endpoint.error = failure(code);
    emit(1);
    await timeOf(emitter.close());
    expect(emitter.stats()).toMatchObject({ failures, lost: { closed: 1 } });
  });

  it.each([undefined, 4000])(
    'close (timeout: %s) tries each Event before it gives up on a 400',
    async (timeoutMs) => {
      const { emitter, session, endpoint, timeOf, emit } = await setUp(10, {
        minBackoffMs: 30_000,
      });
      endpoint.refusedType = 'progress.status';
      emit(150);
      session.end();
      await timeOf(emitter.close({ timeoutMs }));
      expect(endpoint.types).toEqual(['session.ended']);
    },
  );

  it('close gives up on a 400 after a last round of 30 seconds', async () => {
    const { emitter, endpoint, timeOf, emit } = await setUp(400);
    endpoint.error = failure('bad-request');
    emit(200);
    expect(await timeOf(emitter.close())).toBe(35_000);
  });

  it('close delivers if the token has become valid since it was last refused', async () => {
    const { clock, emitter, emit, endpoint, timeOf } = await setUp(10);
    endpoint.error = failure('unauthorized');
    emit(1);
    await clock.advance(20);
    endpoint.error = undefined;
    await timeOf(emitter.close());
    expect(endpoint.types).toHaveLength(1);
  });
});
