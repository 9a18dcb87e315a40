import { randomUUID } from 'node:crypto';
import { readdir, rm, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';

import { JsonlWriter } from '@aepkit/binding-jsonl/writer';
import type { WireEvent } from '@aepkit/envelope';
import type { LogOffset } from '@aepkit/hub';
import { own } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

const FILE_NAME = /^(\d{10})-([\da-f]{8})\.jsonl$/;
/** Space is freed one file at a time, so the size limit is split across this many. */
const SEGMENT_COUNT = 8;
/** Every file counts as at least this size, so frequent restarts can't pile up tiny files. */
const MIN_FILE_BYTES = 4096;

/** One log file. Each run starts a new one, so nothing is ever appended after a torn line. */
export interface Segment {
  readonly path: string;
  readonly number: number;
  /** Random, so that after a restore, an old cursor can't match a new file with the same number. */
  readonly tag: string;
  bytes: number;
  /** The offset after its last Event. */
  end: LogOffset;
}

export interface SegmentOptions {
  readonly path: string;
  readonly maxBytes: number;
  readonly fsync: 'always' | number;
  readonly onError: (error: unknown) => void;
}

/** A log's files. Calls must not overlap. */
export class Segments {
  /** Oldest first. */
  readonly all: Segment[] = [];
  readonly #options: SegmentOptions;
  #current: { readonly segment: Segment; readonly writer: JsonlWriter } | undefined;

  constructor(options: SegmentOptions) {
    this.#options = options;
  }

  get bytes(): number {
    return this.all.reduce((sum, { bytes }) => sum + Math.max(bytes, MIN_FILE_BYTES), 0);
  }

  async load(): Promise<void> {
    for (const name of (await readdir(this.#options.path)).sort()) {
      const [, number, tag] = FILE_NAME.exec(name) ?? [];
      if (tag === undefined) continue;
      const path = join(this.#options.path, name);
      this.all.push({ path, number: Number(number), tag, bytes: (await stat(path)).size, end: 0 });
    }
  }

  /** Appends all of the lines or none. */
  async append(lines: readonly WireEvent[], offset: LogOffset): Promise<void> {
    const { maxBytes, onError } = this.#options;
    if ((this.#current?.segment.bytes ?? 0) >= maxBytes / SEGMENT_COUNT) await this.close();
    this.#current ??= this.#create(offset);
    const { segment, writer } = this.#current;
    try {
      await writer.append(lines);
    } catch (error) {
      await this.close();
      const rollback =
        segment.bytes === 0
          ? rm(segment.path, { force: true })
          : truncate(segment.path, segment.bytes);
      await rollback.catch(onError);
      // The hub passes `advice` on to senders, who shouldn't learn the path.
      const isFull = ['ENOSPC', 'EDQUOT'].includes(errorCode(own(error, 'cause')) ?? '');
      throw Object.assign(error as Error, {
        advice: isFull ? 'the disk is full' : "its files can't be written",
      });
    }
    if (segment.bytes === 0) this.all.push(segment);
    for (const { json } of lines) segment.bytes += Buffer.byteLength(json) + 1;
    while (this.all.length > 1 && this.bytes > maxBytes) {
      const oldest = this.all.shift();
      if (oldest !== undefined) await rm(oldest.path, { force: true }).catch(onError);
    }
  }

  /** Closes the current file. The next append starts another. */
  async close(): Promise<void> {
    await this.#current?.writer.close().catch(this.#options.onError);
    this.#current = undefined;
  }

  #create(end: LogOffset): { segment: Segment; writer: JsonlWriter } {
    const { fsync, onError } = this.#options;
    const number = (this.all.at(-1)?.number ?? 0) + 1;
    const tag = randomUUID().slice(0, 8);
    const path = join(this.#options.path, `${String(number).padStart(10, '0')}-${tag}.jsonl`);
    // The hub already limits both Event size and queue length.
    const writer = new JsonlWriter({
      path,
      fsync,
      onError,
      maxLineBytes: Infinity,
      maxQueuedBytes: Infinity,
    });
    return { segment: { path, number, tag, bytes: 0, end }, writer };
  }
}
