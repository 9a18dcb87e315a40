import { openHistory } from '@aepkit/history';
import {
  type Commands,
  createRouter,
  type EventLog,
  memoryLog,
  type Names,
  type Sharing,
} from '@aepkit/hub';
import { wantsSession } from '@aepkit/hub/durable';
import { LogError, openFileLog } from '@aepkit/log-jsonl';
import { openPostgresLog } from '@aepkit/log-postgres';
import { gate } from '@aepkit/taxonomy';
import { buildWire, tempDir } from '@aepkit/testkit';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { expect, it, onTestFinished } from 'vitest';

import { checkLog, type LogTarget } from '../../src/log.js';
import { ALL_CHECKS, runTrial } from '../../src/log/check-log.js';

const SHARED = [
  'shared',
  'shared-cursor',
  'shared-offsets',
  'shared-senders',
  'shared-follow',
  'shared-missed',
];
const ROUTER = ['router', 'router-claims', 'router-owner', 'router-leave'];
const DURABLE = [
  'restart',
  'restart-cursor',
  'restart-offsets',
  'close',
  'backfill',
  'restart-follow',
  'restart-sessionless',
  'stale-epoch',
  'old-session',
];
const DUPLICATES = ['old-duplicates', 'late-duplicates'];
const OPERATING = [
  'names',
  'names-race',
  'find-time',
  'erase',
  'erase-prefixes',
  'erase-slash',
  'erase-overlap',
];

const EXAMPLE = '../../../docs/examples/toy-log/index.js';
const toy = (await import(/* @vite-ignore */ EXAMPLE)) as {
  createEngine: () => object;
  openToyLog: (engine: object) => EventLog & { close(): Promise<void> };
};

async function check(open: LogTarget['open']) {
  const results = await Array.fromAsync(checkLog({ open }));
  return {
    failed: results.filter(({ result }) => result === 'failed'),
    skipped: results
      .filter(({ result }) => result === 'skipped')
      .map(({ name }) => name)
      .sort(),
  };
}

function runOnly(name: string, target: LogTarget) {
  const named = ALL_CHECKS.find((each) => each.name === name)!;
  return runTrial(named, target);
}

it.each([
  ['memory', () => memoryLog(), [...DURABLE, ...SHARED, ...ROUTER, ...DUPLICATES, ...OPERATING]],
  ['files', openFileLog, [...SHARED, ...ROUTER]],
  [
    'files, with a small buffer,',
    ({ path }: { path: string }) => openFileLog({ path, buffer: 100, bufferBytes: 100_000 }),
    [...SHARED, ...ROUTER],
  ],
  ['SQLite', openHistory, [...SHARED, ...ROUTER, ...OPERATING]],
])('the log in %s keeps the contract', async (_, open, skipped) => {
  await using dir = await tempDir();
  expect(await check(() => open({ path: dir.file('log') }))).toEqual({
    failed: [],
    skipped: skipped.toSorted(),
  });
});

it('the example of a shared log keeps the contract', async () => {
  const engine = toy.createEngine();
  expect(await check(() => toy.openToyLog(engine))).toEqual({
    failed: [],
    skipped: [...DURABLE, ...DUPLICATES, ...OPERATING].sort(),
  });
});

/** What our own logs have in common beyond the contract, so that one can replace another. */
async function expectCommonApi(
  open: (options: { buffer: number }) => Promise<EventLog & AsyncDisposable>,
) {
  const log = await open({ buffer: 7 });
  await log[Symbol.asyncDispose]();
  expect(log.buffer).toBe(7);
  const append = log.append([buildWire()]);
  await expect(append).rejects.toBeInstanceOf(LogError);
  await expect(append).rejects.toMatchObject({ code: 'closed' });
}

it('the logs in memory and in files have the same options and errors', async () => {
  await expectCommonApi((options) => Promise.resolve(memoryLog(options)));
  await using dir = await tempDir();
  await expectCommonApi((options) => openFileLog({ path: dir.file('log'), ...options }));
});

it('the log in PostgreSQL keeps all of the contract', async ({ skip }) => {
  skip(!hasPostgres, 'needs PostgreSQL');
  const { url, password, remove } = await startPostgres();
  onTestFinished(remove);
  expect(await check(() => openPostgresLog({ url, password }))).toEqual({
    failed: [],
    skipped: [],
  });
  await expectCommonApi((options) => openPostgresLog({ url, password, ...options }));
});

