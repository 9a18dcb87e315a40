import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { type AepEvent, SEVERITIES, severityOf } from '@aepkit/envelope';
import type { ReplayFrom, ReplayHint } from '@aepkit/hub';
import { replayRemaining } from '@aepkit/hub/internal';
import { wantsSession } from '@aepkit/replay-buffer/internal';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';

import type { FileLog } from '../../src/index.js';
import { countScans, event, range, seqsOf, setup } from '../support.js';

const FROM_START: ReplayFrom = { type: 'offset', offset: 0 };
const SEVERE: ReplayHint = { severities: new Set(['warning', 'error', 'critical']) };

const indexFiles = (path: string) => globSync(join(path, 'index/*')).sort();

async function find(log: FileLog, hint: ReplayHint, from = FROM_START) {
  return seqsOf((await Array.fromAsync(log.replay(from, log.offset(), hint))).flat());
}

/** Stores an Event with each set of attributes, and returns a log without a cache. */
async function store(attributes: readonly object[], { where = 'in a file', pageRows = 256 } = {}) {
  const { open, path } = await setup();
  const onError = vi.fn();
  const options = { bufferBytes: 1, pageSizes: { pageRows }, onError };
  const first = await open(options);
  await first.append(attributes.map((each, seq) => event(seq, each)));
  if (where === 'in memory') return { log: first, path, onError };
  await first.close();
  return { log: await open(options), path, onError };
}

describe.each(['in memory', 'in a file'])('an index %s', (where) => {
  it.each<[string, ReplayHint, number[]]>([
    ['a type', { typePrefixes: ['tool.failed'] }, [1, 4]],
    ['overlapping types', { typePrefixes: ['tool.failed', 'tool.'] }, [0, 1, 3, 4]],
    ['high severities', SEVERE, [1, 2]],
    ['the default severity', { severities: new Set(['info']) }, [0, 3]],
    ['a type and severities', { ...SEVERE, typePrefixes: ['run.'] }, [2]],
    ['a session and a type', { sessions: new Set(['s1']), typePrefixes: ['tool.failed'] }, [1]],
    ['an unknown type', { typePrefixes: ['tool.denied'] }, []],
    ['no type', { typePrefixes: [] }, []],
    ['no severity', { severities: new Set() }, []],
  ])('reads only the Events of %s', async (_, hint, seqs) => {
    const attributes = [
      { type: 'tool.completed' },
      { type: 'tool.failed', severity: 'error' },
      { type: 'run.failed', severity: 'critical' },
      { type: 'tool.completed', severity: 'info' },
      { type: 'tool.failed', severity: 'debug', session: 's2' },
      { type: 'agent.heartbeat', severity: 'error', session: undefined, seq: undefined },
    ];
    const { log } = await store(attributes, { where, pageRows: 1 });
    const scans = countScans();
    expect(await find(log, hint)).toEqual(seqs);
    expect(await find(log, hint, { type: 'offset', offset: 2 })).toEqual(seqs.filter((n) => n > 1));
    if (hint.sessions === undefined) expect(await find(log, hint, { type: 'all' })).toEqual(seqs);
    expect(scans).not.toHaveBeenCalled();
  });
});

it('each of many types is found, whichever page of the index has it', async () => {
  const types = range(100, 400).map((number) => `x.shop.t${number}.done`);
  const { log } = await store(types.map((type) => ({ type })));
  for (const seq of range(0, 300)) {
    expect(await find(log, { typePrefixes: [`x.shop.t${100 + seq}.`] })).toEqual([seq]);
  }
  expect(await find(log, { typePrefixes: ['x.shop.t3', 'x.shop.t2'] })).toEqual(range(100, 300));
});

it("a search for a rare type doesn't read the long list of its neighbor", async () => {
  const common = range(0, 400).map(() => ({ type: 'tool.completed' }));
  const { log, path, onError } = await store([...common, { type: 'x.shop.order.failed' }]);
  const [file = ''] = indexFiles(path);
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.with(bytes.lastIndexOf('tool.completed'), 0));
  expect(await find(log, { typePrefixes: ['x.shop.'] })).toEqual([400]);
  expect(onError).not.toHaveBeenCalled();
  expect(await find(log, { typePrefixes: ['tool.'] })).toEqual(range(0, 400));
  expect(onError).toHaveBeenCalledOnce();
});

