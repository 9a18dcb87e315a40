import type { Principal } from '@aepkit/access';
import { emitsAs, toStranger } from '@aepkit/access/internal/principal';
import {
  AdapterError,
  type HookAdapter,
  type HookRecord,
  type ReadOptions,
  type TranscriptStep,
} from '@aepkit/adapters/kit';
import type { CaptureSettings } from '@aepkit/agents/hook-client/protocol';
import type { SessionSecrets } from '@aepkit/redaction';
import { ownString } from '@aepkit/utils';
import { Thread, threadUrl } from '@aepkit/utils/threads';

import type { ReadCall } from './read-payload.js';

/** Larger calls are read in a worker thread. Hashing and redacting 10 MB takes half a second. */
export const LARGE_CALL_BYTES = 131_072;

export interface LargeCall {
  readonly agent: string;
  readonly bytes: Uint8Array;
  readonly options: ReadOptions;
  /** Read it with `commonSpec` instead of the agent's own adapter. */
  readonly hasCommonHooks?: boolean;
}

/** A record for the worker to validate and redact again. */
export interface LargeRecord {
  readonly agent: string;
  readonly json: string;
  readonly options: Pick<ReadOptions, 'stranger'>;
}

/** Secrets by session, in a form that can be passed between threads. */
export type Secrets = ReturnType<SessionSecrets['entries']>;

export interface CallTasks {
  /**
   * The session isn't known until the call has been parsed, so the worker receives all of the
   * sender's secrets, and returns only that session's. `read` is undefined if the calling program
   * has no adapter.
   */
  read(
    call: LargeCall | LargeRecord,
    settings: CaptureSettings,
    secrets: Secrets,
  ): Promise<{ readonly read: ReadCall | undefined; readonly sessionSecrets: Secrets }>;
}

export function strangerOf(caller: Principal): string | undefined {
  return toStranger(emitsAs(caller));
}

export interface ReadStepOptions extends Pick<LargeCall, 'hasCommonHooks'> {
  /** Reads small steps on this thread. It must use the current settings. */
  readonly adapter: HookAdapter;
  readonly caller: Principal;
  /** `time` and `events` are taken from the step. */
  readonly options: ReadOptions;
}

/**
 * Reads large calls in worker threads, so that they don't block small ones. The owner's hooks have
 * a dedicated thread, which other senders can't tie up.
 */
export class LargeCalls {
  readonly #ownerThread = createThread();
  readonly #sharedThread = createThread();
  readonly #secrets: SessionSecrets;
  readonly #settings: () => CaptureSettings;

  constructor(secrets: SessionSecrets, settings: () => CaptureSettings) {
    this.#secrets = secrets;
    this.#settings = settings;
  }

  /** Validates a record and redacts it again. Rejects as {@link read} does. */
  parse(agent: string, json: string, caller: Principal): Promise<HookRecord> {
    return this.#readRecord({ agent, json, options: { stranger: strangerOf(caller) } }, caller);
  }

  /**
   * Resolves to undefined if the calling program has no adapter. Rejects if the thread has died, in
   * which case the next call starts a new one.
   * @throws {@link AdapterError} `invalid-payload` or `invalid-record`
   */
  async read(call: LargeCall | LargeRecord, caller: Principal): Promise<ReadCall | undefined> {
    const thread = caller.isHook === true ? this.#ownerThread : this.#sharedThread;
    try {
      const { stranger } = call.options;
      const secrets = this.#secrets.entries(stranger);
      const { read, sessionSecrets } = await thread.call('read', call, this.#settings(), secrets);
      this.#secrets.addAll(sessionSecrets, stranger);
      return read;
    } catch (error) {
      if (ownString(error, 'name') !== 'AdapterError') throw error;
      const { code, path, message } = error as AdapterError;
      // The message starts with `path: `, and the constructor adds that again.
      throw new AdapterError(code, path, message.slice(`${path}: `.length));
    }
  }

  /** Converts a step from a transcript or trace to a record. Rejects as {@link read} does. */
  async readStep(
    step: Omit<TranscriptStep, 'id'>,
    { adapter, caller, ...reading }: ReadStepOptions,
  ): Promise<HookRecord> {
    const { time, payload, events } = step;
    const options = { ...reading.options, time, events, stranger: strangerOf(caller) };
    if (JSON.stringify(step).length <= LARGE_CALL_BYTES) return adapter.read(payload, options);
    const bytes = Buffer.from(JSON.stringify(payload));
    return await this.#readRecord({ ...reading, agent: adapter.agent, bytes, options }, caller);
  }

  /** Terminates the threads, which rejects any calls in flight. */
  async close(): Promise<void> {
    await Promise.all([this.#ownerThread.close(), this.#sharedThread.close()]);
  }

  async #readRecord(call: LargeCall | LargeRecord, caller: Principal): Promise<HookRecord> {
    const read = await this.read(call, caller);
    if (read === undefined) throw new AdapterError('invalid-payload', '$', 'has no adapter');
    return read.record;
  }
}

function createThread(): Thread<CallTasks> {
  return new Thread(threadUrl('call-thread', import.meta.url), { name: 'aepkit hooks' });
}