/** Lowers Events as they're replayed, which is right unless a mistake is given. */
function erasing(
  log: EventLog,
  {
    keepsText = false,
    ignoresDryRun = false,
    covers = (name: string, prefix: string) => wantsSession({ sessionPrefixes: [prefix] }, name),
  },
): Pick<EventLog, 'erase' | 'replay'> {
  const erased = new Set<string>();
  return {
    async erase(prefix, { dryRun = false } = {}) {
      const steps = (await Array.fromAsync(log.replay({ type: 'all' }, log.offset()))).flat();
      const events = steps
        .flatMap((step) => (step.type === 'event' ? step.wire.event : []))
        .filter(({ id, session = '' }) => covers(session, prefix) && !erased.has(id))
        .filter(({ capture, data }) => capture !== 'none' || data !== undefined);
      if (!dryRun || ignoresDryRun) for (const { id } of events) erased.add(id);
      return { events: events.length, sessions: new Set(events.map((e) => e.session)).size };
    },
    async *replay(from, upTo, hint) {
      for await (const chunk of log.replay(from, upTo, hint)) {
        yield chunk.map((step) =>
          step.type === 'event' && erased.has(step.wire.event.id) && !keepsText
            ? { ...step, wire: gate(step.wire, 'none') }
            : step,
        );
      }
    },
  };
}

it.each(['erase', 'erase-prefixes', 'erase-slash', 'erase-overlap'])(
  'the check %s passes a log in memory that erases',
  async (name) => {
    const log = memoryLog();
    const open = () => ({ ...log, ...erasing(log, {}) });
    expect(await runOnly(name, { open })).toMatchObject({ result: 'passed' });
  },
);

/** Names that are right unless calls overlap. */
function racyNames(): Names {
  const texts = new Map<string, string>();
  const get = async (name: string) => texts.get(name);
  return {
    get,
    list: async () => texts,
    async compareAndSet(name, expected, next) {
      if ((await get(name)) !== expected) return false;
      if (next === undefined) texts.delete(name);
      else texts.set(name, next);
      return true;
    },
  };
}

it.each<[string, (log: EventLog) => Partial<EventLog>]>([
  ['commit-order', (log) => ({ append: (batch) => log.append(batch.toReversed()) })],
  [
    'duplicates',
    (log) => ({ append: async (batch) => (await log.append(batch)).map(() => 'admitted') }),
  ],
  [
    'exact-text',
    (log) => ({
      append: (batch) =>
        log.append(batch.map(({ event }) => ({ event, json: JSON.stringify(event) }))),
    }),
  ],
  ['replay-order', (log) => ({ replay: (from) => log.replay(from, Infinity) })],
  ['senders', () => ({ findOwner: async () => undefined })],
  ['senders', () => ({ findSessions: async () => [] })],
  ['flood', (log) => ({ append: (batch) => log.append(batch) })],
  ['command-ids', () => ({ findOriginal: async () => undefined })],
  ['cursor', (log) => ({ resolveCursor: async () => ({ offset: log.offset(), hasGap: false }) })],
  ['forged-cursor', () => ({ resolveCursor: async () => ({ offset: 0, hasGap: true }) })],
  ['find-offset', (log) => ({ findOffset: async () => log.offset() - 1 })],
  ['missed', () => ({ missed: async () => undefined })],
  [
    'many-sessions',
    (log) => ({
      replay: (from, upTo) =>
        log.replay(from.type === 'offset' ? { ...from, skipEvicted: true } : from, upTo),
    }),
  ],
  [
    'depth',
    (log) => ({ append: (batch) => log.append(batch.filter(({ event }) => event.seq !== 2)) }),
  ],
  [
    'session-prefixes',
    (log) => ({
      replay: (from, upTo, { sessionPrefixes = [] } = {}) =>
        log.replay(from, upTo, { sessions: new Set(sessionPrefixes) }),
    }),
  ],
  ['overlapping-replay', (log) => ({ replay: (from, upTo) => log.replay(from, upTo - 1) })],
  [
    'first-cursor',
    (log) => ({ resolveCursor: async () => ({ offset: log.offset(), hasGap: true }) }),
  ],
  [
    'unanchored',
    (log) => ({
      append: (batch) => log.append(batch.filter(({ event }) => event.seq !== undefined)),
    }),
  ],
  ['bookmarks', () => ({ setBookmark: async () => undefined })],
  [
    'sessionless',
    (log) => ({ append: (batch) => log.append(batch.filter(({ event }) => event.session)) }),
  ],
  ['restart-sessionless', () => ({ durable: true })],
  ['stale-epoch', () => ({ durable: true })],
  ['restart', () => ({ durable: true })],
  ['restart-offsets', () => ({ durable: true })],
  ['old-duplicates', () => ({ deduplicatesAll: true })],
  ['late-duplicates', () => ({ deduplicatesAll: true })],
  ['old-session', () => ({ durable: true })],
  ['restart-cursor', () => ({ durable: true })],
  ['names', () => ({ names: { ...racyNames(), list: async () => new Map() } })],
  ['names', () => ({ names: racyNames(), durable: true })],
  ['erase', (log) => erasing(log, { keepsText: true })],
  ['erase', (log) => erasing(log, { ignoresDryRun: true })],
  ['erase-prefixes', (log) => erasing(log, { covers: (name, start) => name.startsWith(start) })],
  [
    'erase-slash',
    (log) => erasing(log, { covers: (name, start) => `${name}/`.startsWith(`${start}/`) }),
  ],
  ['erase-overlap', (log) => erasing(log, { keepsText: true })],
  ['names-race', () => ({ names: racyNames() })],
  ['find-time', () => ({ findTime: async () => Date.now() })],
  ['find-time', () => ({ findTime: async () => undefined })],
])('the check %s catches a log that breaks its rule', async (name, mistake) => {
  const open = () => {
    const log = memoryLog({ maxSessions: 1000 });
    return { ...log, ...mistake(log) };
  };
  expect(await runOnly(name, { open })).toMatchObject({ result: 'failed' });
});

