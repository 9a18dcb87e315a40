import type { AepEvent } from '@aepkit/envelope';
import { vendorName } from '@aepkit/model/activity';
import type { ImportProgress, LeftOutReason } from '@aepkit/model/api';
import { elementsOf, own } from '@aepkit/utils';

import type { FileEnd } from './read-file.js';

/** How many agent versions are listed for unrecognized lines. */
const MAX_VERSIONS = 20;
const MAX_DAMAGED_FILES = 100;
const DAMAGE: readonly LeftOutReason[] = ['unreadable', 'damaged', 'cut', 'long-line'];

export function createProgress(): ImportProgress {
  return {
    state: 'running',
    startedAt: Date.now(),
    endedAt: null,
    files: 0,
    filesDone: 0,
    bytes: 0,
    bytesDone: 0,
    remainingMs: null,
    error: null,
    sessions: 0,
    turns: 0,
    calls: 0,
    answers: 0,
    inputTokens: 0,
    outputTokens: 0,
    events: 0,
    eventsWithText: 0,
    leftOut: [],
    damagedFiles: [],
    unknownLines: 0,
    unknownVersions: [],
  };
}

export function countEvent(totals: ImportProgress, { type, data }: AepEvent): void {
  totals.events += 1;
  if (type === 'session.started') totals.sessions += 1;
  if (type === 'run.started') totals.turns += 1;
  if (type === 'tool.requested') totals.calls += 1;
  if (vendorName(type) !== 'run.usage') return;

  for (const usage of elementsOf(data?.models)) {
    totals.answers += 1;
    totals.inputTokens += Number(own(usage, 'input') ?? 0);
    totals.outputTokens += Number(own(usage, 'output') ?? 0);
  }
}

/** Counts something that the import skipped. The first path for each reason is the example. */
export function countLeftOut(
  totals: ImportProgress,
  { reason, path }: { readonly reason: LeftOutReason; readonly path: string },
  count = 1,
): void {
  const entry = totals.leftOut.find((each) => each.reason === reason);
  if (entry === undefined) totals.leftOut = [...totals.leftOut, { reason, count, example: path }];
  else entry.count += count;

  if (!DAMAGE.includes(reason) || totals.damagedFiles.includes(path)) return;
  totals.damagedFiles = [...totals.damagedFiles, path].slice(0, MAX_DAMAGED_FILES);
}

/** Counts a file's skipped and unrecognized lines. */
export function countFileEnd(
  totals: ImportProgress,
  { agent, path }: { readonly agent: string; readonly path: string },
  { leftOut, unknownLines, unknownVersion = '(unknown version)' }: FileEnd,
): void {
  for (const [reason, count] of Object.entries(leftOut)) {
    countLeftOut(totals, { reason: reason as LeftOutReason, path }, count);
  }
  if (unknownLines === 0) return;
  totals.unknownLines += unknownLines;
  const versions = new Set([...totals.unknownVersions, `${agent} ${unknownVersion}`]);
  totals.unknownVersions = [...versions].slice(0, MAX_VERSIONS).sort();
}

/** Any earlier, the thread's startup time would dominate the rate. */
const FIRST_RATE_MS = 1000;

/** Measures an import's throughput and remaining time, not counting skipped files. */
export class RateMeter {
  readonly #progress: ImportProgress;
  readonly #startedAt = performance.now();
  readonly #skippedBytes: number;

  constructor(progress: ImportProgress) {
    this.#progress = progress;
    this.#skippedBytes = progress.bytesDone;
  }

  update(bytesDone: number): void {
    const progress = this.#progress;
    const ms = performance.now() - this.#startedAt;
    const bytesPerMs = (bytesDone - this.#skippedBytes) / ms;
    progress.bytesDone = bytesDone;
    if (ms < FIRST_RATE_MS || bytesPerMs <= 0) return;
    progress.remainingMs = Math.round((progress.bytes - bytesDone) / bytesPerMs);
  }
}
