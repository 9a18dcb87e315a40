import { createHash } from 'node:crypto';

import { type JsonlFile, lastLineStart, readRange } from './file-system.js';
import type { FollowItem, FollowSettings, JsonlPosition } from './follow-options.js';
import { JsonlReader } from './jsonl-reader.js';

/** Number of bytes before a position that identify it: several lines with Event ids. */
const WINDOW_BYTES = 4_096;

/** Where to start in a file. */
export type TailStart = 'start' | 'end' | JsonlPosition;

/** Result of one read. */
type TailRead = { readonly type: 'items'; readonly items: FollowItem[] } | { readonly type: 'end' } | { readonly type: 'truncated' };

/** An open file that is read as it grows. Its inode cannot be reused while it is open. */
export class Tail {
  readonly id: string;
  readonly key: string;
  readonly path: string;
  readonly #file: JsonlFile;
  readonly #settings: FollowSettings;
  readonly #buffer: Buffer;
  #reader: JsonlReader;
  /** Offset up to which the file was read. */
  #read: number;
  /** The bytes before `#read`, to compare at the next read. */
  #window: Buffer;
  /** The bytes before the end of the last complete line that the caller received. */
  #boundary: Buffer;
  /** Position of the last chunk while its items are handed out. The buffer still contains it, after the compared bytes. */
  #chunk: { readonly base: number; readonly start: number } | undefined;
  #delivered: { readonly offset: number; readonly line: number };
  #position: JsonlPosition | undefined;

  private constructor(file: JsonlFile, names: { id: string; key: string; path: string }, settings: FollowSettings, start: { offset: number; line: number; window: Uint8Array }) {
    this.#file = file;
    this.id = names.id;
    this.key = names.key;
    this.path = names.path;
    this.#settings = settings;
    this.#buffer = Buffer.alloc(WINDOW_BYTES + settings.chunkBytes);
    const { offset, line } = start;
    this.#reader = new JsonlReader({ ...settings.reader, offset, line });
    this.#window = Buffer.from(start.window);
    this.#boundary = this.#window;
    this.#read = offset;
    this.#delivered = { offset, line };
  }

  /** Opens a file. Returns `undefined` if it is not the file of the position. */
  static async open(path: string, start: TailStart, settings: FollowSettings): Promise<Tail | undefined> {
    const file = await settings.fileSystem.openRead(path);
    try {
      const { id, key, size } = await file.info();
      const offset = start === 'start' ? 0 : start === 'end' ? await lastLineStart(file, size) : start.offset;
      const window = offset > size ? undefined : await readRange(file, Math.max(0, offset - WINDOW_BYTES), offset);
      const expected = typeof start === 'object' ? start.check : undefined;
      if (window !== undefined && (expected === undefined || expected === checkOf(window))) {
        return new Tail(file, { id, key, path }, settings, { offset, line: typeof start === 'object' ? start.line : 1, window });
      }
      await file.close();
      return undefined;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Offset up to which the file was read. */
  get offset(): number {
    return this.#read;
  }

  /** Reads the next chunk, starting with bytes that are already known. If they differ, the file was truncated, even if it is larger now. */
  async read(): Promise<TailRead> {
    const known = this.#window.length;
    const length = await this.#file.read(this.#buffer.subarray(0, known + this.#settings.chunkBytes), this.#read - known);
    if (length < known || !this.#window.equals(this.#buffer.subarray(0, known))) return { type: 'truncated' };
    if (length === known) return { type: 'end' };
    this.#chunk = { base: this.#read - known, start: this.#read };
    const items = this.#reader.push(this.#buffer.subarray(known, length));
    this.#read += length - known;
    this.#window = Buffer.from(this.#buffer.subarray(Math.max(0, length - WINDOW_BYTES), length));
    return { type: 'items', items: items.map((item) => ({ ...item, file: this.id })) };
  }

  /** Call this after the caller has received an item. */
  delivered(item: FollowItem): void {
    if ('end' in item && item.type !== 'note' && item.type !== 'tail') this.#delivered = { offset: item.end, line: item.line + 1 };
  }

  /** Call this after the caller has received all items of the last read. */
  deliveredAll(): void {
    const { offset, line } = this.#reader;
    this.#delivered = { offset, line };
    this.#boundary = this.#bytesBefore();
    this.#chunk = undefined;
  }

  /** Returns the position after the last item that the caller received. */
  position(): JsonlPosition {
    if (this.#position?.offset !== this.#delivered.offset) {
      this.#position = { file: this.id, ...this.#delivered, check: checkOf(this.#bytesBefore()) };
    }
    return this.#position;
  }

  /** Returns the incomplete last line of a file that will not be read again. */
  rest(): FollowItem[] {
    const tail = this.#reader.tail();
    return tail === undefined ? [] : [{ ...tail, file: this.id }];
  }

  /** Starts again at 0 after a truncation. */
  restart(): void {
    this.#reader = new JsonlReader(this.#settings.reader);
    this.#read = 0;
    this.#chunk = undefined;
    this.#window = Buffer.alloc(0);
    this.#boundary = this.#window;
    this.#delivered = { offset: 0, line: 1 };
    this.#position = undefined;
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  /** Returns the bytes before the caller's position. */
  #bytesBefore(): Buffer {
    const { offset } = this.#delivered;
    if (this.#chunk === undefined || offset <= this.#chunk.start) return this.#boundary;
    const end = offset - this.#chunk.base;
    return Buffer.from(this.#buffer.subarray(Math.max(0, end - WINDOW_BYTES), end));
  }
}

/** Returns half of a SHA-256 in hex. */
function checkOf(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex').slice(0, 32);
}
