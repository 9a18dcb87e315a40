import { isFromTraces } from '@aepkit/adapter-kit';
import type { OtlpExportState } from '@aepkit/api';
import { captureOf, timeMs, type WireEvent } from '@aepkit/envelope';
import type { History, StoredEvent } from '@aepkit/history';
import { encodeLogs, encodeTraces, toLogRecord } from '@aepkit/otlp';
import type { Log } from '@aepkit/plugin';
import { Forwarder, type Outgoing, SentOffset } from '@aepkit/storage/forwarder';
import { gate } from '@aepkit/taxonomy';

import { OtlpClient } from './otlp-client.js';
import type { ExportSettings } from './settings.js';
import { SpanFinder } from './span-finder.js';

/** Limits of one batch. Receivers commonly take 4 MiB in a request. */
const BATCH = { maxEvents: 1000, maxChars: 1_048_576 };

/** Dependencies of an {@link Exporter}. */
interface ExporterDeps {
  readonly settings: ExportSettings;
  readonly history: History;
  readonly log: Log;
}

/**
 * Exports one signal. It starts at the end of the log, and skips Events that are dated before that.
 * Otherwise an import would send months of history to a paid service.
 */
export class Exporter {
  readonly #deps: ExporterDeps;
  readonly #closing = new AbortController();
  readonly #client: OtlpClient;
  readonly #spans: SpanFinder;
  readonly #sentOffset: SentOffset;
  /** The end of the log before this collector took its first Event. */
  readonly #firstOffset: number;
  /** When the export to this URL was turned on, in milliseconds since 1970. */
  #since = Date.now();
  #forwarder: Forwarder | undefined;
  #hasWarnedAboutFullCapture = false;

  constructor(deps: ExporterDeps) {
    const { settings, history, log } = deps;
    this.#deps = deps;
    this.#client = new OtlpClient(settings, log, this.#closing.signal);
    this.#spans = new SpanFinder(history, settings.capture);
    this.#sentOffset = new SentOffset(history, settings.url);
    this.#firstOffset = history.offset();
  }

  get state(): OtlpExportState {
    const { signal, url, capture } = this.#deps.settings;
    const { waiting = 0, error = null } = this.#forwarder ?? {};
    const { sent, rejected } = this.#client;
    return { signal, url, capture, waiting, sent, rejected, error };
  }

  /** Returns the offset up to which nothing has to be exported any more. */
  async readOffset(): Promise<number> {
    return (await this.#sentOffset.read()) ?? this.#firstOffset;
  }

  /** Reads where the export has begun. The first time, it stores that. */
  async load(): Promise<void> {
    const { history, settings } = this.#deps;
    const name = `exported to ${settings.url} since`;
    const since = await history.checkpoint(name);
    if (since !== undefined) {
      this.#since = since;
      return;
    }
    await this.#sentOffset.save(this.#firstOffset);
    await history.setCheckpoint(name, this.#since);
  }

  start(): void {
    const { history, log, settings } = this.#deps;
    const { signal, url, capture } = settings;
    log.info({ url, capture }, `exporting ${signal} over OTLP`);
    this.#forwarder = new Forwarder({
      history,
      log,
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

  /** Sends the last Events for at most this many milliseconds. The next start sends the rest. */
  async stop(maxMs: number): Promise<void> {
    await this.#forwarder?.drain(maxMs);
    this.#closing.abort();
    await this.#forwarder?.ended;
  }

  /** All that is sent is made from the result, so nothing above the ceiling can leave. */
  #select(stored: StoredEvent): WireEvent | undefined {
    const { capture, filter } = this.#deps.settings;
    const { event } = stored;
    // The sender of a trace can export it itself. Sending it on could form a loop.
    if (isFromTraces(event.source) || timeMs(event.time) < this.#since) return undefined;
    if (capture === 'redacted' && captureOf(event) === 'full') this.#warnAboutFullCapture();
    const wire = gate(stored, capture);
    return filter?.matches(wire.event) === false ? undefined : wire;
  }

  async #send(batch: readonly Outgoing[], through: number): Promise<void> {
    const { signal, capture: maxCapture } = this.#deps.settings;
    if (signal === 'traces') {
      await this.#client.send(await this.#spans.find(batch, through), encodeTraces);
    } else {
      const records = batch.map(({ wire }) => toLogRecord(wire.event, { maxCapture }));
      await this.#client.send(records, encodeLogs);
    }
    await this.#sentOffset.save(through);
  }

  #warnAboutFullCapture(): void {
    if (this.#hasWarnedAboutFullCapture) return;
    this.#hasWarnedAboutFullCapture = true;
    this.#deps.log.warn(
      { url: this.#deps.settings.url },
      'otlp-capture is redacted, so Events that are stored in full are exported without their text',
    );
  }
}
