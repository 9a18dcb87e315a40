import { senderOf, SERVER_PROCESS } from '@aepkit/access/internal/principal';
import { type CloseReason, FairBudget } from '@aepkit/binding';
import { checkOptionNames, type OptionNames } from '@aepkit/utils';

import type { ConnectOptions, PeerConnection } from './contracts.js';
import { HubError } from './errors.js';
import { HubConnection } from './hub-connection.js';
import {
  checkNotClosing,
  checkNotRevoked,
  type Counters,
  type HubState,
  type HubStats,
  notifyCommands,
} from './hub-state.js';

const CONNECT_OPTIONS: OptionNames<ConnectOptions> = {
  sink: true,
  principal: true,
  positions: true,
  peer: true,
  origin: true,
};

/** The open connections of a hub. */
export class Connections {
  readonly #hub: HubState;
  readonly #byId = new Map<string, HubConnection>();
  readonly #budget: FairBudget;
  #lastNumber = 0;

  constructor(hub: HubState) {
    this.#hub = hub;
    this.#budget = new FairBudget(hub.options.maxConnections);
  }

  add(options: ConnectOptions): HubConnection {
    checkOptionNames('hub.connect', options, CONNECT_OPTIONS);
    checkNotRevoked(this.#hub, options.principal);
    checkNotClosing(this.#hub);
    const id = options.peer?.id ?? `c${++this.#lastNumber}`;
    if (this.#byId.has(id)) {
      throw new TypeError(`peer.id: ${id} is in use. Give each connection its own id`);
    }
    const sender = senderOf(options.principal);
    // An app connects for each turn, which its users' open tabs must not be able to prevent.
    const cost = sender === SERVER_PROCESS ? 0 : 1;
    if (cost > 0 && !this.#budget.take(sender)) {
      const detail =
        'this caller has too many connections. Close one, or have the operator raise max-connections (maxConnections in code)';
      throw new HubError('limit-exceeded', detail);
    }

    const connection = new HubConnection(this.#hub, {
      ...options,
      id,
      onClose: () => {
        if (this.#byId.delete(id)) this.#budget.release(sender, cost);
        this.#notifyPolicies('closed', options.peer);
      },
    });
    this.#byId.set(id, connection);
    this.#notifyPolicies('hello', options.peer);
    notifyCommands(this.#hub, options.peer, (commands, peer) => commands.hello(peer));
    return connection;
  }

  /** Oldest first. It's a copy, so a sink may connect or close while the caller loops. */
  list(): HubConnection[] {
    return [...this.#byId.values()];
  }

  end(reason: CloseReason, applies: (connection: HubConnection) => boolean = () => true): void {
    for (const connection of this.list()) if (applies(connection)) connection.end(reason);
  }

  measure(): Omit<HubStats, keyof Counters> {
    const sizes = { connections: this.#byId.size, subscriptions: 0, queuedBytes: 0, behind: 0 };
    for (const connection of this.#byId.values()) {
      sizes.subscriptions += connection.subscriptionCount;
      sizes.queuedBytes += connection.queuedBytes;
      if (connection.isBehind) sizes.behind++;
    }
    return sizes;
  }

  #notifyPolicies(change: 'hello' | 'closed', peer: PeerConnection | undefined): void {
    if (peer === undefined) return;
    for (const policy of this.#hub.policies) policy[change]?.(peer);
  }
}
