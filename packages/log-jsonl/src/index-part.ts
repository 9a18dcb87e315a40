import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { type AepEvent, comparePositions, dedupeKey } from '@aepkit/envelope';
import type { StoredPosition } from '@aepkit/envelope/internal';
import type { LogOffset } from '@aepkit/hub';
import { toKey } from '@aepkit/hub/durable';
import { serial } from '@aepkit/utils';

import { Entries, type Entry, IndexFile, NONE, ROW_LENGTH, type SeqRange } from './index-file.js';
import { hashKey, type KeyHash } from './key-filter.js';
import type { Segment, Summary } from './segment.js';
import type { LocatedBatch, Segments } from './segments.js';

/** Raise it when the format, the keys or the hash change. Files of other versions are rebuilt. */
const VERSION = 3;

/** Where an Event is. Its epoch and seq may be `NONE`. */
export interface Row extends StoredPosition {
  readonly part: Part;
  readonly position: number;
  readonly size: number;
}

export interface PartContext {
  readonly folder: string;
  readonly segments: Segments;
  readonly onError: (error: unknown) => void;
}

export function keyOfSession(session: string): string {
  return `s${session}`;
}

export function sessionOfKey(key: string): string {
  return key.slice(1);
}

/** Only an Event without a position is listed under this key. */
export function keyOfEvent(event: AepEvent): string {
  return `e${toKey(dedupeKey(event))}`;
}

/**
 * The index of one log file. It depends on nothing but that file, so it stays right whichever
 * others are deleted or restored.
 */
export class Part {
  readonly segment: Segment;
  readonly name: string;
  readonly #context: PartContext;
  /** In memory until the part is saved. */
  #entries: Entries | IndexFile = new Entries();
  readonly #writes = serial();
  #repair: Promise<Entries> | undefined;

  constructor(segment: Segment, context: PartContext) {
    this.segment = segment;
    this.name = `${basename(segment.name, '.jsonl')}.index`;
    this.#context = context;
  }

  get after(): LogOffset {
    return this.segment.blocks[0]?.after ?? this.end;
  }

  get end(): LogOffset {
    return this.segment.end;
  }

  /** Whether retention has deleted its log file. */
  get isExpired(): boolean {
    return this.segment.isExpired;
  }

  /** Whether the entries account for every offset from `after` to `end`. */
  get isComplete(): boolean {
    return !this.segment.isDamaged && !this.isExpired;
  }

  get #path(): string {
    return join(this.#context.folder, this.name);
  }

