// The collector takes the commands for the agents that report through hooks (AEP-0004 §7).
import type { Principal } from '@aepkit/access';
import type { HookAdapter } from '@aepkit/adapter-kit';
import { type AepEvent, dedupeKey, type WireEvent } from '@aepkit/envelope';
import { DEFAULT_ACK_WINDOW_MS } from '@aepkit/envelope/wire';
import { callbackSink, type Connection, type Hub, type PeerConnection } from '@aepkit/hub';
import type { Log } from '@aepkit/plugin';
import { BoundedMap } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';
import type { LiveSession } from './live-session.js';
import type { CommandVerdict } from './part.js';

/** Commands whose ack is remembered, so that a retry gets the same one. */
const MAX_REMEMBERED_ACKS = 10_000;

/** The collector itself, as the target of commands. */
const ADAPTER: Principal = {
  name: 'adapter',
  scopes: new Set(['emit', 'observe']),
  authenticated: true,
};

export interface ControlTargetsDeps {
  readonly hub: Pick<Hub, 'connect'>;
  readonly sessions: {
    accepts(agent: string): readonly string[];
    open(name: SessionName): LiveSession;
  };
  /** Identity of this collector, for the roster. */
  readonly instance: string;
  readonly log: Log;
}

/**
 * One control target for each agent. A target claims a session by sending one of its Events. The
 * hub then passes it the commands for that session.
 */
export class ControlTargets {
  readonly #deps: ControlTargetsDeps;
  readonly #peers = new Map<string, PeerConnection | undefined>();
  readonly #connections: Connection[] = [];
  /** The Event that has accepted or rejected a command, by its dedupe key. */
  readonly #acks = new BoundedMap<WireEvent>(MAX_REMEMBERED_ACKS);
  #isClosed = false;

  constructor(deps: ControlTargetsDeps) {
    this.#deps = deps;
  }

  /** Returns the target of an agent. Undefined if it accepts no command. */
  find(agent: string): PeerConnection | undefined {
    if (!this.#peers.has(agent) && !this.#isClosed) this.#peers.set(agent, this.#connect(agent));
    return this.#peers.get(agent);
  }

  /** Ends all claims. Commands reach nobody afterwards. */
  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections) connection.close();
  }

  #connect(agent: string): PeerConnection | undefined {
    const { hub, sessions, instance } = this.#deps;
    const accepts = [...sessions.accepts(agent)];
    if (accepts.length === 0) return undefined;

    const control = { accepts, ack_window_ms: DEFAULT_ACK_WINDOW_MS };
    const peer: PeerConnection = {
      id: `adapter-${agent}`,
      principal: ADAPTER,
      role: 'both',
      agent,
      instance,
      capabilities: { control },
      send: (command, from) => {
        if (this.#isClosed || from === undefined) return false;
        // The hub appends the command to the log after `send` returns, in the same tick. The ack
        // has to come after the command.
        queueMicrotask(() => void this.#receive(agent, command.event, from.principal));
        return true;
      },
    };
    const sink = callbackSink(() => undefined);
    this.#connections.push(hub.connect({ sink, principal: ADAPTER, peer, positions: false }));
    return peer;
  }

  /** Stores the ack of a command, and only then carries the command out. */
  async #receive(agent: string, command: AepEvent, sender: Principal): Promise<void> {
    const session = this.#deps.sessions.open({ agent, session: command.session ?? '' });
    const commandKey = dedupeKey(command);
    /** Set for a new command. */
    let verdict: CommandVerdict | undefined;

    const createEvents = async (adapter: HookAdapter): Promise<readonly WireEvent[]> => {
      const known = this.#acks.get(commandKey);
      if (known !== undefined) return [known];
      verdict = await session.decide({ command, sender, adapter });
      this.#acks.set(commandKey, verdict.events[0]);
      return verdict.events;
    };

    try {
      await session.prepare(command);
      await session.store(createEvents);
      verdict?.onStored?.();
    } catch (error) {
      this.#deps.log.error({ agent, err: error }, 'cannot store the answer to a command');
      // Nobody has seen the ack, so the next delivery of the command is a new one.
      if (verdict !== undefined) this.#acks.delete(commandKey);
      verdict?.onFailed?.();
    }
  }
}
