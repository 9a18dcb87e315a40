// Finds Events in the log files, by session or by kind. The files are the truth: the index is
// derived from them, and each line that it points to is checked when it's read.
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { comparePositions, type SeqPosition, type WireEvent } from '@aepkit/envelope';
import { toKey } from '@aepkit/hub/internal';
import { BoundedMap, formatCount, formatMegabytes, groupBy } from '@aepkit/utils';

import { type Entry, NONE, type SeqRange } from './index-file.js';
import { keyOfSession, Part, type PartContext, type Row, sessionOfKey } from './index-part.js';
import { hashKey } from './key-filter.js';
import type { PageSizes } from './page-sizes.js';
import { type LineRef, readLines } from './read-lines.js';
import { hashIdentity, RecentIds } from './recent-ids.js';
import type { Segment, Summary } from './segment.js';
import type { LocatedBatch } from './segments.js';

/** This many sessions can be active at once before their commits have to read the index files. */
const MAX_HEADS = 100_000;

/** An Event is rarely smaller, which is how a size becomes a number of ids to remember. */
const MIN_EVENT_BYTES = 512;
/** A start reads the ids from at most this much of the newest files. */
const MAX_REFILL_BYTES = 8_388_608;

/** What a commit needs to know about a session that has an Event with a position. */
export interface Head {
  owner: string;
  /** No stored Event has a higher position, so one above it can't be a resend. */
  peak: SeqPosition;
  /** Where the latest of those Events is. */
  part: Part;
}

export interface Found {
  readonly part: Part;
  readonly entry: Entry;
}

/** Where a line is. */
export interface Place extends LineRef {
  readonly part: Part;
}

/** `wire` is undefined if the line is damaged or gone. */
export interface ReadRow<T extends Place = Row> {
  readonly row: T;
  readonly wire: WireEvent | undefined;
}

export class LogIndex {
  /** Oldest first. Only the last one grows. */
  parts: readonly Part[] = [];
  /** The latest Events that have a session, by their lines in their file's first revision. */
  readonly recent: RecentIds<Part>;
  /** How much of the log counts as its latest Events. */
  readonly recentBytes: number;
  readonly #context: PartContext;
  readonly #heads = new BoundedMap<Head>(MAX_HEADS);
  readonly #opened = new Map<Segment, Part>();
  #upkeep: Promise<unknown> = Promise.resolve();

  constructor(context: PartContext, recentBytes: number) {
    this.recent = new RecentIds(recentBytes / MIN_EVENT_BYTES);
    this.recentBytes = recentBytes;
    this.#context = context;
  }

