import { createReadStream } from 'node:fs';
import { addAbortSignal } from 'node:stream';

import { type JsonlItem, JsonlReader } from '@aepkit/binding-jsonl/reader';
import type { WireEvent } from '@aepkit/envelope';
import { timeMs } from '@aepkit/envelope/internal';

import { CliError, EXIT } from '../command.js';
import { causeOf } from '../endpoint.js';
import { issueText } from '../event-issues.js';
import type { LogFiles, LogGroup } from './import-files.js';

/** File and number of a line. */
export interface LinePlace {
  readonly file: string;
  readonly line: number;
}

/** A line of a log. */
export type ImportLine = LinePlace &
  (
    | { readonly type: 'event'; readonly event: WireEvent }
    /** It is not a valid Event, or it has an unknown version. */
    | { readonly type: 'bad'; readonly reason: string }
    /** Number of further lines with an unknown version, in the whole file. */
    | { readonly type: 'skipped'; readonly count: number }
  );

const STEP_BYTES = 65_536;
const LINE_FEED = Uint8Array.of(0x0a);

/** Yields the lines of a log, file after file. */
async function* linesOfLog(files: LogFiles, maxLineBytes: number, signal: AbortSignal): AsyncGenerator<ImportLine, void, void> {
  for (const file of files) {
    const reader = new JsonlReader({ maxLineBytes });
    let reported = 0;
    const lines = function* (items: readonly JsonlItem[]): Generator<ImportLine, void, void> {
      for (const item of items) {
        if (item.type === 'skipped-version') reported += 1;
        const line = lineOf(file, item);
        if (line !== undefined) yield line;
      }
    };
    // Standard input may be silent for ever.
    const input: AsyncIterable<Uint8Array> = addAbortSignal(signal, file === '-' ? process.stdin : createReadStream(file));
    try {
      for await (const chunk of input) {
        for (let at = 0; at < chunk.length; at += STEP_BYTES) yield* lines(reader.push(chunk.subarray(at, at + STEP_BYTES)));
      }
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof Error && 'syscall' in error) throw new CliError(`cannot read ${file}: ${causeOf(error)}`, EXIT.usage);
      throw error;
    }
    // Nobody writes to this log any more. So the text after the last line feed is a complete line, or broken for good.
    if (reader.tail() !== undefined) yield* lines(reader.push(LINE_FEED));
    const skipped = reader.stats().skipped - reported;
    if (skipped > 0) yield { type: 'skipped', file, line: reader.line, count: skipped };
  }
}

function lineOf(file: string, item: JsonlItem): ImportLine | undefined {
  const { line } = item;
  switch (item.type) {
    case 'event':
      return { type: 'event', file, line, event: item.event };
    case 'bad':
      return { type: 'bad', file, line, reason: issueText(item) };
    case 'skipped-version':
      return { type: 'bad', file, line, reason: `unknown protocol version ${JSON.stringify(item.version)}. Further lines with it are not reported` };
    default:
      return undefined;
  }
}

interface Head {
  readonly lines: AsyncGenerator<ImportLine, void, void>;
  next: ImportLine & { readonly type: 'event' };
  time: number;
}

/**
 * Merges logs of the same session by time. The order within each log stays. So a command, which is in the log of its sender, comes after the
 * Event that it answers. Ends early if the signal is aborted.
 */
export async function* readLogs(group: LogGroup, maxLineBytes: number, signal: AbortSignal): AsyncGenerator<ImportLine, void, void> {
  const [only] = group;
  if (only !== undefined && group.length === 1) return yield* linesOfLog(only, maxLineBytes, signal);
  const open = group.map((files) => linesOfLog(files, maxLineBytes, signal));
  try {
    const heads: Head[] = [];
    for (const source of open) {
      const next = yield* nextEvent(source);
      if (next !== undefined) heads.push({ lines: source, next, time: timeMs(next.event.event.time) });
    }
    while (heads.length > 0) {
      const first = heads.reduce((best, head) => (comesBefore(head, best) ? head : best));
      yield first.next;
      const next = yield* nextEvent(first.lines);
      if (next === undefined) heads.splice(heads.indexOf(first), 1);
      else Object.assign(first, { next, time: timeMs(next.event.event.time) });
    }
  } finally {
    for (const source of open) await source.return();
  }
}

/** Returns the next Event of a log. Yields other lines on the way. */
async function* nextEvent(source: AsyncGenerator<ImportLine, void, void>): AsyncGenerator<ImportLine, (ImportLine & { readonly type: 'event' }) | undefined, void> {
  for (;;) {
    const step = await source.next();
    if (step.done === true) return undefined;
    if (step.value.type === 'event') return step.value;
    yield step.value;
  }
}

/** At the same time, Events with a position come first: the others refer to them. */
function comesBefore(a: Head, b: Head): boolean {
  return a.time === b.time ? hasPosition(a) && !hasPosition(b) : a.time < b.time;
}

function hasPosition({ next }: Head): boolean {
  return Object.hasOwn(next.event.event, 'seq');
}
