// A replica is one of the processes that share a log. A command's target is the connection that has
// claimed its session.
import { senderOf } from '@aepkit/access/internal/principal';
import type { RosterEntry } from '@aepkit/binding';
import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { systemTimers, within } from '@aepkit/utils';

import type { Commands, PeerConnection, Refused, Routed } from '../contracts.js';
import { callLog } from '../errors.js';
import { type Claims, Router, type RouterOptions } from '../router.js';
import { type CommandLog, storeCommand } from '../stored-command.js';
import { decodePeer, encodePeer } from './peer-json.js';

/** How long to wait for a replica to respond to a forwarded command. */
const RESPONSE_TIMEOUT_MS = 5000;
const MOVED: Refused = {
  type: 'refused',
  code: 'no-route',
  detail: 'the session has moved to another connection. Send the command again',
};
/** The command may still run, so its sender keeps waiting for the ack. */
const UNCONFIRMED: Routed = { type: 'routed', admissions: [] };

type Result = Routed | Refused;
type Message =
  | {
      readonly type: 'command';
      readonly id: number;
      readonly replyTo: string;
      readonly command: string;
      readonly from: string;
      readonly owner: string | undefined;
    }
  | { readonly type: 'response'; readonly id: number; readonly result: Result }
  | { readonly type: 'probe'; readonly connection: string };

/**
 * Carries claims and messages between the processes that share a log. Both are opaque text, and
 * only those processes may be able to send them.
 */
export interface RouterTransport {
  /** Names this process. It must be new at each start, and contain no `/`. */
  readonly replica: string;
  /**
   * Called when a local connection's claims have changed, often many times in one tick. Later, pass
   * {@link SharedRouter.claimsOf} to {@link SharedRouter.mirror} in every other process. Must not
   * throw.
   */
  publish(connection: string): void;
  /**
   * Resolves once this process has mirrored the claims of every Event that any live process has
   * acknowledged. It's called before each decision. If it rejects, the command isn't routed.
   */
  sync(): Promise<void>;
  /**
   * Passes a message to {@link SharedRouter.receive} in another process, at most once. It can
   * contain a password, so never store it unencrypted.
   *
   * @returns false only if the message certainly didn't arrive. When in doubt, reject
   */
  send(replica: string, message: string): Promise<boolean>;
}

/**
 * Routes commands between the processes that share a log, for `Sharing.createRouter`. The process
 * that holds the target decides, and stores the command before delivering it. That way no command
 * runs without being logged, no matter when a process is killed.
 *
 * The hub calls the methods of `Commands`, and your {@link RouterTransport} calls the others. Those
 * identify a connection as `REPLICA/ID`.
 */
export class SharedRouter implements Commands {
  readonly #log: CommandLog;
  readonly #transport: RouterTransport;
  readonly #options: RouterOptions;
  /** Picks the target from all replicas' claims. */
  readonly #router: Router;
  /** This replica's connections, keyed by `REPLICA/ID`. */
  readonly #local = new Map<string, PeerConnection>();
  /** The connections of each other replica. */
  readonly #mirrored = new Map<string, Set<string>>();
  readonly #pendingResponses = new Map<number, (result: Result) => void>();
  /** Remote connections for which a probe is being sent. */
  readonly #probing = new Set<string>();
  #lastRequest = 0;
  #lower = (command: WireEvent): Promise<WireEvent> => Promise.resolve(command);

