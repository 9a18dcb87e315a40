import { hash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';

import { type Principal, senderOf } from '@aepkit/access';
import { followLogs, isLogPositions, type LogNote, type LogPositions } from '@aepkit/commands/logs';
import type { Hub } from '@aepkit/hub';
import { IngestQueue } from '@aepkit/hub/internal';
import type { Ignored, IgnoredInput, Logger, State, StateDefinition } from '@aepkit/plugin';
import { delay, errorMessage, own, systemTimers } from '@aepkit/utils';
import { errorCode, realPath } from '@aepkit/utils/files';

const RETRY_MS = 500;
/** Each kind of problem is logged at most this often, in milliseconds. */
const WARNING_MS = 60_000;

/**
 * Anything that can write a file can send these Events, including a sandboxed agent. They don't
 * count as the owner's, and so can't be added to sessions from hooks.
 */
const LOG_FILES: Principal = {
  name: 'follow',
  // No token can have this name.
  sender: 'plugin:follow',
  scopes: new Set(['emit'] as const),
  authenticated: false,
};

/** How far each log in a folder has been ingested. */
interface SavedPositions {
  readonly logs: LogPositions;
}

export function positionsOf(folder: string): StateDefinition<SavedPositions> {
  return {
    name: `follow-${hash('sha256', folder).slice(0, 16)}`,
    schema: (value): value is SavedPositions => isLogPositions(own(value, 'logs')),
    ifLost: `The logs in ${folder} are read again from the start. No Event is stored twice.`,
  };
}

export interface FollowerOptions {
  readonly folder: string;
  readonly positions: State<SavedPositions>;
  readonly hub: Pick<Hub, 'ingest'>;
  readonly logger: Logger;
  readonly ignored: Ignored;
  readonly maxLineBytes: number;
}

/** Ingests Events from the logs under one folder. */
export class Follower {
  /** Number of lines that were not stored. */
  skipped = 0;
  readonly #options: FollowerOptions;
  readonly #queue: IngestQueue;
  readonly #controller = new AbortController();
  readonly #warnedAt = new Map<string, number>();
  #running: Promise<void> | undefined;

  constructor(options: FollowerOptions) {
    this.#options = options;
    this.#queue = new IngestQueue(options.hub, {
      // A logged command is only a record: it's stored, but never delivered to an agent.
      from: { principal: LOG_FILES, via: 'link' },
      onRejected: (error) => {
        this.skipped += 1;
        const reason = `rejected: ${errorCode(error) ?? 'internal-error'}`;
        this.#ignore({ unit: 'Event', reason, remedy: "The monitor's log has the details." });
        this.#warn('skipped a logged Event that was rejected', errorCode(error), { err: error });
      },
      signal: this.#controller.signal,
    });
  }

  /** Reads until {@link Follower.stop}. If the folder is missing or unreadable, it waits. */
  start(): void {
    this.#running = this.#run();
  }

  /** Resolves when the Events that were read are stored, and their positions are saved. */
  async stop(): Promise<void> {
    this.#controller.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    do {
      await this.#follow().catch((error: unknown) => {
        const reason = errorMessage(error);
        this.#warn('cannot follow the folder; trying again', errorCode(error), { reason });
      });
    } while (await delay(systemTimers, RETRY_MS, this.#controller.signal));
  }

  async #follow(): Promise<void> {
    const { folder, maxLineBytes, positions } = this.#options;
    if (!(await stat(folder)).isDirectory()) throw new Error('it is not a folder');
    const events = followLogs(folder, {
      from: 'oldest',
      maxLineBytes,
      signal: this.#controller.signal,
      positions: {
        load: () => Promise.resolve(positions.value?.logs ?? {}),
        save: (logs) => this.#save(logs),
      },
      onNote: (path, note) => this.#report(path, note),
    });
    for await (const event of events) await this.#queue.add(event);
  }

  /** Flushes before saving, so a crash can only cause duplicates, which the history drops. */
  async #save(logs: LogPositions): Promise<void> {
    if (await this.#queue.flush()) await this.#options.positions.save({ logs });
  }

  #report(path: string, note: LogNote): void {
    const example = toName(this.#options.folder, path);
    if (note.type === 'invalid' || note.type === 'tail' || note.type === 'skipped-version') {
      const code = note.type === 'invalid' ? note.code : note.type;
      this.skipped += 1;
      this.#ignore({
        unit: 'line',
        reason: `skipped: not an Event (${code})`,
        example: `${example}:${note.line}`,
        remedy: 'To list the invalid lines of a log, run: aep validate FILE',
      });
      this.#warn('skipped a line that is not an Event. To list all, run: aep validate', code, {
        path,
        line: note.line,
      });
    } else if (note.type === 'lost' || note.type === 'truncated') {
      const remedy = 'Events may be missing. Rotate logs by renaming them.';
      this.#ignore({ unit: 'log', reason: 'cut or replaced', example, remedy });
      this.#warn('a log was cut or replaced, so Events may be missing', note.type, { path });
    } else if (note.type === 'unreadable' && note.error.code === 'missing') {
      this.#warn(note.error.message, note.error.code, { path });
    } else if (note.type === 'unreadable') {
      const reason = `skipped: unreadable (${note.error.errno ?? note.error.code})`;
      this.#ignore({ unit: 'path', reason, example, remedy: 'Let your user read it.' });
      this.#warn('cannot read a log', note.error.errno, { path });
    } else if (note.type === 'left-out') {
      const reason = 'skipped: not a .jsonl file, a broken link, or a link to a parent folder';
      this.#ignore({ unit: 'path', reason, example });
    }
  }

  #ignore(input: Omit<IgnoredInput, 'sender'>): void {
    const { ignored, folder } = this.#options;
    ignored.add({ sender: senderOf(LOG_FILES), origin: folder, ...input });
  }

  /** Rate-limited, since a damaged file can have millions of bad lines. */
  #warn(message: string, code: string | undefined, info: object): void {
    const kind = `${message} ${code}`;
    if (performance.now() - (this.#warnedAt.get(kind) ?? -Infinity) < WARNING_MS) return;
    this.#warnedAt.set(kind, performance.now());
    this.#options.logger.warn({ folder: this.#options.folder, code, ...info }, message);
  }
}

/**
 * Returns a path relative to the followed folder. A skipped file is reported as it was found, and a
 * log by its real path, which changes if the folder is a link that gets a new target.
 */
function toName(folder: string, path: string): string {
  const isAsFound = join(path, sep).startsWith(join(folder, sep));
  return relative(isAsFound ? folder : realPath(folder), path);
}