describe('after random kills, deletions and damage', () => {
  const TYPES = ['tool.failed', 'tool.completed', 'run.failed', 'attention.routed'];
  const SESSIONS = ['kim', 'kim/1', 'ada'];
  const DAMAGE = {
    remove: (file: string) => rmSync(file),
    cut: (file: string, at: number) => writeFileSync(file, readFileSync(file).subarray(0, -at)),
    flip(file: string, at: number) {
      const bytes = readFileSync(file);
      writeFileSync(
        file,
        bytes.map((byte, index) => (index === at % bytes.length ? 0 : byte)),
      );
    },
  };

  const attributes = fc.record({
    type: fc.constantFrom(...TYPES),
    severity: fc.constantFrom(undefined, ...SEVERITIES),
    session: fc.constantFrom(...SESSIONS),
  });
  const hints = fc.record(
    {
      typePrefixes: fc.subarray([...TYPES, 'tool.', 'x.'], { maxLength: 3 }),
      severities: fc.subarray([...SEVERITIES]).map((list) => new Set(list)),
      sessionPrefixes: fc.subarray(SESSIONS, { minLength: 1 }),
    },
    { requiredKeys: [] },
  );
  const rounds = fc.record({
    batches: fc.array(fc.array(attributes, { minLength: 1, maxLength: 6 }), { maxLength: 6 }),
    fault: fc.constantFrom('none', 'upstream loss', 'index', 'kill', 'kill, index', 'kill, log'),
    damage: fc.constantFrom('remove', 'cut', 'flip'),
    at: fc.integer({ min: 1, max: 1500 }),
    reads: fc.array(fc.tuple(hints, fc.nat(), fc.boolean()), { minLength: 3, maxLength: 3 }),
  });

  /** A killed process leaves the files that it had, without the index that `close` writes. */
  async function kill(log: FileLog, path: string) {
    const before = indexFiles(path);
    await log.close();
    for (const file of indexFiles(path)) if (!before.includes(file)) rmSync(file);
  }

  const isWanted = (hint: ReplayHint, each: AepEvent) =>
    wantsSession(hint, each.session!) &&
    hint.severities?.has(severityOf(each)) !== false &&
    hint.typePrefixes?.some((prefix) => each.type.startsWith(prefix)) !== false;

  async function keepWanted(hint: ReplayHint, replay: ReturnType<typeof replayRemaining>) {
    return (await Array.fromAsync(replay)).flat().flatMap((step) => {
      if (step === 'gap' || step.type !== 'event') return ['gap'];
      return isWanted(hint, step.wire.event) ? `${step.wire.event.id} at ${step.offset}` : [];
    });
  }

  it('a filtered read matches a full scan, gaps included', async () => {
    const scenario = [fc.array(rounds, { maxLength: 6 }), fc.constantFrom(1, 5000)] as const;
    const property = fc.asyncProperty(...scenario, async (steps, bytes) => {
      const pageSizes = { minFileBytes: 1, blockBytes: 800, pageRows: 2 };
      const options = { bufferBytes: bytes, pageSizes, maxBytes: 12_000 };
      const folder = await setup();
      let log = await folder.open(options);
      let count = 0;
      const create = (each: { type: string }) =>
        event(count++, { ...each, ...(each.type === 'attention.routed' && { seq: undefined }) });

      for (const { batches, fault, damage, at, reads } of steps) {
        for (const batch of batches) await log.append(batch.map(create));
        // Either commit waits until the index files are written.
        await (fault === 'upstream loss' ? log.missed() : log.append([]));
        const isKilled = fault.startsWith('kill');
        if (isKilled) await kill(log, folder.path);
        const targets = fault.endsWith('log') ? folder.files() : [];
        if (fault.endsWith('index')) targets.push(...indexFiles(folder.path));
        if (targets.length > 0) DAMAGE[damage](targets[at % targets.length]!, at);
        if (isKilled) log = await folder.open(options);

        for (const [hint, number, skipEvicted] of reads) {
          const span = [log, number % (log.offset() + 1), log.offset()] as const;
          const found = await keepWanted(hint, replayRemaining(...span, { ...hint, skipEvicted }));
          expect(found).toEqual(await keepWanted(hint, replayRemaining(...span, { skipEvicted })));
        }
      }
      await log.close();
    });
    await fc.assert(property, { numRuns: 20, unbiased: true });
  });
});
