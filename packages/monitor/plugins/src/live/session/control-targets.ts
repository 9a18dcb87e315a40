// The monitor receives commands on behalf of agents that report through hooks (AEP-0004 §7).
import type { Principal } from '@aepkit/access';
import type { HookAdapter } from '@aepkit/adapters/kit';
import { DEFAULT_ACK_WINDOW_MS } from '@aepkit/binding/internal';
import { type AepEvent, dedupeKey, type WireEvent } from '@aepkit/envelope';
import { callbackSink, type Connection, type Hub, type PeerConnection } from '@aepkit/hub';
import type { Logger } from '@aepkit/plugin';
import { BoundedMap } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';
import type { LiveSession } from './live-session.js';
import type { CommandVerdict } from './part.js';

/** Acks are remembered so that a retried command gets the same one. */
const MAX_REMEMBERED_ACKS = 10_000;

/** The monitor itself, as the target of commands. */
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
  /** This monitor's id, for the roster. */
  readonly instance: string;
  readonly logger: Logger;
}

/**
 * One control target per agent. A target claims a session by sending one of its Events, after which
 * the hub routes the session's commands to it.
 */
export class ControlTargets {
  readonly #deps: ControlTargetsDeps;
  readonly #peers = new Map<string, PeerConnection | undefined>();
  readonly #connections: Connection[] = [];
  /** By the command's dedupe key. */
  readonly #acks = new BoundedMap<WireEvent>(MAX_REMEMBERED_ACKS);
  #isClosed = false;

  constructor(deps: ControlTargetsDeps) {
    this.#deps = deps;
  }

  /** Returns an agent's target, or undefined if the agent accepts no commands. */
  find(agent: string): PeerConnection | undefined {
    if (!this.#peers.has(agent) && !this.#isClosed) this.#peers.set(agent, this.#connect(agent));
    return this.#peers.get(agent);
  }

  /** Releases all claims. */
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
        if (from !== undefined) void this.#receive(agent, command.event, from);
      },
    };
    const sink = callbackSink(() => undefined);
    this.#connections.push(hub.connect({ sink, principal: ADAPTER, peer, positions: false }));
    return peer;
  }

  /** Stores a command's ack, and only then executes the command. */
  async #receive(agent: string, command: AepEvent, sender: Principal): Promise<void> {
    const session = this.#deps.sessions.open({ agent, session: command.session ?? '' });
    const commandKey = dedupeKey(command);
    /** Stays undefined for a retry. */
    let verdict: CommandVerdict | undefined;

    const createEvents = async (adapter: HookAdapter): Promise<readonly WireEvent[]> => {
      const previousAck = this.#acks.get(commandKey);
      if (previousAck !== undefined) return [previousAck];
      verdict = await session.decide({ command, sender, adapter });
      this.#acks.set(commandKey, verdict.events[0]);
      return verdict.events;
    };

    try {
      await session.prepare(command);
      await session.store(createEvents);
      verdict?.onStored?.();
    } catch (error) {
      this.#deps.logger.error({ agent, err: error }, 'cannot store the ack for a command');
      // No one has seen the ack, so treat a redelivery as a new command.
      if (verdict !== undefined) this.#acks.delete(commandKey);
      verdict?.onFailed?.();
    }
  }
}
