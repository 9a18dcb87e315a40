import { setTimeout as sleep } from 'node:timers/promises';

import { isTrusted } from '@aepkit/access/internal/principal';
import { isCommand, type WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import {
  describeSendError,
  Forwarder,
  type Outgoing,
  sentCheckpoint,
} from '@aepkit/history/storage/forwarder';
import { type UplinkState } from '@aepkit/model/api';
import type { Logger } from '@aepkit/plugin';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { groupAdjacent } from '@aepkit/utils';

import { CentralError, createCentralClient } from './central-client.js';
import type { UplinkSettings } from './settings.js';

/** Kept small, since the central monitor buffers one request per uplink. */
const BATCH = { maxEvents: 500, maxChars: 131_072 };
/** The timeout for {@link UplinkUploader.check}. */
const CHECK_MS = 5000;

export interface UploaderDeps {
  readonly settings: UplinkSettings;
  /** Identity of this monitor. */
  readonly id: string;
  readonly history: Pick<
    History,
    'events' | 'offset' | 'onCommit' | 'checkpoint' | 'setCheckpoint'
  >;
  readonly logger: Logger;
  /** Called with Events that the central monitor has stored, unless they came without a key. */
  readonly onSent?: (events: readonly WireEvent[]) => void;
}

/** Returns the offset up to which the central monitor has acknowledged the history. */
export async function readSentOffset(
  history: Pick<History, 'checkpoint'>,
  { url }: UplinkSettings,
): Promise<number> {
  return (await history.checkpoint(sentCheckpoint(url))) ?? 0;
}

/** Names the checkpoint that counts skipped Events. */
function skippedCheckpoint(url: string): string {
  return `left out for ${url}`;
}

/**
 * Sends a history to the central monitor in log order. Both sides save their offset after the
 * Events, and the lower offset wins. A crash or restore on either side therefore only causes
 * duplicates, which the central monitor drops.
 */
export class UplinkUploader {
  readonly #deps: UploaderDeps;
  readonly #closing = new AbortController();
  readonly #central: ReturnType<typeof createCentralClient>;
  readonly #forwarder: Forwarder;
  /** Offset of the last Event that the central monitor has acknowledged. */
  #ackedOffset = 0;
  #skippedCount = 0;
  #pendingCheck: Promise<string | null> | undefined;

  constructor(deps: UploaderDeps) {
    const { settings, id, history, logger } = deps;
    const { signal } = this.#closing;
    this.#deps = deps;
    this.#central = createCentralClient(settings, id, signal);
    this.#forwarder = new Forwarder({
      history,
      logger,
      signal,
      destination: {
        name: 'the uplink',
        url: settings.url,
        batch: BATCH,
        readOffset: () => readSentOffset(history, settings),
        agree: (offset) => this.#reconcileOffset(offset),
        // To store a command, the token would need the right to send commands to all agents of the
        // team.
        select: (stored) =>
          isCommand(stored.event.type) ? undefined : gateTrusted(stored, settings.capture),
        send: (batch, through) => this.#sendBatch(batch, through),
      },
    });
  }

  get state(): UplinkState {
    const { url, capture } = this.#deps.settings;
    const { waiting, error } = this.#forwarder;
    return { url, capture, waiting, leftOut: this.#skippedCount, error };
  }

  /** Probes the central monitor first, since an idle uplink may not have noticed an outage. */
  async check(): Promise<UplinkState> {
    this.#pendingCheck ??= this.#central
      .offset()
      .then(() => null, describeSendError)
      .finally(() => {
        this.#pendingCheck = undefined;
      });
    const error = await Promise.race([
      this.#pendingCheck,
      sleep(CHECK_MS, 'the request timed out', { ref: false }),
    ]);
    return { ...this.state, error: error ?? this.#forwarder.error };
  }

  /** Waits until all Events are sent, the uplink fails, or the time is up. */
  drain(maxMs: number): Promise<void> {
    return this.#forwarder.drain(maxMs);
  }

  /** Stops sending. The next start sends the rest. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#forwarder.ended;
  }

  /** Returns the lower of the two sides' offsets. */
  async #reconcileOffset(localOffset: number): Promise<number> {
    const { history, settings, logger } = this.#deps;
    this.#ackedOffset = localOffset;
    this.#skippedCount = (await history.checkpoint(skippedCheckpoint(settings.url))) ?? 0;
    const offset = await this.#central.offset();
    if (offset >= this.#ackedOffset) return this.#ackedOffset;
    logger.warn(
      { uplink: settings.url, events: this.#ackedOffset - offset },
      'the central monitor lacks Events that it had acknowledged, so the uplink sends them again',
    );
    if (offset === 0) await this.#saveSkippedCount(0);
    await this.#saveOffset(offset);
    return offset;
  }

  /** Splits a batch by trust, since the keyless header applies to a whole request. */
  async #sendBatch(batch: readonly Outgoing[], through: number): Promise<void> {
    const requests = groupAdjacent(batch, (a, b) => isTrusted(a.sender) === isTrusted(b.sender));
    for (const [index, events] of requests.entries()) {
      const next = requests[index + 1]?.[0];
      await this.#send(events, next === undefined ? through : next.offset - 1);
    }
  }

  /**
   * A rejected Event must not block later ones, but skipping it would leave a gap in its session,
   * so it's resent at a lower capture level.
   */
  async #send(batch: readonly Outgoing[], through: number): Promise<void> {
    const [first] = batch;
    if (first === undefined) return;
    const events = batch.map(({ wire }) => wire);
    try {
      const range = { after: this.#ackedOffset, through, isKeyless: !isTrusted(first.sender) };
      const stored = await this.#central.send(events, range);
      if (stored.length < events.length) await this.#recordSkipped(events.length - stored.length);
      await this.#saveOffset(through);
      if (!range.isKeyless) this.#deps.onSent?.(stored);
    } catch (error) {
      if (!(error instanceof CentralError && error.code === 'events-rejected')) throw error;
      if (batch.length > 1) await this.#sendInHalves(batch, through);
      else await this.#sendWithLessContent(first, through, error);
    }
  }

  /** Bisects a batch to isolate the rejected Event. */
  async #sendInHalves(batch: readonly Outgoing[], through: number): Promise<void> {
    const half = batch.slice(0, Math.floor(batch.length / 2));
    await this.#send(half, half.at(-1)?.offset ?? this.#ackedOffset);
    await this.#send(batch.slice(half.length), through);
  }

  async #sendWithLessContent(
    rejected: Outgoing,
    through: number,
    error: CentralError,
  ): Promise<void> {
    const fallbacks = [gateTrusted(rejected.wire, 'metadata'), gateTrusted(rejected.wire, 'none')];
    const wire = fallbacks.find(({ json }) => json !== rejected.wire.json);
    // There's nothing left to strip, so report the error and retry. Later Events have to wait.
    if (wire === undefined) throw error;

    this.#deps.logger.warn(
      { id: wire.event.id, reason: error.message },
      'the central monitor rejects an Event, so the uplink sends it with less content',
    );
    await this.#send([{ ...rejected, wire }], through);
  }

  async #saveOffset(offset: number): Promise<void> {
    await this.#deps.history.setCheckpoint(sentCheckpoint(this.#deps.settings.url), offset);
    this.#ackedOffset = offset;
  }

  async #recordSkipped(events: number): Promise<void> {
    if (this.#skippedCount === 0) {
      this.#deps.logger.warn(
        { uplink: this.#deps.settings.url },
        'the central monitor leaves out sessions that belong to another token, or Events without a session if this token needs one. Its owner can move sessions with: aep access move',
      );
    }
    await this.#saveSkippedCount(this.#skippedCount + events);
  }

  async #saveSkippedCount(events: number): Promise<void> {
    await this.#deps.history.setCheckpoint(skippedCheckpoint(this.#deps.settings.url), events);
    this.#skippedCount = events;
  }
}
