import { isFromTraces } from '@aepkit/adapters/kit';
import { type AepEvent, captureOf, timeMs, type WireEvent } from '@aepkit/envelope';
import type { History, StoredEvent } from '@aepkit/history';
import { Forwarder, type Outgoing, sentCheckpoint } from '@aepkit/history/storage/forwarder';
import type { OtlpExportState } from '@aepkit/model/api';
import type { Logger } from '@aepkit/plugin';
import { CLAIM_TYPE, gateTrusted } from '@aepkit/taxonomy/internal';
import { parseExactJson } from '@aepkit/utils';

import { encodeLogs, encodeTraces, toLogRecord } from '../otlp/index.js';
import { OtlpClient } from './otlp-client.js';
import type { ExportSettings } from './settings.js';
import { SpanFinder } from './span-finder.js';

/** Kept small, since on a slow link a larger request would time out, and be repeated forever. */
const BATCH = { maxEvents: 1000, maxChars: 131_072 };

interface ExporterDeps {
  readonly settings: ExportSettings;
  readonly history: History;
  readonly logger: Logger;
}

/**
 * Exports one signal, starting at the end of the log. It skips Events dated before the export was
 * enabled, or an import would send months of history to a paid service.
 */
export class Exporter {
  readonly #deps: ExporterDeps;
  readonly #closing = new AbortController();
  readonly #client: OtlpClient;
  readonly #spans: SpanFinder;
  readonly #checkpoint: string;
  /** The end of the log when this monitor started. */
  readonly #firstOffset: number;
  /** When the export to this URL was turned on, in milliseconds since 1970. */
  #since = Date.now();
  #forwarder: Forwarder | undefined;
  #hasWarnedAboutFullCapture = false;

  constructor(deps: ExporterDeps) {
    const { settings, history, logger } = deps;
    this.#deps = deps;
    this.#client = new OtlpClient(settings, logger, this.#closing.signal);
    this.#spans = new SpanFinder(history, settings.capture);
    this.#checkpoint = sentCheckpoint(settings.url);
    this.#firstOffset = history.offset();
  }

  get state(): OtlpExportState {
    const { signal, url, capture } = this.#deps.settings;
    const { waiting = 0, error = null } = this.#forwarder ?? {};
    const { sent, rejected } = this.#client;
    return { signal, url, capture, waiting, sent, rejected, error };
  }

  /** Returns the offset through which everything has been exported or skipped. */
  async readOffset(): Promise<number> {
    return (await this.#deps.history.checkpoint(this.#checkpoint)) ?? this.#firstOffset;
  }

  /** Loads the export's starting point, or saves it on the first run. */
  async load(): Promise<void> {
    const { history, settings } = this.#deps;
    const name = `exported to ${settings.url} since`;
    const since = await history.checkpoint(name);
    if (since !== undefined) {
      this.#since = since;
      return;
    }
    await history.setCheckpoint(this.#checkpoint, this.#firstOffset);
    await history.setCheckpoint(name, this.#since);
  }

  start(): void {
    const { history, logger, settings } = this.#deps;
    const { signal, url, capture } = settings;
    logger.info({ url, capture }, `exporting ${signal} over OTLP`);
    this.#forwarder = new Forwarder({
      history,
      logger,
      signal: this.#closing.signal,
      destination: {
        name: 'the OTLP export',
        url,
        batch: BATCH,
        readOffset: () => this.readOffset(),
        select: (stored) => this.#select(stored),
        send: (batch, through) => this.#send(batch, through),
      },
    });
  }

  /** Drains pending Events for up to `maxMs`. The rest are sent after the next start. */
  async stop(maxMs: number): Promise<void> {
    await this.#forwarder?.drain(maxMs);
    this.#closing.abort();
    await this.#forwarder?.ended;
  }

  /** Everything we send is derived from this result, so nothing above the ceiling can leak. */
  #select(stored: StoredEvent): WireEvent | undefined {
    const { capture, filter } = this.#deps.settings;
    const { event } = stored;
    // Re-exporting a received trace could create a loop, and its sender can export it directly.
    if (isFromTraces(event.source) || timeMs(event.time) < this.#since) return undefined;
    // The whole message follows its pieces (AEP-0007 §7), and a claim only concerns our routing.
    if (event.type === 'x.aepkit.message.delta' || event.type === CLAIM_TYPE) return undefined;
    if (capture === 'redacted' && captureOf(event) === 'full') this.#warnAboutFullCapture();
    const wire = gateTrusted(stored, capture);
    return filter?.matches(wire.event) === false ? undefined : wire;
  }

  async #send(batch: readonly Outgoing[], through: number): Promise<void> {
    const { signal, capture: maxCapture } = this.#deps.settings;
    if (signal === 'traces') {
      await this.#client.send(await this.#spans.find(batch, through), encodeTraces);
    } else {
      const records = batch.map(({ wire }) =>
        toLogRecord(parseExactJson(wire.json) as AepEvent, { maxCapture }),
      );
      await this.#client.send(records, encodeLogs);
    }
    await this.#deps.history.setCheckpoint(this.#checkpoint, through);
  }

  #warnAboutFullCapture(): void {
    if (this.#hasWarnedAboutFullCapture) return;
    this.#hasWarnedAboutFullCapture = true;
    this.#deps.logger.warn(
      { url: this.#deps.settings.url },
      'otlp-capture is redacted, so Events that are stored in full are exported without their text. For those from an upstream, set upstream-capture to redacted',
    );
  }
}
