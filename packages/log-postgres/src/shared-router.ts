// A replica is one of the processes that share the database. A command's target is the connection
// that has claimed its session.
import { randomUUID } from 'node:crypto';

import { senderOf } from '@aepkit/access/principal';
import type { RosterEntry } from '@aepkit/binding';
import { parseEvent, type WireEvent } from '@aepkit/envelope';
import {
  type Commands,
  createRouter,
  type PeerConnection,
  type Refused,
  type Routed,
  type Router,
  type RouterOptions,
  storeCommand,
} from '@aepkit/hub';
import { coalesced, serial, systemTimers, within } from '@aepkit/utils';

import { decodePeer, encodePeer, EXPIRY_CUTOFF, replicaOf, SharedClaims } from './claims.js';
import type { Query } from './database.js';
import { ReplicaKey } from './replica-key.js';
import { findSender } from './senders.js';
import type { SharedLog } from './shared-log.js';

const HEARTBEAT_MS = 1000;
/** How long to wait for a replica to respond to a forwarded command. */
const RESPONSE_TIMEOUT_MS = 5000;
/** Reading a message deletes it, so no command is delivered twice. */
const TAKE_MESSAGES = `WITH taken AS (DELETE FROM aepkit.messages WHERE replica = $1 RETURNING *) SELECT sender, sealed FROM taken WHERE at > ${EXPIRY_CUTOFF}`;
const MOVED: Refused = {
  type: 'refused',
  code: 'no-route',
  detail: 'the session has moved to another connection. Send the command again',
};

type RouteResult = Routed | Refused;
/**
 * Sent through the `messages` table. `probe` asks a replica to check that a connection is alive.
 */
type ReplicaMessage =
  | {
      readonly type: 'command';
      readonly id: string;
      readonly command: string;
      readonly from: string;
    }
  | { readonly type: 'response'; readonly id: string; readonly result: RouteResult }
  | { readonly type: 'probe'; readonly connection: string };

interface SealedMessage {
  readonly sender: string;
  readonly sealed: Uint8Array;
}

/**
 * Routes commands between replicas. The replica that holds the target decides, and stores the
 * command before delivering it. That way no command runs without being logged, no matter when a
 * process is killed.
 */
export class SharedRouter implements Commands {
  readonly #query: Query;
  readonly #log: SharedLog;
  readonly #options: RouterOptions;
  /** Picks the target from all replicas' claims. */
  readonly #router: Router;
  readonly #claims: SharedClaims;
  readonly #pendingResponses = new Map<string, (result: RouteResult) => void>();
  /** Remote connections waiting to be probed. */
  readonly #probes = new Set<string>();
  readonly #inOrder = serial();
  readonly #heartbeat = setInterval(() => this.#wake(), HEARTBEAT_MS);
  readonly #key = new ReplicaKey();
  #gate = (command: WireEvent): WireEvent => command;
  #isClosed = false;
  readonly #sync = coalesced(() => this.#exchange(), this.#inOrder);