  /** Opens a log file's part, and returns its summary. Call it before the log is loaded. */
  open(segment: Segment): Summary | undefined {
    const part = new Part(segment, this.#context);
    this.#opened.set(segment, part);
    return part.open();
  }

  /** Builds the parts that couldn't be opened, and deletes the files that belong to none. */
  async load(warn: (message: string) => void): Promise<void> {
    const { folder, segments, onError } = this.#context;
    this.parts = segments.files
      .filter(({ blocks }) => blocks.length > 0)
      .map((segment) => this.#opened.get(segment) ?? new Part(segment, this.#context));
    this.#opened.clear();
    const names = new Set(this.parts.map(({ name }) => name));
    const existing = await readdir(folder).catch((): string[] => []);
    for (const name of existing) {
      if (name.endsWith('.index') && !names.has(name)) await rm(join(folder, name)).catch(onError);
    }
    const stale = this.parts.filter((part) => part.needsRebuild);
    // Every crash leaves one file without an index, which isn't worth a warning.
    if (stale.length > 1 || stale.some(({ name }) => existing.includes(name))) {
      const size = formatMegabytes(stale.reduce((sum, { segment }) => sum + segment.bytes, 0));
      warn(
        `rebuilding the index of ${formatCount(stale.length, 'log file')} (${size}), since it's missing or out of date`,
      );
    }
    for (const part of this.parts) await part.load();
    await this.#refill();
  }

  /** Records what has just been appended. Files are written and deleted in the background. */
  add(batches: readonly LocatedBatch[]): void {
    const before = Math.max(0, this.parts.length - 1);
    for (const batch of batches) {
      const part = this.#partFor(batch.block.segment);
      part.add(batch);
      this.#updateHeads(batch, part);
      this.#remember(batch, part);
    }
    const tasks = this.parts.slice(before, -1).map((part) => part.save());
    if (this.parts[0]?.isExpired === true) {
      tasks.push(...this.parts.filter((part) => part.isExpired).map((part) => part.remove()));
      this.parts = this.parts.filter((part) => !part.isExpired);
    }
    if (tasks.length > 0) this.#upkeep = Promise.all(tasks);
  }

  /** Await it before each `add`, so that unsaved parts can't pile up. */
  async settled(): Promise<void> {
    await this.#upkeep;
  }

  async close(): Promise<void> {
    await this.#upkeep;
    await this.parts.at(-1)?.save();
  }

  /** Returns the parts that may have a key, without reading the disk. */
  partsWith(key: string): Part[] {
    const hash = hashKey(key);
    return this.parts.filter((part) => part.mayHave(key, hash));
  }

  /** Returns the items whose key any part may have, without reading the disk. */
  selectStored<T>(items: readonly T[], toIndexKey: (item: T) => string): Set<T> {
    const lookups = items.map((item) => {
      const key = toIndexKey(item);
      return { item, key, hash: hashKey(key) };
    });
    const stored = new Set<T>();
    // Part by part, since that's several times faster once the filters outgrow the CPU's cache.
    for (const part of this.parts) {
      for (const { item, key, hash } of lookups) if (part.mayHave(key, hash)) stored.add(item);
    }
    return stored;
  }

  /** Yields a key's entries, oldest first. Those without a seq in `seqs` may be left out. */
  async *find(key: string, seqs?: SeqRange): AsyncGenerator<Found> {
    for (const part of this.partsWith(key)) {
      const entry = await part.find(key, seqs);
      if (entry !== undefined && !part.isExpired) yield { part, entry };
    }
  }

  /**
   * Returns the entries of the sessions under some prefixes, or of all, in the order they began.
   * It's only for a small log.
   */
  async listSessions(prefixes?: readonly string[]): Promise<Map<string, Found[]>> {
    const all: Found[] = [];
    for (const part of this.parts) {
      const entries = prefixes ? part.findUnder(prefixes) : part.findStarting([keyOfSession('')]);
      for (const entry of byFirstRow(await entries)) all.push({ part, entry });
    }
    return groupBy(all, ({ entry }) => sessionOfKey(entry.key));
  }

  /** Returns the heads of the sessions that have one. It must not overlap with `add`. */
  async loadHeads(sessions: Iterable<string>): Promise<Map<string, Head>> {
    const heads = new Map<string, Head>();
    const uncached: string[] = [];
    for (const session of sessions) {
      const head = this.#cachedHead(session);
      if (head === undefined) uncached.push(session);
      else heads.set(session, head);
    }
    for (const session of this.selectStored(uncached, keyOfSession)) {
      const head = await this.#readHead(session);
      if (head === undefined) continue;
      this.#heads.set(toKey(session), head);
      heads.set(session, head);
    }
    return heads;
  }

  /** Doesn't cache what it reads, which a commit may have made stale in the meantime. */
  async findOwner(session: string): Promise<string | undefined> {
    return (this.#cachedHead(session) ?? (await this.#readHead(session)))?.owner;
  }

  /** Reads the Events of rows, in that order, and in pages that are bounded in bytes. */
  async *read<T extends Place>(rows: Iterable<T>): AsyncGenerator<readonly ReadRow<T>[]> {
    const { segments } = this.#context;
    for (const page of paginate(rows, segments.pageSizes)) {
      const wires = await readLines(page[0].part.segment, page);
      yield page.map((row, line) => ({ row, wire: wires[line] }));
    }
  }

  async #refill(): Promise<void> {
    const { segments } = this.#context;
    const bytes = Math.min(this.recentBytes, MAX_REFILL_BYTES);
    let laterBytes = segments.blocks.reduce((sum, { size }) => sum + size, 0);
    for (const part of this.parts) {
      for (const block of part.segment.blocks) {
        laterBytes -= block.size;
        if (laterBytes >= bytes) continue;
        for (const batch of await segments.locate(block)) this.#remember(batch, part);
      }
    }
  }

  #remember({ lines }: LocatedBatch, part: Part): void {
    for (const line of lines) {
      if (line.event.session !== undefined) this.recent.add(hashIdentity(line.event), part, line);
    }
  }

  #partFor(segment: Segment): Part {
    const last = this.parts.at(-1);
    if (last?.segment === segment) return last;
    const part = new Part(segment, this.#context);
    this.parts = [...this.parts, part];
    return part;
  }

  #cachedHead(session: string): Head | undefined {
    const head = this.#heads.touch(toKey(session));
    return head?.part.isExpired === false ? head : undefined;
  }

  /** Reads backwards, so that a long session's first commit doesn't wait for all of its history. */
  async #readHead(session: string): Promise<Head | undefined> {
    const key = keyOfSession(session);
    let latest: Omit<Head, 'peak'> | undefined;
    let peak = { epoch: NONE, seq: NONE };
    for (const part of this.partsWith(key).toReversed()) {
      const entry = await part.find(key);
      if (entry === undefined || part.isExpired) continue;
      for (const { epoch, seq } of part.rowsOf(entry)) peak = higher(peak, { epoch, seq });
      if (entry.sender !== undefined) latest ??= { owner: entry.sender, part };
      if (entry.earlierPeak === undefined) continue;
      peak = higher(peak, entry.earlierPeak);
      break;
    }
    return latest && { ...latest, peak };
  }

  #updateHeads({ lines, sender }: LocatedBatch, part: Part): void {
    let lastSession: string | undefined;
    let head: Head | undefined;
    for (const { event } of lines) {
      const { session, epoch = 0, seq } = event;
      if (session === undefined || seq === undefined) continue;
      if (session !== lastSession) head = this.#heads.get(toKey(session));
      lastSession = session;
      if (head === undefined) continue;
      if (head.part !== part) part.setEarlierPeak(session, head.peak);
      head.owner = sender;
      head.peak = higher(head.peak, { epoch, seq });
      head.part = part;
    }
  }
}

/** An index file may have entries without rows. */
function byFirstRow(entries: readonly Entry[]): Entry[] {
  return entries
    .filter(({ rows }) => rows.length > 0)
    .sort((a, b) => (a.rows[0] ?? 0) - (b.rows[0] ?? 0));
}

/** A page's rows are all in one part. */
function* paginate<T extends Place>(
  rows: Iterable<T>,
  { pageRows, pageLength }: PageSizes,
): Generator<[T, ...T[]]> {
  let page: [T, ...T[]] | undefined;
  let bytes = 0;
  for (const row of rows) {
    if (page?.[0].part === row.part && page.length < pageRows && bytes < pageLength) {
      page.push(row);
      bytes += row.size;
    } else {
      if (page !== undefined) yield page;
      page = [row];
      bytes = row.size;
    }
  }
  if (page !== undefined) yield page;
}

export function higher(a: SeqPosition, b: SeqPosition): SeqPosition {
  return comparePositions(a, b) < 0 ? b : a;
}
