import type { Principal } from '@aepkit/access';
import { emitsAs } from '@aepkit/access/internal/principal';
import type { WireEvent } from '@aepkit/envelope';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { withResolvers } from '@aepkit/utils';

import type { Ingress } from './contracts.js';
import { callLog, HubError } from './errors.js';
import type { Admission, Sender } from './event-log.js';
import type { HiddenQuestions } from './hidden-questions.js';
import type { HubState } from './hub-state.js';
import { gateToOwnLevel, needsPipeline } from './redaction.js';
import { withoutAnswerText } from './stored-command.js';

type Admissions = Promise<readonly Admission[]>;

/** Replaces secrets in whatever a hub stores, at any capture level. If it rejects, nothing is. */
export interface SecretFilter {
  /** Returns the Events to store, in order, or undefined if there's nothing to look for. */
  events(events: readonly WireEvent[], from: Ingress): Promise<readonly WireEvent[]> | undefined;
  /** Like `events`, but a stop must not wait behind its sender's batches. */
  command(command: WireEvent): Promise<WireEvent> | undefined;
}

/**
 * Makes the copies that the log stores. Secrets are removed in a thread, so a batch may have to
 * wait. Each sender's batches stay in order, and senders don't block each other.
 */
export class BeforeStore {
  secrets: SecretFilter | undefined;
  lowerCommand: ((command: WireEvent) => WireEvent) | undefined;
  readonly #hub: HubState;
  readonly #questions: HiddenQuestions;
  /** By sender: resolves when its latest batch has reached the log. */
  readonly #tails = new Map<string, Promise<unknown>>();

  constructor(hub: HubState, questions: HiddenQuestions) {
    this.#hub = hub;
    this.#questions = questions;
    if (hub.options.events.durable === true) this.lowerCommand = withoutAnswerText;
  }

  /** Whether one of the caller's batches has yet to reach the log. */
  isWaiting(caller: Principal): boolean {
    return this.#tails.size > 0 && this.#tails.has(emitsAs(caller));
  }

  /** Appends a batch to the log, after any redaction. */
  append(events: readonly WireEvent[], from: Ingress, sender: Sender): Admissions {
    // This starts at once, so that a sender's batches share their trips to the thread.
    const filtering = this.secrets?.events(events, from);
    if (filtering === undefined && !this.isWaiting(from.principal)) {
      if (this.#hub.redaction?.isAtIngest !== true) return this.#write(events, sender);
      if (!events.some((wire) => needsPipeline(wire, 'redacted'))) {
        return this.#write(gateToOwnLevel(events), sender);
      }
    }
    // A failure is reported when it's this batch's turn.
    filtering?.catch(() => undefined);
    return this.#appendInTurn(events, filtering, from.principal, sender);
  }

  /** @param filtering the Events without their secrets, if there are any to look for */
  async copyEvents(
    originals: readonly WireEvent[],
    filtering: Promise<readonly WireEvent[]> | undefined,
    caller: Principal,
  ): Promise<readonly WireEvent[]> {
    const events = this.#questions.mark(originals, (await filtering) ?? originals);
    const { redaction } = this.#hub;
    if (redaction?.isAtIngest !== true) return events;
    return await redaction.redactAll(gateToOwnLevel(events), caller);
  }

  async copyCommand(original: WireEvent): Promise<WireEvent> {
    // Lowering may truncate text, which would leave the start of a secret.
    const filtered = (await this.secrets?.command(original)?.catch(failRedaction)) ?? original;
    const command = this.lowerCommand?.(filtered) ?? filtered;
    // Bypass the pipeline, whose queue would hold up a stop behind its sender's Events.
    return this.#hub.redaction?.isAtIngest === true ? gateTrusted(command, 'redacted') : command;
  }

  /** Once the caller's earlier batches have reached the log, copies this one and appends it. */
  async #appendInTurn(
    events: readonly WireEvent[],
    filtering: Promise<readonly WireEvent[]> | undefined,
    caller: Principal,
    sender: Sender,
  ): Admissions {
    const name = emitsAs(caller);
    const previous = this.#tails.get(name);
    const { promise: appended, resolve } = withResolvers<undefined>();
    this.#tails.set(name, appended);
    let copies: readonly WireEvent[];
    let commit: Admissions;
    try {
      await previous;
      copies = await this.copyEvents(events, filtering, caller).catch(failRedaction);
      commit = this.#write(copies, sender);
    } finally {
      if (this.#tails.get(name) === appended) this.#tails.delete(name);
      resolve(undefined);
    }
    const admissions = await commit;
    this.#questions.remember(events, copies, admissions, sender.name);
    return admissions;
  }

  #write(events: readonly WireEvent[], sender: Sender): Admissions {
    return callLog(() => this.#hub.options.events.append(events, sender));
  }
}

function failRedaction(cause: unknown): never {
  throw new HubError('unavailable', 'the batch could not be redacted. Send it again', { cause });
}
