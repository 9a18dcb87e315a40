import { mayAccess } from '@aepkit/access/principal';
import { isCommand, type WireEvent } from '@aepkit/envelope';
import { isObject, Wakeup } from '@aepkit/envelope/internal';

import type { Ingress, Refused, Routed } from './contracts.js';
import { HubError } from './errors.js';
import type { Admission } from './event-log.js';
import { type HubState, notifyCommands } from './hub-state.js';

/** Result of a batch. */
export interface IngestReceipt {
  /** One per Event, in the same order. Empty for a command that another process did not confirm in time. */
  readonly admissions: readonly Admission[];
}

/** Accepts Events: checks all of a batch, then appends it to the log. */
export class Ingest {
  readonly #hub: HubState;
  #pendingBatches = 0;
  readonly #idle = new Wakeup();

  constructor(hub: HubState) {
    this.#hub = hub;
  }

  /** Resolves when no batch waits for its commit. */
  idle(): Promise<void> {
    return this.#pendingBatches === 0 ? Promise.resolve() : this.#idle.wait();
  }

  /** See `Hub.ingest`. Everything up to the append happens synchronously, so batches keep their order. */
  ingest(events: readonly WireEvent[], from: Ingress): Promise<IngestReceipt> {
    let bytes: number;
    let routing: Promise<Routed | Refused> | undefined;
    try {
      bytes = this.#check(events, from);
      this.#claim(events, from);
      routing = this.#route(events, from);
    } catch (error) {
      this.#hub.counters.refused++;
      throw error;
    }
    // Do not call `accepted` here, so that the next command of the sender cannot overtake this one.
    if (routing !== undefined) return this.#routed(routing, bytes);
    const append = async (): Promise<IngestReceipt> => ({ admissions: await this.#hub.options.log.append(events) });
    const receipt = events.length === 0 ? Promise.resolve({ admissions: [] }) : this.#store(append, bytes);
    from.accepted?.();
    return receipt;
  }

  async #routed(routing: Promise<Routed | Refused>, bytes: number): Promise<IngestReceipt> {
    const answer = await this.#store(() => routing, bytes);
    if (answer.type === 'routed') return { admissions: answer.admissions };
    this.#hub.counters.refused++;
    throw rejectedCommand(answer.code, answer.detail, 0);
  }

  async #store<T>(commit: () => Promise<T>, bytes: number): Promise<T> {
    this.#hub.counters.uncommittedBytes += bytes;
    this.#pendingBatches++;
    try {
      return await commit();
    } catch (error) {
      this.#hub.counters.refused++;
      throw new HubError('unavailable', 'the log could not store the batch', { cause: error });
    } finally {
      this.#hub.counters.uncommittedBytes -= bytes;
      if (--this.#pendingBatches === 0) this.#idle.wake();
    }
  }

  /** Returns the size of the batch, or throws if it has to be rejected. Changes nothing. */
  #check(events: readonly WireEvent[], from: Ingress): number {
    if (this.#hub.closing !== undefined) throw new HubError('closing', 'the endpoint is shutting down');
    const mayEmit = from.principal.scopes.has('emit');
    let bytes = 0;
    let index = 0;
    for (const wire of events) {
      if (!isWire(wire)) throw new HubError('invalid-event', 'not an Event with its text', { index });
      if (isCommand(wire.event.type) && from.via !== 'link') this.#checkCommand(events, index, from);
      else if (!mayEmit) throw new HubError('unauthorized', 'the scope emit is needed', { index });
      else if (from.principal.only !== undefined && !mayAccess(from.principal, wire.event)) throw new HubError('unauthorized', 'the token is restricted to other agents or sessions', { index });
      bytes += wire.json.length;
      index++;
    }
    // If nothing waits, accept a batch of any size. Otherwise a batch above the limit would always be rejected.
    if (this.#hub.counters.uncommittedBytes > 0 && this.#hub.counters.uncommittedBytes + bytes > this.#hub.options.maxUncommittedBytes) {
      throw new HubError('overloaded', `more than ${String(this.#hub.options.maxUncommittedBytes)} bytes wait for their commit`);
    }
    return bytes;
  }

  /** Commands need an authenticated duplex connection (AEP-0004 §4.1). Those from a link are only stored. */
  #checkCommand(events: readonly WireEvent[], index: number, from: Ingress): void {
    if (from.via !== 'connection' || from.connection === undefined) {
      throw new HubError('command-refused', 'commands are taken on a duplex connection only', { index });
    }
    if (this.#hub.options.commands === undefined) {
      throw rejectedCommand('no-route', 'this endpoint routes no commands', index);
    }
    if (!from.principal.authenticated || !from.principal.scopes.has('control')) {
      throw rejectedCommand('unauthorized', 'commands need authentication and the scope control', index);
    }
    // A command must be rejected before anything is passed on, and a batch is accepted whole or not at all.
    if (events.length > 1) throw new HubError('command-refused', 'a command comes alone, not in a batch', { index });
  }

  /** Passes a command to its target. `ingest` appends it to the log in the same tick, and only if it was not rejected (AEP-0004 §4.5). */
  #route(events: readonly WireEvent[], from: Ingress): Promise<Routed | Refused> | undefined {
    const [command] = events;
    const { commands } = this.#hub.options;
    if (command === undefined || commands === undefined || from.via !== 'connection' || from.connection === undefined) return undefined;
    if (!isCommand(command.event.type)) return undefined;
    const answer = commands.route(command, from.connection);
    if (answer instanceof Promise) return answer;
    if (answer.type === 'refused') throw rejectedCommand(answer.code, answer.detail, 0);
    return undefined;
  }

  /** Only Events of an emitter on its own connection claim a session, not those of a POST or a link (AEP-0003 §4.1). */
  #claim(events: readonly WireEvent[], from: Ingress): void {
    const { commands } = this.#hub.options;
    const { connection } = from;
    if (commands === undefined || from.via !== 'connection' || connection === undefined || connection.role === 'consumer') return;
    for (const wire of events) if (Object.hasOwn(wire.event, 'seq')) notifyCommands(this.#hub, connection, () => commands.seen(connection, wire));
  }
}

function rejectedCommand(code: Refused['code'], detail: string, index: number): HubError {
  return new HubError('command-refused', detail, { index, refusal: { type: 'refused', code, detail } });
}

function isWire(wire: unknown): wire is WireEvent {
  return isObject(wire) && typeof wire.json === 'string' && isObject(wire.event) && typeof wire.event.type === 'string';
}
