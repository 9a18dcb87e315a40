import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';

import {
  type AepEvent,
  dedupeKey,
  type SeqPosition,
  type Severity,
  severityOf,
} from '@aepkit/envelope';
import type { StoredPosition } from '@aepkit/envelope/internal';
import type { LogOffset } from '@aepkit/hub';
import { toKey } from '@aepkit/hub/internal';
import { serial } from '@aepkit/utils';

import { Entries, type Entry, IndexFile, NONE, ROW_LENGTH, type SeqRange } from './index-file.js';
import { hashKey, type KeyHash } from './key-filter.js';
import type { LineRef } from './read-lines.js';
import type { Segment, Summary } from './segment.js';
import type { LocatedBatch, Segments } from './segments.js';

/** Raise it when the format, the keys or the hash change. Files of other versions are rebuilt. */
const VERSION = 4;

/** Where an Event is. Its epoch and seq may be `NONE`. */
export interface Row extends StoredPosition, LineRef {
  readonly part: Part;
  /** The key that it's listed under. */
  readonly key: string;
}

export interface PartContext {
  readonly folder: string;
  readonly segments: Segments;
  readonly onError: (error: unknown) => void;
}

/** Entries, and the revision of the log file that they were made from. */
interface Built<T = Entries | IndexFile> {
  readonly entries: T;
  readonly revision: number;
}

export function keyOfSession(session: string): string {
  return `s${session}`;
}

export function sessionOfKey(key: string): string {
  return key.slice(1);
}

/**
 * An Event's kind is its severity and its type. The type comes last, so the start of a key selects
 * a severity, a category within it, or one type.
 */
export function keyOfKind(severity: Severity, type: string): string {
  return `t${severity} ${type}`;
}

export const EVENT_KEY_START = 'e';

/** Only an Event without a position is listed under this key. */
export function keyOfEvent(event: AepEvent): string {
  return `${EVENT_KEY_START}${toKey(dedupeKey(event))}`;
}

/**
 * The index of one log file. Its rows depend on nothing but that file, so they stay right whichever
 * others are deleted or restored.
 */
export class Part {
  readonly segment: Segment;
  readonly name: string;
  readonly #context: PartContext;
  /** In memory until the part is saved. */
  #entries: Entries | IndexFile = new Entries();
  /** The log file's revision that the entries refer to. */
  #revision = 0;
  readonly #writes = serial();
  #repair: Promise<Built<Entries>> | undefined;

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

  /** Whether its log file is finished, but has no usable index file. */
  get needsRebuild(): boolean {
    return this.#entries instanceof Entries && !this.#context.segments.isOpen(this.segment);
  }