  /** It doesn't call `transport` yet, and has nothing to close. */
  constructor(log: CommandLog, transport: RouterTransport, options: RouterOptions = {}) {
    this.#log = log;
    this.#transport = transport;
    this.#options = options;
    this.#router = new Router({
      ...options,
      probe: (connection) => this.#probe(connection),
      onChange: (connection) => transport.publish(this.#idOf(connection.id)),
    });
  }

  storeAs(lower: (command: WireEvent) => Promise<WireEvent>): void {
    this.#lower = lower;
  }

  hello(connection: PeerConnection): void {
    this.#local.set(this.#idOf(connection.id), connection);
    this.#router.hello(connection);
  }

  seen(connection: PeerConnection, event: WireEvent, sender?: string): void {
    this.#router.seen(connection, event, sender);
  }

  unclaim(connection: PeerConnection, session: string): void {
    this.#router.unclaim(connection, session);
  }

  closed(connection: PeerConnection): void {
    const id = this.#idOf(connection.id);
    this.#router.closed(connection);
    if (this.#local.delete(id) && connection.role !== 'consumer') this.#transport.publish(id);
  }

  roster(senders?: readonly string[], prefixes?: readonly string[]): readonly RosterEntry[] {
    return this.#router.roster(senders, prefixes);
  }

  async route(command: WireEvent, from: PeerConnection, owner?: string): Promise<Result> {
    const decision = await this.#decide(command, from, owner);
    if (decision.type !== 'remote') return decision;
    return await this.#forward(decision.replica, command, from, owner);
  }

  /**
   * Lists the local connections that can have claims, so that you can publish them all again for a
   * process that starts late or reconnects. One connection's claims can take a few megabytes.
   */
  connections(): string[] {
    return [...this.#local].filter(([, { role }]) => role !== 'consumer').map(([id]) => id);
  }

  /**
   * Returns a local connection and its claims as JSON, or undefined if it has closed. The member
   * `sessions` lists the claimed sessions. With 10,000 claims, the text can take a few megabytes.
   */
  claimsOf(id: string): string | undefined {
    const connection = this.#local.get(id);
    if (connection === undefined) return undefined;
    return encodePeer({ ...connection, id, ...this.#router.claimsOf(connection) });
  }

  /** @internal */
  countClaims(connection: PeerConnection): number {
    return this.#router.countClaims(connection);
  }

  /** Applies what {@link claimsOf} returned in another process. Ignores this process's own. */
  mirror(id: string, claims: string | undefined): void {
    const replica = replicaOf(id);
    if (replica === this.#transport.replica) return;
    const ids = this.#mirrored.get(replica) ?? new Set();
    if (claims === undefined) {
      this.#router.closed({ id });
      ids.delete(id);
    } else {
      const peer = decodePeer(claims) as PeerConnection & Claims;
      this.#router.mirror(peer, peer);
      ids.add(id);
    }
    if (ids.size === 0) this.#mirrored.delete(replica);
    else this.#mirrored.set(replica, ids);
  }

  /** Drops the claims of a process that has stopped, or has been silent for about five seconds. */
  forget(replica: string): void {
    for (const id of this.#mirrored.get(replica) ?? []) this.#router.closed({ id });
    this.#mirrored.delete(replica);
  }

  /** Handles a message from {@link RouterTransport.send} in the background. Never throws. */
  receive(message: string): void {
    // A failure sends no response. The timeout in `#forward` covers that, as well as lost messages.
    this.#handle(message).catch(() => undefined);
  }

  #idOf(connection: string): string {
    return `${this.#transport.replica}/${connection}`;
  }

  async #decide(
    command: WireEvent,
    from: PeerConnection,
    owner: string | undefined,
  ): Promise<Result | { readonly type: 'remote'; readonly replica: string }> {
    await callLog(() => this.#transport.sync());
    const target = this.#router.route(command, from, owner);
    if (target.type === 'refused') return target;
    if (!this.#local.has(this.#idOf(target.connection))) {
      return { type: 'remote', replica: replicaOf(target.connection) };
    }
    const stored = await this.#lower(command);
    const result = await storeCommand(this.#log, stored, senderOf(from.principal));
    if (result.type === 'routed') target.deliver();
    return result;
  }

  async #forward(
    replica: string,
    command: WireEvent,
    from: PeerConnection,
    owner: string | undefined,
  ): Promise<Result> {
    this.#lastRequest += 1;
    const id = this.#lastRequest;
    const response = new Promise<Result>((resolve) => this.#pendingResponses.set(id, resolve));
    const sent = this.#send(replica, {
      type: 'command',
      id,
      replyTo: this.#transport.replica,
      command: command.received ?? command.json,
      from: encodePeer(from),
      owner,
    });
    const outcome = sent.then((mayHaveArrived) => (mayHaveArrived ? response : MOVED));
    const result = await within(systemTimers, RESPONSE_TIMEOUT_MS, outcome);
    this.#pendingResponses.delete(id);
    return result ?? UNCONFIRMED;
  }

  async #handle(text: string): Promise<void> {
    const message = JSON.parse(text) as Message;
    switch (message.type) {
      case 'response':
        this.#pendingResponses.get(message.id)?.(message.result);
        break;
      case 'probe': {
        const connection = this.#local.get(message.connection);
        if (connection !== undefined) this.#options.probe?.(connection);
        break;
      }
      case 'command': {
        // The forwarding replica has already checked the size.
        const command = parseEvent(message.command, { maxBytes: Infinity });
        const decision = await this.#decide(command, decodePeer(message.from), message.owner);
        // Forward a command at most once, to prevent routing loops.
        const result = decision.type === 'remote' ? MOVED : decision;
        await this.#send(message.replyTo, { type: 'response', id: message.id, result });
        break;
      }
    }
  }

  /** Resolves to whether the message may have arrived. */
  #send(replica: string, message: Message): Promise<boolean> {
    return this.#transport.send(replica, JSON.stringify(message)).catch(() => true);
  }

  #probe(connection: PeerConnection): void {
    const { id } = connection;
    if (this.#local.has(this.#idOf(id))) {
      this.#options.probe?.(connection);
    } else if (!this.#probing.has(id)) {
      this.#probing.add(id);
      const sent = this.#send(replicaOf(id), { type: 'probe', connection: id });
      void sent.then(() => this.#probing.delete(id));
    }
  }
}

function replicaOf(id: string): string {
  return id.slice(0, id.indexOf('/'));
}
