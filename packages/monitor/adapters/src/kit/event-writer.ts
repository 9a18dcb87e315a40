import type { JsonObject, WireEvent } from '@aepkit/envelope';
import { type VendorName, vendorType } from '@aepkit/model/activity/vendor-events';
import { ceilingOf, type OpenCall } from '@aepkit/taxonomy/internal';
import { defined } from '@aepkit/utils';

import type { PlaceOptions } from './adapter-types.js';
import type { RecordedEvent } from './hook-event.js';
import type { HookRecord } from './hook-record.js';
import type { HookSession } from './hook-session.js';
import { idAfter } from './idempotency-key.js';

export interface LinkOptions extends PlaceOptions {
  readonly session: HookSession;
  readonly createId: () => string;
  /** These four are documented in `AdapterSpec`. */
  readonly namedRuns: boolean;
  readonly unannouncedRuns: boolean;
  readonly unmarkedSubagents: boolean;
  readonly watchedTools: readonly string[];
}

type Link = Readonly<Partial<Record<'run' | 'cause', string | undefined>>>;

/** Attributes of an Event that no hook reports. */
export interface InferredAttributes extends Link {
  readonly subject?: string | undefined;
  readonly capture?: RecordedEvent['capture'];
  readonly severity?: RecordedEvent['severity'];
  /** In milliseconds since 1970. Falls back to the time of the hook call. */
  readonly time?: number;
}

/** Appends one hook call's Events to its session, and collects them in `events`. */
export class EventWriter {
  readonly events: WireEvent[] = [];
  readonly record: HookRecord;
  readonly session: HookSession;
  readonly #options: LinkOptions;

  constructor(record: HookRecord, options: LinkOptions) {
    this.record = record;
    this.session = options.session;
    this.#options = options;
  }

  /** Emits an Event that no hook reported. */
  emitInferred(
    type: string,
    data: JsonObject,
    { subject, severity, capture = 'metadata', time, ...link }: InferredAttributes,
  ): string {
    const isHidden = ceilingOf(this.record, type) === 'none';
    const payload = isHidden ? { capture: 'none' as const } : { capture, data };
    return this.emit(defined({ type, subject, severity, ...payload }), link, time);
  }

  /** Returns the type `x.{agent}.{name}`. */
  vendorType(name: VendorName): string {
    return vendorType(this.record.agent, name);
  }

  /** Emits an Event and returns its id. */
  emit(event: RecordedEvent, link: Link = {}, time: number = this.record.time): string {
    const { key: idempotencyKey } = this.record;
    const id =
      idempotencyKey === undefined
        ? this.#options.createId()
        : idAfter(idempotencyKey, this.events.length);
    this.events.push(this.session.place(event, { ...link, id, time }));
    return id;
  }

  findCall({ tool }: RecordedEvent): OpenCall | undefined {
    return tool === undefined ? undefined : this.session.findCall(tool);
  }

  findRun({ type, outsideRun }: RecordedEvent): string | undefined {
    return outsideRun === true || type === 'session.started' ? undefined : this.currentRun();
  }

  /** Prefers a reliable run id from the hook, then the open run, then an unreliable id. */
  currentRun(): string | undefined {
    const { run } = this.record;
    const isReliable = this.#options.namedRuns && run !== undefined;
    if (isReliable) return this.session.continuedRuns.get(run) ?? run;
    return this.session.run?.id ?? this.namedRunUnlessEnded();
  }

  namedRunUnlessEnded(): string | undefined {
    const { run } = this.record;
    return run === undefined || this.session.hasEnded(run) ? undefined : run;
  }
}