  /** Whether it has caught up with every erasure. */
  get isCurrent(): boolean {
    return this.#isCurrent(this.#revision);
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

  /** Notes how far a session had come when it first wrote to this part. */
  setEarlierPeak(session: string, peak: SeqPosition): void {
    if (this.#entries instanceof Entries) {
      this.#entries.ensure(keyOfSession(session)).earlierPeak = peak;
    }
  }

  mayHave(key: string, keyHash: KeyHash = hashKey(key)): boolean {
    return this.#entries instanceof Entries
      ? this.#entries.byKey.has(key)
      : this.#entries.mayHave(keyHash);
  }

  /** @param seqs if given, an entry without a seq in this range may be left out */
  async find(key: string, seqs?: SeqRange): Promise<Entry | undefined> {
    const [found] = await this.#lookUp(async (entries) => {
      const entry = await entries.find(key, seqs);
      return entry === undefined ? [] : [entry];
    });
    return found;
  }

  /** Returns the entries of the sessions under any of the prefixes, once each. */
  async findUnder(prefixes: readonly string[]): Promise<Entry[]> {
    const found = new Map<string, Entry>();
    for (const key of prefixes.map(keyOfSession)) {
      const under = await this.#lookUp((entries) => entries.findUnder(key));
      for (const entry of under) found.set(entry.key, entry);
    }
    return [...found.values()];
  }

  /** Returns the entries whose keys have any of the starts, which must be sorted. */
  findStarting(starts: readonly string[]): Promise<Entry[]> {
    return this.#lookUp((entries) => entries.findStarting(starts));
  }

  *rowsOf({ key, rows, revision }: Entry): Generator<Row> {
    for (let index = 0; index < rows.length; index += ROW_LENGTH) {
      yield {
        part: this,
        key,
        offset: rows[index] ?? 0,
        epoch: rows[index + 1] ?? NONE,
        seq: rows[index + 2] ?? NONE,
        position: rows[index + 3] ?? 0,
        size: rows[index + 4] ?? 0,
        revision,
      };
    }
  }

  /** Opens the part's file if it matches the log file, and returns its summary of that. */
  open(): Summary | undefined {
    const { file, summary } = IndexFile.open(this.#path, this.#signature) ?? {};
    // A restore can make the previous file overlap this one, whose offsets then have to shift.
    const firstOffset = summary?.blocks[0]?.[1];
    if (file === undefined || firstOffset === undefined || firstOffset < this.end) return undefined;
    if (summary?.losses.length !== (summary?.named ?? []).length) return undefined;
    this.#entries = file;
    return summary;
  }

  /** Builds the entries, unless `open` has found them. A part that can grow stays in memory. */
  async load(): Promise<void> {
    if (this.needsRebuild) await this.#rebuild();
    else if (this.#entries instanceof Entries) this.#entries = await this.#scan();
  }

  /** Moves the entries to the disk. Nothing may be added afterwards. */
  async save(): Promise<void> {
    if (this.#entries instanceof Entries) {
      await this.#write({ entries: this.#entries, revision: this.#revision });
    }
  }

  /**
   * Catches up with the log file after it has been replaced. Lookups carry on meanwhile.
   *
   * @param hasOnlyMoved whether the entries are right but for their positions, which saves a scan
   */
  async update(hasOnlyMoved: boolean): Promise<void> {
    const move = () => this.#move().catch(() => this.#scan());
    while (!this.isExpired && !this.isCurrent) await this.#rebuild(hasOnlyMoved ? move : undefined);
  }

  remove(): Promise<void> {
    return this.#writes(() => rm(this.#path, { force: true }).catch(this.#context.onError));
  }

  async #lookUp(
    find: (entries: Entries | IndexFile) => Entry[] | Promise<Entry[]>,
    { entries, revision }: Built = { entries: this.#entries, revision: this.#revision },
  ): Promise<Entry[]> {
    try {
      const found = await find(entries);
      if (revision > 0) for (const entry of found) entry.revision = revision;
      return found;
    } catch (error) {
      if (entries instanceof Entries) throw error;
      // The file may have been written again during the lookup.
      if (entries !== this.#entries) return await this.#lookUp(find);
      if (this.isExpired) return [];
      if (this.#repair === undefined) this.#context.onError(error);
      return await this.#lookUp(find, await this.#rebuild());
    }
  }

  #rebuild(create?: () => Promise<Entries>): Promise<Built<Entries>> {
    this.#repair ??= this.#build(create).finally(() => {
      this.#repair = undefined;
    });
    return this.#repair;
  }

  async #build(create = () => this.#scan()): Promise<Built<Entries>> {
    const revision = this.segment.revisions.current;
    const built = { entries: await create(), revision };
    // A scan that overlaps with an erasure has positions from both revisions.
    if (!this.#isCurrent(revision)) return await this.#build();
    await this.#write(built);
    return built;
  }

  #isCurrent(revision: number): boolean {
    return revision === this.segment.revisions.current;
  }

  /** Returns a copy with the current positions, since replays still use the old entries. */
  async #move(): Promise<Entries> {
    const from = this.#revision;
    const moved = new Entries();
    for (const entry of await this.#entries.findStarting([''])) {
      const rows: number[] = [];
      for (const row of this.rowsOf(entry)) {
        const { position, size } = this.segment.revisions.translate(row, from);
        rows.push(row.offset, row.epoch, row.seq, position, size);
      }
      Object.assign(moved.ensure(entry.key), entry, { rows });
    }
    return moved;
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
    if (!this.isExpired && (isDamaged || offset < this.end)) this.segment.reportDamage();
    return entries;
  }

  #write({ entries: { byKey: entries }, revision }: Built<Entries>): Promise<void> {
    return this.#writes(async () => {
      if (this.isExpired) return;
      // The next start mustn't trust this file, since a backup may have mended the damage by then.
      const isTrusted = !this.segment.isDamaged && this.#isCurrent(revision);
      const signature = isTrusted ? this.#signature : '';
      const contents = { signature, summary: this.segment.summary, entries };
      this.#entries = await IndexFile.write(this.#path, contents, this.#context.onError);
      this.#revision = revision;
    });
  }
}

function addBatch(entries: Entries, { lines, sender }: LocatedBatch): void {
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
  addKinds(entries, lines);
}

function addKinds(entries: Entries, lines: LocatedBatch['lines']): void {
  let last: { severity: Severity; type: string; entry: Entry } | undefined;
  for (const { event, offset, position, size } of lines) {
    const { type, session } = event;
    if (session === undefined) continue;
    const severity = severityOf(event);
    if (last?.type !== type || last.severity !== severity) {
      last = { severity, type, entry: entries.ensure(keyOfKind(severity, type)) };
    }
    last.entry.rows.push(offset, NONE, NONE, position, size);
  }
}
