import { MAX_TOKENS } from '@aepkit/access/internal';
import type { WireEvent } from '@aepkit/envelope';
import { attributesOf, parseStored, seal } from '@aepkit/envelope/internal';
import type { RedactorOptions, SessionSecrets } from '@aepkit/redaction';
import { BoundedMap, serial } from '@aepkit/utils';
import { Thread, threadUrl } from '@aepkit/utils/threads';

import type { RedactItem, RedactTasks, Treatment } from './redact-thread.js';

/** Work is split into tasks of about this size, so that callers can take turns. */
const TASK_CHARS = 65_536;

export interface PipelineOptions {
  /** Maximum size of a redacted Event. */
  readonly maxBytes: number;
  /** Secrets that other plugins have found. */
  readonly secrets: SessionSecrets;
  readonly readOptions: () => RedactorOptions;
  readonly onError: (error: unknown) => void;
}

/** Who waits for a result. */
export interface Requester {
  /** Those with different names take turns. */
  readonly name: string;
  /** The sender under whose name secrets are remembered: see `SessionSecrets`. */
  readonly stranger?: string | undefined;
}

type Results = ReturnType<RedactTasks['redact']>;

interface Task {
  readonly items: RedactItem[];
  chars: number;
  readonly results: Promise<Results>;
}

interface Lane {
  readonly enqueue: ReturnType<typeof serial>;
  /** The last task, while it still waits. Small batches share it, to save round trips. */
  open?: Task | undefined;
}

/** Redacts Events in a lazily started worker thread, serving callers round-robin. */
export class Pipeline {
  readonly #options: PipelineOptions;
  readonly #threadQueue = serial();
  readonly #lanes = new BoundedMap<Lane>(MAX_TOKENS);
  readonly #thread = new Thread<RedactTasks>(threadUrl('redact-thread', import.meta.url), {
    name: 'aepkit redaction',
  });
  #isClosed = false;
  /** The options last sent to the thread. */
  #sentOptions: RedactorOptions | undefined;

  constructor(options: PipelineOptions) {
    this.#options = options;
  }

  /**
   * Returns a copy of each Event that its treatment changes, and the others as they are. Rejects if
   * the thread dies, and the next call restarts it.
   */
  async redact(
    events: readonly WireEvent[],
    treatmentOf: (wire: WireEvent) => Treatment | undefined,
    { name, stranger }: Requester,
  ): Promise<WireEvent[]> {
    const key = JSON.stringify([name, stranger]);
    const lane = this.#lanes.get(key) ?? { enqueue: serial() };
    this.#lanes.set(key, lane);

    const tasks = new Set<Task>();
    const places = events.map((wire) => {
      const treatment = treatmentOf(wire);
      if (treatment === undefined) return undefined;
      const { json } = wire;
      const event = attributesOf(wire);
      const task = this.#findOpenTask(lane, stranger);
      tasks.add(task);
      task.chars += json.length;
      const count = task.items.push({ json, session: event.session ?? event.source, treatment });
      return { task, index: count - 1 };
    });
    const results = new Map(
      await Promise.all([...tasks].map(async (task) => [task, await task.results] as const)),
    );
    return events.map((wire, index) => {
      const place = places[index];
      const json = place && results.get(place.task)?.[place.index];
      return json === undefined ? wire : seal({ json, event: parseStored(json) });
    });
  }

  /** Ends the thread. Unfinished calls reject. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#thread.close();
  }

  #findOpenTask(lane: Lane, stranger: string | undefined): Task {
    if (lane.open !== undefined && lane.open.chars < TASK_CHARS) return lane.open;
    const items: RedactItem[] = [];
    const run = (): Promise<Results> => {
      if (lane.open?.items === items) lane.open = undefined;
      return this.#run(items, stranger);
    };
    lane.open = { items, chars: 0, results: lane.enqueue(() => this.#threadQueue(run)) };
    return lane.open;
  }

  async #run(items: readonly RedactItem[], stranger: string | undefined): Promise<Results> {
    const { maxBytes, secrets, readOptions, onError } = this.#options;
    // A reader may have skipped the Event that revealed a secret, so pass known ones along.
    const sessions = new Set(
      items.filter(({ treatment }) => treatment !== 'listed').map(({ session }) => session),
    );
    const knownSecrets = [...sessions].map(
      (session) => [session, secrets.of(session, stranger).values()] as const,
    );
    const task = { items, maxBytes, stranger, knownSecrets };

    const options = readOptions();
    const threadHasOptions = this.#thread.isRunning && options === this.#sentOptions;
    this.#sentOptions = undefined;
    try {
      const copies = await this.#thread.call(
        'redact',
        task,
        threadHasOptions ? undefined : options,
      );
      this.#sentOptions = options;
      return copies;
    } catch (error) {
      if (!this.#isClosed) onError(error);
      throw error;
    }
  }
}
