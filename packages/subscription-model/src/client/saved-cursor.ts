import { ClientError } from '@aepkit/client/resume';
import { coalesced } from '@aepkit/utils';

import { splitEarliest } from '../event-stream.js';
import type { CursorStore } from './options.js';

/** A subscription's cursor, saved in the background with coalesced writes. */
export class SavedCursor {
  value: string | undefined;
  readonly #store: CursorStore | undefined;
  readonly #save = coalesced(async () => {
    if (this.resumable !== undefined) await this.#store?.save(this.resumable);
  });
  #saving: Promise<void> | undefined;
  #failure: ClientError | undefined;

  constructor(start: string | undefined, store: CursorStore | undefined) {
    this.value = start;
    this.#store = store;
  }

  /** Leaves out the `earliest:` that follows a gap, which would hide the next run's losses too. */
  get resumable(): string | undefined {
    return splitEarliest(this.value ?? '').cursor || this.value;
  }

  /** A saved cursor takes precedence over the starting one. */
  async load(): Promise<void> {
    try {
      this.value = (await this.#store?.load()) ?? this.value;
    } catch (cause) {
      throw storeFailed('load', cause);
    }
  }

  /** Advances the cursor, or throws if an earlier save failed. */
  move(cursor: string | undefined): void {
    if (this.#failure !== undefined) throw this.#failure;
    if (cursor === undefined || cursor === this.value) return;
    this.value = cursor;
    this.#saving = this.#save().catch((cause: unknown) => {
      this.#failure = storeFailed('save', cause);
    });
  }

  /** Waits until the cursor is saved. Rejects if the store has failed. */
  async flush(): Promise<void> {
    await this.#saving;
    if (this.#failure !== undefined) throw this.#failure;
  }
}

function storeFailed(action: 'load' | 'save', cause: unknown): ClientError {
  return new ClientError('store-failed', `cannot ${action} the cursor. Check its store`, { cause });
}