  get #signature(): string {
    return `${VERSION} ${this.segment.stamp}`;
  }

  add(batch: LocatedBatch): void {
    if (this.#entries instanceof Entries) addBatch(this.#entries, batch);
  }

  mayHave(key: string, keyHash: KeyHash = hashKey(key)): boolean {
    return this.#entries instanceof Entries
      ? this.#entries.byKey.has(key)
      : this.#entries.mayHave(keyHash);
  }

  /** @param seqs if given, an entry without a seq in this range may be left out */
  async find(key: string, seqs?: SeqRange): Promise<Entry | undefined> {
    try {
      return await this.#entries.find(key, seqs);
    } catch (error) {
      return (await this.#recover(error)).find(key);
    }
  }

  /** Returns the entries of the sessions under any of the prefixes, once each. */
  async findUnder(prefixes: readonly string[]): Promise<Entry[]> {
    const found = new Map<string, Entry>();
    for (const key of prefixes.map(keyOfSession)) {
      let entries: Entry[];
      try {
        entries = await this.#entries.findUnder(key);
      } catch (error) {
        entries = (await this.#recover(error)).findUnder(key);
      }
      for (const entry of entries) found.set(entry.key, entry);
    }
    return [...found.values()];
  }

  *rowsOf({ rows }: Entry): Generator<Row> {
    for (let index = 0; index < rows.length; index += ROW_LENGTH) {
      const row = rows.slice(index, index + ROW_LENGTH);
      const [offset = 0, epoch = NONE, seq = NONE, position = 0, size = 0] = row;
      yield { part: this, offset, epoch, seq, position, size };
    }
  }

  /** Opens the part's file if it matches the log file, and returns its summary of that. */
  open(): Summary | undefined {
    const { file, summary } = IndexFile.open(this.#path, this.#signature) ?? {};
    // A restore can make the previous file overlap this one, whose offsets then have to shift.
    const firstOffset = summary?.blocks[0]?.[1];
    if (file === undefined || firstOffset === undefined || firstOffset < this.end) return undefined;
    this.#entries = file;
    return summary;
  }

  /** Builds the entries, unless `open` has found them. A part that can grow stays in memory. */
  async load(): Promise<void> {
    if (this.#entries instanceof IndexFile) return;
    if (this.#context.segments.isOpen(this.segment)) this.#entries = await this.#scan();
    else await this.#rebuild();
  }

  /** Moves the entries to the disk. Nothing may be added afterwards. */
  async save(): Promise<void> {
    if (this.#entries instanceof Entries) await this.#write(this.#entries);
  }

  remove(): Promise<void> {
    return this.#writes(() => rm(this.#path, { force: true }).catch(this.#context.onError));
  }

  /** Rebuilds a file that couldn't be read, unless retention has deleted it. */
  async #recover(error: unknown): Promise<Entries> {
    if (this.isExpired) return new Entries();
    if (this.#repair === undefined) this.#context.onError(error);
    this.#repair ??= this.#rebuild().finally(() => {
      this.#repair = undefined;
    });
    return await this.#repair;
  }

  async #rebuild(): Promise<Entries> {
    const entries = await this.#scan();
    await this.#write(entries);
    return entries;
  }

  async #scan(): Promise<Entries> {
    const entries = new Entries();
    let offset = this.after;
    let isDamaged = false;
    for (const block of this.segment.blocks) {
      for (const batch of await this.#context.segments.locate(block)) {
        addBatch(entries, batch);
        const losses = batch.missed === undefined ? 0 : 1;
        isDamaged ||= batch.end - offset > batch.events.length + losses;
        offset = batch.end;
      }
    }
    if (isDamaged || offset < this.end) this.segment.reportDamage();
    return entries;
  }

  #write({ byKey: entries }: Entries): Promise<void> {
    return this.#writes(async () => {
      if (this.isExpired) return;
      // The next start mustn't trust this file, since a backup may have mended the damage by then.
      const signature = this.segment.isDamaged ? '' : this.#signature;
      const contents = { signature, summary: this.segment.summary, entries };
      this.#entries = await IndexFile.write(this.#path, contents, this.#context.onError);
    });
  }
}

function addBatch(entries: Entries, { lines, sender, missed }: LocatedBatch): void {
  // Consecutive Events usually share a session.
  let last: { readonly session: string; readonly entry: Entry } | undefined;
  for (const { event, offset, position, size } of lines) {
    const { session, epoch = 0, seq } = event;
    const hasPosition = session !== undefined && seq !== undefined;
    if (!hasPosition) {
      const entry = entries.ensure(keyOfEvent(event));
      entry.sender = sender;
      entry.rows.push(offset, NONE, NONE, position, size);
    }
    if (session === undefined) continue;
    if (last?.session !== session) last = { session, entry: entries.ensure(keyOfSession(session)) };
    if (hasPosition) last.entry.sender = sender;
    last.entry.rows.push(offset, hasPosition ? epoch : NONE, seq ?? NONE, position, size);
  }

  if (typeof missed !== 'object') return;
  const { session, ...earliest } = missed;
  const entry = entries.ensure(keyOfSession(session));
  if (comparePositions(earliest, entry.lostBefore ?? earliest) >= 0) entry.lostBefore = earliest;
}
