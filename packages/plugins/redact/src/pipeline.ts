import { emitsAs, MAX_TOKENS, type Principal, senderOf, toStranger } from '@aepkit/access';
import type { WireEvent } from '@aepkit/envelope';
import { parseStored } from '@aepkit/envelope/internal';
import type { RedactorOptions, SessionSecrets } from '@aepkit/redaction';
import { BoundedMap, serial } from '@aepkit/utils';
import { Thread, threadUrl } from '@aepkit/utils/threads';

import type { RedactTask, RedactTasks } from './redact-thread.js';

/** The Event that reaches this many characters ends a task. Then the next caller has its turn. */
const TASK_CHARS = 65_536;

/** Options of {@link Pipeline}. */
export interface PipelineOptions {
  /** Maximum size of a copy in bytes. */
  readonly maxBytes: number;
  /** Whether the callers are the senders of the Events, and not their readers. */
  readonly isAtIngest: boolean;
  /** What other plugins have found. */
  readonly secrets: SessionSecrets;
  readonly readOptions: () => RedactorOptions;
  readonly onError: (error: unknown) => void;
}

/**
 * Redacts Events in a thread, which starts with the first of them. Callers take turns: each has at
 * most one task in the queue of the thread.
 */
export class Pipeline {
  readonly #options: PipelineOptions;
  readonly #threadQueue = serial();
  readonly #callerQueues = new BoundedMap<ReturnType<typeof serial>>(MAX_TOKENS);
  readonly #thread = new Thread<RedactTasks>(threadUrl('redact-thread', import.meta.url), {
    name: 'aepkit redaction',
  });
  #isClosed = false;
  /** The options that the thread has. */
  #sent: RedactorOptions | undefined;

  constructor(options: PipelineOptions) {
    this.#options = options;
  }

  /** Returns a copy of each Event. Rejects if the thread dies. The next call starts another. */
  async redact(events: readonly WireEvent[], caller: Principal): Promise<WireEvent[]> {
    const sender = senderOf(caller);
    const callerQueue = this.#callerQueues.get(sender) ?? serial();
    this.#callerQueues.set(sender, callerQueue);

    const { isAtIngest, maxBytes, secrets } = this.#options;
    // The hub has yet to check who owns a session, and a sender must not blank out another's words.
    const stranger = isAtIngest ? toStranger(emitsAs(caller)) : undefined;
    const copies: WireEvent[] = [];
    for (const part of splitTasks(events)) {
      // A reader may never get the Event that named a secret, so the thread wouldn't find it.
      const sessions = [...new Set(part.map(({ event }) => event.session ?? ''))];
      const known = sessions.map((id) => [id, secrets.of(id, stranger).values()] as const);
      const task = { texts: part.map(({ json }) => json), maxBytes, stranger, known };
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
    const isKnown = this.#thread.isRunning && options === this.#sent;
    this.#sent = undefined;
    try {
      const copies = await this.#thread.call('redact', task, isKnown ? undefined : options);
      this.#sent = options;
      return copies;
    } catch (error) {
      if (!this.#isClosed) onError(error);
      throw error;
    }
  }
}

function* splitTasks(events: readonly WireEvent[]): Generator<WireEvent[]> {
  const part: WireEvent[] = [];
  let chars = 0;
  for (const wire of events) {
    part.push(wire);
    chars += wire.json.length;
    if (chars < TASK_CHARS) continue;
    yield part.splice(0);
    chars = 0;
  }
  if (part.length > 0) yield part;
}