it('a log that lacks a required member fails every check, and none is skipped', async () => {
  const results = await Array.fromAsync(
    checkLog({ open: () => ({ ...memoryLog(), missed: undefined as never }) }),
  );
  expect(new Set(results.map(({ result, detail }) => `${result}: ${detail}`))).toEqual(
    new Set(['failed: the log lacks missed. See EventLog in @aepkit/hub']),
  );
});

/** Adds `shift` to every offset, consistently within one process. */
function shiftOffsets(log: EventLog, shift: number): Partial<EventLog> {
  return {
    offset: () => log.offset() + shift,
    onCommit: (listener) =>
      log.onCommit((batch) => listener({ ...batch, offset: batch.offset + shift })),
    async *replay(from, upTo, hint) {
      const start = from.type === 'offset' ? { ...from, offset: from.offset - shift } : from;
      for await (const chunk of log.replay(start, upTo - shift, hint)) {
        yield chunk.map((step) =>
          step.type === 'event' && step.offset !== undefined
            ? { ...step, offset: step.offset + shift }
            : step,
        );
      }
    },
  };
}

type RouterOptions = Parameters<Sharing['createRouter']>[0];

/** Replaces a log's router. */
const routedBy =
  (create: (log: EventLog, options: RouterOptions) => Commands) => (log: EventLog) => ({
    shared: { ...log.shared, createRouter: (options: RouterOptions) => create(log, options) },
  });

/** Replaces methods of a log's router. */
const withRouter = (mistake: (router: Commands) => Partial<Commands>) =>
  routedBy((log, options) => {
    const router = log.shared!.createRouter(options);
    const bound = (['hello', 'route', 'storeAs'] as const).map((key) => [
      key,
      router[key]?.bind(router),
    ]);
    return Object.assign(router, mistake(Object.fromEntries(bound) as Commands));
  });

it.each<[string, string, (log: EventLog, number: number) => object]>([
  ['commit-order', 'has offsets of 16 digits', (log) => shiftOffsets(log, 1e15)],
  ['shared-offsets', 'has its own offsets', (log, number) => shiftOffsets(log, number * 1e6)],
  ['shared-senders', 'leaves owners to the hub', () => ({ findOwner: undefined })],
  ['router', 'only routes locally', routedBy((_, options) => createRouter(options))],
  ['router', 'stores typed text', withRouter(() => ({ storeAs: () => undefined }))],
  [
    'router',
    'delivers twice',
    withRouter((router) => ({
      hello: (peer) =>
        router.hello({ ...peer, send: (wire) => [wire, wire].forEach((each) => peer.send(each)) }),
    })),
  ],
  [
    'router',
    'delivers before the commit',
    routedBy((log, options) => {
      const { append } = { ...log };
      log.append = async (batch, sender) => {
        void append(batch, sender);
        return ['admitted'];
      };
      return log.shared!.createRouter(options);
    }),
  ],
  ['router-claims', 'never probes', routedBy((log) => log.shared!.createRouter())],
  [
    'router-owner',
    'ignores the owner',
    withRouter((router) => ({ route: (command, from) => router.route(command, from) })),
  ],
  ['router-leave', 'keeps its claims', () => ({ close: undefined })],
])('the check %s catches a shared log that %s', async (name, _, mistake) => {
  const engine = toy.createEngine();
  let opened = 0;
  const open = () => {
    const log = toy.openToyLog(engine);
    opened += 1;
    return { ...log, ...mistake(log, opened) };
  };
  expect(await runOnly(name, { open, timeoutMs: 1000 })).toMatchObject({ result: 'failed' });
});
