import { buildEvent, tick, watchLogger } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import type { HookIngest } from '../../../src/live/ingest/ingest.js';
import { claimOpenTurn } from '../../../src/live/session/claim.js';
import type { SessionPart } from '../../../src/live/session/part.js';
import { fakeLiveSessions } from '../fakes.js';

const named = (session: string) => ({ agent: 'claude-code', session });

/** A full table. Every session has a running agent, and a part that a test can make busy. */
function createFullTable() {
  const live = fakeLiveSessions();
  const part = live.addPart({ create: () => ({ isBusy: false as boolean, close: vi.fn() }) });
  const sessions = Array.from({ length: 256 }, (_, index) => live.set(named(`s${index}`)));
  const evicted = () => sessions.filter(({ isClosed }) => isClosed).map(({ name }) => name.session);
  return { live, sessions, parts: sessions.map((each) => each.part(part)), evicted };
}

describe('the limit of 256 sessions', () => {
  it('a dormant session is evicted before an older one whose agent runs', () => {
    const { live, sessions, parts, evicted } = createFullTable();
    sessions[9]!.tracker = undefined;
    live.set(named('new'));
    expect([evicted(), live.all().length]).toEqual([['s9'], 256]);
    expect(parts[9]!.close).toHaveBeenCalledExactlyOnceWith('dropped');
  });

  it('new sessions evict neither a busy session nor one that was just heard from', () => {
    const { live, parts, evicted } = createFullTable();
    parts[0]!.isBusy = true;
    live.set(named('s1'));
    live.set(named('new'));
    expect(evicted()).toEqual(['s2']);
  });

  it('the oldest session is evicted if all are busy', () => {
    const { live, parts, evicted } = createFullTable();
    for (const part of parts) part.isBusy = true;
    live.set(named('new'));
    expect(evicted()).toEqual(['s0']);
  });

  it("other senders can't push out the owner's agents, and don't pile up", () => {
    const { live, evicted } = createFullTable();
    for (let count = 0; count < 300; count += 1) live.open(named(`foreign-${count}`));
    expect([evicted(), live.all().length]).toEqual([[], 257]);
  });
});

describe('recovery', () => {
  function createRecovering(first: SessionPart['recover'] = () => undefined) {
    const steps: string[] = [];
    const { logger, messages } = watchLogger();
    const add = () => Promise.resolve([]).finally(() => steps.push('claim'));
    const live = fakeLiveSessions({ logger, hookIngest: { add } });
    live.addPart({
      create: () => ({ recover: first }),
      commands: { accepts: () => ['control.cancel'], decide: () => undefined },
    });
    live.addPart({
      create: ({ name }) => ({ recover: () => void steps.push(name.session) }),
      async *findUnfinished() {
        yield* await Promise.resolve([named('saved'), named('unsaved')]);
      },
    });
    return { live, steps, messages, session: live.set(named('saved')) };
  }

  it('parts recover in order, then the session is claimed, and only then takes commands', async () => {
    const first = Promise.withResolvers<undefined>();
    const { steps, session } = createRecovering(() => first.promise);
    void session.recover();
    const event = buildEvent({ type: 'control.cancel', data: {} });
    const prepared = session.prepare(event).then(() => steps.push('command'));
    await tick();
    expect(steps).toEqual([]);
    first.resolve(undefined);
    await prepared;
    expect(steps).toEqual(['saved', 'claim', 'command']);
  });

  it('a session that closes during its recovery is not claimed', async () => {
    const { steps, session } = createRecovering(() => tick());
    await Promise.all([session.recover(), session.close('stopping')]);
    expect(steps).toEqual([]);
  });

  it('each session recovers once, including one that only a part knows of', async () => {
    const { live, steps } = createRecovering();
    await live.recover();
    expect(steps.toSorted()).toEqual(['claim', 'saved', 'unsaved']);
  });

  it("a part that fails to recover doesn't hold up the rest", async () => {
    const { steps, messages, session } = createRecovering(() => Promise.reject(new Error('busy')));
    await session.recover();
    expect(steps).toEqual(['saved', 'claim']);
    expect(messages).toMatchObject([['cannot fully recover a session', {}]]);
  });
});

it('a session that opens after the monitor has stopped is already closed', async () => {
  const live = fakeLiveSessions();
  await live.close();
  expect(live.open(named('late')).isClosed).toBe(true);
});

it('an agent that accepts no commands has no control target', () => {
  expect(fakeLiveSessions().targets.find('claude-code')).toBeUndefined();
});

it("a session is claimed by resending the start of its agent's open turn", async () => {
  const starts = [
    { agent: 'codex', run: 'open' },
    { agent: 'claude-code', run: 'other' },
    { agent: 'claude-code', run: 'open' },
  ].map((event) => ({ event }));
  const add = vi.fn<HookIngest['add']>(async (_, create) =>
    create({ openRun: () => 'open' } as never),
  );
  const session = fakeLiveSessions({ hookIngest: { add } }).set(named('s'));
  await claimOpenTurn(session, { events: () => starts as never }, { find: () => ({}) as never });
  expect(add).toHaveResolvedWith([starts[2]]);
});
