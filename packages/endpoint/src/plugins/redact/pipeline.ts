import { type Principal, senderOf } from '@aepkit/access';
import { MAX_TOKENS } from '@aepkit/access/internal';
import { emitsAs, toStranger } from '@aepkit/access/internal/principal';
import type { WireEvent } from '@aepkit/envelope';
import { parseStored } from '@aepkit/envelope/internal';
import type { RedactorOptions, SessionSecrets } from '@aepkit/redaction';
import { BoundedMap, serial } from '@aepkit/utils';
import { Thread, threadUrl } from '@aepkit/utils/threads';

import type { RedactTask, RedactTasks } from './redact-thread.js';

/** Work is split into tasks of about this size, so that callers can take turns. */
const TASK_CHARS = 65_536;

export interface PipelineOptions {
  /** Maximum size of a redacted Event. */
  readonly maxBytes: number;
  /** Whether callers are the Events' senders rather than their readers. */
  readonly isAtIngest: boolean;
  /** Secrets that other plugins have found. */
  readonly secrets: SessionSecrets;
  readonly readOptions: () => RedactorOptions;
  readonly onError: (error: unknown) => void;
}

/** Redacts Events in a lazily started worker thread, serving callers round-robin. */
export class Pipeline {
  readonly #options: PipelineOptions;
  readonly #threadQueue = serial();
  readonly #callerQueues = new BoundedMap<ReturnType<typeof serial>>(MAX_TOKENS);
  readonly #thread = new Thread<RedactTasks>(threadUrl('redact-thread', import.meta.url), {
    name: 'aepkit redaction',
  });
  #isClosed = false;
  /** The options last sent to the thread. */
  #sentOptions: RedactorOptions | undefined;

  constructor(options: PipelineOptions) {
    this.#options = options;
  }

  /** Returns redacted copies. Rejects if the thread dies, and the next call restarts it. */
  async redact(events: readonly WireEvent[], caller: Principal): Promise<WireEvent[]> {
    const sender = senderOf(caller);
    const callerQueue = this.#callerQueues.get(sender) ?? serial();
    this.#callerQueues.set(sender, callerQueue);

    const { isAtIngest, maxBytes, secrets } = this.#options;
    // Session ownership isn't checked yet, so keep one sender from censoring another's text.
    const stranger = isAtIngest ? toStranger(emitsAs(caller)) : undefined;
    const copies: WireEvent[] = [];
    for (const chunk of splitTasks(events)) {
      // A reader may have skipped the Event that revealed a secret, so pass known ones along.
      const sessions = [...new Set(chunk.map(({ event }) => event.session ?? ''))];
      const knownSecrets = sessions.map((id) => [id, secrets.of(id, stranger).values()] as const);
      const task = { texts: chunk.map(({ json }) => json), maxBytes, stranger, knownSecrets };
      const results = await callerQueue(() => this.#threadQueue(() => this.#run(task)));
      for (const json of results) copies.push({ json, event: parseStored(json) });
    }
    return copies;
  }

  /** Ends the thread. Unfinished calls reject. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#thread.close();
  }

  async #run(task: RedactTask): Promise<readonly string[]> {
    const { readOptions, onError } = this.#options;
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

function* splitTasks(events: readonly WireEvent[]): Generator<WireEvent[]> {
  const chunk: WireEvent[] = [];
  let chars = 0;
  for (const wire of events) {
    chunk.push(wire);
    chars += wire.json.length;
    if (chars < TASK_CHARS) continue;
    yield chunk.splice(0);
    chars = 0;
  }
  if (chunk.length > 0) yield chunk;
}
