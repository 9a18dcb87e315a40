import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import { followJsonl, type JsonlPosition } from '@aepkit/binding-jsonl/follow';
import type { PositionStore, SavedPosition } from '@aepkit/binding-sse/client';
import { stateFolder } from '@aepkit/config/folders';
import { errorCode, makeFolder, replaceFile } from '@aepkit/spool/files';

import { CliError, EXIT } from '../command.js';

/** Returns the default position file for a collector or a log, and a filter. */
export function defaultPositionFile(source: string, filter: string | undefined, env: Readonly<Record<string, string | undefined>> = process.env): string {
  const name = createHash('sha256').update(JSON.stringify([source, filter ?? null])).digest('hex').slice(0, 16);
  return join(stateFolder({ env, home: homedir() }), `tail-${name}.json`);
}

/** Stores positions in a file. It is replaced as a whole, so that a crash leaves the old positions or the new ones. */
export class PositionFile implements PositionStore {
  readonly path: string;
  readonly #positions = new Map<string, SavedPosition>();

  constructor(path: string) {
    this.path = path;
  }

  async load(): Promise<readonly SavedPosition[]> {
    const saved = await loadPositions(this.path, ({ positions }) => (Array.isArray(positions) && positions.every(isPosition) ? positions : undefined));
    for (const position of saved) this.#positions.set(keyOf(position), position);
    return [...this.#positions.values()];
  }

  async save(changed: readonly SavedPosition[]): Promise<void> {
    for (const position of changed) this.#positions.set(keyOf(position), position);
    await savePositions(this.path, { positions: [...this.#positions.values()] });
  }
}

function isPosition(value: unknown): value is SavedPosition {
  if (typeof value !== 'object' || value === null) return false;
  const { source, session, epoch, seq } = value as Record<string, unknown>;
  return typeof source === 'string' && typeof session === 'string' && Number.isSafeInteger(epoch) && Number.isSafeInteger(seq);
}

function keyOf({ source, session }: SavedPosition): string {
  return JSON.stringify([source, session]);
}

/** Wait between a change and writing the file, in milliseconds. */
const SAVE_AFTER_MS = 250;
/** Number of logs that add one millisecond to that wait: the file of many logs is large. */
const LOGS_PER_MS = 10;

/** Positions up to which logs have been shown. Stores them in a file, or only in memory if there is none. */
export class LogPositions {
  readonly #path: string | undefined;
  readonly #positions = new Map<string, JsonlPosition>();
  #reading: { readonly log: string; readonly position: () => JsonlPosition | undefined } | undefined;
  #busy = false;
  #timer: NodeJS.Timeout | undefined;
  #saving: Promise<void> = Promise.resolve();
  #failure: Error | undefined;

  constructor(path: string | undefined) {
    this.#path = path;
  }

  /** Reads the positions of an earlier run. Returns the number of logs. */
  async load(): Promise<number> {
    if (this.#path === undefined) return 0;
    for (const [log, position] of await loadPositions(this.#path, logPositions)) this.#positions.set(log, position);
    return this.#positions.size;
  }

  get(log: string): JsonlPosition | undefined {
    return this.#positions.get(log);
  }

  /**
   * Starts reading a log. `position` returns the position up to which it was shown. It is only called before a write, because it is slower than
   * reading a line.
   */
  reading(log: string, position: () => JsonlPosition | undefined): void {
    this.#reading = { log, position };
  }

  /** Starts showing an item. Its position is not stored before {@link shown}. */
  showing(): void {
    this.#busy = true;
  }

  /** Ends showing an item. The position after it is stored soon. Call {@link save} to store it immediately. */
  shown(): void {
    this.#busy = false;
    if (this.#failure !== undefined) throw this.#failure;
    this.#arm();
  }

  /** Ends reading a log. */
  read(): void {
    this.#busy = false;
    this.#settle();
    this.#reading = undefined;
    this.#arm();
  }

  /** Forgets the positions of all other logs. */
  keepOnly(logs: ReadonlySet<string>): void {
    for (const log of this.#positions.keys()) if (!logs.has(log)) this.#positions.delete(log);
  }

  #arm(): void {
    if (this.#path === undefined) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      if (this.#busy) {
        this.#arm();
        return;
      }
      this.save().catch((error: unknown) => {
        this.#failure = error instanceof Error ? error : new Error(String(error));
      });
    }, SAVE_AFTER_MS + this.#positions.size / LOGS_PER_MS);
  }

  #settle(): void {
    const position = this.#busy ? undefined : this.#reading?.position();
    if (this.#reading !== undefined && position !== undefined) this.#positions.set(this.#reading.log, position);
  }

  /** Writes the file. Parallel calls write one after the other. */
  async save(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#settle();
    const path = this.#path;
    if (path === undefined || this.#positions.size === 0) return;
    const written = this.#saving.then(() => savePositions(path, { logs: Object.fromEntries(this.#positions) }));
    this.#saving = written.catch(() => undefined);
    await written;
  }
}

function logPositions({ logs }: Record<string, unknown>): [string, JsonlPosition][] | undefined {
  if (typeof logs !== 'object' || logs === null || Array.isArray(logs)) return undefined;
  const positions = Object.entries(logs) as [string, JsonlPosition][];
  // Throws if a position is invalid.
  for (const [log, from] of positions) followJsonl(log === '' ? '.' : log, { from });
  return positions;
}

/** Reads a position file. If its content is invalid, `parse` throws or returns undefined. */
async function loadPositions<T>(path: string, parse: (content: Record<string, unknown>) => T[] | undefined): Promise<T[]> {
  try {
    const content = JSON.parse(await readFile(path, 'utf8')) as Record<string, unknown>;
    const positions = content.version === 1 ? parse(content) : undefined;
    if (positions !== undefined) return positions;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return [];
    if (error instanceof Error && 'syscall' in error) throw new CliError(`cannot read the positions in ${path}: ${error.message}`, EXIT.usage);
  }
  throw new CliError(`${path} has no valid positions. Delete it to start from the beginning`, EXIT.usage);
}

async function savePositions(path: string, content: object): Promise<void> {
  try {
    makeFolder(dirname(path));
    await replaceFile(path, JSON.stringify({ version: 1, ...content }));
  } catch (error) {
    throw new CliError(`cannot write the positions to ${path}: ${(error as Error).message}`);
  }
}
