// A hub with a redaction pipeline is a redacting re-emitter (AEP-0001 §8.2(e), AEP-0003 §6.4). The
// pipeline is asynchronous so that it can run in a thread.
import type { Principal } from '@aepkit/access';
import { captureOf, type OutgoingEvent, type WireEvent } from '@aepkit/envelope';
import { attributesOf, sealedCopy, toWireEvents } from '@aepkit/envelope/internal';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import {
  checkOptionNames,
  errorMessage,
  oncePerCause,
  type OptionNames,
  printWarning,
} from '@aepkit/utils';

import type { Ceiling } from './contracts.js';
import type { SharedBatch, SharedDelivery } from './delivery.js';

export interface RedactionOptions {
  /**
   * `fan-out`: the log stores `full` Events unchanged, and consumers with the ceiling `redacted`
   * get redacted copies. `ingest`: the log stores only the copies. Older Events are still redacted
   * at fan-out.
   */
  readonly at: 'ingest' | 'fan-out';
  /**
   * Returns a copy of each `full` Event at `redacted` or below, in the same order. If it rejects,
   * senders get `unavailable`, and consumers get the Events at `metadata`. A question whose text it
   * changes can only be denied by those who get the copy.
   *
   * @param caller the sender or consumer that's waiting for the result
   */
  readonly redact: (
    events: readonly WireEvent[],
    caller: Principal,
  ) => Promise<readonly OutgoingEvent[]>;
}

const OPTIONS: OptionNames<RedactionOptions> = { at: true, redact: true };

/** Returns whether only a pipeline can lower an Event to a ceiling without losing its text. */
export function needsPipeline(wire: WireEvent, ceiling: Ceiling): boolean {
  return ceiling === 'redacted' && captureOf(attributesOf(wire)) === 'full';
}

/** Content above an Event's declared level would otherwise bypass the pipeline at ingest. */
export function gateToOwnLevel(events: readonly WireEvent[]): WireEvent[] {
  return events.map((wire) => gateTrusted(wire, captureOf(wire.event)));
}

type Pipeline = (events: readonly WireEvent[], caller: Principal) => Promise<readonly WireEvent[]>;

/**
 * Checks what a pipeline returns. It works on copies, because an original that it had
 * changed in place would look redacted to the gate, and go out with its full text.
 */
function guard(redact: RedactionOptions['redact']): Pipeline {
  const warn = oncePerCause(printWarning);
  return async (events, caller) => {
    const copies = events.map(sealedCopy);
    const redacted = await redact(copies, caller);
    try {
      return toWireEvents(redacted, { maxBytes: Infinity });
    } catch (error) {
      warn('refused', `a result of the redaction pipeline was refused: ${errorMessage(error)}`);
      throw error;
    }
  };
}

/** Marks the copies that hide a part of a question. */
interface Marker {
  mark(originals: readonly WireEvent[], copies: readonly WireEvent[]): WireEvent[];
}

/** Runs the pipeline for senders and consumers. */
export class Redaction {
  readonly isAtIngest: boolean;
  readonly #redact: Pipeline;
  readonly #questions: Marker;

  constructor(options: RedactionOptions, questions: Marker) {
    checkOptionNames('redactWith', options, OPTIONS);
    const { at, redact } = options;
    this.isAtIngest = at === 'ingest';
    this.#redact = guard(redact);
    this.#questions = questions;
  }

  /** Lowers Events to `redacted`. Rejects if the pipeline does. */
  async redactAll(events: readonly WireEvent[], caller: Principal): Promise<WireEvent[]> {
    const fullEvents = events.filter((wire) => needsPipeline(wire, 'redacted'));
    const copies = fullEvents.length === 0 ? [] : await this.#redact(fullEvents, caller);
    const copyOf = new Map(fullEvents.map((wire, index) => [wire, copies[index]]));
    // Gate again, in case a faulty pipeline left something at `full`.
    const gated = events.map((wire) => gateTrusted(copyOf.get(wire) ?? wire, 'redacted'));
    return this.#questions.mark(events, gated);
  }

  /**
   * Resolves when the batch is ready to be written. Each Event is redacted once, however many
   * consumers share it. Never rejects.
   */
  async prepare({ deliveries }: SharedBatch, caller: Principal): Promise<void> {
    const unstarted = deliveries.filter(
      ({ original, redacting }) => original !== undefined && redacting === undefined,
    );
    const redacting = this.#redactDeliveries(unstarted, caller);
    for (const delivery of unstarted) delivery.redacting = redacting;
    for (const task of new Set(deliveries.map((delivery) => delivery.redacting))) await task;
  }

  async #redactDeliveries(deliveries: readonly SharedDelivery[], caller: Principal): Promise<void> {
    const originals = deliveries.map(({ original, wire }) => original ?? wire);
    const copies = await this.redactAll(originals, caller).catch(() => undefined);
    for (const [index, delivery] of deliveries.entries()) delivery.finish(copies?.[index]);
  }
}