  constructor(query: Query, log: SharedLog, options: RouterOptions) {
    this.#query = query;
    this.#log = log;
    this.#options = options;
    this.#router = createRouter({
      ...options,
      probe: (connection) => this.#probe(connection),
      onChange: (connection) => this.#onClaimsChange(connection),
    });
    this.#claims = new SharedClaims(query, this.#router, this.#key.replica, () =>
      log.notify('commands'),
    );
    log.on('notice', (topic) => {
      if (topic === 'commands') this.#wake();
    });
    // An Event can start a claim. Store the claim first, so that a client that has seen the Event
    // can send a command through any process.
    log.beforeCommit = () => this.#claims.flush();
    this.#wake();
  }

  storeAs(gate: (command: WireEvent) => WireEvent): void {
    this.#gate = gate;
  }

  hello(connection: PeerConnection): void {
    this.#claims.local.set(this.#claims.idOf(connection), connection);
    this.#router.hello({ ...connection, send: (command) => connection.send(command) });
  }

  seen(connection: PeerConnection, event: WireEvent, sender?: string): void {
    this.#router.seen(connection, event, sender);
  }

  unclaim(connection: PeerConnection, session: string): void {
    this.#router.unclaim(connection, session);
  }

  closed(connection: PeerConnection): void {
    this.#router.closed(connection);
    if (connection.role !== 'consumer') this.#onClaimsChange(connection);
    this.#claims.local.delete(this.#claims.idOf(connection));
  }

  roster(senders?: readonly string[]): readonly RosterEntry[] {
    return this.#router.roster(senders);
  }

  async route(command: WireEvent, from: PeerConnection): Promise<RouteResult> {
    await this.#sync();
    return await this.#decide(command, from, (replica) => this.#forward(replica, command, from));
  }

  /**
   * Schedules an exchange of claims and messages. Errors are ignored, since the next heartbeat
   * retries and the log already reports database failures.
   */
  #wake(): void {
    if (!this.#isClosed) this.#sync().catch(() => undefined);
  }

  /** Releases this replica's claims. If that fails, they expire on their own. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#heartbeat);
    await this.#inOrder(() => this.#claims.leave()).catch(() => undefined);
  }

  async #decide(
    command: WireEvent,
    from: PeerConnection,
    onRemoteTarget: (replica: string) => RouteResult | Promise<RouteResult>,
  ): Promise<RouteResult> {
    const sessionSender = await findSender(this.#query, command.event.session ?? '');
    const decision = this.#router.route(command, from, sessionSender);
    if (decision.type === 'refused') return decision;
    const isLocal = this.#claims.local.has(this.#claims.idOf({ id: decision.connection }));
    if (!isLocal) return await onRemoteTarget(replicaOf(decision.connection));
    const result = await storeCommand(this.#log, this.#gate(command), senderOf(from.principal));
    if (result.type === 'routed') decision.deliver();
    return result;
  }

  /**
   * An error or timeout isn't a rejection: the command may still run, so its sender keeps waiting
   * for the ack.
   */
  async #forward(replica: string, command: WireEvent, from: PeerConnection): Promise<RouteResult> {
    const id = randomUUID();
    const response = new Promise<RouteResult>((resolve) => this.#pendingResponses.set(id, resolve));
    this.#post(replica, {
      type: 'command',
      id,
      command: command.received ?? command.json,
      from: encodePeer(from),
    });
    const result = await within(systemTimers, RESPONSE_TIMEOUT_MS, response);
    this.#pendingResponses.delete(id);
    return result ?? { type: 'routed', admissions: [] };
  }

  async #exchange(): Promise<void> {
    for (const connection of this.#probes) {
      this.#post(replicaOf(connection), { type: 'probe', connection });
    }
    this.#probes.clear();

    // Read the messages first, so that the claims are newer than each command in them.
    const messages = await this.#query<SealedMessage>(TAKE_MESSAGES, this.#key.replica);
    await this.#claims.sync();
    // A failure sends no response. The timeout in `#forward` covers that, as well as lost messages.
    for (const message of messages) {
      this.#receive(message).catch(() => undefined);
    }
  }

  async #receive({ sender, sealed }: SealedMessage): Promise<void> {
    const message = JSON.parse(this.#key.open(sender, sealed)) as ReplicaMessage;
    switch (message.type) {
      case 'response':
        this.#pendingResponses.get(message.id)?.(message.result);
        break;
      case 'probe': {
        const connection = this.#claims.local.get(message.connection);
        if (connection !== undefined) this.#options.probe?.(connection);
        break;
      }
      case 'command': {
        // The forwarding replica has already checked the size.
        const command = parseEvent(message.command, { maxBytes: Infinity });
        // Forward a command at most once, to prevent routing loops.
        const result = await this.#decide(command, decodePeer(message.from), () => MOVED);
        this.#post(sender, { type: 'response', id: message.id, result });
        break;
      }
    }
  }

  #post(replica: string, message: ReplicaMessage): void {
    this.#query(
      'INSERT INTO aepkit.messages VALUES ($1, $2, now(), $3)',
      replica,
      this.#key.replica,
      this.#key.seal(replica, JSON.stringify(message)),
    ).then(
      () => this.#log.notify('commands'),
      () => undefined,
    );
  }

  #probe(connection: PeerConnection): void {
    if (this.#claims.local.has(this.#claims.idOf(connection))) this.#options.probe?.(connection);
    else this.#probes.add(connection.id);
    this.#wake();
  }

  #onClaimsChange(connection: PeerConnection): void {
    const id = this.#claims.idOf(connection);
    if (!this.#claims.local.has(id)) return;
    this.#claims.change(id);
    this.#wake();
  }
}
