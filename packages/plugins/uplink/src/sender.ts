// The uplink copies the history of this collector to the central collector of a team.
import { setTimeout as sleep } from 'node:timers/promises';

import { isKeyless } from '@aepkit/access';
import { type UplinkState } from '@aepkit/api';
import { isCommand, type WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import type { Log } from '@aepkit/plugin';
import { gate } from '@aepkit/taxonomy';
import { delay, systemTimers, Wakeup, within } from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';
import { Slices } from '@aepkit/utils/slices';

import { CentralError, createCentralClient } from './central-client.js';
import type { UplinkSettings } from './settings.js';

/** Limits of one request. The central collector keeps one from each uplink in memory. */
const BATCH_EVENTS = 500;
const BATCH_CHARS = 131_072;
/** Time in which new Events join the same request, in milliseconds. */
const GATHER_MS = 100;
/** Longest wait for the central collector in {@link UplinkSender.check}, in milliseconds. */
const CHECK_MS = 5000;
const DRAIN_POLL_MS = 20;
const BACKOFF = { minMs: 500, maxMs: 60_000 };
/**
 * Longest wait in milliseconds, whatever the central collector asks for. An idle uplink checks this
 * often that the central collector still has everything.
 */
const MAX_WAIT_MS = 3_600_000;

/** Parts of an {@link UplinkSender}. */
export interface SenderParts {
  readonly settings: UplinkSettings;
  /** Identity of this collector. */
  readonly id: string;
  readonly history: Pick<
    History,
    'events' | 'offset' | 'onCommit' | 'checkpoint' | 'setCheckpoint'
  >;
  readonly log: Log;
  /** Called with Events that the central collector has stored, unless they came without a key. */
  readonly onSent?: (events: readonly WireEvent[]) => void;
}

interface Outgoing {
  readonly offset: number;
  readonly wire: WireEvent;
  /** The same for all Events of a request. */
  readonly isKeyless: boolean;
}

/**
 * Returns the offset up to which the central collector has acknowledged the history. Each central
 * collector has its own.
 */
export async function readSentOffset(
  history: Pick<History, 'checkpoint'>,
  { url }: UplinkSettings,
): Promise<number> {
  return (await history.checkpoint(checkpointName(url))) ?? 0;
}

/**
 * Returns the name under which the history stores the offset. `rescueHistory` depends on the prefix
 * `sent to `. After a rescue, new Events must get offsets above the stored one, or the uplink would
 * skip them.
 */
function checkpointName(url: string): string {
  return `sent to ${url}`;
}

/** Returns the name under which the history stores the number of Events that were left out. */
function leftOutName(url: string): string {
  return `left out for ${url}`;
}

/**
 * Sends a history to the central collector, in the order of the log, until it is closed. Both sides
 * store the offset after the Events, and the lower one counts. So a crash or a restored backup on
 * either side only repeats Events, which the central collector stores once.
 */
export class UplinkSender {
  readonly #parts: SenderParts;
  readonly #closing = new AbortController();
  readonly #central: ReturnType<typeof createCentralClient>;
  readonly #done: Promise<void>;
  /** Offset of the last Event that the central collector has acknowledged. */
  #sent = 0;
  /** Offset of the last Event that was sent or left out. */
  #read = 0;
  #leftOut = 0;
  #error: string | null = null;
  #failures = 0;
  #checking: Promise<string | null> | undefined;

  constructor(parts: SenderParts) {
    this.#parts = parts;
    this.#central = createCentralClient(parts.settings, parts.id, this.#closing.signal);
    this.#done = this.#run();
  }

  get state(): UplinkState {
    const { settings, history } = this.#parts;
    return {
      url: settings.url,
      capture: settings.capture,
      waiting: history.offset() - this.#read,
      leftOut: this.#leftOut,
      error: this.#error,
    };
  }

  /**
   * Asks the central collector, then returns the state. Without this request, an idle uplink may
   * not have noticed that the central collector is down.
   */
  async check(): Promise<UplinkState> {
    this.#checking ??= this.#central
      .offset()
      .then(() => null, describeError)
      .finally(() => {
        this.#checking = undefined;
      });
    const error = await Promise.race([
      this.#checking,
      sleep(CHECK_MS, 'it did not answer in time', { ref: false }),
    ]);
    return { ...this.state, error: error ?? this.#error };
  }

  /** Waits until all Events are sent, the uplink fails, or the time is up. */
  async drain(maxMs: number): Promise<void> {
    const deadline = performance.now() + maxMs;
    while (this.#error === null && this.state.waiting > 0 && performance.now() < deadline) {
      await sleep(DRAIN_POLL_MS);
    }
  }

  /** Stops sending. The next start sends the rest. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#done;
  }

  async #run(): Promise<void> {
    const { history } = this.#parts;
    const { signal } = this.#closing;
    const commits = new Wakeup();
    const stopListening = history.onCommit(() => commits.wake());
    let isAgreed = false;
    while (!signal.aborted) {
      try {
        if (!isAgreed) await this.#agreeOnOffset();
        isAgreed = true;
        await this.#sendNext();
        this.#recordSuccess();
        if (this.#read < history.offset()) continue;
        await within(systemTimers, MAX_WAIT_MS, commits.wait(), signal);
        // If the wait has ended without new Events, ask the central collector for its offset again.
        isAgreed = this.#read < history.offset();
        await delay(systemTimers, GATHER_MS, signal);
      } catch (error) {
        isAgreed = false;
        await delay(systemTimers, this.#recordFailure(error), signal);
      }
    }
    stopListening();
  }

  /** Continues from the lower one of the offsets that both sides have stored. */
  async #agreeOnOffset(): Promise<void> {
    const { history, settings, log } = this.#parts;
    this.#sent = await readSentOffset(history, settings);
    this.#read = this.#sent;
    this.#leftOut = (await history.checkpoint(leftOutName(settings.url))) ?? 0;
    const offset = await this.#central.offset();
    if (offset >= this.#sent) return;
    log.warn(
      { uplink: settings.url, events: this.#sent - offset },
      'the central collector lacks Events that it had acknowledged, so the uplink sends them again',
    );
    if (offset === 0) await this.#saveLeftOut(0);
    await this.#save(offset);
  }

  async #sendNext(): Promise<void> {
    const { history, settings } = this.#parts;
    const batch: Outgoing[] = [];
    const slices = new Slices();
    let end = history.offset();
    let chars = 0;
    for await (const stored of history.events({ after: this.#read })) {
      if (stored.offset > end) break;
      await slices.next();
      // To store a command, the token would need the right to send commands to all agents of the
      // team.
      if (isCommand(stored.event.type)) continue;
      const keyless = isKeyless(stored.sender);
      if (batch[0]?.isKeyless === !keyless) {
        end = stored.offset - 1;
        break;
      }
      // `gate` removes the content above a capture level.
      const wire = gate(stored, settings.capture);
      batch.push({ offset: stored.offset, wire, isKeyless: keyless });
      chars += wire.json.length;
      if (batch.length === BATCH_EVENTS || chars >= BATCH_CHARS) end = stored.offset;
    }
    await this.#send(batch, end);
    this.#read = end;
  }

  /**
   * An Event that the central collector rejects must not block all later ones. It is sent again
   * with less content, because skipping it would leave a gap in its session.
   */
  async #send(batch: readonly Outgoing[], through: number): Promise<void> {
    const [first] = batch;
    if (first === undefined) return;
    const events = batch.map(({ wire }) => wire);
    try {
      const range = { after: this.#sent, through, isKeyless: first.isKeyless };
      const stored = await this.#central.send(events, range);
      if (stored.length < events.length) await this.#countLeftOut(events.length - stored.length);
      await this.#save(through);
      if (!first.isKeyless) this.#parts.onSent?.(stored);
    } catch (error) {
      if (!(error instanceof CentralError && error.code === 'events-rejected')) throw error;
      if (batch.length > 1) await this.#sendInHalves(batch, through);
      else await this.#sendWithLessContent(first, through, error);
    }
  }

  /** Halving continues until the rejected Event is alone. */
  async #sendInHalves(batch: readonly Outgoing[], through: number): Promise<void> {
    const half = batch.slice(0, Math.floor(batch.length / 2));
    await this.#send(half, half.at(-1)?.offset ?? this.#sent);
    await this.#send(batch.slice(half.length), through);
  }

  async #sendWithLessContent(
    rejected: Outgoing,
    through: number,
    error: CentralError,
  ): Promise<void> {
    const reduced = [gate(rejected.wire, 'metadata'), gate(rejected.wire, 'none')];
    const wire = reduced.find(({ json }) => json !== rejected.wire.json);
    // Nothing is left to remove. The uplink reports the error and tries again, and later Events
    // wait.
    if (wire === undefined) throw error;

    this.#parts.log.warn(
      { id: wire.event.id, reason: error.message },
      'the central collector rejects an Event, so the uplink sends it with less content',
    );
    await this.#send([{ ...rejected, wire }], through);
  }

  async #save(offset: number): Promise<void> {
    await this.#parts.history.setCheckpoint(checkpointName(this.#parts.settings.url), offset);
    this.#sent = offset;
    this.#read = offset;
  }

  async #countLeftOut(events: number): Promise<void> {
    if (this.#leftOut === 0) {
      this.#parts.log.warn(
        { uplink: this.#parts.settings.url },
        'the central collector leaves out sessions that belong to another token. Its owner can move them with: aep token move',
      );
    }
    await this.#saveLeftOut(this.#leftOut + events);
  }

  async #saveLeftOut(events: number): Promise<void> {
    await this.#parts.history.setCheckpoint(leftOutName(this.#parts.settings.url), events);
    this.#leftOut = events;
  }

  #recordSuccess(): void {
    if (this.#error !== null) {
      this.#parts.log.info({ uplink: this.#parts.settings.url }, 'the uplink works again');
    }
    this.#error = null;
    this.#failures = 0;
  }

  /**
   * Returns the delay before the next attempt, in milliseconds. It is random, so that uplinks that
   * failed together do not return together.
   */
  #recordFailure(error: unknown): number {
    const reason = describeError(error);
    const isNews = reason !== this.#error && !this.#closing.signal.aborted;
    if (isNews) {
      this.#parts.log.warn(
        { uplink: this.#parts.settings.url, reason },
        'the uplink cannot send. Events wait in the history',
      );
    }
    this.#error = reason;

    const asked = error instanceof CentralError ? Math.min(error.retryAfterMs, MAX_WAIT_MS) : 0;
    const backoff = backoffMs(this.#failures, BACKOFF);
    this.#failures += 1;
    return asked + backoff;
  }
}

/** `fetch` puts the reason into the cause of its error. */
function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.name === 'AbortError') return 'it did not answer in time';
  return error instanceof TypeError && error.cause instanceof Error
    ? error.cause.message || 'it does not accept connections'
    : error.message;
}
