import type { Principal } from '@aepkit/access';
import { senderOf } from '@aepkit/access/internal/principal';
import { isCommand, type OutgoingEvent, type WireEvent } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';

import type { BeforeStore } from './before-store.js';
import { checkBatch, NO_ROUTER, rejectedCommand, toBatch } from './check-batch.js';
import { CommandAllowance } from './command-allowance.js';
import type { IngestReceipt, Ingress, PeerConnection, Refused, Routed } from './contracts.js';
import { callLog, HubError } from './errors.js';
import type { Sender } from './event-log.js';
import type { HiddenQuestions } from './hidden-questions.js';
import { type HubState, notifyCommands, reportIncident } from './hub-state.js';
import { InFlight } from './in-flight.js';
import { toSender } from './sender.js';
import { SessionOwners } from './session-owners.js';
import { SessionSources } from './session-sources.js';
import { storeCommand } from './stored-command.js';

const ROUTING_FAILED: Refused = {
  type: 'refused',
  code: 'no-route',
  detail: "the endpoint failed to route this command. See the endpoint's log for details",
};

/** Decides whether a batch or a command may be stored, and sees it through to its commit. */
export class Intake {
  readonly commits: InFlight = new InFlight();
  readonly routings: InFlight = new InFlight();
  readonly #hub: HubState;
  readonly #beforeStore: BeforeStore;
  readonly #questions: HiddenQuestions;
  readonly #commandAllowance: CommandAllowance;
  /** Undefined if the log tracks senders itself. */
  readonly #owners: SessionOwners | undefined;
  readonly #sources = new SessionSources();

  constructor(hub: HubState, beforeStore: BeforeStore, questions: HiddenQuestions) {
    const { events: log, maxCommandBytesPerMinute } = hub.options;
    this.#hub = hub;
    this.#beforeStore = beforeStore;
    this.#questions = questions;
    this.#commandAllowance = new CommandAllowance(maxCommandBytesPerMinute);
    this.#owners = log.findOwner === undefined ? new SessionOwners(log) : undefined;
  }

  accept(input: readonly OutgoingEvent[], from: Ingress): Promise<IngestReceipt> {
    // Everything up to the append happens synchronously, so batches keep their order.
    try {
      const events = toBatch(input);
      const bytes = checkBatch(this.#hub, events, from);
      const peer = peerOf(from);
      const [first] = events;
      // Skip `from.accepted`: the command isn't in the log yet, so the next batch could overtake
      // it.
      if (peer !== undefined && first !== undefined && isCommand(attributesOf(first).type)) {
        const refund = this.#commandAllowance.take(from.principal, first);
        return this.#acceptCommand(first, peer, bytes, refund);
      }

      const sender = toSender(from.principal);
      this.#owners?.admit(events, sender, this.#hub.options.commands);
      this.#sources.admit(events, sender.name);
      if (peer !== undefined) this.#claim(events, peer, sender);
      const receipt =
        events.length === 0
          ? Promise.resolve({ admissions: [] })
          : this.#append(events, from, sender, bytes);
      // A durable log can fail one commit and succeed with the next, so pipelining could reorder a
      // session. So can redaction.
      const mayFail =
        this.#hub.options.events.durable === true || this.#beforeStore.isWaiting(from.principal);
      if (!mayFail) from.accepted?.();
      return receipt;
    } catch (error) {
      this.#hub.counters.rejected++;
      return Promise.reject(error as Error);
    }
  }

  async findOwner(session: string): Promise<string | undefined> {
    const { events: log, commands } = this.#hub.options;
    return this.#owners?.find(session, commands) ?? (await log.findOwner?.(session));
  }

  /** Records an emitter's claims (AEP-0003 §4.1). */
  #claim(events: readonly WireEvent[], peer: PeerConnection, sender: Sender): void {
    if (peer.role === 'consumer') return;
    for (const wire of events) {
      if (attributesOf(wire).seq === undefined) continue;
      notifyCommands(this.#hub, peer, (commands) => commands.seen(peer, wire, sender.name));
    }
  }

  /** Appends a batch, and rolls back its claims on sessions that turn out to be taken. */
  async #append(
    events: readonly WireEvent[],
    from: Ingress,
    sender: Sender,
    bytes: number,
  ): Promise<IngestReceipt> {
    const settle = this.#startCommit(from.principal, bytes);
    try {
      return { admissions: await this.#beforeStore.append(events, from, sender) };
    } catch (error) {
      const peer = peerOf(from);
      for (const session of error instanceof HubError ? error.sessions : []) {
        notifyCommands(this.#hub, peer, (commands, claimant) =>
          commands.unclaim?.(claimant, session),
        );
      }
      this.#hub.counters.rejected++;
      throw error;
    } finally {
      settle();
    }
  }

  /** Routes, stores and delivers a command, in that order (AEP-0004 §4.5). */
  async #route(command: WireEvent, from: PeerConnection): Promise<Routed | Refused> {
    const { events: log, commands } = this.#hub.options;
    const refusal = await this.#questions.check(command, from.principal);
    if (refusal !== undefined) return refusal;
    const owner = await callLog(() => this.findOwner(command.event.session ?? ''));
    const target = (await commands?.route(command, from, owner)) ?? NO_ROUTER;
    if (target.type !== 'target') return target;
    const stored = await this.#beforeStore.copyCommand(command);
    const result = await storeCommand(log, stored, senderOf(from.principal));
    if (result.type === 'routed') target.deliver();
    return result;
  }

  async #acceptCommand(
    command: WireEvent,
    from: PeerConnection,
    bytes: number,
    refund: () => void,
  ): Promise<IngestReceipt> {
    const settle = this.#startCommit(from.principal, bytes);
    const result = await this.#route(command, from)
      .catch((error: unknown) => {
        if (error instanceof HubError) {
          this.#hub.counters.rejected++;
          throw error;
        }
        reportIncident(this.#hub, { type: 'commands-failed', connection: from.id, error });
        return ROUTING_FAILED;
      })
      .finally(settle)
      .finally(this.routings.add());
    if (result.type === 'routed') return { admissions: result.admissions };
    // Clients retry these by themselves. Other refusals may have cost a shared log a write.
    if (result.code === 'no-route' || result.code === 'ambiguous') refund();
    this.#hub.counters.rejected++;
    throw rejectedCommand(result.code, result.detail);
  }

  /** Charges a commit's bytes to the caller, until the returned function is called. */
  #startCommit(caller: Principal, bytes: number): () => void {
    const { counters, uncommitted } = this.#hub;
    const release = uncommitted.take(caller, bytes);
    const settle = this.commits.add();
    counters.uncommittedBytes += bytes;
    return () => {
      release();
      counters.uncommittedBytes -= bytes;
      settle();
    };
  }
}

function peerOf(from: Ingress): PeerConnection | undefined {
  return from.via === 'connection' ? from.connection : undefined;
}
